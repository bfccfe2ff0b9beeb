package io.miniredis.server.replication;

import static io.miniredis.testkit.FakeMaster.FULL;
import static io.miniredis.testkit.FakeMaster.HANDSHAKE;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EngineAccess;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.engine.keyspace.LoadingState;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.FakeMaster;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica survives every bad master, logs the reason once, and keeps its data. */
@Tag("slow")
class BadMasterTest extends ReplicationTestBase {
  private static final String END = "\u00ff" + "\0".repeat(8);
  private static final String RDB = "REDIS0009\0\1k\3new" + END;
  private static final String DISKLESS = "$EOF:" + "m".repeat(40) + "\r\n";

  /** Without a checksum, so that only the load finds the damage, after the first key. */
  private static final String DAMAGED = "REDIS0009\0\1k\3new\0\1x\77" + END;

  private static String head(String field, String text) {
    return "REDIS0009\u00fa" + (char) field.length() + field + (char) text.length() + text + END;
  }

  private static String bulk(String rdb) {
    return "$" + rdb.length() + "\r\n" + rdb;
  }

  private FakeMaster fakeMaster(String bytes, String endless) throws IOException {
    return closing(new FakeMaster(bytes, endless));
  }

  private MiniRedis replicaWithOldData(int port, String... settings) {
    MiniRedis replica = closing(builder(settings).heapLimit(8 << 20).start());
    run(replica, "SET k old", "REPLICAOF 127.0.0.1 " + port);
    return replica;
  }

  record Case(String bytes, String endless, String reason, String value) {
    @Override
    public String toString() {
      return reason;
    }
  }

  static Stream<Case> badMasters() {
    String synced = FULL + bulk(RDB) + TestClient.encode("SET", "k", "1");
    String half = TestClient.encode("MULTI") + TestClient.encode("SET", "k", "half");
    String block = "x".repeat(60_000);
    return Stream.of(
        new Case("HTTP/1.1 400 Bad Request\r\n", "", "the reply to PING is 'HTTP/1.1 400", "old"),
        new Case("", block, "a line of more than", "old"),
        new Case(HANDSHAKE + "-ERR unknown command\r\n", "", "the reply to PSYNC is '-ERR", "old"),
        new Case(HANDSHAKE + "+CONTINUE\r\n", "", "the reply to PSYNC is '+CONTINUE", "old"),
        new Case(FULL + "$-5\r\n", "", "'$-5' in place of its snapshot", "old"),
        new Case(FULL + bulk("garbage, and more of it"), "", "not an RDB file", "old"),
        new Case(FULL + bulk(RDB.substring(0, 14)), "", "the data ends here", "old"),
        new Case(FULL + bulk(RDB.substring(0, 18)), "", "CRC error", "old"),
        new Case(FULL + bulk(DAMAGED), "", "a string of 63 bytes", "old"),
        new Case(FULL + DISKLESS + DAMAGED + "m".repeat(40), "", "a string of 63 bytes", "old"),
        new Case(FULL + bulk(RDB + "\0".repeat(8)), "", "8 bytes after the end", "old"),
        new Case(FULL + bulk(head("repl-stream-db", "16")), "", "database 16", "old"),
        new Case(FULL + bulk(RDB.substring(0, RDB.length() - 1) + "x"), "", "CRC error", "old"),
        new Case(FULL + bulk(RDB.replace("0009", "0099")), "", "the version 99", "old"),
        new Case(FULL + bulk("REDIS0009\u00fe\u0020" + END), "", "database 32", "old"),
        new Case(FULL + bulk("REDIS0009\0\1k\1a\0\1k\1b" + END), "", "twice", "old"),
        new Case(FULL + bulk("REDIS0010\u00f5\3bad" + END), "", "library", "old"),
        new Case(FULL + "$999999999999\r\n", "", "too many for this server's heap", "old"),
        new Case(FULL + DISKLESS, block, "too many for this server's heap", "old"),
        new Case(synced + "garbage\r\n", "", "'garbage", "1"),
        new Case(synced + "*1\r\n:5\r\n", "", "expected '$'", "1"),
        new Case(
            synced + half + TestClient.encode("NEW.CMD"), "", "unknown command 'NEW.CMD'", "1"),
        new Case(
            synced + half + TestClient.encode("XGROUP", "NEW", "k"),
            "",
            "unknown command 'XGROUP NEW'",
            "1"),
        new Case(
            synced + TestClient.encode("LPUSH", "k", "a"), "", "LPUSH fails here: 'WRONGTYPE", "1"),
        new Case(
            synced + TestClient.encode("ACL", "SETUSER", "mallory", "on", "nopass", "+@all"),
            "",
            "a master may not run the administrative command 'acl|setuser'",
            "1"),
        new Case(synced + "*1\r\n$999999999\r\n", block, "not enough memory for its command", "1"),
        new Case(
            synced + half,
            TestClient.encode("SET", "k", block),
            "not enough memory for its command",
            "1"));
  }

