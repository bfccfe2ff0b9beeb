package io.miniredis.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.testkit.engine.EngineExecutionResults;

/** Runs classes and methods concurrently. */
class ParallelRunsTest {
  private static final int TIMES = 20;

  /** Adds keys for a while, and fails if it finds others. */
  static void useAlone(MiniRedis server) {
    for (int i = 0; i < 10; i++) {
      assertThat(RespClient.say(server, "DBSIZE")).isEqualTo(":" + i);
      RespClient.say(server, "SET key" + i + " value");
    }
  }

  @MiniRedisTest
  static class OneServer {
    @RepeatedTest(TIMES)
    void seesItsOwnDataOnly(MiniRedis server) {
      useAlone(server);
    }

    @Nested
    class AndNested {
      @RepeatedTest(TIMES)
      void seesItsOwnDataOnly(MiniRedis server) {
        useAlone(server);
      }
    }
  }

  @MiniRedisTest
  static class AnotherServer {
    @RepeatedTest(TIMES)
    void seesItsOwnDataOnly(MiniRedis server) {
      useAlone(server);
    }
  }

  @MiniRedisTest(scope = Scope.METHOD)
  static class AServerEach {
    @RepeatedTest(TIMES)
    void seesItsOwnDataOnly(MiniRedis server) {
      useAlone(server);
    }
  }

  static class AFieldEach {
    @RegisterExtension final MiniRedisExtension redis = new MiniRedisExtension();

    @RepeatedTest(TIMES)
    void seesItsOwnDataOnly() {
      useAlone(redis.server());
    }
  }

  @Test
  void testsSeeTheirOwnDataOnly() {
    EngineExecutionResults results =
        TestLauncher.concurrently(
            OneServer.class, AnotherServer.class, AServerEach.class, AFieldEach.class);
    assertThat(TestLauncher.firstFailure(results)).isEqualTo("nothing failed");
    assertThat(results.testEvents().succeeded().count()).isEqualTo(5 * TIMES);
  }

  @MiniRedisTest(systemProperties = "parallel.port={port}")
  static class OneWithAProperty {
    @RepeatedTest(TIMES)
    void seesItsOwn(MiniRedis server) {
      assertThat(System.getProperty("parallel.port")).isEqualTo("" + server.port());
    }
  }

  @MiniRedisTest(systemProperties = "parallel.port={port}")
  static class AnotherWithAProperty {
    @RepeatedTest(TIMES)
    void seesItsOwn(MiniRedis server) {
      assertThat(System.getProperty("parallel.port")).isEqualTo("" + server.port());
    }
  }

  @Test
  void classesWithSystemPropertiesTakeTurns() {
    EngineExecutionResults results =
        TestLauncher.concurrently(OneWithAProperty.class, AnotherWithAProperty.class);
    assertThat(TestLauncher.firstFailure(results)).isEqualTo("nothing failed");
  }

  static class AStaticField {
    @RegisterExtension static final MiniRedisExtension redis = new MiniRedisExtension();

    @RepeatedTest(TIMES)
    void isReset() {
      useAlone(redis.server());
    }
  }

  @Test
  void resettingAServerInUseIsAnErrorWithARemedy() {
    EngineExecutionResults results = TestLauncher.concurrently(AStaticField.class);
    assertThat(TestLauncher.firstFailure(results))
        .contains("two tests use one server at the same time")
        .contains("AStaticField")
        .contains("@ResourceLock");
  }

  static class AStaticFieldWithoutReset {
    @RegisterExtension
    static final MiniRedisExtension redis = MiniRedisExtension.builder().reset(false).build();

    @RepeatedTest(TIMES)
    void isThere() {
      assertThat(RespClient.say(redis.server(), "INCR counter")).startsWith(":");
    }
  }

  @Test
  void aServerThatIsNotResetMayBeShared() {
    EngineExecutionResults results = TestLauncher.concurrently(AStaticFieldWithoutReset.class);
    assertThat(TestLauncher.firstFailure(results)).isEqualTo("nothing failed");
  }
}
