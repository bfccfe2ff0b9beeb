package io.miniredis.server.queue.command;

import static io.miniredis.testkit.ReplyText.jobs;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.TestClient;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Q.REPEAT, Q.REPEATS and Q.UNREPEAT. The clock begins at 2023-11-14T22:13:20Z. */
class QueueRepeatTest extends QueueTestBase {
  @Test
  void aJobComesEverySoOften() {
    assertThat(send("Q.REPEAT q tick EVERY 1000 work")).isEqualTo("+OK");
    TestClient waiter = waiter("Q.GET q");
    pass(999);
    assertThat(waiter.hasInput()).isFalse();
    pass(1);
    assertThat(jobs(waiter.read())).isEqualTo("[[q 1 work :1]]");
    send("Q.DONE q 1");
    pass(1000);
    assertThat(jobs(send("Q.GET q NOWAIT"))).isEqualTo("[[q 2 work :1]]");
  }

  @Test
  void aTriggeredRunKeepsTheScheduleAndNeverOverlapsAnother() {
    send("Q.REPEAT q tick EVERY 60000 work");
    TestClient waiter = waiter("Q.GET q");

    assertThat(send("Q.TRIGGER q tick")).isEqualTo("1");
    assertThat(jobs(waiter.read())).isEqualTo("[[q 1 work :1]]");
    assertThat(send("Q.TRIGGER q tick")).as("while it runs").isEqualTo(":0");
    send("Q.FAIL q 1 DELAY 50000");
    assertThat(send("Q.TRIGGER q tick")).as("its retry runs instead").isEqualTo("1");
    assertThat(jobs(send("Q.GET q NOWAIT"))).isEqualTo("[[q 1 work :2]]");
    assertThat(send("Q.REPEATS q")).contains("next :1700000060000 pending 1 skipped :0");
    assertThat(send("Q.TRIGGER q other")).isEqualTo("-ERR no such repeating job");
  }

  @Test
  void oneIsPendingAtATimeAndMissedTimesAreNotMadeUpFor() {
    send("Q.REPEAT q tick EVERY 1000 work");
    pass(1000);
    pass(1000);
    pass(500);
    assertThat(send("Q.LEN q")).isEqualTo(":1");
    assertThat(send("Q.REPEATS q"))
        .isEqualTo(
            "[[name tick every :1000 cron nil zone nil missed run payload work next :1700000003000 pending 1 skipped :1]]");
    send("Q.GET q");
    send("Q.DONE q 1");
    pass(10_200);
    assertThat(send("Q.LEN q")).isEqualTo(":1");
    assertThat(send("Q.REPEATS q")).contains("next :1700000013000 pending 2 skipped :10");
    assertThat(send("Q.INFO q")).contains("total-skipped :10 ");
  }

  @Test
  void aFailedRunIsRetriedAtTheNextTimeWhateverItsBackoff() {
    send("Q.CREATE q BACKOFF 3600000");
    client.send("Q.REPEAT", "q", "tick", "CRON", "* * * * * *", "work");
    for (int run = 1; run <= 3; run++) {
      pass(1000);
      assertThat(jobs(send("Q.GET q COUNT 9 NOWAIT"))).isEqualTo("[[q 1 work :" + run + "]]");
      send(run < 3 ? "Q.FAIL q 1" : "Q.DONE q 1");
    }
    pass(1000);
    assertThat(send("Q.REPEATS q")).contains("pending 2 skipped :0");
    pass(5000);
    assertThat(send("Q.REPEATS q")).contains("pending 2 skipped :5");
  }

  @Test
  void nxRestoresWhatIsLostButNeitherChangesNorRevivesASchedule() {
    String old = "Q.REPEAT q tick EVERY 1000 MISSED RUN NX old";
    assertThat(send(old)).isEqualTo("+OK");
    send("Q.CREATE q");
    send("Q.REPEAT q tick EVERY 2000 new");
    assertThat(send(old)).isEqualTo("nil");
    assertThat(send("Q.REPEATS q")).contains("payload new");
    send("Q.UNREPEAT q tick");
    assertThat(send(old)).isEqualTo("nil");
    assertThat(send("Q.REPEATS q")).isEqualTo("[]");
    send("FLUSHDB");
    assertThat(send(old)).isEqualTo("+OK");
    assertThat(send("Q.REPEAT q other EVERY 1000 NX")).as("a payload").isEqualTo("+OK");
  }

