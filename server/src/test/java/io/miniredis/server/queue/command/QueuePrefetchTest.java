package io.miniredis.server.queue.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.TestClient;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The option PREFETCH of Q.GET delivers only jobs that may wait in a worker. */
class QueuePrefetchTest extends QueueTestBase {
  private static final Pattern ID = Pattern.compile("\\[\\w+ (\\S+) ");

  private static List<String> ids(String reply) {
    return ID.matcher(reply).results().map(id -> id.group(1)).toList();
  }

  private List<String> get(String arguments) {
    return ids(send("Q.GET " + arguments));
  }

  @Test
  void prefetchedJobsFollowThoseOfCountThroughAllQueues() {
    send("Q.MPUT q VALUES 3 p p p");
    send("Q.PUT r p ID a");
    send("Q.PUT r p ID b");
    assertThat(get("q r COUNT 2 PREFETCH 2")).containsExactly("1", "2", "3", "a");
    assertThat(get("q r COUNT 0 PREFETCH 5")).containsExactly("b");
  }

  @Test
  void withCountZeroTheCommandDoesNotBlock() {
    assertThat(send("Q.GET q COUNT 0 PREFETCH 5")).isEqualTo("[]");
    assertThat(send("Q.GET q COUNT 0 PREFETCH 0")).contains("COUNT must be a positive integer");
    assertThat(send("Q.GET q PREFETCH -1")).contains("PREFETCH must be a non-negative integer");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "LEASE 0",
        "LEASE 999",
        "MAXDELIVERIES 1",
        "MAXDELIVERIES 2",
        "MAXLEASED 100",
        "RATE 100",
        "GROUPRATE 100",
        "TIMELIMIT 9999"
      })
  void anOptionOfTheQueueRulesItOut(String option) {
    send("Q.CREATE q GROUPLEASED 0 " + option);
    send("Q.MPUT q GROUP g VALUES 4 p p p p");
    assertThat(get("q COUNT 2 PREFETCH 5")).containsExactly("1", "2");
    assertThat(send("Q.GET q COUNT 0 PREFETCH 5")).isEqualTo("[]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"MAXDELIVERIES 2", "TIMELIMIT 9999", "TTL 29000"})
  void noJobOvertakesOneThatMustNotWait(String option) {
    send("Q.MPUT q VALUES 2 p p");
    send("Q.PUT q p " + option);
    send("Q.PUT q p");
    send("Q.PUT r p ID a");
    assertThat(get("q r PREFETCH 5")).containsExactly("1", "2");
    assertThat(get("q r COUNT 0 PREFETCH 5")).isEmpty();
    assertThat(get("q r PREFETCH 5")).containsExactly("3", "4", "a");
  }

  @Test
  void aJobIsPrefetchedOnlyIfItsTtlOutlastsTheLeaseOfThisFetch() {
    send("Q.PUT q p TTL 10000");
    assertThat(get("q COUNT 0 PREFETCH 5")).isEmpty();
    assertThat(get("q COUNT 0 PREFETCH 5 LEASE 11000")).isEmpty();
    assertThat(get("q COUNT 0 PREFETCH 5 LEASE 9000")).containsExactly("1");
  }

  @Test
  void aJobIsPrefetchedWhileACrashWouldLeaveItTwoAttempts() {
    send("Q.CREATE q MAXDELIVERIES 4");
    send("Q.PUT q p");
    for (int attempt = 1; attempt < 3; attempt++) {
      assertThat(get("q COUNT 0 PREFETCH 5")).containsExactly("1");
      send("Q.FAIL q 1 DELAY 0");
    }
    assertThat(get("q COUNT 0 PREFETCH 5")).isEmpty();
    assertThat(get("q PREFETCH 5")).containsExactly("1");
  }

  @Test
  void nothingIsPrefetchedBesideASuspect() {
    send("Q.PUT q poison");
    send("Q.GET q");
    pass(30_000);
    send("Q.MPUT q VALUES 2 p p");
    assertThat(get("q COUNT 0 PREFETCH 5")).isEmpty();
    assertThat(get("q PREFETCH 5")).containsExactly("1");
    assertThat(get("q COUNT 0 PREFETCH 5")).isEmpty();
    send("Q.DONE q 1");
    assertThat(get("q COUNT 0 PREFETCH 5")).containsExactly("2", "3");
  }

  @Test
  void anOrderedGroupStillHasOneLeasedJob() {
    send("Q.MPUT q GROUP a VALUES 2 p p");
    send("Q.MPUT q GROUP b VALUES 2 p p");
    assertThat(get("q PREFETCH 5")).containsExactly("1", "3");
  }

  @Test
  void aReplyPrefetchesAtMostOneMebibyte() {
    send("Q.MPUT q VALUES 5" + (" " + "p".repeat(400_000)).repeat(5));
    assertThat(get("q PREFETCH 5")).containsExactly("1", "2", "3");
  }

  @Test
  void clientsThatHaveBlockedShareNewJobs() {
    TestClient first = waiter("Q.GET q COUNT 2 PREFETCH 100");
    TestClient second = waiter("Q.GET q COUNT 2 PREFETCH 100");
    send("Q.MPUT q VALUES 5 p p p p p");
    assertThat(ids(first.read())).containsExactly("1", "2");
    assertThat(ids(second.read())).containsExactly("3", "4");
  }
}