  @ParameterizedTest
  @MethodSource("badMasters")
  void theLinkGoesDownWithItsReason(Case bad) throws IOException {
    MiniRedis replica = replicaWithOldData(fakeMaster(bad.bytes, bad.endless).port());

    assertThat(awaitWarnings().get(0)).contains("is down", bad.reason);

    assertThat(info(replica, "master_link_status")).isEqualTo("down");
    assertThat(readAfterLoad(replica, "GET k")).isEqualTo(bad.value);
  }

  @Test
  void aFailedLoadLeavesTheDataItsHistoryAndItsAppendOnlyFile(@TempDir Path directory)
      throws IOException {
    MiniRedis master = server();
    MiniRedis replica = replicaOf(master, "appendonly yes", "dir " + directory);
    master.execute(
        "FUNCTION",
        "LOAD",
        "#!lua name=lib\nredis.register_function{function_name='f', callback=function() return 7 end, flags={'no-writes'}}");
    run(master, "SET k old EX 900", "Q.PUT jobs payload", "SELECT 3", "RPUSH list a");
    awaitInStep(replica, master);
    awaitInfo(replica, "aof_rewrite_in_progress", "0");
    String rewrites = info(replica, "aof_rewrites");

    run(replica, "REPLICAOF 127.0.0.1 " + fakeMaster(FULL + bulk(DAMAGED), "").port());

    assertThat(awaitWarnings().get(0)).contains("a string of 63 bytes");
    assertThat(readAfterLoad(replica, "FCALL_RO f 0")).isEqualTo(":7");
    assertThat(digest(replica)).isEqualTo(digest(master));
    run(master, "SELECT 3", "RPUSH list b");
    assertThat(readAfterLoad(replica, "REPLICAOF 127.0.0.1 " + master.port())).isEqualTo("+OK");
    awaitInStep(replica, master);
    assertThat(info(master, "sync_partial_ok")).isEqualTo("1");
    assertThat(info(replica, "aof_rewrites")).isEqualTo(rewrites);
    replica.close();
    assertThat(digest(server("appendonly yes", "dir " + directory))).isEqualTo(digest(master));
  }

  @Test
  void aFailedLoadLeavesTheWritesOfClientsDuringTheCopyOfTheOldData() throws IOException {
    MiniRedis replica = server("replica-read-only no", "rdb-key-save-delay 600000000");
    run(replica, "MSET k old other old");
    run(replica, "REPLICAOF 127.0.0.1 " + fakeMaster(FULL + bulk(DAMAGED), "").port());
    awaitInfo(replica, "current_save_keys_total", "2");

    assertThat(run(replica, "MSET k local added local")).isEqualTo("+OK");
    run(replica, "CONFIG SET rdb-key-save-delay 0");

    assertThat(awaitWarnings().get(0)).contains("a string of 63 bytes");
    assertThat(readAfterLoad(replica, "MGET k other added")).isEqualTo("[local old local]");
  }

  @Test
  void theKeysOfClientsStillExpireAfterAFailedLoad() throws IOException {
    MiniRedis replica = replicaOf(server(), "replica-read-only no");
    run(replica, "SET k local EX 900");

    run(replica, "REPLICAOF 127.0.0.1 " + fakeMaster(FULL + bulk(DAMAGED), "").port());

    assertThat(awaitWarnings().get(0)).contains("a string of 63 bytes");
    replica.clock().advance(Duration.ofHours(1));
    Await.until("the key is deleted", () -> run(replica, "DBSIZE").equals(":0"));
  }

  @Test
  void aFailedLoadDoesNotAdvanceTheClockOfQueues() throws IOException {
    MiniRedis ahead = server();
    MiniRedis replica = server();
    long now = EngineAccess.of(replica).monotonicMillis().now();
    long later = now + Duration.ofDays(1).toMillis();
    EngineAccess.of(ahead).monotonicMillis().continueFrom(later);
    run(ahead, "Q.PUT jobs payload", "Q.GET jobs", "SELECT 15", "SET k v");
    MiniRedis small = server("databases 2");

    run(small, "REPLICAOF 127.0.0.1 " + ahead.port());
    run(replica, "REPLICAOF 127.0.0.1 " + ahead.port());

    assertThat(awaitWarnings().get(0)).contains("database 15");
    assertThat(EngineAccess.of(small).monotonicMillis().now()).isLessThan(later - 1000);
    awaitInStep(replica, ahead);
    assertThat(EngineAccess.of(replica).monotonicMillis().now()).isGreaterThan(later - 1000);
  }