  @Test
  void followsACrontabExpression() {
    client.send("Q.REPEAT", "q", "quarter", "CRON", "*/15 * * * *", "p");
    assertThat(send("Q.REPEATS q"))
        .isEqualTo(
            "[[name quarter every nil cron '*/15 * * * *' zone UTC missed run payload p next"
                + " :1700000100000 pending nil skipped :0]]");
    pass(99_999);
    assertThat(send("Q.LEN q")).isEqualTo(":0");
    pass(1);
    assertThat(jobs(send("Q.GET q NOWAIT"))).isEqualTo("[[q 1 p :1]]");
    assertThat(send("Q.REPEATS q")).contains("next :1700001000000 pending 1");
  }

  @Test
  void cronFollowsATimeZone() {
    client.send("Q.REPEAT", "q", "n", "CRON", "0 4 * * *", "ZONE", "Asia/Tokyo", "p");
    assertThat(send("Q.REPEATS q"))
        .contains("cron '0 4 * * *' zone Asia/Tokyo missed run")
        .contains("next :1700074800000"); // 2023-11-15T19:00:00Z
  }

  /** From Sunday the 2nd Spring finds the next month, but from Monday the 3rd that day. */
  @Test
  void cronKeepsTheTimeThatItHasFoundWhileTheClockGoesForward() {
    server
        .clock()
        .adjust(
            Duration.ofMillis(
                Instant.parse("2029-09-02T22:00:00Z").toEpochMilli() - 1_700_000_000_000L));
    client.send("Q.REPEAT", "q", "n", "CRON", "0 0 9 1W * *", "p");
    pass(60_000);
    assertThat(send("Q.REPEATS q"))
        .contains("next :" + Instant.parse("2029-10-01T09:00:00Z").toEpochMilli());
  }

  @Test
  void cronGoesOnAfterTheClockWasSetBack() {
    server.clock().adjust(Duration.ofHours(2));
    client.send("Q.REPEAT", "q", "m", "CRON", "* * * * *", "x");
    server.clock().adjust(Duration.ofHours(-2));
    pass(60_000);
    pass(60_000);
    assertThat(send("Q.LEN q")).isEqualTo(":1");
  }

  @Test
  void cronRunsAtOnceAfterTheClockWasSetForward() {
    client.send("Q.REPEAT", "q", "m", "CRON", "0 23 * * *", "x");
    server.clock().adjust(Duration.ofMinutes(50));
    pass(60_000);
    assertThat(send("Q.LEN q")).isEqualTo(":1");
  }

  @Test
  void aDailyJobDoesNotComeTwiceAfterASmallCorrection() {
    client.send("Q.REPEAT", "q", "m", "CRON", "14 22 * * *", "x");
    pass(40_000);
    send("Q.GET q LEASE 0");
    server.clock().adjust(Duration.ofMinutes(-5));
    for (int i = 0; i < 10; i++) {
      pass(60_000);
    }
    assertThat(send("Q.LEN q")).isEqualTo(":0");
  }

  /** The effects that a restarted server replays. */
  @Test
  void anIntervalGoesOnIfTheClockWasSetBackWhileTheServerWasDown() {
    client.send("Q.APPLY", "q", "REPEAT", "n", "p", "1000", "", "0", "", "0", "1700007200000");
    pass(1);
    pass(1000);
    assertThat(send("Q.LEN q")).isEqualTo(":1");
  }

  @ParameterizedTest
  @CsvSource({
    "0, 1699999000000, :0",
    "0, 1699999900000, :1",
    "1, 1699999000000, :1",
  })
  void aTimeThatWasMissedLongAgoNeedsMissedRun(String runsMissed, String at, String length) {
    client.send("Q.APPLY", "q", "REPEAT", "n", "p", "0", "@daily", runsMissed, "", "0", at);
    pass(1);
    assertThat(send("Q.LEN q")).isEqualTo(length);
    assertThat(send("Q.REPEATS q")).contains("next :1700006400000"); // midnight
  }

  @Test
  void aMonthlyJobRunsLateByDefault() {
    client.send("Q.REPEAT", "q", "n", "CRON", "@monthly", "p");
    passUntil("2023-12-01T00:15:00Z");
    assertThat(send("Q.LEN q")).isEqualTo(":1");
    assertThat(send("Q.REPEATS q"))
        .contains(next("2024-01-01T00:00:00Z") + " pending 1 skipped :0");
  }

