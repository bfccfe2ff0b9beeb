package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The final snapshot is complete, even if a background job was running. */
@Timeout(120)
class ShutdownSaveTest {
  private static final long PATIENCE_MILLIS = 10_000;

  private final HangingDisk disk = new HangingDisk();
  private final LocalEngine local = new LocalEngine("save 3600 1");
  private final Persistence persistence = local.persistenceOn(disk);

  private static <T> FutureTask<T> start(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    Thread.ofPlatform().name("client").start(task);
    return task;
  }

  private static boolean lastDataWaits() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().equals("mini-redis-end"))
        .anyMatch(thread -> thread.getState() == Thread.State.WAITING);
  }

  private void assertSaved(String keys, String values) throws IOException {
    LocalEngine again = new LocalEngine("save 3600 1");
    Persistence loaded = again.persistenceOn(disk);
    loaded.start();
    assertThat(again.client().send("MGET " + keys)).isEqualTo(values);
    loaded.end();
    again.close();
  }

  @Test
  void aSingleServerRefusesToPromiseAFailover(@TempDir Path directory) {
    try (MiniRedis server =
            MiniRedis.builder().port(0).config("dir", directory.toString()).start();
        TestClient client = new TestClient("127.0.0.1", server.port())) {
      assertThat(client.send("CONFIG", "SET", "shutdown-on-sigterm", "failover"))
          .contains("needs a replication group or a cluster");
    }
  }

  @Test
  void theFinalSaveCancelsARunningSave() throws Exception {
    persistence.start();
    LocalEngine.Client client = local.client();
    client.send("SET a 1");
    disk.stickFor("client");
    FutureTask<Boolean> save = start(persistence::trySave);
    disk.awaitStuck();
    client.send("SET b 2");

    FutureTask<Boolean> end = start(persistence::end);
    Await.until("the end waits", () -> end.isDone() || lastDataWaits());
    disk.release();

    assertThat(end.get()).isTrue();
    assertThat(save.get()).as("it was cancelled").isFalse();
    assertThat(TestLogs.takeErrors()).as("which is no error").isEmpty();
    assertSaved("a b", "[1 2]");
    local.close();
  }

  @Test
  void shutdownCancelsARunningSave() throws Exception {
    persistence.start();
    LocalEngine.Client client = local.client();
    client.send("SET a 1");
    disk.stickFor("client");
    FutureTask<Boolean> save = start(persistence::trySave);
    disk.awaitStuck();
    client.send("SET b 2");

    FutureTask<FinalSaveResult> end = start(() -> persistence.saveAtEnd(PATIENCE_MILLIS));
    Await.until("the end waits", () -> end.isDone() || lastDataWaits());
    disk.release();

    assertThat(end.get()).isEqualTo(FinalSaveResult.DONE);
    save.get();
    TestLogs.takeErrors();
    persistence.disableSaveAtEnd();
    assertThat(persistence.end()).isTrue();
    assertSaved("a b", "[1 2]");
    local.close();
  }

  @Test
  void anInterruptedThreadStillWaitsForIt() throws Exception {
    persistence.start();
    local.client().send("SET a 1");
    disk.stickFor("mini-redis-end");
    start(() -> {
      disk.awaitStuck();
      disk.release();
      return true;
    });

    Thread.currentThread().interrupt();
    boolean whole = persistence.end();

    assertThat(Thread.interrupted()).as("it knows it still").isTrue();
    assertThat(whole).isTrue();
    assertSaved("a", "[1]");
    local.close();
  }
}
