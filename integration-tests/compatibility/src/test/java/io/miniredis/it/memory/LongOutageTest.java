package io.miniredis.it.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.Sample;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A million jobs of 1 KB fail for a simulated day, die, and return by Q.RETRY ALL, in the heap of a
 * container with 256 MiB. The short form has just enough jobs to need the disk and several steps.
 */
@Tag("slow")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class LongOutageTest {
  private static final int JOBS = Math.max(25_000, Sample.count(Sample.count(1_000_000)));
  private static final int BATCH = 250;
  private static final long BACKOFF_MILLIS = Duration.ofHours(12).toMillis();
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  @TempDir Path directory;
  private long phaseStart = System.nanoTime();

  /** The queues in which the jobs end up: their own, and its dead-letter queue. */
  static Stream<String> keys() {
    return Sample.of(Stream.of("q", "letters"));
  }

  @ParameterizedTest
  @MethodSource("keys")
  void everyJobReturnsOnceWhileOtherClientsAreServed(String key) throws IOException {
    LaunchedServer.install(directory);
    try (LaunchedServer server =
            LaunchedServer.forBacklog(directory, directory)
                .start("--enable-test-commands", "yes", "--auto-aof-rewrite-percentage", 100);
        TestClient client = server.client().timeout(PATIENCE);
        TestClient other = server.client().timeout(PATIENCE)) {
      // With jitter, the test clock would stop at a million different times.
      String create =
          "Q.CREATE q MAXDELIVERIES 3 JITTER 0 BACKOFF %s MAX %<s".formatted(BACKOFF_MILLIS);
      assertThat(client.pipeline(key.equals("q") ? create : create + " DEADLETTER " + key))
          .containsExactly("+OK");
      put(client);
      report("put");
      for (String outcome : List.of("+delayed", "+delayed", "+dead")) {
        answerAll(client, "Q.FAIL", outcome, "ERROR", "connection refused");
        assertThat(client.send("TEST.CLOCK", "ADVANCE", "" + BACKOFF_MILLIS)).doesNotStartWith("-");
        report("failed");
      }

      client.write("Q.RETRY", key, "ALL");
      Duration longest = longestPingUntilReply(other, client);
      assertThat(client.read()).isEqualTo(":" + JOBS);
      report("retried, with a longest PING of " + longest.toMillis() + " ms");

      assertThat(client.send("INFO", "persistence")).doesNotContain("queue_disk_jobs:0");
      answerAll(client, "Q.DONE", ":1");
      report("done");
      assertThat(client.send("Q.LEN", "q")).isEqualTo(":0");
      server.assertHealthy();
    }
  }

  private static void put(TestClient client) {
    Random random = new Random(1);
    byte[] bytes = new byte[750];
    for (int sent = 0; sent < JOBS; sent += BATCH) {
      int count = Math.min(BATCH, JOBS - sent);
      StringBuilder puts = new StringBuilder();
      for (int i = 0; i < count; i++) {
        random.nextBytes(bytes);
        puts.append(TestClient.encode("Q.PUT", "q", Base64.getEncoder().encodeToString(bytes)));
      }
      client.writeRaw(puts.toString());
      assertThat(client.readMany(count)).noneMatch(reply -> reply.startsWith("-"));
    }
  }

  /** Gets each job once, and answers it with a command. */
  private static void answerAll(
      TestClient client, String command, String reply, String... options) {
    BitSet seen = new BitSet();
    for (int left = JOBS; left > 0; ) {
      List<?> jobs = (List<?>) client.call("Q.GET", "q", "COUNT", BATCH, "LEASE", 600_000);
      StringBuilder answers = new StringBuilder();
      for (Object job : jobs) {
        String id = String.valueOf(((List<?>) job).get(1));
        seen.set(Integer.parseInt(id));
        Stream<String> words = Stream.concat(Stream.of(command, "q", id), Stream.of(options));
        answers.append(TestClient.encode(words.toArray(String[]::new)));
      }
      client.writeRaw(answers.toString());
      assertThat(client.readMany(jobs.size())).containsOnly(reply);
      left -= jobs.size();
    }
    assertThat(seen.cardinality()).isEqualTo(JOBS);
  }

  /** A PING needs only its event loop, so an EXISTS of the queue waits for the locks too. */
  private static Duration longestPingUntilReply(TestClient other, TestClient waiting) {
    long longest = 0;
    int served = 0;
    for (; !waiting.hasInput(); served++) {
      long start = System.nanoTime();
      assertThat(other.pipeline("PING", "EXISTS q")).containsExactly("+PONG", ":1");
      longest = Math.max(longest, System.nanoTime() - start);
    }
    assertThat(served).as("commands between the steps").isGreaterThan(JOBS / 2000);
    return Duration.ofNanos(longest);
  }

  private void report(String phase) {
    long now = System.nanoTime();
    System.out.printf("%d jobs %s: %d ms%n", JOBS, phase, (now - phaseStart) / 1_000_000);
    phaseStart = now;
  }
}