  @Test
  void missedSkipSkipsALateRunAndLogsIt() {
    client.send("Q.REPEAT", "q", "n", "CRON", "@monthly", "MISSED", "SKIP", "p");
    passUntil("2023-12-01T00:15:00Z");
    assertThat(send("Q.LEN q")).isEqualTo(":0");
    assertThat(send("Q.REPEATS q"))
        .contains(next("2024-01-01T00:00:00Z") + " pending nil skipped :1");
    assertThat(TestLogs.takeWarnings())
        .singleElement()
        .asString()
        .contains("The repeating job 'n' of queue 'q' is more than 10 minutes late");

    send("CONFIG SET hide-user-data-from-log yes");
    passUntil("2024-01-01T00:15:00Z");
    assertThat(TestLogs.takeWarnings())
        .singleElement()
        .asString()
        .contains("'*redacted*' of queue '*redacted*'");
  }

  /** Each schedule has three times in the downtime, the last at 01:00 or 01:13:20. */
  @ParameterizedTest
  @CsvSource({
    "CRON,  0 * * * *, SKIP, 01:02:00,     1",
    "CRON,  0 * * * *, SKIP, 01:10:00,     1",
    "CRON,  0 * * * *, SKIP, 01:10:00.001, 0",
    "CRON,  @hourly,   SKIP, 01:00:00,     1",
    "CRON,  @hourly,   SKIP, 01:59:59,     0",
    "CRON,  @hourly,   RUN,  01:59:59,     1",
    "EVERY, 3600000,   SKIP, 01:15:20,     1",
    "EVERY, 3600000,   SKIP, 01:23:20,     1",
    "EVERY, 3600000,   SKIP, 01:23:20.001, 0",
    "EVERY, 3600000,   RUN,  02:13:19,     1",
  })
  void ofSeveralMissedTimesTheLatestDecides(
      String kind, String times, String rule, String back, int jobs) {
    client.send("Q.REPEAT", "q", "n", kind, times, "MISSED", rule, "p");
    passUntil("2023-11-15T" + back + "Z");
    assertThat(send("Q.LEN q")).isEqualTo(":" + jobs);
    assertThat(send("Q.REPEATS q")).contains("skipped :" + (3 - jobs));
  }

  @Test
  void missedSkipFindsTheLatestOfMoreTimesThanItCounts() {
    client.send("Q.REPEAT", "q", "n", "CRON", "* * * * *", "MISSED", "SKIP", "p");
    passUntil("2024-11-14T00:00:30Z");
    assertThat(send("Q.LEN q")).isEqualTo(":1");
  }

  @Test
  void anExistingScheduleKeepsItsRuleUnlessMissedIsSent() {
    send("Q.REPEAT q n EVERY 1000 MISSED SKIP p");
    send("Q.REPEAT q n EVERY 1000 p");
    assertThat(send("Q.REPEATS q")).contains("missed skip");
    send("Q.REPEAT q n EVERY 2000 other");
    assertThat(send("Q.REPEATS q")).contains("every :2000 cron nil zone nil missed skip");
    send("Q.UNREPEAT q n");
    send("Q.REPEAT q n EVERY 2000 other");
    assertThat(send("Q.REPEATS q")).contains("missed run");
  }

  @Test
  void changingOnlyTheRuleKeepsTheNextTimeAndThePendingJob() {
    send("Q.REPEAT q n EVERY 1000 MISSED SKIP p");
    pass(1000);
    pass(1600);
    String rest = " payload p next :1700000003000 pending 1 skipped :1";

    send("Q.REPEAT q n EVERY 1000 MISSED RUN p");
    assertThat(send("Q.REPEATS q")).contains("missed run" + rest);
    send("Q.REPEAT q n EVERY 1000 MISSED SKIP p");
    assertThat(send("Q.REPEATS q")).contains("missed skip" + rest);

    send("Q.CANCEL q 1");
    pass(399);
    assertThat(send("Q.LEN q")).isEqualTo(":0");
    pass(1);
    assertThat(send("Q.LEN q")).isEqualTo(":1");
  }

  @Test
  void aRunThatIsDueSurvivesAChangeOfTheRule() {
    client.send("Q.REPEAT", "q", "n", "CRON", "@daily", "MISSED", "SKIP", "p");
    server.clock().adjust(Duration.ofHours(5));
    client.send("Q.REPEAT", "q", "n", "CRON", "@daily", "MISSED", "RUN", "p");
    pass(1);
    assertThat(send("Q.LEN q")).isEqualTo(":1");
  }

