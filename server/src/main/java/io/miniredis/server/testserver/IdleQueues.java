package io.miniredis.server.testserver;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miniredis.protocol.ReplyParser;
import io.miniredis.server.engine.clock.Ticker;
import io.miniredis.server.value.PinnedValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Waits until queues have no job that is leased, or that a worker could take.
 *
 * <p>Queues are read one after the other, while a job may put the next one into a queue that was
 * read already. So they are idle only if two readings in a row also have the same totals.
 */
public final class IdleQueues {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
  private static final int MAX_SHOWN_JOBS = 10;

  private final TestContext context;
  private final Supplier<List<TestSupport>> nodes;
  private final Set<String> names;

  /** What keeps the queues busy, for a person, and the totals of their puts and deliveries. */
  private record Reading(List<String> busy, Map<String, String> totals) {}

  /**
   * @param nodes those that run
   * @param names the queues, in any database; empty for all
   */
  public IdleQueues(TestContext context, Supplier<List<TestSupport>> nodes, List<String> names) {
    this.context = context;
    this.nodes = nodes;
    this.names = Set.copyOf(names);
  }

  /** Throws an {@link AssertionError} if they are still busy after this real time. */
  public void await(Duration timeout) {
    if (timeout.isNegative()) {
      throw new IllegalArgumentException("the timeout must not be negative, was " + timeout);
    }
    long limit = TimeUnit.NANOSECONDS.convert(timeout);
    Ticker ticker = Ticker.system();
    long start = ticker.nanos();
    for (List<String> busy = busy(); !busy.isEmpty(); busy = busy()) {
      if (ticker.nanos() - start >= limit) {
        throw new AssertionError(
            "not idle after " + timeout.toMillis() + " ms:\n" + String.join("\n", busy));
      }
      if (Thread.currentThread().isInterrupted()) {
        throw new IllegalStateException("interrupted while waiting for idle queues");
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private List<String> busy() {
    Reading first = read();
    if (!first.busy.isEmpty()) {
      return first.busy;
    }
    context.flushPendingWork();
    context.clockAdvancer().runDue();
    Reading second = read();
    return second.busy.isEmpty() && !second.equals(first)
        ? List.of("jobs are still being put and delivered")
        : second.busy;
  }

  private Reading read() {
    Reading reading = new Reading(new ArrayList<>(), new HashMap<>());
    List<TestSupport> masters = nodes.get().stream().filter(TestSupport::isMaster).toList();
    if (masters.isEmpty()) {
      reading.busy.add("no master is running");
    }
    for (TestSupport master : masters) {
      for (PinnedValue.Metrics queue : master.queues()) {
        if (names.isEmpty() || names.contains(text(queue.key()))) {
          read(master, queue, reading);
        }
      }
    }
    return reading;
  }

  private static void read(TestSupport master, PinnedValue.Metrics queue, Reading into) {
    String name =
        "queue " + text(queue.key()) + (queue.database() == 0 ? "" : " in db " + queue.database());
    Object reply = run(master, "Q.INFO", queue);
    if (reply instanceof ReplyParser.ErrorReply error) {
      into.busy.add(name + " cannot be read: " + error.message());
      return;
    }
    Map<String, String> info = fields(reply);
    into.totals.put(name, info.get("total-put") + " " + info.get("total-delivered"));
    if (!"0".equals(info.get("leased"))) {
      into.busy.add(name + " has " + info.get("leased") + " running: " + running(master, queue));
    } else if (!"0".equals(info.get("ready")) && !info.containsKey("waits-for")) {
      into.busy.add(name + " has " + info.get("ready") + " ready, which no worker has taken");
    }
  }

  private static String running(TestSupport master, PinnedValue.Metrics queue) {
    List<String> ids = new ArrayList<>();
    if (run(master, "Q.PEEK", queue, "STATE", "LEASED", "0", "" + MAX_SHOWN_JOBS)
        instanceof List<?> jobs) {
      jobs.forEach(job -> ids.add("job " + fields(job).get("id")));
    }
    return String.join(", ", ids);
  }

  private static Object run(
      TestSupport master, String command, PinnedValue.Metrics queue, String... options) {
    List<byte[]> words = new ArrayList<>(List.of(command.getBytes(UTF_8), queue.key()));
    for (String option : options) {
      words.add(option.getBytes(UTF_8));
    }
    Object reply = master.execute(queue.database(), words);
    if (reply == null) {
      throw new IllegalStateException("the server has stopped");
    }
    return reply;
  }

  private static Map<String, String> fields(Object reply) {
    List<?> pairs = (List<?>) reply;
    Map<String, String> fields = new HashMap<>();
    for (int i = 0; i < pairs.size(); i += 2) {
      if (pairs.get(i + 1) != null) {
        fields.put(text(pairs.get(i)), text(pairs.get(i + 1)));
      }
    }
    return fields;
  }

  private static String text(Object reply) {
    return reply instanceof byte[] bytes ? new String(bytes, UTF_8) : reply.toString();
  }
}
