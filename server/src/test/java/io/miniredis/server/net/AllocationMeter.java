package io.miniredis.server.net;

import static java.util.concurrent.CompletableFuture.supplyAsync;

import com.sun.management.ThreadMXBean;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.TestClient;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/** Measures the allocations of a server's only event loop for commands over a socket. */
final class AllocationMeter {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final int MAX_ATTEMPTS = 20;
  private static final String MARK = "the-end-of-a-pipeline";

  private final TestClient client;
  private final long[] loops;

  AllocationMeter(TestServer server) {
    client = server.client();
    client.send("PING");
    loops = eventLoops(server);
  }

  /** The ids of the threads that serve this server's clients; the JVM may have other servers. */
  static long[] eventLoops(TestServer server) {
    return server.engine().sessionRegistry().all().stream()
        .map(session -> supplyAsync(Thread::currentThread, session.clientConnection()::execute))
        .mapToLong(thread -> thread.join().threadId())
        .distinct()
        .toArray();
  }

  /** The bytes that these threads have allocated so far. */
  static long allocatedBy(long[] threads) {
    return Arrays.stream(THREADS.getThreadAllocatedBytes(threads)).sum();
  }

  /** The bytes for one command. */
  double bytesFor(int rounds, int few, String... command) {
    String bytes = TestClient.encode(command);
    return bytesFor(rounds, few, () -> bytes);
  }

  /** The bytes for these commands, in succession. */
  double bytesForAll(int rounds, int few, String... commands) {
    StringBuilder bytes = new StringBuilder();
    for (String command : commands) {
      bytes.append(TestClient.encode(command.split(" ")));
    }
    return bytesFor(rounds, few, bytes::toString) / commands.length;
  }

  /**
   * The bytes that each additional command of a pipeline costs: the minimum of all measurements,
   * since timers and split reads only add to it.
   *
   * @param rounds the number of pipelines for one measurement
   * @param few the number of commands in the shorter pipelines; the longer have twice as many
   */
  double bytesFor(int rounds, int few, Supplier<String> commands) {
    measure(rounds, few, commands);
    measure(rounds, 2 * few, commands);
    long shorter = Long.MAX_VALUE;
    long longer = Long.MAX_VALUE;
    for (int same = 0, i = 0; same < 2 && i < MAX_ATTEMPTS; i++) {
      long x = measure(rounds, few, commands);
      long y = measure(rounds, 2 * few, commands);
      same = x < shorter || y < longer ? 0 : same + 1;
      shorter = Math.min(shorter, x);
      longer = Math.min(longer, y);
    }
    return (double) (longer - shorter) / ((long) (rounds - 1) * few);
  }

  private long measure(int rounds, int count, Supplier<String> commands) {
    List<String> pipelines = new ArrayList<>();
    for (int i = 0; i < rounds; i++) {
      StringBuilder pipeline = new StringBuilder();
      for (int j = 0; j < count; j++) {
        pipeline.append(commands.get());
      }
      pipelines.add(pipeline.append(TestClient.encode("PING", MARK)).toString());
    }
    run(pipelines.getFirst());
    long before = allocatedBy(loops);
    pipelines.subList(1, rounds).forEach(this::run);
    return allocatedBy(loops) - before;
  }

  private void run(String pipeline) {
    client.writeRaw(pipeline);
    String reply = client.read();
    while (!reply.equals(MARK)) {
      reply = client.read();
    }
  }
}