  @ParameterizedTest
  @CsvSource({
    "*/90 * * * *,     'minute field: it takes 0 to 59, with steps of 1 to 60, and ranges must ascend'",
    "0 24 * * *,       hour field",
    "0 0 0 * *,        day-of-month field",
    "0 0 * AUGUST *,   month field",
    "0 9 * * FRI-MON,  day-of-week field",
    "60 * * * * *,     'second field: it takes 0 to 59, and ranges must ascend'",
    "0 x * * * *,      minute field",
    "0 0 22-2 * * *,   hour field",
    "0 0 0 32W * *,    day-of-month field",
    "0 0 0 * 13 *,     month field",
    "0 0 0 * * 1#0,    day-of-week field",
  })
  void theErrorForAnInvalidFieldNamesIt(String expression, String problem) {
    assertThat(client.send("Q.REPEAT", "q", "n", "CRON", expression, "p"))
        .startsWith("-ERR CRON of n has an invalid " + problem);
    assertThat(send("EXISTS q")).isEqualTo(":0");
  }

  @ParameterizedTest
  @CsvSource({
    "*/60 * * * *,    2023-11-14T23:00:00Z",
    "0 */24 * * *,    2023-11-15T00:00:00Z",
    "0 9 * * SAT-SUN, 2023-11-18T09:00:00Z",
  })
  void fiveFieldsTakeAWholeCycleAsAStepAndSundayAsAnEnd(String expression, String time) {
    assertThat(client.send("Q.REPEAT", "q", "n", "CRON", expression, "p")).isEqualTo("+OK");
    reload();
    assertThat(send("Q.REPEATS q")).contains(expression, next(time));
  }

  private void passUntil(String time) {
    pass(Instant.parse(time).toEpochMilli() - server.clock().millis());
  }

  private static String next(String time) {
    return "next :" + Instant.parse(time).toEpochMilli();
  }

  @Test
  void anIdenticalDefinitionKeepsItsTimeAndAChangedOneRestarts() {
    send("Q.REPEAT q tick EVERY 1000 work");
    pass(600);
    send("Q.REPEAT q tick EVERY 1000 work");
    assertThat(send("Q.REPEATS q")).contains("next :1700000001000");
    send("Q.REPEAT q tick EVERY 1000 other");
    assertThat(send("Q.REPEATS q")).contains("payload other next :1700000001600");
    assertThat(send("Q.UNREPEAT q tick")).isEqualTo(":1");
    assertThat(send("Q.UNREPEAT q tick")).isEqualTo(":0");
    pass(5000);
    assertThat(send("Q.LEN q")).isEqualTo(":0");
  }

  @Test
  void aFullQueueGetsItsJobAndOneThatIsShutDownRepeatsNothing() {
    send("Q.CREATE q MAXSIZE 1");
    send("Q.PUT q x");
    send("Q.REPEAT q tick EVERY 10 work");
    pass(10);
    assertThat(send("Q.LEN q")).isEqualTo(":2");
    send("Q.SHUTDOWN q");
    assertThat(send("Q.REPEATS q")).isEqualTo("[]");
    assertThat(send("Q.REPEAT q tick EVERY 10 work")).startsWith("-QUEUESHUTDOWN");
  }

  @ParameterizedTest
  @CsvSource({
    "Q.REPEAT q n EVERY 0 p, -ERR EVERY must be from 1 to 3155760000000 milliseconds",
    "Q.REPEAT q n EVERY x p, -ERR EVERY must be from 1 to 3155760000000 milliseconds",
    "Q.REPEAT q n OFTEN 5 p, -ERR syntax error at OFTEN",
    "Q.REPEAT q n EVERY 5 ZONE UTC p, -ERR syntax error at ZONE",
    "Q.REPEAT q n EVERY 5 MISSED p, -ERR syntax error at MISSED",
    "Q.REPEAT q n EVERY 5 MISSED never p, -ERR MISSED must be SKIP or RUN",
    "Q.REPEAT q n CRON @daily ZONE Mars p, '-ERR ZONE must be a time zone such as Europe/Berlin or"
        + " +02:00'",
    "Q.REPEAT q n CRON @never p, '-ERR CRON of n must be five fields of crontab(5), six fields of Spring"
        + " or a macro such as @hourly, and match some date'",
    "Q.UNREPEAT q n, :0",
    "Q.REPEATS q, []",
  })
  void repliesWithErrors(String command, String reply) {
    assertThat(send(command)).isEqualTo(reply);
  }
}
