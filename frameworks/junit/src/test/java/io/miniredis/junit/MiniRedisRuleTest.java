package io.miniredis.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.miniredis.junit.guide.CartWithJUnit4;
import java.util.List;
import org.junit.AfterClass;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Rule;
import org.junit.jupiter.api.Test;
import org.junit.runner.JUnitCore;
import org.junit.runner.Result;
import org.junit.runner.RunWith;
import org.junit.runner.notification.Failure;
import org.junit.runners.Suite;

/** Runs classes with the rule in JUnit 4. */
public class MiniRedisRuleTest {
  public static class WithReset {
    @ClassRule @Rule public static final MiniRedisRule redis = new MiniRedisRule();

    @BeforeClass
    public static void seed() {
      redis.server().execute("INCRBY", "n", "10");
    }

    @org.junit.Test
    public void one() {
      assertThat(RespClient.say(redis.server(), "INCR n")).isEqualTo(":11");
      redis.server().setBaseline(redis.server().snapshot());
    }

    @AfterClass
    public static void findsNothingOfTheLastTest() {
      assertThat(RespClient.say(redis.server(), "INCR n")).isEqualTo(":11");
    }

    @org.junit.Test
    public void other() {
      one();
    }
  }

  public static class WithMoreData {
    @ClassRule @Rule public static final MiniRedisRule redis = WithReset.redis;

    @BeforeClass
    public static void seed() {
      redis.server().execute("INCRBY", "n", "20");
    }

    @org.junit.Test
    public void findsIt() {
      assertThat(RespClient.say(redis.server(), "INCR n")).isEqualTo(":21");
    }
  }

  @RunWith(Suite.class)
  @Suite.SuiteClasses({WithMoreData.class, WithReset.class})
  public static class OnOneServer {
    @ClassRule public static final MiniRedisRule redis = WithReset.redis;
  }

  public static class IdleFault {
    @Rule public final MiniRedisRule redis = new MiniRedisRule();

    @org.junit.Test
    public void setsIt() {
      redis.server().faults().on("GET").error("ERR broken");
    }
  }

  public static class Unused {
    @ClassRule public static final MiniRedisRule redis = new MiniRedisRule();

    @org.junit.Test
    public void one() {}

    @org.junit.Test
    public void other() {}
  }

  @Test
  void eachTestFindsTheStateAfterBeforeClass() {
    Result result = JUnitCore.runClasses(WithReset.class, CartWithJUnit4.class);

    assertThat(result.getFailures()).isEmpty();
    assertThat(result.getRunCount()).isEqualTo(3);
    assertThatIllegalStateException().isThrownBy(WithReset.redis::uri);
  }

  @Test
  void eachClassOfASuiteHasItsOwnBaseline() {
    Result result = JUnitCore.runClasses(OnOneServer.class);

    assertThat(result.getFailures()).isEmpty();
    assertThat(result.getRunCount()).isEqualTo(3);
  }

  @Test
  void aFaultMustFire() {
    assertThat(failureOf(IdleFault.class).getTrace()).contains("never fired", "Last commands");
  }

  @Test
  void anUnusedServerIsLeftToTheEndOfTheRun() {
    Runnable run = () -> assertThat(JUnitCore.runClasses(Unused.class).getFailures()).isEmpty();

    assertThat(RunUsage.judge(UsageCheckTest.serversOf(run), true))
        .isEqualTo(RunUsage.Verdict.FAIL);
  }

  private static Failure failureOf(Class<?> testClass) {
    List<Failure> failures = JUnitCore.runClasses(testClass).getFailures();
    assertThat(failures).hasSize(1);
    return failures.get(0);
  }
}
