package io.miniredis.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EngineAccess;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.engine.clock.ManualClock;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.TestClient;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A step of the wall clock changes no duration of a queue, wherever that queue goes afterwards. */
class ClockStepTest extends ReplicationTestBase {
  private static final long MINUTE = 60_000;
  private static final long HOUR = 60 * MINUTE;
  private static final long STEP = 2 * HOUR;

  @TempDir Path directory;
  private ManualClock clock = new ManualClock(TestServer.START);

  private MiniRedis inMemory(ManualClock its) {
    return closing(builder("repl-diskless-sync-delay 0").clock(its).start());
  }

  private MiniRedis onDisk(String appendOnly) {
    return closing(
        builder("appendonly " + appendOnly, "repl-diskless-sync-delay 0")
            .config("dir", directory.toString())
            .config("save", "")
            .clock(clock)
            .start());
  }

  private MiniRedis restart(MiniRedis server, String appendOnly, long downtime) {
    if (appendOnly.equals("no")) {
      assertThat(run(server, "SAVE")).isEqualTo("+OK");
    }
    server.close();
    clock = new ManualClock(clock.millis() + downtime);
    return onDisk(appendOnly);
  }

  private static void step(MiniRedis server, ManualClock its, long millis) {
    its.adjust(Duration.ofMillis(millis));
    EngineAccess.of(server).serverCron().tick();
  }

  /** Starts a timer of each kind, for an hour. */
  private static void startTimers(MiniRedis server) {
    run(
        server,
        "Q.PUT delayed x DELAY 3600000",
        "Q.PUT stale x TTL 3600000",
        "Q.CREATE dead DEADAGE 3600000",
        "Q.PUT dead x ID j",
        "Q.GET dead",
        "Q.FAIL dead j DEAD",
        "Q.CREATE done RESULTS 3600000 DEDUP 3600000",
        "Q.PUT done x ID once",
        "Q.GET done",
        "Q.DONE done once RESULT paid",
        "Q.PUT leased x",
        "Q.GET leased LEASE 3600000",
        "Q.PUT asleep x ID j",
        "Q.PUT paused x",
        "Q.PAUSE paused FOR 3600000",
        "Q.REPEAT hourly report EVERY 3600000 x");
    String delivery = run(server, "Q.GET asleep").replaceAll(".* :(\\d+)]]$", "$1");
    assertThat(run(server, "Q.SLEEP asleep j nap 3600000 DELIVERY " + delivery))
        .isEqualTo("+suspended");
  }

  /** Checks that all timers run for so many more milliseconds, and then end. */
  private static void assertTimersEndIn(MiniRedis server, ManualClock its, long millis) {
    assertThat(run(server, "Q.REPEATS hourly")).contains("next :" + (its.millis() + millis));
    server.clock().advance(Duration.ofMillis(millis - 1));
    assertThat(run(server, "Q.INFO delayed")).contains(" delayed :1 ");
    assertThat(run(server, "Q.INFO stale")).contains(" ready :1 ");
    assertThat(run(server, "Q.INFO dead")).contains(" dead :1 ");
    assertThat(run(server, "Q.RESULT done once NOWAIT")).isEqualTo("paid");
    assertThat(run(server, "Q.PUT done x ID once")).isEqualTo(":0");
    assertThat(run(server, "Q.INFO leased")).contains(" leased :1 ");
    assertThat(run(server, "Q.INFO asleep")).contains(" suspended :1 ");
    assertThat(run(server, "Q.INFO paused")).contains(" paused :1 ");
    assertThat(run(server, "Q.LEN hourly")).isEqualTo(":0");
    server.clock().advance(Duration.ofMillis(1));
    assertTimersHaveEnded(server);
  }

  private static void assertTimersHaveEnded(MiniRedis server) {
    assertThat(run(server, "Q.INFO delayed")).contains(" ready :1 ");
    assertThat(run(server, "Q.INFO stale")).contains(" ready :0 ");
    assertThat(run(server, "Q.INFO dead")).contains(" dead :0 ");
    assertThat(run(server, "Q.RESULT done once NOWAIT")).startsWith("-NORESULT");
    assertThat(run(server, "Q.PUT done x ID once")).isEqualTo("once");
    assertThat(run(server, "Q.INFO leased")).contains(" leased :0 ");
    assertThat(run(server, "Q.INFO asleep")).contains(" suspended :0 ");
    assertThat(run(server, "Q.INFO paused")).contains(" paused :0 ");
    assertThat(run(server, "Q.LEN hourly")).isEqualTo(":1");
  }

