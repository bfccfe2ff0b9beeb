package io.miniredis.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EngineAccess;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A master that is stopped waits for its replicas. */
@Timeout(60)
@Tag("slow")
class MasterShutdownTest extends ReplicationTestBase {
  private static final String PATIENT = "shutdown-timeout 600";
  private static final String FAILED = "-ERR Errors trying to SHUTDOWN. Check logs.";

  /** A replica that lacks the write {@code SET k v}. */
  private MiniRedis laggingReplicaOf(MiniRedis master) {
    MiniRedis replica = replicaOf(master);
    replica.lag().pause();
    run(master, "SET k v");
    return replica;
  }

  private TestClient beginShutdown(MiniRedis server) {
    TestClient client = client(server);
    client.write("SHUTDOWN");
    awaitWaiting(server);
    return client;
  }

  private static void awaitWaiting(MiniRedis server) {
    Await.until("it waits", () -> !info(server, "shutdown_in_milliseconds").isEmpty());
  }

  private TestClient heldWrite(MiniRedis server, int blockedClients) {
    TestClient writer = client(server);
    writer.write("SET", "late", "1");
    awaitInfo(server, "blocked_clients", String.valueOf(blockedClients));
    return writer;
  }

  private static List<String> laggingLines() {
    return TestLogs.takeWarnings().stream().filter(line -> line.contains("Lagging")).toList();
  }

  @Test
  void itServesReadsAndChangesNothingUntilTheReplicaHasEveryAnsweredWrite() {
    MiniRedis master = server(PATIENT);
    MiniRedis replica = laggingReplicaOf(master);
    run(master, "SET brief 1 EX 100", "Q.PUT q job DELAY 100000");
    String written = info(master, "master_repl_offset");
    CompletableFuture<Boolean> ended =
        CompletableFuture.supplyAsync(() -> EngineAccess.shutDown(master, List.of()));
    awaitWaiting(master);
    Await.until("it has sent GETACK", () -> !info(master, "master_repl_offset").equals(written));
    TestClient writer = heldWrite(master, 1);
    String offset = info(master, "master_repl_offset");

    run(master, "CLIENT UNPAUSE");
    master.clock().advance(Duration.ofHours(1));

    assertThat(run(master, "MGET k brief late")).isEqualTo("[v nil nil]");
    assertThat(info(master, "expired_keys")).isEqualTo("0");
    assertThat(info(master, "master_repl_offset")).isEqualTo(offset);
    assertThat(Long.parseLong(info(master, "shutdown_in_milliseconds"))).isBetween(1L, 600_000L);

    replica.lag().resume();

    assertThat(ended.join()).isTrue();
    assertThat(writer.read()).isEqualTo("closed");
    assertThat(run(replica, "MGET k brief late")).isEqualTo("[v 1 nil]");
    assertThat(laggingLines()).isEmpty();
  }

  @Test
  void abortFailsTheShutdownAndReleasesTheWrites() {
    MiniRedis master = server(PATIENT);
    laggingReplicaOf(master);
    TestClient stopper = beginShutdown(master);
    TestClient writer = heldWrite(master, 2);

    assertThat(run(master, "SHUTDOWN ABORT")).isEqualTo("+OK");

    assertThat(stopper.read()).isEqualTo(FAILED);
    assertThat(writer.read()).isEqualTo("+OK");
    assertThat(info(master, "shutdown_in_milliseconds")).isEmpty();
    assertThat(run(master, "SHUTDOWN ABORT")).isEqualTo("-ERR No shutdown in progress.");
  }

  @Test
  void aClientWhoseShutdownWaitsCountsAsBlocked() {
    MiniRedis master = server(PATIENT);
    laggingReplicaOf(master);

    TestClient stopper = beginShutdown(master);

    awaitInfo(master, "blocked_clients", "1");
    run(master, "SHUTDOWN ABORT");
    assertThat(stopper.read()).isEqualTo(FAILED);
    assertThat(info(master, "blocked_clients")).isEqualTo("0");
  }

  @Test
  void abortLeavesAPauseOfClientsInPlace() {
    MiniRedis master = server(PATIENT);
    laggingReplicaOf(master);
    run(master, "CLIENT PAUSE 600000 WRITE");
    TestClient stopper = beginShutdown(master);

    run(master, "SHUTDOWN ABORT");

    assertThat(stopper.read()).isEqualTo(FAILED);
    TestClient writer = heldWrite(master, 1);
    run(master, "CLIENT UNPAUSE");
    assertThat(writer.read()).isEqualTo("+OK");
  }

