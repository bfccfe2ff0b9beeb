package io.miniredis.server.queue.command;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** DEADAGE and MAXDEAD with a dead-letter queue. */
class LetterRetentionTest extends FlowTestBase {
  private void die(String queue, String id) {
    run("Q.PUT " + queue + " " + id + " ID " + id + "; Q.GET " + queue);
    run("Q.FAIL " + queue + " " + id + " DEAD; pass 100");
  }

  @ParameterizedTest
  @CsvSource({
    "q MAXDEAD 2, ordinary foreign b c",
    "q DEADAGE 400, ordinary foreign b c",
    "q DEADAGE 401, ordinary foreign a b c",
    "d MAXDEAD 1, ordinary c",
    "d DEADAGE 1, ordinary"
  })
  void theOptionsOfEitherQueueDiscardOnlyLetters(String retention, String left) {
    run("Q.CREATE q DEADLETTER d; Q.CREATE r DEADLETTER d; Q.PUT d ordinary; Q.ALTER " + retention);
    die("r", "foreign");
    die("q", "a");
    die("q", "b");
    die("q", "c");
    reload("q");
    reload("d");
    pass(100);
    assertThat(drain("d")).isEqualTo(left);
  }

  @Test
  void aLetterStaysWhileItIsLeased() {
    run("Q.CREATE q DEADLETTER d DEADAGE 500");
    die("q", "a");
    run("Q.GET d; pass 5000; Q.FAIL d a RELEASE; pass 1000");
    assertThat(send("Q.JOB d a")).contains("state discarded");
  }

  @Test
  void retentionAlsoFreesAGroupThatADeadJobHolds() {
    run("Q.CREATE q DEADLETTER d DEADAGE 500 GROUPDEAD HOLD");
    die("q", "loose");
    run("Q.MPUT q GROUP g VALUES 2 a b; Q.GET q; Q.FAIL q 1 DEAD; pass 500");
    assertThat(drain("q") + drain("d")).isEqualTo("b");
  }

  @Test
  void anIdleQueueStaysUntilItsLettersHaveExpired() {
    run("Q.CREATE q DEADLETTER d DEADAGE 1000 IDLE 100 RESULTS 0");
    die("q", "a");
    run("pass 200; ".repeat(7) + "PING");
    assertThat(send("EXISTS q") + drain("d")).isEqualTo(":0");
  }
}