  @ParameterizedTest(name = "appendonly {0}, by {1} ms, before the puts: {2}")
  @CsvSource({
    "yes, 7200000, true", "yes, -7200000, true", "yes, 7200000, false", "yes, -7200000, false",
    "no, 7200000, true", "no, -7200000, true", "no, 7200000, false", "no, -7200000, false"
  })
  void afterRestartsOnlyTheDowntimeHasPassed(String appendOnly, long step, boolean isFirst) {
    MiniRedis server = onDisk(appendOnly);
    step(server, clock, isFirst ? step : 0);
    startTimers(server);
    step(server, clock, isFirst ? 0 : step);

    server = restart(restart(server, appendOnly, 10 * MINUTE), appendOnly, 10 * MINUTE);

    assertTimersEndIn(server, clock, 40 * MINUTE);
  }

  @Test
  void aPutRecordsAStepThatNoCronTickHasSeen() {
    MiniRedis server = onDisk("yes");
    run(server, "DEBUG PAUSE-CRON 1");
    clock.adjust(Duration.ofMillis(STEP));
    startTimers(server);

    assertTimersEndIn(restart(server, "yes", 0), clock, HOUR);
  }

  @Test
  void theLastOfSeveralStepsCountsThoughTheirQueuesAreGone() {
    MiniRedis server = onDisk("yes");
    run(server, "Q.PUT gone x DELAY 1000");
    step(server, clock, -STEP);
    run(server, "DEL gone");
    step(server, clock, STEP);
    startTimers(server);

    assertTimersEndIn(restart(server, "yes", 0), clock, HOUR);
  }

  @ParameterizedTest(name = "appendonly {0}, by {1} ms")
  @CsvSource({"yes, 7200000", "yes, -7200000", "yes, 0", "no, 7200000", "no, -7200000", "no, 0"})
  void realDowntimeEndsTheTimers(String appendOnly, long step) {
    MiniRedis server = onDisk(appendOnly);
    step(server, clock, step);
    startTimers(server);

    server = restart(server, appendOnly, HOUR);
    server.clock().advance(Duration.ofSeconds(5)); // the grace period of the lease

    assertTimersHaveEnded(server);
  }

  @ParameterizedTest
  @ValueSource(strings = {"yes", "no"})
  void aStartWithAClockThatIsBehindAndItsCorrectionChangeNothing(String appendOnly) {
    MiniRedis server = onDisk(appendOnly);
    startTimers(server);

    server = restart(server, appendOnly, -STEP);
    assertThat(run(server, "Q.INFO paused")).contains("resumes-in :" + HOUR);
    step(server, clock, STEP);

    assertTimersEndIn(restart(server, appendOnly, 0), clock, HOUR);
  }

  @ParameterizedTest
  @ValueSource(strings = {"DEBUG RELOAD", "DEBUG RELOAD MERGE NOFLUSH", "DEBUG LOADAOF"})
  void aReloadChangesNothing(String command) {
    MiniRedis server = onDisk("yes");
    startTimers(server);
    step(server, clock, STEP);

    assertThat(run(server, command)).isEqualTo("+OK");

    assertTimersEndIn(server, clock, HOUR);
  }

  @ParameterizedTest(name = "the master by {0} ms, the replica by {1} ms, synchronized first: {2}")
  @CsvSource({
    "7200000, 7200000, true", "7200000, 0, true", "0, 7200000, true", "-7200000, 0, true",
    "7200000, 7200000, false", "7200000, 0, false", "0, 7200000, false", "-7200000, 0, false"
  })
  void aPromotedReplicaContinuesTheTimersAlsoAfterItsRestart(
      long masterStep, long replicaStep, boolean synchronizesFirst) {
    ManualClock masterClock = new ManualClock(TestServer.START);
    MiniRedis master = inMemory(masterClock);
    MiniRedis replica = onDisk("yes");
    String follow = "REPLICAOF 127.0.0.1 " + master.port();
    if (synchronizesFirst) {
      run(replica, follow);
      awaitInStep(replica, master);
    }
    step(master, masterClock, masterStep);
    step(replica, clock, replicaStep);
    startTimers(master);
    run(replica, follow);
    awaitInStep(replica, master);
    awaitInfo(replica, "aof_rewrite_in_progress", "0");

    run(replica, "REPLICAOF NO ONE");
    assertThat(run(replica, "Q.INFO paused")).contains("resumes-in :" + HOUR);
    EngineAccess.of(replica).serverCron().tick();

    assertTimersEndIn(restart(replica, "yes", 10 * MINUTE), clock, 50 * MINUTE);
  }

  private static void copyQueues(MiniRedis from, MiniRedis to) {
    try (TestClient client = new TestClient(from.port())) {
      String keys = "delayed stale dead done leased asleep paused hourly";
      String line = "MIGRATE 127.0.0.1 " + to.port() + "  0 60000 KEYS " + keys;
      assertThat(client.send(line.split(" ", -1))).isEqualTo("+OK");
    }
  }

