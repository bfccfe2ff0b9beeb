package io.miniredis.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.faults.Fault;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.testkit.engine.EngineExecutionResults;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** A fault that never fired fails its test, and no other, wherever the server comes from. */
class FaultChecksTest {
  private static void missTheFault(MiniRedis server) {
    server.faults().on("SETEX").error("ERR broken");
    RespClient.say(server, "SET k v EX 60");
  }

  @TestMethodOrder(MethodOrderer.MethodName.class)
  abstract static class OneOfTwoMisses {
    @Test
    void first(MiniRedis server) {
      missTheFault(server);
    }

    @Test
    void second(MiniRedis server) {
      server.faults().on("GET").once().error("ERR broken");
      RespClient.say(server, "GET k");
    }
  }

  @MiniRedisTest
  static class Annotated extends OneOfTwoMisses {}

  @MiniRedisTest(scope = Scope.METHOD)
  static class AServerEach extends OneOfTwoMisses {}

  @MiniRedisTest(reset = false)
  static class WithoutReset extends OneOfTwoMisses {}

  static class InAField extends OneOfTwoMisses {
    @RegisterExtension final MiniRedisExtension redis = new MiniRedisExtension();
  }

  @SpringJUnitConfig
  @MiniRedisTest
  static class WithSpring extends OneOfTwoMisses {
    @Configuration
    static class Empty {}
  }

  @MiniRedisReplicationGroup
  static class OnANode {
    @Test
    void misses(EmbeddedReplicationGroup group) {
      missTheFault(group.leader());
    }
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        Annotated.class,
        AServerEach.class,
        WithoutReset.class,
        InAField.class,
        WithSpring.class,
        OnANode.class
      })
  void theFailureShowsWhatTheClientSentInstead(Class<?> tests) {
    assertThat(TestLauncher.inTurn(tests).allEvents().failed().list())
        .singleElement()
        .satisfies(event ->
            assertThat(
                    event
                        .getRequiredPayload(TestExecutionResult.class)
                        .getThrowable()
                        .orElseThrow())
                .hasMessageStartingWith("The fault on 'SETEX' never fired")
                .hasStackTraceContaining("missTheFault")
                .hasStackTraceContaining("SET k v EX 60 -> OK"));
  }

  @TestMethodOrder(MethodOrderer.MethodName.class)
  abstract static class ForTheWholeClass {
    @BeforeAll
    static void breakGet(MiniRedis server) {
      server.faults().on("GET").error("ERR broken");
    }

    @Test
    void first() {}

    @Test
    void second(MiniRedis server) {
      RespClient.say(server, "GET k");
    }
  }

  @MiniRedisTest
  static class EndedByTheReset extends ForTheWholeClass {}

  @MiniRedisTest(reset = false)
  static class Kept extends ForTheWholeClass {}

  @Test
  void aFaultOfBeforeAllFailsOnlyIfTheResetEndsIt() {
    assertThat(TestLauncher.failures(TestLauncher.inTurn(EndedByTheReset.class)))
        .singleElement()
        .asString()
        .contains("set before this test");
    assertThat(TestLauncher.failures(TestLauncher.inTurn(Kept.class))).isEmpty();
  }

  @MiniRedisTest
  static class Aborted {
    @Test
    void endsEarly(MiniRedis server) {
      missTheFault(server);
      abort();
    }
  }

  @MiniRedisTest
  static class ReadsItsHitsAfterwards {
    private final Fault fault;

    ReadsItsHitsAfterwards(MiniRedis server) {
      fault = server.faults().on("KEYS").error("ERR forbidden");
    }

    @Test
    void sendsNoKeys() {}

    @AfterEach
    void check() {
      assertThat(fault.hits()).isZero();
    }
  }

  @Test
  void anAbortedTestAndOneThatReadsTheHitsDoNotFail() {
    EngineExecutionResults results =
        TestLauncher.inTurn(Aborted.class, ReadsItsHitsAfterwards.class);

    results.testEvents().assertStatistics(tests -> tests.aborted(1).succeeded(1).failed(0));
  }
}
