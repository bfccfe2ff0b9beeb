package io.miniredis.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EngineAccess;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.EngineInvariants;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.Sample;
import io.miniredis.testkit.TestClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Concurrent clients send random commands of all kinds, broken ones, and garbage. No unexpected
 * failure occurs, other clients never wait long, every reply is well-formed, and nothing is left
 * after the clients have disconnected. {@code -Dfuzz.seconds=N} runs longer, {@code -Dseed=N}
 * repeats a run.
 */
@Tag("slow")
class SocketFuzzTest {
  private static final int SECONDS = Integer.getInteger("fuzz.seconds", Sample.count(12));
  private static final int CLIENTS = 6;
  private static final int MAX_WAIT_SECONDS = 20;

  @TempDir Path directory;
  private final long seed = Long.getLong("seed", 1);
  private final Random random = new Random(seed);
  private final AtomicReference<@Nullable String> failure = new AtomicReference<>();
  private final CopyOnWriteArrayList<String> payloads = new CopyOnWriteArrayList<>();
  private volatile boolean over;

  @Test
  void nothingFailsHangsOrIsLeftBehind() throws InterruptedException {
    System.out.println("fuzz seed " + seed);
    MiniRedis.Builder builder =
        MiniRedis.builder()
            .port(0)
            .config("dir", directory.toString())
            .config("save", "")
            .config("io-threads", "2")
            .config("proto-max-bulk-len", "1mb")
            .config("client-query-buffer-limit", "2mb")
            .config("busy-reply-threshold", "100")
            .config("maxmemory", "200mb");
    try (MiniRedis server = builder.start()) {
      Engine engine = EngineAccess.of(server);
      long sent = fuzz(server.port(), engine);
      assertThat(failure.get()).as("seed %s", seed).isNull();
      assertThat(sent).isGreaterThan(SECONDS * 50L);
      try {
        Await.until("all have gone", () -> engine.sessionRegistry().all().isEmpty());
      } catch (AssertionError e) {
        throw new AssertionError("seed " + seed + ": " + server.execute("CLIENT", "LIST"), e);
      }
      engine.busy().forceKill(); // an endless script outlives its client, and delays all clean-up
      try {
        Await.until("nothing is left", () -> leftovers(engine).isEmpty());
        Await.until("all adds up", () -> addsUp(engine));
      } catch (AssertionError e) {
        throw new AssertionError("seed " + seed + ": " + failure.get() + leftovers(engine), e);
      }
      TestLogs.takeWarnings();
      System.out.println("fuzz sent " + sent + " commands");
    }
  }

  /** The server's periodic work continues meanwhile, and sometimes locks a shard. */
  private boolean addsUp(Engine engine) {
    try {
      EngineInvariants.check(engine);
      return true;
    } catch (AssertionError e) {
      failure.set(e.getMessage());
      return false;
    }
  }

  /** Returns the state that disconnected clients have left; empty if nothing. */
  private static String leftovers(Engine engine) {
    StringBuilder all = new StringBuilder();
    put(all, "bytes of clients", engine.memory().clients());
    put(all, "bytes not taken", engine.memory().unread());
    put(all, "subscribers", engine.pubsub().subscribers());
    put(all, "who monitors", engine.monitorClients().isOn() ? 1 : 0);
    put(all, "blocked", engine.blockedClients().waiting());
    put(all, "tracked", engine.clientSideCaching().clients());
    return all.toString();
  }

  private static void put(StringBuilder all, String what, long count) {
    if (count != 0) {
      all.append(what).append(": ").append(count).append(' ');
    }
  }

  /** Returns the number of commands sent. */
  private long fuzz(int port, Engine engine) throws InterruptedException {
    List<CommandTable.Row> commands = new ArrayList<>();
    for (CommandTable.Row row : engine.commands().allRows()) {
      commands.add(row);
    }
    List<FuzzClient> clients = new ArrayList<>();
    List<Thread> threads = new ArrayList<>();
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
    for (int i = 0; i < CLIENTS; i++) {
      FuzzClient client = new FuzzClient(port, random.nextLong(), commands, payloads, failure);
      clients.add(client);
      threads.add(Thread.ofPlatform().start(() -> run(client, end)));
    }
    Thread watchdog = Thread.ofPlatform().start(() -> watch(port));
    for (Thread thread : threads) {
      thread.join();
    }
    over = true;
    watchdog.join();
    return clients.stream().mapToLong(FuzzClient::sent).sum();
  }

  private void run(FuzzClient client, long end) {
    try {
      while (System.nanoTime() < end && failure.get() == null) {
        client.session();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Checks that another client gets replies, and kills endless scripts. */
  private void watch(int port) {
    while (!over) {
      long begin = System.nanoTime();
      try (TestClient client = new TestClient("127.0.0.1", port)) {
        String reply = client.send("PING");
        if (reply.startsWith("-BUSY")) {
          client.send("SCRIPT", "KILL");
          client.send("FUNCTION", "KILL");
        }
        Thread.sleep(20);
      } catch (InterruptedException e) {
        return;
      } catch (RuntimeException e) {
        // killed by another client, or timed out
      }
      if (System.nanoTime() - begin > TimeUnit.SECONDS.toNanos(MAX_WAIT_SECONDS)) {
        failure.compareAndSet(null, "nobody was answered for " + MAX_WAIT_SECONDS + " seconds");
      }
    }
  }
}