  @ParameterizedTest(name = "the source by {0} ms, the target by {1} ms")
  @CsvSource({"7200000, 0", "-7200000, 0", "0, 7200000", "0, -7200000", "7200000, -7200000"})
  void aQueueThatIsRestoredElsewhereContinuesItsTimersAlsoAfterARestart(long first, long second) {
    ManualClock sourceClock = new ManualClock(TestServer.START - first);
    MiniRedis source = inMemory(sourceClock);
    startTimers(source);
    step(source, sourceClock, first);
    clock = new ManualClock(TestServer.START + 10 * MINUTE - second);
    MiniRedis target = onDisk("yes");
    step(target, clock, second);

    copyQueues(source, target);
    assertThat(run(target, "Q.INFO paused")).contains("resumes-in :" + 50 * MINUTE);

    assertTimersEndIn(restart(target, "yes", 0), clock, 50 * MINUTE);
  }

  @Test
  void aRestoreOnAServerThatIsBehindAddsNoTime() {
    MiniRedis source = inMemory(new ManualClock(TestServer.START + STEP));
    MiniRedis target = inMemory(clock);
    startTimers(source);

    copyQueues(source, target);

    assertTimersEndIn(target, clock, HOUR);
  }

  @Test
  void aWorkerKeepsItsJobIfBothServersHaveSeenTheStep() {
    MiniRedis source = inMemory(clock);
    MiniRedis target = inMemory(clock);
    step(source, clock, STEP);
    startTimers(source);
    String delivery = run(source, "Q.GET stale").replaceAll(".* :(\\d+)]]$", "$1");

    copyQueues(source, target);

    assertThat(run(target, "Q.DONE stale 1 DELIVERY " + delivery)).isEqualTo(":1");
  }

  @ParameterizedTest
  @ValueSource(longs = {STEP, -STEP})
  void aStepBetweenDumpAndRestoreOnOneServerChangesNothing(long step) {
    MiniRedis server = inMemory(clock);
    run(server, "Q.PUT q x", "Q.PAUSE q FOR 3600000");
    server.clock().advance(Duration.ofMinutes(10));
    TestClient client = client(server);
    client.send("EVAL", "return redis.call('SET', 'saved', redis.call('DUMP', 'q'))", "0");
    step(server, clock, step);

    client.send("EVAL", "return redis.call('RESTORE', 'copy', 0, redis.call('GET', 'saved'))", "0");

    assertThat(run(server, "Q.INFO copy")).contains("resumes-in :" + 50 * MINUTE);
  }

  @ParameterizedTest
  @ValueSource(longs = {STEP, -STEP})
  void agesAndMaxDelayIgnoreAStepAndTimesFollowIt(long step) {
    MiniRedis server = inMemory(clock);
    run(server, "Q.PUT q x", "Q.PUT d x ID u REPLACE DELAY 60000 MAXDELAY 90000");
    server.clock().advance(Duration.ofSeconds(50));
    step(server, clock, step);

    run(server, "Q.PUT d y ID u REPLACE DELAY 60000 MAXDELAY 90000", "Q.PUT q y");

    long now = server.clock().instant().toEpochMilli();
    assertThat(run(server, "Q.JOB d u")).contains(" :40000 ");
    assertThat(run(server, "Q.INFO q")).contains("next-age :50000 ");
    assertThat(run(server, "Q.JOB q 1")).contains("put :" + (now - 50_000));
    assertThat(run(server, "Q.JOB q 2")).contains("put :" + now);
  }

  @Test
  void cronFollowsTheWallClockAlsoAfterARestart() {
    MiniRedis server = onDisk("yes");
    run(server, "Q.REPEAT q midnight CRON @daily x"); // the clock shows 22:13
    long midnight = (TestServer.START / (24 * HOUR) + 1) * 24 * HOUR;
    step(server, clock, HOUR);

    server = restart(server, "yes", 0);

    assertThat(run(server, "Q.REPEATS q")).contains("next :" + midnight);
    server.clock().advance(Duration.ofMillis(midnight - clock.millis() - 1));
    assertThat(run(server, "Q.LEN q")).isEqualTo(":0");
    server.clock().advance(Duration.ofMillis(1));
    assertThat(run(server, "Q.LEN q")).isEqualTo(":1");
  }

  @Test
  void aServerWithoutQueuesLogsNothingThatRedisWouldNotKnow() {
    MiniRedis server = onDisk("yes");
    run(server, "SET k v");
    String size = info(server, "aof_current_size");

    step(server, clock, STEP);

    assertThat(info(server, "aof_current_size")).isEqualTo(size);
  }

  @Test
  void aClientCannotSetTheOffset() {
    assertThat(run(inMemory(clock), "Q.APPLY q OFFSET 1 7200000")).contains("only valid in a log");
  }
}
