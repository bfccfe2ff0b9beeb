package io.miniredis.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.platform.testkit.engine.EngineExecutionResults;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** Tests the annotation together with a Spring context. */
@SpringJUnitConfig(SpringContextTest.Application.class)
@MiniRedisTest(springProperties = {"app.redis.url={uri}", "app.redis.port={port}"})
class SpringContextTest {
  /** An application whose properties contain the server's address. */
  @Configuration
  static class Application {
    @Bean
    String url(@Value("${app.redis.url}") String url) {
      return url;
    }
  }

  @Autowired String url;
  @Autowired MiniRedis bean;

  @BeforeAll
  static void runsBeforeAllTests(MiniRedis server) {
    assertThat(RespClient.say(server, "PING")).isEqualTo("+PONG");
  }

  @Test
  void propertiesOfTheContextHoldTheAddress(
      MiniRedisAddress address, @Value("${app.redis.port}") int port) {
    assertThat(url).isEqualTo(address.uri());
    assertThat(port).isEqualTo(address.port());
  }

  @Test
  void theServerIsABean(MiniRedis server) {
    assertThat(server).isSameAs(bean);
  }

  @RepeatedTest(2)
  void isEmptyBeforeEachTest(MiniRedis server) {
    assertThat(RespClient.keysThenAddOne(server)).isEqualTo(RespClient.EMPTY);
  }

  @Nested
  class InANestedClass {
    @Test
    void itIsTheSame(MiniRedis server) {
      assertThat(server).isSameAs(bean);
    }
  }

  private static final List<MiniRedis> SEEN = new ArrayList<>();

  private static List<MiniRedis> serversOf(Class<?>... classes) {
    SEEN.clear();
    EngineExecutionResults results = TestLauncher.inTurn(classes);
    assertThat(TestLauncher.firstFailure(results)).isEqualTo("nothing failed");
    return List.copyOf(SEEN);
  }

  @SpringJUnitConfig(Application.class)
  @MiniRedisTest(springProperties = "app.redis.url={uri}", config = "databases 3")
  abstract static class Base {
    @RepeatedTest(2)
    void isEmpty(MiniRedis server) {
      SEEN.add(server);
      assertThat(RespClient.keysThenAddOne(server)).isEqualTo(RespClient.EMPTY);
    }
  }

  static class First extends Base {}

  static class Second extends Base {}

  @DirtiesContext(classMode = DirtiesContext.ClassMode.BEFORE_EACH_TEST_METHOD)
  static class Dirty extends Base {}

  @MiniRedisTest(springProperties = "app.redis.url={uri}", config = "databases 4")
  static class Different extends Base {}

  @Test
  void classesThatShareACachedContextShareTheServer() {
    assertThat(serversOf(First.class, Second.class).stream().distinct()).hasSize(1);
  }

  @Test
  void otherSettingsAreAnotherContext() {
    assertThat(serversOf(First.class, Different.class).stream().distinct()).hasSize(2);
  }

  @Test
  void aDirtyContextStopsItsServer() {
    List<MiniRedis> servers = serversOf(Dirty.class);
    assertThat(servers).doesNotHaveDuplicates().hasSize(2);
  }

  @Test
  void classesThatShareAServerTakeTurns() {
    EngineExecutionResults results = TestLauncher.concurrently(First.class, Second.class);
    assertThat(TestLauncher.firstFailure(results)).isEqualTo("nothing failed");
  }

  @SpringJUnitConfig(Application.class)
  @MiniRedisTest(springProperties = "app.redis.url={uri}", config = "databases 5")
  @TestMethodOrder(MethodOrderer.MethodName.class)
  abstract static class EndedByATest {
    @Autowired MiniRedis server;

    @Test
    void second() {
      assertThat(RespClient.say(server, "PING")).isEqualTo("+PONG");
    }
  }

  static class Forgetful extends EndedByATest {
    @Test
    void first() {
      server.close();
    }
  }

  static class Mindful extends EndedByATest {
    @Test
    @DirtiesContext
    void first() {
      server.close();
    }
  }

  @Test
  void stoppingTheServerOfAContextIsAnErrorThatSuggestsDirtiesContext() {
    assertThat(TestLauncher.failures(TestLauncher.inTurn(Mindful.class))).isEmpty();
    assertThat(TestLauncher.failures(TestLauncher.inTurn(Forgetful.class)))
        .singleElement()
        .asString()
        .contains("that test needs @DirtiesContext");
  }

  @SpringJUnitConfig(Application.class)
  @MiniRedisTest(scope = Scope.METHOD, springProperties = "app.redis.url={uri}")
  static class AServerForEachTest {
    @Test
    void runs() {}
  }

  @Test
  void aServerForEachTestIsRefused() {
    assertThat(TestLauncher.firstFailure(TestLauncher.inTurn(AServerForEachTest.class)))
        .contains("its server belongs to a Spring context, which lives longer than one test");
  }

  @SpringJUnitConfig(Application.class)
  @MiniRedisTest(systemProperties = "app.redis.url={uri}")
  static class WithSystemProperties {
    @Test
    void runs() {}
  }

  @Test
  void systemPropertiesAreRefused() {
    assertThat(TestLauncher.firstFailure(TestLauncher.inTurn(WithSystemProperties.class)))
        .contains("in a test with a Spring context, use springProperties");
  }

  @SpringJUnitConfig(Application.class)
  @MiniRedisCluster(masters = 1, springProperties = "app.redis.url={uri}")
  static class OnACluster {
    @Test
    void hasItsAddress(
        MiniRedisAddress address, @Autowired MiniRedisAddress bean, @Autowired String url) {
      assertThat(address).isEqualTo(bean).hasToString(url);
    }
  }

  @Test
  void aClusterHasPropertiesAndAnAddressToo() {
    assertThat(TestLauncher.failures(TestLauncher.inTurn(OnACluster.class))).isEmpty();
  }

  @Nested
  class WithAnAutowiredConstructor {
    private final String url;
    private final MiniRedis server;
    private final MiniRedisAddress address;

    @Autowired
    WithAnAutowiredConstructor(String url, MiniRedis server, MiniRedisAddress address) {
      this.url = url;
      this.server = server;
      this.address = address;
    }

    @Test
    void springInjectsTheServer(@Autowired MiniRedis parameter) {
      assertThat(server).isSameAs(bean).isSameAs(parameter);
      assertThat(address.uri()).isEqualTo(url);
    }
  }
}
