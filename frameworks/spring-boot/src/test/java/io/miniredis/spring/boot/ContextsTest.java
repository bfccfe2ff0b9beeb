package io.miniredis.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.miniredis.server.MiniRedis;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/** Tests several contexts, one after the other and concurrently. */
class ContextsTest {
  private static ConfigurableApplicationContext run(Class<?> application, String... properties) {
    return new SpringApplicationBuilder(application)
        .web(WebApplicationType.NONE)
        .properties(properties)
        .run();
  }

  private static boolean listens(int port) {
    try (Socket socket = new Socket("127.0.0.1", port)) {
      return socket.isConnected();
    } catch (IOException e) {
      return false;
    }
  }

  @Test
  void eachTestClassHasItsOwnServer() {
    try (var first = run(Application.class);
        var second = run(Application.class)) {
      first.getBean(Greetings.class).learn("Ada", "hello");
      assertThat(second.getBean(Greetings.class).known()).isZero();
    }
  }

  @Test
  void theServerEndsWithTheContext() {
    int port;
    try (var context = run(Application.class)) {
      port = context.getBean(MiniRedis.class).port();
      assertThat(listens(port)).isTrue();
    }
    assertThat(listens(port)).isFalse();
  }

  @Test
  void thePortIsTheRequestedOne() {
    int port;
    try (var free = MiniRedis.start()) {
      port = free.port();
    }
    try (var context = run(Application.class, "mini-redis.port=" + port)) {
      assertThat(context.getBean(MiniRedis.class).port()).isEqualTo(port);
      context.getBean(Greetings.class).learn("Ada", "hello");
    }
  }

  @Test
  void theServerCanBeDisabled() {
    try (var context = run(Application.class, "mini-redis.enabled=false")) {
      assertThat(context.getBeanNamesForType(MiniRedis.class)).isEmpty();
      assertThat(context.getBean(LettuceConnectionFactory.class).getPort()).isEqualTo(6379);
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class WithItsOwnServer extends Application {
    @Bean
    MiniRedis own() {
      return MiniRedis.builder().config("databases", "7").start();
    }
  }

  @Test
  void theApplicationsOwnServerComesFirst() {
    try (var context = run(WithItsOwnServer.class)) {
      assertThat(context.getBeanNamesForType(MiniRedis.class)).containsExactly("own");
      assertThat(context.getBean(LettuceConnectionFactory.class).getPort())
          .isEqualTo(context.getBean(MiniRedis.class).port());
      context.getBean(Greetings.class).learn("Ada", "hello");
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class WithItsOwnConnections extends Application {
    @Bean
    RedisConnectionFactory elsewhere() {
      return new LettuceConnectionFactory("redis.example.com", 1);
    }
  }

  @Test
  void anAddressInCodeStays() {
    try (var context = run(WithItsOwnConnections.class)) {
      assertThat(context.getBean(LettuceConnectionFactory.class).getHostName())
          .isEqualTo("redis.example.com");
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class WithoutRedis {}

  /** A server would fail to start, since its port is taken. */
  @Test
  void aContextWithoutRedisStartsNoServer() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        var context =
            run(
                WithoutRedis.class,
                "spring.data.redis.host=production",
                "mini-redis.port=" + taken.getLocalPort())) {
      assertThat(context.containsBean("miniRedis")).isTrue();
      assertThat(context.getBeanFactory().containsSingleton("miniRedis")).isFalse();
      assertThat(catchThrowable(() -> context.getBean(MiniRedis.class)))
          .hasStackTraceContaining(Integer.toString(taken.getLocalPort()));
    }
  }

  @Test
  void aMisspeltOptionIsRefused() {
    assertThat(catchThrowable(() -> run(WithoutRedis.class, "mini-redis.pasword=secret")))
        .hasMessageContaining("mini-redis.pasword is unknown. The options are enabled, port,");
  }

  @Test
  void anOptionBesideTheApplicationsOwnServerIsRefused() {
    assertThat(catchThrowable(() -> run(WithItsOwnServer.class, "mini-redis.load[0]=seed.redis")))
        .hasMessageContaining("mini-redis.load[0] would be ignored")
        .hasMessageContaining("the bean 'own'");
  }

  @Test
  void theInitializerRefusesAContextThatHasStarted() {
    try (var context = run(WithoutRedis.class)) {
      assertThat(catchThrowable(() -> new MiniRedisInitializer().initialize(context)))
          .hasMessageContaining("before refresh()");
    }
  }

  @Test
  void aWrongSettingIsNamedWhenTheContextStarts() {
    assertThat(catchThrowable(() -> run(Application.class, "mini-redis.config.maxmemroy=64mb")))
        .hasStackTraceContaining("mini-redis.config.maxmemroy: ")
        .hasStackTraceContaining("unknown setting 'maxmemroy'");
  }
}