  static Stream<String> unloadableSnapshots() {
    String tooNew = head("mini-redis-feature-version", "9999");
    return Stream.of(DAMAGED, tooNew.replace("REDIS0009", "REDIS0009\0\1k\3new"));
  }

  @ParameterizedTest
  @MethodSource("unloadableSnapshots")
  void afterASlowLoadHasFailedTheOldDataIsServedForFourTimesAsLong(String rdb) throws IOException {
    FakeMaster master = fakeMaster(FULL + bulk(rdb), "");
    MiniRedis replica = server("key-load-delay 600000000");
    run(replica, "SET k old", "REPLICAOF 127.0.0.1 " + master.port());
    awaitInfo(replica, "loading", "1");
    skipTime(Duration.ofMinutes(10));
    run(replica, "CONFIG SET key-load-delay 0");
    awaitWarnings();

    skipTime(Duration.ofMinutes(39));
    LockSupport.parkNanos(Duration.ofMillis(300).toNanos()); // the link reads the ticker by then

    assertThat(master.connections()).isEqualTo(1);
    assertThat(run(replica, "GET k")).isEqualTo("old");
    skipTimeUntil("the next attempt", () -> master.connections() > 1);
  }

  @Test
  void aWrongChecksumIsFoundWithoutALoad() throws IOException {
    String rdb = RDB.substring(0, RDB.length() - 1) + "x";
    MiniRedis replica = replicaWithOldData(fakeMaster(FULL + bulk(rdb), "").port());

    awaitWarnings();

    assertThat(EngineAccess.of(replica).loading().totalBytes()).isZero();
  }

  @Test
  void aMasterThatHangsIsTriedAgainWithoutAnotherLine() throws IOException {
    FakeMaster master = fakeMaster(FULL + "$100\r\nREDIS", "");
    MiniRedis replica = replicaWithOldData(master.port(), "repl-timeout 1");

    Await.patiently("the third attempt", () -> master.connections() == 3);

    assertThat(TestLogs.takeWarnings()).singleElement().asString().contains("Timeout receiving");
    assertThat(run(replica, "GET k")).isEqualTo("old");
  }

  @ParameterizedTest
  @ValueSource(strings = {"local", "yes"})
  void aMasterCannotChangeAProtectedSetting(String policy) throws IOException {
    String bytes = FULL + bulk(RDB) + TestClient.encode("CONFIG", "SET", "dbfilename", "planted");
    MiniRedis replica =
        replicaWithOldData(fakeMaster(bytes, "").port(), "enable-protected-configs " + policy);

    assertThat(awaitWarnings().get(0)).contains("may not run the administrative command");
    assertThat(run(replica, "CONFIG GET dbfilename")).contains("dump.rdb");
  }

  /** WAIT and a shutdown send it, and Redis flags REPLCONF as administrative. */
  @Test
  void aMasterMayAskForAnAcknowledgement() throws IOException {
    String stream =
        TestClient.encode("REPLCONF", "GETACK", "*") + TestClient.encode("APPEND", "k", "er");
    MiniRedis replica = replicaWithOldData(fakeMaster(FULL + bulk(RDB) + stream, "").port());

    Await.until("the next command has run", () -> run(replica, "GET k").equals("newer"));
  }

  /** Redis 8 propagates the commands of search so, such as _FT.DICTADD. */
  @Test
  void theStreamMayHaveTheInternalNameOfACommand() throws IOException {
    String bytes = FULL + bulk(RDB) + TestClient.encode("_APPEND", "k", "er");
    MiniRedis replica = replicaWithOldData(fakeMaster(bytes, "").port());

    Await.until("the command has run", () -> run(replica, "GET k").equals("newer"));
  }

  /** Redis 6.2 propagates these. */
  @ParameterizedTest
  @ValueSource(strings = {"SET k new PX 900000", "EXPIRE k 900", "SETEX k 900 new"})
  void aRelativeTimeInTheStreamCountsFromItsArrival(String command) throws IOException {
    String bytes = FULL + bulk(RDB) + TestClient.encode(command.split(" "));
    MiniRedis replica = replicaWithOldData(fakeMaster(bytes, "").port());

    Await.patiently("the key has its TTL", () -> run(replica, "TTL k").matches(":(900|8\\d\\d)"));
  }

  @Test
  void theStreamMayFollowTheMarkOfADisklessSnapshotAtOnce() throws IOException {
    String bytes =
        FULL + "\n\n" + DISKLESS + RDB + "m".repeat(40) + TestClient.encode("APPEND", "k", "er");
    MiniRedis replica = replicaWithOldData(fakeMaster(bytes, "").port());

    Await.patiently("the write has arrived", () -> run(replica, "GET k").equals("newer"));
  }

