package io.miniredis.server.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.EngineAccess;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.ServerSnapshot;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.memory.SnapshotLimiter;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** This server as the replica of another one. */
@Tag("slow")
class MasterLinkTest extends ReplicationTestBase {
  private static final String READ_ONLY = "-READONLY You can't write against a read only replica.";
  private static final String LIBRARY =
      "#!lua name=lib\nredis.register_function{function_name='f', callback=function() return 7 end, flags={'no-writes'}}";

  private final MiniRedis master = server();

  @Test
  void aReplicaGetsTheDataAndThenEveryWrite() {
    run(master, "SET before 1", "Q.PUT q job", "SELECT 3", "RPUSH list a b");
    master.execute("FUNCTION", "LOAD", LIBRARY);
    MiniRedis replica = replicaOf(master);

    run(
        master,
        "SELECT 3",
        "MULTI",
        "LPOP list",
        "SET after 2 EX 100",
        "EXEC",
        "EVAL redis.call('incr','n') 0");

    awaitInStep(replica, master);
    assertThat(run(replica, "SELECT 3", "MGET after n")).isEqualTo("[2 1]");
    assertThat(run(replica, "FCALL f 0")).isEqualTo(":7");
    assertThat(run(replica, "ROLE"))
        .startsWith("[slave 127.0.0.1 :" + master.port() + " connected :");
    assertThat(run(master, "ROLE")).contains("[[127.0.0.1 " + replica.port() + " ");
    assertThat(run(replica, "CLIENT LIST TYPE master")).contains("flags=M");
    assertThat(run(master, "CLIENT LIST TYPE replica")).contains("flags=S");
    assertThat(run(replica, "INFO commandstats")).contains("cmdstat_lpop:calls=1,");
  }

  @Test
  void theRetryOfASnapshotHoldsTheStreamIfItsCopiesMayNotFit() {
    MiniRedis replica = replicaOf(master);
    Engine engine = EngineAccess.of(replica);
    SnapshotLimiter snapshots = engine.snapshotLimiter();
    snapshots.abort(snapshots.begin(SnapshotLimiter.Kind.SAVE), 0);
    assertThat(TestLogs.takeWarnings()).anyMatch(line -> line.contains("snapshot was aborted"));
    long data = engine.memory().heapLimit() / 4 * 3;
    engine.memory().include(() -> data);
    snapshots.begin(SnapshotLimiter.Kind.SAVE);

    assertThat(run(master, "SET k v", "WAIT 1 100")).isEqualTo(":0");
    assertThat(run(replica, "GET k")).isEqualTo("nil");

    snapshots.completed();
    awaitInStep(replica, master);
  }

  @Test
  void aReplicaRefusesEveryFormOfWrite() {
    MiniRedis replica = replicaOf(master);

    assertThat(run(replica, "SET k v")).isEqualTo(READ_ONLY);
    assertThat(run(replica, "BLPOP k 0")).isEqualTo(READ_ONLY);
    assertThat(run(replica, "Q.GET q")).isEqualTo(READ_ONLY);
    assertThat(run(replica, "MULTI", "SET k v")).isEqualTo(READ_ONLY);
    assertThat(run(replica, "EVAL redis.call('set','k','v') 0")).startsWith(READ_ONLY);
    assertThat(run(replica, "WAIT 0 0")).startsWith("-ERR WAIT cannot be used with replica");
    assertThat(run(replica, "PING")).isEqualTo("+PONG");
  }

  @Test
  void aReplicaCachesNoEstimateOfItsOwn() {
    run(master, "PFADD visitors a b c");
    MiniRedis replica = replicaOf(master);
    MiniRedis chained = replicaOf(replica);

    assertThat(run(replica, "PFCOUNT visitors")).isEqualTo(":3");

    assertThat(digest(replica)).isEqualTo(digest(master));
    run(master, "PFADD visitors d", "PFCOUNT visitors");
    awaitInStep(replica, master);
    awaitInStep(chained, master);
    assertThat(info(master, "sync_full")).isEqualTo("1");
    assertThat(info(replica, "sync_full")).isEqualTo("1");
  }

