package io.miniredis.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.MiniRedis;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.testkit.engine.EngineExecutionResults;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.annotation.DirtiesContext.ClassMode;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** A test finds the server as its context and its class have set it up, whatever ran before. */
class BaselinesTest {
  /** Appends a word to the one key that records who has written to the server; returns all. */
  private static String sign(Object server, String word) {
    MiniRedis node =
        server instanceof EmbeddedCluster cluster ? cluster.masterOf("log") : (MiniRedis) server;
    node.execute("RPUSH", "log", word);
    return String.join(" ", node.execute("LRANGE", "log", "0", "-1").texts());
  }

  /** Writes at its start, and again when a lazy bean is first used. */
  @Configuration
  static class Application {
    @Bean
    Supplier<Object> redis(
        ObjectProvider<MiniRedis> single, ObjectProvider<EmbeddedCluster> cluster) {
      Object server = single.getIfAvailable() == null ? cluster.getObject() : single.getObject();
      sign(server, "start");
      return () -> server;
    }

    @Bean
    @Lazy
    String lazy(Supplier<Object> redis) {
      return sign(redis.get(), "lazy");
    }
  }

  @SpringJUnitConfig(Application.class)
  abstract static class WithoutSetUp {
    @RepeatedTest(2)
    void findsTheStart(@Autowired Supplier<Object> redis) {
      assertThat(sign(redis.get(), "test")).isEqualTo("start test");
    }
  }

  @SpringJUnitConfig(Application.class)
  abstract static class WithSetUp {
    @BeforeAll
    static void setUp(@Autowired Supplier<Object> redis) {
      assertThat(sign(redis.get(), "class")).isEqualTo("start class");
    }

    @BeforeEach
    void setUpTest(@Autowired Supplier<Object> redis) {
      sign(redis.get(), "each");
    }

    @RepeatedTest(2)
    void findsTheSetUp(@Autowired Supplier<Object> redis) {
      assertThat(sign(redis.get(), "test")).isEqualTo("start class each test");
    }
  }

  @MiniRedisTest(config = "allow-unused yes")
  static class Plain extends WithoutSetUp {}

  @MiniRedisTest(config = "allow-unused yes")
  static class Prepared extends WithSetUp {
    @AfterAll
    static void findsNothingOfTheLastTest(MiniRedis server) {
      assertThat(sign(server, "end")).isEqualTo("start class end");
    }
  }

  @MiniRedisTest(config = "allow-unused yes")
  @DirtiesContext(classMode = ClassMode.AFTER_EACH_TEST_METHOD)
  static class DirtyAfterEach extends WithSetUp {}

  @MiniRedisTest(config = "allow-unused yes")
  @DirtiesContext(classMode = ClassMode.BEFORE_EACH_TEST_METHOD)
  static class DirtyBeforeEach extends WithSetUp {}

  @MiniRedisTest(config = "allow-unused yes")
  @DirtiesContext(classMode = ClassMode.BEFORE_CLASS)
  static class DirtyBeforeClass extends WithSetUp {}

  // Before Spring's extension, which replaces the context after ours has run.
  @MiniRedisTest(config = "allow-unused yes")
  @SpringJUnitConfig(Application.class)
  @DirtiesContext(classMode = ClassMode.BEFORE_EACH_TEST_METHOD)
  static class DirtyAfterOurExtension {
    @RepeatedTest(2)
    void findsTheStart(MiniRedis server) {
      assertThat(sign(server, "test")).isEqualTo("start test");
    }
  }

  @SpringJUnitConfig(Application.class)
  @MiniRedisTest(config = "allow-unused yes")
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  static class OneInstance {
    private final MiniRedis server;

    OneInstance(MiniRedis server) {
      this.server = server;
      sign(server, "constructor");
    }

    @BeforeAll
    void setUp() {
      sign(server, "class");
    }

    @RepeatedTest(2)
    void findsTheSetUp() {
      assertThat(sign(server, "test")).isEqualTo("start constructor class test");
      server.takeDown();
    }

    @Nested
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    class Inner {
      @BeforeAll
      void setUp() {
        sign(server, "inner");
      }

      @RepeatedTest(2)
      void findsBothSetUps() {
        assertThat(sign(server, "test")).isEqualTo("start constructor class inner test");
      }
    }

    @Nested
    class Sibling {
      @Test
      void findsTheOuterSetUpOnly() {
        assertThat(sign(server, "test")).isEqualTo("start constructor class test");
      }
    }
  }

  @MiniRedisCluster(masters = 2, config = "allow-unused yes")
  static class PlainCluster extends WithoutSetUp {}

  @MiniRedisCluster(masters = 2, config = "allow-unused yes")
  static class PreparedCluster extends WithSetUp {}

  @MiniRedisCluster(masters = 2, config = "allow-unused yes")
  @DirtiesContext(classMode = ClassMode.AFTER_EACH_TEST_METHOD)
  static class DirtyCluster extends WithSetUp {}

