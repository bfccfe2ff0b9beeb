package io.miniredis.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A command that changes the state of the server leaves no half of its transaction. */
class StateChangeInTransactionTest extends ReplicationTestBase {
  private static final String NO_MASTER = "REPLICAOF 127.0.0.1 1";

  @ParameterizedTest
  @ValueSource(
      strings = {
        NO_MASTER,
        "CONFIG SET min-replicas-to-write 2",
        "CONFIG SET maxmemory 1",
        "CONFIG SET appendonly no",
        "CLIENT PAUSE 1 WRITE",
        "DEBUG CHANGE-REPL-ID",
        "DEBUG LOADAOF",
        "DEBUG RELOAD",
        "BGREWRITEAOF"
      })
  void theMemoryTheFileAndTheReplicaHaveBothWrites(String change, @TempDir Path dir) {
    String[] settings = {"dir " + dir, "appendonly yes"};
    MiniRedis server = closing(builder(settings).config("save", "").start());
    MiniRedis replica = replicaOf(server);
    Await.until("no job runs", () -> info(server, "rdb_bgsave_in_progress").equals("0"));

    assertThat(run(server, "MULTI", "INCR a", change, "INCR b", "EXEC")).matches("\\[:1 .* :1]");

    assertThat(run(server, "MGET a b")).isEqualTo("[1 1]");
    Await.until("the replica has both", () -> run(replica, "MGET a b").equals("[1 1]"));
    server.close();
    assertThat(run(server(settings), "MGET a b")).isEqualTo("[1 1]");
  }

  @Test
  void aTransactionThatWasQueuedBeforeReplicaofDoesNotRun() {
    MiniRedis server = server();
    TestClient client = client(server);
    client.pipeline("MULTI", "SET a 1");

    run(server, NO_MASTER);

    assertThat(client.send("EXEC")).startsWith("-EXECABORT").contains("READONLY");
  }
}