  @ParameterizedTest
  @ValueSource(strings = {"NOW", "NOW during a wait", "no timeout", "close", "close during a wait"})
  void withoutTheWaitItNamesEachReplicaThatLags(String way) {
    MiniRedis master = server(way.equals("no timeout") ? "shutdown-timeout 0" : PATIENT);
    replicaOf(master);
    MiniRedis lagging = laggingReplicaOf(master);
    run(master, "WAIT 1 0");
    if (way.endsWith("during a wait")) {
      beginShutdown(master);
    }

    if (way.startsWith("close")) {
      master.close();
    } else {
      assertThat(run(master, way.startsWith("NOW") ? "SHUTDOWN NOW" : "SHUTDOWN"))
          .isEqualTo("closed");
    }

    assertThat(laggingLines())
        .singleElement()
        .asString()
        .contains("Lagging replica 127.0.0.1:" + lagging.port(), "offset 50 behind", "online");
  }

  @Test
  void itEndsAtTheTimeout() {
    MiniRedis master = server(PATIENT, "repl-timeout 6000");
    laggingReplicaOf(master);
    TestClient stopper = client(master);
    stopper.write("SHUTDOWN", "FORCE");
    awaitWaiting(master);

    skipTime(Duration.ofSeconds(600));

    assertThat(stopper.read()).isEqualTo("closed");
    assertThat(laggingLines()).hasSize(1);
  }

  @Test
  void aReplicaThatLeavesEndsTheWait() {
    MiniRedis master = server(PATIENT);
    MiniRedis replica = laggingReplicaOf(master);
    TestClient stopper = beginShutdown(master);

    replica.close();

    assertThat(stopper.read()).isEqualTo("closed");
  }

  /** A supervisor may kill it before the timeout. */
  @Test
  void aLongWaitSavesTheDataMeanwhile(@TempDir Path dir) {
    MiniRedis master = server(PATIENT, "dir " + dir, "save 3600 1");
    laggingReplicaOf(master);

    beginShutdown(master);

    Await.patiently("the snapshot", () -> Files.exists(dir.resolve("dump.rdb")));
    assertThat(master.isRunning()).isTrue();
  }

  @Test
  void itCompletesAFullSynchronization() {
    MiniRedis master = server(PATIENT, "repl-diskless-sync-delay 600");
    run(master, "SET k v");
    MiniRedis replica = server("replicaof 127.0.0.1 " + master.port());
    awaitInfo(master, "connected_slaves", "1");
    TestClient stopper = beginShutdown(master);

    run(master, "CONFIG SET repl-diskless-sync-delay 0");

    assertThat(stopper.read()).isEqualTo("closed");
    assertThat(run(replica, "GET k")).isEqualTo("v");
  }

  @Test
  void aReplicaWaitsForItsOwnReplicas() {
    MiniRedis master = server();
    MiniRedis middle = replicaOf(master, PATIENT);
    MiniRedis last = replicaOf(middle);
    last.lag().pause();
    run(master, "SET k v", "WAIT 1 0");
    TestClient stopper = beginShutdown(middle);

    last.lag().resume();

    assertThat(stopper.read()).isEqualTo("closed");
    assertThat(run(last, "GET k")).isEqualTo("v");
  }

  /** As {@code redis-cli --replica} does. */
  @Test
  void itDoesNotWaitForAClientThatNeverAcknowledges() {
    MiniRedis master = server(PATIENT);
    TestClient follower = client(master);
    follower.write("SYNC");
    Await.until("it follows", () -> info(master, "slave0").contains("online"));
    run(master, "SET last 1");

    assertThat(run(master, "SHUTDOWN")).isEqualTo("closed");

    assertThat(follower.readToEnd()).contains(TestClient.encode("SET", "last", "1"));
  }

  @Test
  void aReplicaGetsNoPartOfAScriptThatIsKilled() {
    MiniRedis master = server("busy-reply-threshold 10");
    MiniRedis replica = replicaOf(master);
    client(master).write("EVAL", "redis.call('set', 'half', '1') while true do end", "0");
    Await.until("it runs long", () -> run(master, "PING").startsWith("-BUSY"));

    assertThat(run(master, "SHUTDOWN NOSAVE")).isEqualTo("closed");

    awaitInfo(replica, "master_link_status", "down");
    assertThat(run(replica, "EXISTS half")).isEqualTo(":0");
  }
}
