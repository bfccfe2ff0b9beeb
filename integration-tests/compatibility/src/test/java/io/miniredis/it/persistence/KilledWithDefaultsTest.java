package io.miniredis.it.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.it.MiniRedisProcess;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.Programs;
import io.miniredis.testkit.Sample;
import io.miniredis.testkit.TestClient;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills a server that was started without arguments, while clients write and strace slows each
 * fsync down. So most kills hit an fsync, and some a rewrite. {@code -Dkills=N} sets their number.
 */
@Tag("external")
@Timeout(1200)
class KilledWithDefaultsTest {
  private static final int KILLS = Integer.getInteger("kills", Math.max(3, Sample.count(12)));
  private static final int FSYNC_MICROS = 100_000;
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @TempDir Path directory;
  private final long seed = Long.getLong("seed", 1);
  private final Random random = new Random(seed);
  private final int port = FreePorts.next();
  private final AtomicLong lastName = new AtomicLong();
  private final Queue<String> keys = new ConcurrentLinkedQueue<>();
  private final Queue<String> jobs = new ConcurrentLinkedQueue<>();
  private final Queue<String> errors = new ConcurrentLinkedQueue<>();

  @Test
  void everyAcknowledgedKeyAndJobSurvives() throws InterruptedException {
    System.out.println("seed " + seed);
    for (int kill = 0; kill <= KILLS; kill++) {
      try (ChildProcess server = start();
          TestClient client = new TestClient(port).timeout(PATIENCE)) {
        assertNothingIsLost(client);
        killUnderLoad(server, client);
      }
    }
    assertThat(errors).isEmpty();
  }

  private ChildProcess start() {
    return Launcher.of(
            Programs.require("strace"),
            List.of("--follow-forks", "--seccomp-bpf", "--output=/dev/null", "--trace=fdatasync"),
            "--inject=fdatasync:delay_enter=" + FSYNC_MICROS,
            MiniRedisProcess.quickJava())
        .environment(Map.of("MINI_REDIS_PORT", Integer.toString(port)))
        .directory(directory)
        .start()
        .awaitOutput("Ready to accept connections");
  }

  private void assertNothingIsLost(TestClient client) {
    assertThat(keys).allMatch(key -> client.send("GET", key).equals(key), "is stored");
    assertThat(jobs).allMatch(id -> client.send("Q.JOB", "jobs", id).contains(id), "is queued");
  }

  private void killUnderLoad(ChildProcess server, TestClient client) throws InterruptedException {
    long pid =
        Long.parseLong(client.send("INFO", "server").replaceAll("(?s).*process_id:(\\d+).*", "$1"));
    int keysBefore = keys.size();
    int jobsBefore = jobs.size();
    List<Thread> writers = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      writers.add(write(keys, key -> new String[] {"SET", key, key}));
      writers.add(write(jobs, id -> new String[] {"Q.PUT", "jobs", "payload", "ID", id}));
    }
    Await.patiently(
        "writes are acknowledged", () -> keys.size() > keysBefore && jobs.size() > jobsBefore);
    if (random.nextBoolean()) {
      client.send("BGREWRITEAOF");
    }
    TimeUnit.MILLISECONDS.sleep(random.nextInt(700)); // at a random moment
    ProcessHandle.of(pid).orElseThrow().destroyForcibly();
    server.awaitExit();
    for (Thread writer : writers) {
      writer.join();
    }
  }

  /** Sends a command for one new name after the other, and collects those that were answered. */
  private Thread write(Queue<String> acknowledged, Function<String, String[]> command) {
    Runnable work =
        () -> {
          try (TestClient client = new TestClient(port).timeout(PATIENCE)) {
            while (errors.isEmpty()) {
              String name = "name-" + lastName.incrementAndGet();
              String reply = client.send(command.apply(name));
              if (reply.equals("closed")) {
                return;
              } else if (reply.startsWith("-")) {
                errors.add(reply);
              } else {
                acknowledged.add(name);
              }
            }
          } catch (UncheckedIOException killed) {
            // the last write may or may not have happened
          }
        };
    return Thread.ofPlatform().daemon().start(work);
  }
}
