package io.miniredis.server.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.TestClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Clients fill a server whose JVM has a heap of 64 MB, with every type and in every way, while
 * another client expects replies all the time. They get errors, and the JVM never runs out of
 * memory. A program that uses much of the heap itself sets {@code maxmemory}. {@code
 * -Dheap.seconds=N} runs longer.
 */
@Tag("slow")
class HeapLimitTest {
  private static final int SECONDS = Integer.getInteger("heap.seconds", 5);
  private static final String VALUE = "v".repeat(200);
  private static final int BATCH = 100;

  private final LongAdder refused = new LongAdder();

  @SuppressWarnings("NullAway.Init") // set by start
  private ChildProcess process;

  private int port;

  private void start(int megabytesOfTheHost) {
    process =
        Launcher.java("-Xmx64m", "-Dslf4j.provider=" + TestLogs.class.getName())
            .arguments("-cp", Launcher.CLASS_PATH, SmallHost.class.getName(), megabytesOfTheHost)
            .start();
    String line = process.nextLine();
    while (!line.startsWith("port ")) {
      line = process.nextLine();
    }
    port = Integer.parseInt(line.substring(5));
  }

  @AfterEach
  void end() {
    process.close();
  }

  private TestClient client() {
    return new TestClient("127.0.0.1", port);
  }

  private static List<IntFunction<String[]>> writers() {
    return List.of(
        i -> new String[] {"SET", "string:" + i, VALUE},
        i -> new String[] {"HSET", "hash:" + i % 50, "field:" + i, VALUE},
        i -> new String[] {"ZADD", "sorted:" + i % 50, "" + i, "member:" + i},
        i -> new String[] {"SADD", "set:" + i % 50, "member:" + i},
        i -> new String[] {"RPUSH", "list:" + i % 50, VALUE},
        i -> new String[] {"XADD", "stream:" + i % 50, "*", "field", VALUE},
        i -> new String[] {"Q.PUT", "queue:" + i % 50, VALUE},
        i -> new String[] {"SETRANGE", "range:" + i, i % 2 == 0 ? "900000" : "500000000", "x"},
        i -> new String[] {"SETBIT", "bits:" + i, i % 2 == 0 ? "8000000" : "4000000000", "1"},
        i -> new String[] {"COPY", "list:1", "copy:" + i},
        i -> new String[] {"SUNIONSTORE", "union:" + i, "set:1", "set:2", "set:3"},
        i -> new String[] {"SORT", "list:1", "ALPHA", "STORE", "sort:" + i},
        i -> new String[] {"LRANGE", "list:1", "0", "-1"},
        i ->
            new String[] {
              "EVAL",
              "for i = 1, 100 do redis.call('SET', ARGV[1] .. i, ARGV[2]) end",
              "0",
              "script:" + i + ":",
              VALUE
            });
  }

  private void fill(IntFunction<String[]> command, long end) {
    try (TestClient client = client()) {
      for (int i = 0; i == 0 || System.nanoTime() < end; i += BATCH) {
        for (int each = 0; each < BATCH; each++) {
          client.write(command.apply(i + each));
        }
        for (String reply : client.readMany(BATCH)) {
          if (reply.startsWith("-OOM")) {
            refused.increment();
          } else if (reply.equals("closed")) {
            return;
          }
        }
      }
    } catch (RuntimeException e) {
      assertThat(e).hasMessageMatching(".*(reset|Broken pipe|timed out).*");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 20})
  void clientsGetErrorsAndNothingBreaks(int megabytesOfTheHost) throws InterruptedException {
    start(megabytesOfTheHost);
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
    List<Thread> threads = new ArrayList<>();
    for (IntFunction<String[]> writer : writers()) {
      threads.add(Thread.ofVirtual().start(() -> fill(writer, end)));
    }
    Thread.ofVirtual().start(() -> sendWithoutReading(end));
    try (TestClient client = client()) {
      while (System.nanoTime() < end) {
        assertThat(client.send("PING")).isEqualTo("+PONG");
      }
    }
    for (Thread thread : threads) {
      thread.join();
    }
    try (TestClient client = client()) {
      assertThat(refused.sum()).as("refused commands").isPositive();
      assertThat(client.send("FLUSHALL")).isEqualTo("+OK");
      assertThat(client.send("SET", "key", VALUE)).isEqualTo("+OK");
      assertThat(client.send("GET", "key")).isEqualTo(VALUE);
    }
    process.closeInput();
    process.awaitExit();
    assertThat(process.output())
        .contains("work goes on: true")
        .doesNotContain("OutOfMemoryError")
        .doesNotContain("internal error");
  }

  private void sendWithoutReading(long end) {
    try (TestClient client = client()) {
      while (System.nanoTime() < end) {
        client.write("LRANGE", "list:1", "0", "-1");
      }
    } catch (RuntimeException e) {
      // the server closed the connection, or stopped reading
    }
  }
}