  @ParameterizedTest
  @ValueSource(
      classes = {
        Prepared.class,
        DirtyAfterEach.class,
        DirtyBeforeEach.class,
        DirtyBeforeClass.class,
        DirtyAfterOurExtension.class,
        OneInstance.class
      })
  void classesThatShareAContextLeaveNothingToEachOther(Class<?> testClass) {
    assertPass(testClass, Plain.class, testClass, Prepared.class);
  }

  @Test
  void theSameHoldsForACluster() {
    assertPass(
        PreparedCluster.class, PlainCluster.class, PreparedCluster.class, DirtyCluster.class);
  }

  @Test
  void concurrentClassesOfOneContextTakeTurnsWithTheirSetUps() {
    assertThat(
            TestLauncher.failures(
                TestLauncher.concurrently(Prepared.class, Plain.class, OneInstance.class)))
        .isEmpty();
  }

  @SpringJUnitConfig(Application.class)
  @MiniRedisTest(config = {"hz 11", "allow-unused yes"})
  static class Retaking {
    @BeforeAll
    static void startLazyBean(MiniRedis server, ApplicationContext context) {
      context.getBean("lazy");
      server.setBaseline(server.snapshot());
    }

    @RepeatedTest(2)
    void findsTheLazyBean(MiniRedis server) {
      assertThat(sign(server, "test")).isEqualTo("start lazy test");
      server.setBaseline(server.snapshot());
      server.reset();
      assertThat(sign(server, "again")).isEqualTo("start lazy test again");
    }
  }

  @Test
  void aBaselineOfBeforeAllHoldsForLaterClassesAndThatOfATestEndsWithIt() {
    assertPass(Retaking.class, Retaking.class);
  }

  @SpringJUnitConfig(OnASharedServer.Starter.class)
  abstract static class OnASharedServer {
    @RegisterExtension
    static final MiniRedisExtension redis =
        MiniRedisExtension.builder().config("allow-unused yes").shared().build();

    @Configuration
    static class Starter {
      @Bean
      String started() {
        return sign(redis.server(), "start");
      }
    }

    @BeforeAll
    static void setUp() {
      sign(redis.server(), "class");
    }

    @RepeatedTest(2)
    void findsTheSetUp() {
      assertThat(sign(redis.server(), "test")).isEqualTo("start class test");
    }
  }

  static class OneShared extends OnASharedServer {
    @AfterAll
    static void findsNothingOfTheLastTest() {
      assertThat(sign(redis.server(), "end")).isEqualTo("start class end");
    }
  }

  static class OtherShared extends OnASharedServer {}

  @Test
  void theStartOfAContextStaysOnASharedServer() {
    assertThat(TestLauncher.failures(TestLauncher.inTurn(OneShared.class, OtherShared.class)))
        .isEmpty();
  }

  @MiniRedisTest(config = "allow-unused yes")
  @TestMethodOrder(MethodOrderer.MethodName.class)
  static class WithoutSpring {
    @BeforeAll
    static void setUp(MiniRedis server) {
      sign(server, "class");
    }

    @AfterAll
    static void findsNothingOfTheLastTest(MiniRedis server) {
      assertThat(sign(server, "end")).isEqualTo("class end");
    }

    @Test
    void firstStops(MiniRedis server) {
      assertThat(sign(server, "test")).isEqualTo("class test");
      server.takeDown();
    }

    @RepeatedTest(2)
    void thenCloses(MiniRedis server) {
      assertThat(sign(server, "test")).isEqualTo("class test");
      server.close();
    }

    @Nested
    class Inner {
      @BeforeAll
      static void setUp(MiniRedis server) {
        sign(server, "inner");
      }

      @RepeatedTest(2)
      void findsBothSetUps(MiniRedis server) {
        assertThat(sign(server, "test")).isEqualTo("class inner test");
      }
    }
  }

  @MiniRedisCluster(masters = 1, replicas = 1, config = "allow-unused yes")
  static class ClusterWithoutSpring {
    @BeforeAll
    static void setUp(EmbeddedCluster cluster) {
      sign(cluster, "class");
    }

    @RepeatedTest(2)
    void findsTheSetUp(EmbeddedCluster cluster) {
      assertThat(sign(cluster, "test")).isEqualTo("class test");
      cluster.node(0).takeDown();
    }
  }

  @Test
  void theSetUpOfAClassStaysWithoutSpringToo() {
    assertPass(WithoutSpring.class, ClusterWithoutSpring.class);
  }

  private static void assertPass(Class<?>... classes) {
    for (Class<?> testClass : classes) {
      EngineExecutionResults results = TestLauncher.inTurn(testClass);
      assertThat(TestLauncher.failures(results)).as(testClass.getSimpleName()).isEmpty();
      assertThat(results.testEvents().succeeded().count()).isPositive();
    }
  }
}