  @Test
  void aWriteAfterReplicaofInTheSameTransactionRunsAndTheMastersDataReplacesIt() {
    MiniRedis former = server();
    MiniRedis promoted = replicaOf(former);
    run(promoted, "REPLICAOF NO ONE");

    assertThat(run(former, "MULTI", "REPLICAOF 127.0.0.1 " + promoted.port(), "SET k v", "EXEC"))
        .isEqualTo("[+OK +OK]");

    awaitInStep(former, promoted);
  }

  @Test
  void becomingAReplicaFailsBlockedClients() {
    MiniRedis server = server();
    TestClient blocked = client(server);
    blocked.write("BLPOP", "list", "0");
    Await.until("the client is blocked", () -> server.blockedClients() == 1);

    run(server, "REPLICAOF 127.0.0.1 " + master.port());

    assertThat(blocked.read()).startsWith("-UNBLOCKED force unblock");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void clientsOfAReplicaSeeWhatArrives(boolean bySnapshot) {
    MiniRedis replica = replicaOf(master);
    TestClient reader = client(replica);
    TestClient watcher = client(replica);
    TestClient cache = client(replica).resp3();
    reader.write("XREAD", "BLOCK", "0", "STREAMS", "s", "0");
    watcher.pipeline("WATCH k", "MULTI", "GET k");
    cache.pipeline("CLIENT TRACKING ON", "GET k");
    Await.until("the client is blocked", () -> replica.blockedClients() == 1);
    replica.lag().pause();

    String first = bySnapshot ? "DEBUG CHANGE-REPL-ID" : "PING"; // a new id ends the stream
    run(master, "MULTI", first, "XADD s 1-1 f v", "SET k v", "EXEC");
    replica.lag().catchUp();

    assertThat(reader.read()).isEqualTo("[[s [[1-1 [f v]]]]]");
    assertThat(watcher.send("EXEC")).isEqualTo("nil");
    assertThat(cache.read()).isEqualTo(bySnapshot ? ">[invalidate nil]" : ">[invalidate [k]]");
  }

  @Test
  void subscribersOfAReplicaGetEventsAndMessagesAfterTheWritesOfTheirTransaction() {
    TestClient subscriber = client(replicaOf(master, "notify-keyspace-events E$"));
    subscriber.send("PSUBSCRIBE", "*");

    run(
        master,
        "PUBLISH c alone",
        "MULTI",
        "PUBLISH c only",
        "EXEC",
        "MULTI",
        "PUBLISH c late",
        "SET k v",
        "EXEC");

    assertThat(subscriber.readMany(4))
        .containsExactly(
            "[pmessage '*' c alone]",
            "[pmessage '*' c only]",
            "[pmessage '*' '__keyevent@0__:set' k]",
            "[pmessage '*' c late]");
  }

  @ParameterizedTest
  @CsvSource({
    "Q.RESULT q a, Q.DONE q a RESULT 42, 42",
    "Q.RESULT q a, Q.DONE q a, -JOBDONE",
    "Q.RESULT q a, Q.FAIL q a DEAD, -JOBDEAD",
    "Q.RESULT q a, Q.CANCEL q a, -JOBCANCELLED",
    "Q.RESULT q a, Q.PURGE q STATE LEASED, -NORESULT",
    "Q.FOLLOW q a 0, Q.PROGRESS q a 50, progress :50",
    "Q.FOLLOW q a 0, Q.DONE q a, state done"
  })
  void aClientOfAReplicaWaitsForAJobAsOnTheMaster(String wait, String change, String reply) {
    run(master, "Q.PUT q job ID a", "Q.GET q");
    List<MiniRedis> servers = List.of(master, replicaOf(master));
    List<TestClient> clients = servers.stream().map(this::client).toList();
    clients.forEach(client -> client.write(wait.split(" ")));
    Await.until("both are blocked", () -> servers.stream().allMatch(s -> s.blockedClients() == 1));

    run(master, change);

    assertThat(clients).allSatisfy(client -> assertThat(client.read()).contains(reply));
  }

  @Test
  void theQueuesOfAReplicaHaveTheEventsOfTheMasters() {
    run(master, "CONFIG SET notify-keyspace-events Ed");
    TestClient ofReplica = client(replicaOf(master, "notify-keyspace-events Ed"));
    TestClient ofMaster = client(master);
    ofReplica.send("PSUBSCRIBE", "*");
    ofMaster.send("PSUBSCRIBE", "*");

    run(
        master,
        "Q.CREATE q LEASE 10000",
        "Q.PUT q job ID a DELAY 10000",
        "Q.UPDATE q a PRIORITY 1",
        "Q.PUT q other ID b DELAY 900000",
        "Q.CANCEL q b");
    master.clock().advance(Duration.ofSeconds(11));
    run(master, "Q.GET q", "Q.EXTEND q a 10000", "Q.PROGRESS q a 50");
    master.clock().advance(Duration.ofSeconds(11));
    run(master, "Q.GET q", "Q.FAIL q a DEAD", "Q.RETRY q a", "Q.GET q", "Q.DONE q a");
    run(master, "PUBLISH last event");

    List<String> events = eventsOf(ofMaster);
    assertThat(events).hasSizeGreaterThan(14);
    assertThat(eventsOf(ofReplica)).isEqualTo(events);
  }

  private static List<String> eventsOf(TestClient subscriber) {
    return Stream.generate(subscriber::read).takeWhile(line -> !line.contains("last")).toList();
  }

  @Test
  void aReplicaCountsNoFinishedJobBeyondItsTime() {
    run(master, "Q.CREATE q RESULTS 100000", "Q.PUT q job ID a", "Q.GET q", "Q.DONE q a");
    MiniRedis replica = replicaOf(master);
    assertThat(run(replica, "Q.INFO q")).contains(" finished :1");

    replica.clock().advance(Duration.ofHours(1));

    assertThat(run(replica, "Q.INFO q")).contains(" finished :0");
  }

  @Test
  void withFsyncAlwaysTheLinkIsUpOnlyWhenTheFilesHaveTheNewData(@TempDir Path directory) {
    run(master, "DEBUG POPULATE 20");
    MiniRedis replica =
        server("dir " + directory, "appendonly yes", "appendfsync always", "save 3600 1");

    run(replica, "CONFIG SET rdb-key-save-delay 20000", "REPLICAOF 127.0.0.1 " + master.port());

    awaitInfo(replica, "master_link_status", "up");
    assertThat(run(replica, "REPLICAOF NO ONE", "WAITAOF 1 0 1")).isEqualTo("[:1 :0]");
  }

  @Test
  void aReplicaTakesAllThatAMasterWithTheSameHeapTakes() {
    MiniRedis small = closing(builder().heapLimit(16 << 20).start());
    MiniRedis replica = closing(builder().heapLimit(16 << 20).replicaOf(small).start());
    TestClient client = client(small);

    assertThat(client.pipeline("SETRANGE a 4000000 x", "BITOP OR a a a a"))
        .containsOnly(":4000001");
    String value = "v".repeat(10_000);
    for (int i = 0; !client.send("SET", "k" + i, value).startsWith("-OOM"); i++) {
      client.send("WAIT", "1", "0");
    }
    String grow = "#!lua flags=allow-oom\nreturn redis.call('rpush', 'list', ARGV[1])";
    while (client.send("EVAL", grow, "0", value).startsWith(":")) {
      client.send("WAIT", "1", "0");
    }

    awaitInStep(replica, small);
    assertThat(info(small, "sync_full")).isEqualTo("1");
    assertThat(TestLogs.takeWarnings()).noneMatch(line -> line.contains("is down"));
  }

  @Test
  void aReplicaHidesExpiredKeysAndRunsNoTimerUntilItIsPromoted() {
    run(master, "SET k v EX 100", "Q.PUT q job", "Q.GET q LEASE 100000");
    MiniRedis replica = replicaOf(master);

    replica.clock().advance(Duration.ofHours(1));
    assertThat(run(replica, "GET k")).isEqualTo("nil");
    run(master, "PERSIST k");
    replica.lag().catchUp();

    assertThat(digest(replica)).isEqualTo(digest(master));
    assertThat(info(replica, "expired_keys")).isEqualTo("0");
    run(replica, "REPLICAOF NO ONE");
    replica.clock().advance(Duration.ofHours(1));
    assertThat(run(replica, "Q.GET q NOWAIT")).contains("job");
  }

  @Test
  void aBrokenLinkResumesInItsDatabase() {
    MiniRedis replica = replicaOf(master);
    run(master, "SELECT 5", "SET a 1");
    replica.lag().catchUp();

    run(replica, "CLIENT KILL TYPE master");
    run(master, "SELECT 5", "SET b 2");

    awaitInStep(replica, master);
    assertThat(info(master, "sync_full")).isEqualTo("1");
    assertThat(info(master, "sync_partial_ok")).isEqualTo("1");
  }

  @Test
  void aReplicaThatTheBacklogHasPassedSynchronizesFully() {
    MiniRedis replica = replicaOf(master);
    replica.lag().pause();
    run(master, "CLIENT KILL TYPE replica");
    master.execute("SET", "large", "x".repeat(3 << 20));

    replica.lag().catchUp();

    assertThat(digest(replica)).isEqualTo(digest(master));
    assertThat(info(master, "sync_partial_err")).isEqualTo("1");
  }

  @Test
  void afterAPromotionTheOtherReplicaAndTheOldMasterResume() {
    MiniRedis promoted = replicaOf(master);
    MiniRedis other = replicaOf(master);
    run(master, "CONFIG SET repl-ping-replica-period 3600", "SELECT 2", "SET a 1");
    awaitInStep(promoted, master);
    awaitInStep(other, master);

    run(promoted, "REPLICAOF NO ONE", "SET b 2");
    run(other, "REPLICAOF 127.0.0.1 " + promoted.port());
    run(master, "REPLICAOF 127.0.0.1 " + promoted.port());

    awaitInStep(other, promoted);
    awaitInStep(master, promoted);
    assertThat(info(promoted, "sync_full")).isEqualTo("0");
  }

  @Test
  void aReplicaPassesTheStreamOnInItsDatabase() {
    MiniRedis first = replicaOf(master);
    run(master, "SELECT 4", "SET a 1");
    first.lag().catchUp();
    MiniRedis second = replicaOf(first);

    run(master, "SELECT 4", "SET b 2");

    awaitInStep(second, master);
  }

  @Test
  void aReplicaThatHasNeverHadDataRefusesReadsOfKeys() {
    master.takeDown();
    MiniRedis replica = server("replicaof 127.0.0.1 " + master.port());

    for (String read :
        List.of("GET k", "SCAN 0", "DBSIZE", "Q.INFO q", "EVAL redis.call('get','k') 0")) {
      assertThat(run(replica, read)).as(read).startsWith("-MASTERDOWN This replica has no data");
    }
    assertThat(run(replica, "MULTI", "GET k", "EXEC")).startsWith("-EXECABORT");
    for (String other : List.of("PING", "INFO", "INFO keyspace", "ROLE", "EVAL return(1) 0")) {
      assertThat(run(replica, other)).as(other).doesNotStartWith("-");
    }

    master.bringUp();
    awaitInfo(replica, "master_link_status", "up");
    master.takeDown();
    awaitInfo(replica, "master_link_status", "down");
    assertThat(run(replica, "GET k")).isEqualTo("nil"); // as on its master
  }

  @Test
  void aReplicaWithKeysOfItsOwnServesThemBeforeItsFirstSynchronization() {
    master.takeDown();
    String follow = "REPLICAOF 127.0.0.1 " + master.port();
    MiniRedis replica = server();

    assertThat(run(replica, "GET k", follow, "GET k")).startsWith("-MASTERDOWN");
    assertThat(run(replica, "REPLICAOF NO ONE", "GET k")).isEqualTo("nil");
    assertThat(run(replica, "SET k v", follow, "GET k")).isEqualTo("v");
  }

  @Test
  void withoutStaleDataAReplicaRefusesReadsWhileItsMasterIsDown() {
    MiniRedis replica = replicaOf(master, "replica-serve-stale-data no");
    assertThat(run(replica, "GET k")).isEqualTo("nil");
    TestClient client = client(replica);
    client.pipeline("MULTI", "GET k");

    master.takeDown();
    awaitInfo(replica, "master_link_status", "down");

    assertThat(run(replica, "GET k")).startsWith("-MASTERDOWN");
    assertThat(client.send("EXEC")).startsWith("-EXECABORT").contains("MASTERDOWN");
    assertThat(run(replica, "EVAL redis.call('get','k') 0")).startsWith("-MASTERDOWN");
    assertThat(client.send("EVAL", "#!lua flags=allow-stale,no-writes\nredis.call('get','k')", "0"))
        .contains("on a stale replica");
    master.bringUp();
    awaitInStep(replica, master);
  }

  @Test
  void infoCountsAttemptsAndOutagesAcrossChangesOfTheMaster() {
    MiniRedis master = server();
    MiniRedis replica = server("replicaof 127.0.0.1 " + master.port());
    awaitInfo(replica, "master_link_status", "up");
    assertThat(info(replica, "total_disconnect_time_sec")).isEqualTo("0");

    run(replica, "CLIENT KILL TYPE master");
    awaitInfo(replica, "master_link_status", "up");
    assertThat(info(replica, "master_current_sync_attempts")).isEqualTo("1");
    assertThat(info(replica, "master_total_sync_attempts")).isEqualTo("2");

    run(replica, "REPLICAOF 127.0.0.1 1");
    skipTime(Duration.ofSeconds(20));
    assertThat(Long.parseLong(info(replica, "master_link_down_since_seconds")))
        .isGreaterThanOrEqualTo(20);

    run(replica, "REPLICAOF NO ONE");
    run(replica, "REPLICAOF 127.0.0.1 1");
    assertThat(info(replica, "master_link_down_since_seconds")).isEqualTo("-1");

    run(replica, "REPLICAOF 127.0.0.1 " + master.port());
    awaitInfo(replica, "master_link_status", "up");
    assertThat(info(replica, "master_total_sync_attempts")).isEqualTo("1");
    assertThat(Long.parseLong(info(replica, "total_disconnect_time_sec")))
        .isGreaterThanOrEqualTo(20);
  }

  @Test
  void aReplicaAuthenticatesAsItsUserOverTls(@TempDir Path dir) throws IOException {
    MiniRedis secure = closing(builder().tls().password("other").start());
    secure.execute("ACL", "SETUSER", "copy", "on", ">secret", "+psync", "+replconf", "+ping");
    MiniRedis replica =
        closing(
            builder(
                    "replicaof 127.0.0.1 " + secure.tlsPort(),
                    "tls-replication yes",
                    "masteruser copy",
                    "masterauth wrong")
                .config(
                    "tls-ca-cert-file",
                    Files.writeString(dir.resolve("ca.pem"), secure.certificatePem()).toString())
                .tls()
                .start());
    assertThat(awaitWarnings()).singleElement().asString().contains("Unable to AUTH", "WRONGPASS");

    replica.execute("CONFIG", "SET", "masterauth", "secret");
    secure.execute("SET", "large", "x".repeat(1 << 20));

    awaitInStep(replica, secure);
    assertThat(info(secure, "slave0")).contains("port=" + replica.tlsPort());
  }

  @Test
  void aMasterWithAnUnexpectedNameGetsNoPassword(@TempDir Path dir) throws IOException {
    MiniRedis secure = closing(builder().tls().password("secret").start());
    MiniRedis replica =
        closing(
            builder(
                    "replicaof 127.0.0.1 " + secure.tlsPort(),
                    "tls-replication yes",
                    "tls-expected-peer-name db.example",
                    "masterauth secret")
                .config(
                    "tls-ca-cert-file",
                    Files.writeString(dir.resolve("ca.pem"), secure.certificatePem()).toString())
                .tls()
                .start());
    assertThat(awaitWarnings()).singleElement().asString().contains("certificate verify failed");
    assertThat(run(secure, "INFO commandstats")).doesNotContain("cmdstat_auth");

    replica.execute("CONFIG", "SET", "tls-expected-peer-name", "db.example localhost");

    awaitInStep(replica, secure);
  }

  @Test
  void aReplicaAppendsFromTheMomentAtWhichItsLoadEnds(@TempDir Path dir) {
    MiniRedis source = server();
    run(source, "DEBUG POPULATE 100");
    MiniRedis replica = server("dir " + dir, "key-load-delay 100000");
    TestClient client = client(replica);
    client.send("REPLICAOF", "127.0.0.1", "" + source.port());
    awaitInfo(replica, "loading", "1");

    client.pipeline("CONFIG SET appendonly yes", "CONFIG SET key-load-delay 0");
    String persistence;
    do {
      persistence = client.send("INFO", "persistence");
    } while (persistence.contains("\nloading:1"));

    assertThat(EngineAccess.parts(replica).persistence().log().isAppending()).isTrue();
    assertThat(persistence).contains("aof_enabled:1");
  }

  @Test
  void theAppendOnlyFileCountsAsOnWhileItsFirstRewriteWaitsForASave(@TempDir Path dir) {
    MiniRedis saving = server("dir " + dir, "rdb-key-save-delay 100000");
    run(saving, "DEBUG POPULATE 100", "BGSAVE", "CONFIG SET appendonly yes");

    assertThat(run(saving, "INFO persistence")).contains("aof_enabled:1");
    run(saving, "CONFIG SET rdb-key-save-delay 0");
  }

  @Test
  void theAppendOnlyFileOfAReplicaHasTheMastersDataAfterARewriteAndARestart(@TempDir Path dir) {
    String[] settings = {"dir " + dir, "appendonly yes", "appendfsync always"};
    try (MiniRedis old = builder(settings).start()) {
      run(old, "SET old 1");
    }
    run(master, "SET a 1", "Q.PUT q first");
    try (MiniRedis replica = builder(settings).config("save", "").replicaOf(master).start()) {
      assertThat(run(master, "INCR a", "Q.GET q", "WAITAOF 0 1 0")).isEqualTo("[:0 :1]");
      run(replica, "BGREWRITEAOF");
      assertThat(run(master, "INCR a", "Q.PUT q second", "SPOP none", "WAITAOF 0 1 0"))
          .isEqualTo("[:0 :1]");
    }

    assertThat(digest(server(settings))).isEqualTo(digest(master));
  }

  @Test
  void configRewriteKeepsTheRole(@TempDir Path dir) throws IOException {
    Path file = Files.writeString(dir.resolve("redis.conf"), "save \"\"\ndir \"" + dir + "\"\n");
    MiniRedis server = closing(MiniRedis.builder().configFile(file).port(0).start());

    run(server, "REPLICAOF 127.0.0.1 " + master.port(), "CONFIG REWRITE");
    assertThat(file).content().contains("replicaof 127.0.0.1 " + master.port());
    Await.patiently(
        "the load, which refuses REPLICAOF, is over",
        () ->
            info(server, "master_link_status").equals("up") && info(server, "loading").equals("0"));
    assertThat(run(server, "REPLICAOF NO ONE")).isEqualTo("+OK");
    assertThat(run(server, "CONFIG REWRITE")).isEqualTo("+OK");
    assertThat(file).content().doesNotContain("replicaof");
  }

  @Test
  void aTestControlsTheLag() {
    MiniRedis replica = replicaOf(master);
    replica.lag().pause();
    assertThat(run(master, "SET k 1", "WAIT 1 150")).isEqualTo(":0");
    assertThat(run(replica, "GET k")).isEqualTo("nil");

    replica.lag().catchUp();
    assertThat(run(replica, "GET k")).isEqualTo("1");

    replica.lag().delay(Duration.ofHours(1));
    replica.lag().resume();
    assertThat(run(master, "SET k 2", "WAIT 1 150")).isEqualTo(":0");
    assertThat(run(replica, "GET k")).isEqualTo("1");

    replica.lag().delay(Duration.ofMillis(1));
    assertThat(run(master, "WAIT 1 0")).isEqualTo(":1");
    assertThatThrownBy(master::lag).hasMessageContaining("replicaOf(master)");
  }

  @Test
  void aReplicaFollowsAResetOrRestoreOfEitherServer() {
    run(master, "SET a 1");
    ServerSnapshot snapshot = master.snapshot();
    MiniRedis replica = replicaOf(master);

    for (Runnable change :
        List.<Runnable>of(master::reset, () -> master.restore(snapshot), replica::reset)) {
      change.run();
      replica.lag().catchUp();
      assertThat(digest(replica)).isEqualTo(digest(master));
    }
  }

  @Test
  void theMastersDataIsSavedAtOnceIfThereAreSavePoints(@TempDir Path folder) {
    MiniRedis master = server();
    run(master, "SET k v");

    try (MiniRedis replica = builder("save 3600 1", "dir " + folder).replicaOf(master).start()) {
      Await.patiently("the snapshot", () -> Files.exists(folder.resolve("dump.rdb")));
      assertThat(run(replica, "GET k")).isEqualTo("v");
      assertThat(run(closing(builder().load(folder.resolve("dump.rdb")).start()), "GET k"))
          .isEqualTo("v");
    }
  }
}
