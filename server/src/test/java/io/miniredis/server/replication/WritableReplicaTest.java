package io.miniredis.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.TestClient;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica that changes keys by itself: for its clients, or for {@code maxmemory}. */
class WritableReplicaTest extends ReplicationTestBase {
  private static final String WRITABLE = "replica-read-only no";

  private final MiniRedis master = server();

  @Test
  void writesStayLocalAndLastUntilTheNextFullSynchronization() {
    MiniRedis replica = replicaOf(master, WRITABLE, "min-replicas-to-write 3");
    MiniRedis chained = replicaOf(replica);

    run(replica, "SET a 1", "MULTI", "SET b 2", "EXEC", "EVAL redis.call('set','c',3) 0");
    run(master, "SET m 4");

    awaitInStep(chained, master);
    assertThat(run(replica, "MGET a b c m")).isEqualTo("[1 2 3 4]");
    assertThat(info(replica, "slave_read_only")).isEqualTo("0");
    assertThat(info(replica, "master_repl_offset")).isEqualTo(info(master, "master_repl_offset"));

    master.reset();
    replica.lag().catchUp();
    assertThat(run(replica, "DBSIZE")).isEqualTo(":0");
  }

  @Test
  void theSettingHoldsForTheNextTransaction() {
    MiniRedis replica = replicaOf(master);
    run(replica, "CONFIG SET replica-read-only no");

    assertThat(
            run(replica, "MULTI", "SET a 1", "CONFIG SET replica-read-only yes", "SET b 1", "EXEC"))
        .isEqualTo("[+OK +OK +OK]");

    assertThat(run(replica, "SET c 1")).startsWith("-READONLY");
  }

  @Test
  void itsAppendOnlyFileHasThem(@TempDir Path dir) {
    MiniRedis replica =
        replicaOf(master, WRITABLE, "dir " + dir, "appendonly yes", "appendfsync always");
    run(replica, "SET local 1");
    replica.close();

    assertThat(run(server("dir " + dir, "appendonly yes"), "GET local")).isEqualTo("1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SET k v EX 100",
        "SET k v; EXPIRE k 100",
        "SET k v EX 100; EXPIRE k 200",
        "SET k v EX 9000; EXPIRE k 100",
        "SET j v EX 100; RENAME j k",
        "SET k v EX 100; MOVE k 1",
        "SELECT 1; SET k v EX 100; SWAPDB 1 2",
        "HSETEX k EX 100 FIELDS 1 f v; HSETEX k EX 200 FIELDS 1 g v",
        "EVAL redis.call('setex','k',100,'v') 0"
      })
  void itExpiresTheKeysOfItsClientsAndNotThoseOfItsMaster(String commands) {
    run(master, "SET theirs v EX 100");
    MiniRedis replica = replicaOf(master, WRITABLE);
    run(replica, commands.split("; "));
    assertThat(info(replica, "slave_expires_tracked_keys")).isNotEqualTo("0");

    replica.clock().advance(Duration.ofHours(1));

    assertThat(run(replica, "INFO keyspace")).contains("db0:keys=1,").doesNotContain("db1", "db2");
    assertThat(info(replica, "slave_expires_tracked_keys")).isEqualTo("0");
  }

  @Test
  void aCommandOfTheMasterThatFailsOnALocalKeyIsSkipped() {
    MiniRedis replica = replicaOf(master, WRITABLE);
    run(replica, "SET k local");

    run(master, "MULTI", "LPUSH k a", "SET after 1", "EXEC");

    replica.lag().catchUp();
    assertThat(run(replica, "MGET k after")).isEqualTo("[local 1]");
    assertThat(info(replica, "unexpected_error_replies")).isEqualTo("1");
    assertThat(TestLogs.takeWarnings()).anyMatch(line -> line.contains("WRONGTYPE"));
  }

  @Test
  void aWriteOfTheMasterServesABlockedClient() {
    MiniRedis replica = replicaOf(master, WRITABLE);
    TestClient blocked = client(replica);
    blocked.write("BLPOP", "list", "0");
    awaitInfo(replica, "blocked_clients", "1");

    run(master, "RPUSH list a");

    assertThat(blocked.read()).isEqualTo("[list a]");
    assertThat(run(master, "LLEN list")).isEqualTo(":1");
  }

  /** Their delays and leases would never end. */
  @Test
  void queuesStayReadOnly() {
    MiniRedis replica = replicaOf(master, WRITABLE);
    String refusal = "-READONLY You can't write to a queue";

    assertThat(run(replica, "Q.PUT q job")).startsWith(refusal);
    assertThat(run(replica, "MULTI", "Q.GET q")).startsWith(refusal);
    assertThat(run(replica, "EVAL redis.call('set','k',1);redis.call('q.put','q','job') 0"))
        .startsWith(refusal);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void itEvictsUnlessItIgnoresMaxmemory(boolean ignores) {
    MiniRedis replica =
        replicaOf(
            master,
            "replica-ignore-maxmemory " + (ignores ? "yes" : "no"),
            "maxmemory-policy allkeys-lru");
    run(
        replica,
        "CONFIG SET maxmemory " + (Long.parseLong(info(replica, "used_memory")) + 500_000));

    for (int i = 0; i < 20; i++) {
      master.execute("SET", "k" + i, "v".repeat(100_000));
    }

    replica.lag().catchUp();
    assertThat(info(replica, "evicted_keys").equals("0")).isEqualTo(ignores);
    assertThat(info(master, "sync_full")).isEqualTo("1");
  }
}
