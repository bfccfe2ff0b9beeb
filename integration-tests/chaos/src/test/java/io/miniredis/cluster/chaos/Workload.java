package io.miniredis.cluster.chaos;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.miniredis.cluster.testing.RespClient;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Two writers of one slot in one database, with one reader or with one on each node. */
final class Workload {
  private static final int WRITES_PER_KEY = 200;

  final String tag;
  final int database;
  final Map<String, KeyHistory> histories = new ConcurrentHashMap<>();
  final AtomicLong writes = new AtomicLong();
  final AtomicLong reads = new AtomicLong();
  final ClientThreads clients = new ClientThreads();
  private final List<NodeProcess> nodes;
  private final boolean readsReplicas;
  private final AtomicLong tokens = new AtomicLong();
  private final AtomicLong lastWrite = new AtomicLong(System.nanoTime());
  private final AtomicLong longestGap = new AtomicLong();

  Workload(String tag, int database, List<NodeProcess> nodes, boolean readsReplicas) {
    this.tag = tag;
    this.database = database;
    this.nodes = nodes;
    this.readsReplicas = readsReplicas;
  }

  void start() {
    String select = "SELECT " + database;
    clients.start(nodes, ClientThreads.IMPATIENT_MILLIS, select, this::write);
    clients.start(nodes, ClientThreads.PATIENT_MILLIS, select, this::write);
    for (List<NodeProcess> asked :
        readsReplicas ? nodes.stream().map(List::of).toList() : List.of(nodes)) {
      clients.start(asked, ClientThreads.PATIENT_MILLIS, select, this::read);
    }
  }

  void stop() {
    clients.stop();
  }

  /** The longest time between two acknowledged writes since the last call. */
  long takeGapMillis() {
    return NANOSECONDS.toMillis(longestGap.getAndSet(0));
  }

  long millisSinceWrite() {
    return NANOSECONDS.toMillis(System.nanoTime() - lastWrite.get());
  }

  private String currentKey() {
    return tag + writes.get() / WRITES_PER_KEY;
  }

  private String write(RespClient client) throws IOException {
    String key = currentKey();
    KeyHistory history = histories.computeIfAbsent(key, KeyHistory::new);
    String token =
        Long.toString(tokens.incrementAndGet(), Character.MAX_RADIX) + KeyHistory.SEPARATOR;
    long start = System.nanoTime();
    try {
      String reply = client.call("APPEND " + key + " " + token);
      if (!reply.startsWith("-")) {
        long end = System.nanoTime();
        history.acknowledged(token, Integer.parseInt(reply), start, end);
        longestGap.accumulateAndGet(end - lastWrite.getAndAccumulate(end, Math::max), Math::max);
        writes.incrementAndGet();
      }
      return reply;
    } catch (IOException e) {
      history.unanswered(token, start);
      throw e;
    }
  }

  private String read(RespClient client) throws IOException {
    String key = currentKey();
    KeyHistory history = histories.computeIfAbsent(key, KeyHistory::new);
    long start = System.nanoTime();
    String reply = client.call("GET " + key);
    if (!reply.startsWith("-")) {
      history.read(reply, start, System.nanoTime());
      reads.incrementAndGet();
    }
    return reply;
  }
}
