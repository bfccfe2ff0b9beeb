package io.miniredis.failover;

import static io.miniredis.failover.LettuceClient.socketOptions;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.miniredis.client.MiniRedisQueues;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.Banner;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.data.redis.autoconfigure.LettuceClientOptionsBuilderCustomizer;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.listener.ChannelTopic;
import org.springframework.data.redis.listener.RedisMessageListenerContainer;

/** An application of Spring Boot, with Spring Data Redis on Lettuce, and with our queue starter. */
record SpringClient(ApplicationContext context) implements Client {

  @ImportAutoConfiguration({
    DataRedisAutoConfiguration.class,
    io.miniredis.spring.queue.QueueAutoConfiguration.class
  })
  static class Application {}

  static class Settings {
    @Bean
    LettuceClientOptionsBuilderCustomizer detectSilentMachines() {
      return options -> options.socketOptions(socketOptions());
    }
  }

  static SpringClient connect(Route route, boolean configured) {
    var application = new SpringApplicationBuilder(Application.class).bannerMode(Banner.Mode.OFF);
    if (configured) {
      application.sources(Settings.class);
    }
    String files = route + (configured ? ",settings" : "");
    return new SpringClient(application.run("--spring.config.name=" + files));
  }

  MiniRedisQueues queues() {
    return context.getBean(MiniRedisQueues.class);
  }

  private StringRedisTemplate template() {
    return context.getBean(StringRedisTemplate.class);
  }

  @Override
  public void push(String key, String value) {
    template().opsForList().rightPush(key, value);
  }

  @Override
  public @Nullable String pop(String key) {
    return template().opsForList().leftPop(key, Duration.ofSeconds(BLOCK_SECONDS));
  }

  @Override
  public void subscribe(String channel, Consumer<String> listener) {
    var container = new RedisMessageListenerContainer();
    container.setConnectionFactory(context.getBean(RedisConnectionFactory.class));
    container.addMessageListener(
        (message, pattern) -> listener.accept(new String(message.getBody(), UTF_8)),
        ChannelTopic.of(channel));
    container.afterPropertiesSet();
    container.start();
  }
}