  @Test
  void aSnapshotBeyondTheHeapLeavesTheOldData() {
    MiniRedis master = server();
    run(master, "DEBUG POPULATE 2000 key 10000");

    MiniRedis replica = replicaWithOldData(master.port());

    assertThat(awaitWarnings()).singleElement().asString().contains("needs more than the 8 MiB");
    assertThat(run(replica, "KEYS *")).isEqualTo("[k]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"appendonly yes", "save 3600 1"})
  void aSnapshotThatExceedsTheHeapOnlyWhenLoadedLeavesTheOldDataAndItsFiles(
      String files, @TempDir Path directory) {
    MiniRedis master = server();
    run(master, "DEBUG POPULATE 330000 k 5");

    MiniRedis replica = replicaWithOldData(master.port(), files, "dir " + directory);

    assertThat(awaitWarnings()).singleElement().asString().contains("needs more than the 8 MiB");
    Await.patiently("the promotion", () -> run(replica, "REPLICAOF NO ONE").equals("+OK"));
    assertThat(readAfterLoad(replica, "KEYS *")).isEqualTo("[k]");
    assertThat(run(replicaOf(replica), "KEYS *")).isEqualTo("[k]");
    replica.close();
    try (MiniRedis restarted = builder(files, "dir " + directory).start()) {
      assertThat(run(restarted, "KEYS *")).isEqualTo("[k]");
    }
  }

  /** Each further attempt of the link loads again. */
  private static String readAfterLoad(MiniRedis replica, String command) {
    AtomicReference<String> reply = new AtomicReference<>("");
    Await.patiently(
        "the end of the load",
        () -> {
          reply.set(run(replica, command));
          return !reply.get().equals("-" + LoadingState.REPLY);
        });
    return reply.get();
  }

  /** Each command is short, so that one batch of the stream asks for many times the heap. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "SET k%d <value>",
        "COPY big k%d",
        "SETBIT k%d 3200000 1",
        "SETRANGE k%d 20000000 x",
        "BITOP NOT k%d big"
      })
  void aMasterThatOutgrowsTheHeapEndsTheLinkAtDataThatLoadsAgain(
      String write, @TempDir Path directory) throws IOException {
    StringBuilder bytes = new StringBuilder(FULL + bulk(RDB));
    bytes.append(TestClient.encode("SETRANGE", "big", "400000", "x"));
    for (int i = 0; i < 1000; i++) {
      bytes.append(
          TestClient.encode(
              String.format(Locale.ROOT, write, i)
                  .replace("<value>", "v".repeat(10_000))
                  .split(" ")));
    }
    FakeMaster master = fakeMaster(bytes.toString(), "");
    MiniRedis replica = replicaWithOldData(master.port(), "dir " + directory);

    assertThat(awaitWarnings().get(0)).contains("is down", "more data than the 6 MiB");
    assertThat(info(replica, "master_link_status")).isEqualTo("down");

    Await.patiently("the promotion", () -> run(replica, "REPLICAOF NO ONE").equals("+OK"));
    assertThat(Long.parseLong(info(replica, "used_memory"))).isLessThan(8 << 20);
    String keys = run(replica, "SAVE", "DBSIZE");
    replica.close();
    MiniRedis restarted = builder("save 3600 1", "dir " + directory).heapLimit(8 << 20).start();
    assertThat(run(closing(restarted), "DBSIZE")).isEqualTo(keys);
  }

  @ParameterizedTest
  @ValueSource(strings = {"LPUSH k a", "SETRANGE big 100000000 x", "SET k"})
  void halfATransactionIsNotServedUntilTheNextSynchronization(String failing) throws IOException {
    String transaction =
        Stream.of("MULTI", "SET k half", failing, "EXEC")
            .map(command -> TestClient.encode(command.split(" ")))
            .collect(Collectors.joining());
    MiniRedis replica = replicaWithOldData(fakeMaster(FULL + bulk(RDB) + transaction, "").port());

    assertThat(awaitWarnings().get(0)).contains("is down");

    assertThat(readAfterLoad(replica, "GET k")).startsWith("-MASTERDOWN").contains("transaction");
    assertThat(readAfterLoad(replica, "EVAL return(redis.call('get','k')) 0"))
        .startsWith("-MASTERDOWN");
    MiniRedis good = server();
    run(good, "SET k whole");
    assertThat(readAfterLoad(replica, "REPLICAOF 127.0.0.1 " + good.port())).isEqualTo("+OK");
    awaitInStep(replica, good);
    assertThat(run(replica, "GET k")).isEqualTo("whole");
  }
}
