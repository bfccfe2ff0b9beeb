package io.miniredis.monitoring;

import io.miniredis.monitoring.HttpEndpoint.Reply;
import io.miniredis.server.metrics.MonitoredServer;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Decides whether the server is well, and whether clients should be sent to it. */
final class Health {
  private static final String DISK_STALLED = "disk-stalled";

  private final MonitoredServer server;
  private final List<EventLoopLag> loops;
  private final long boundNanos;

  /**
   * @param boundNanos the longest time that a task may wait in a healthy event loop
   */
  Health(MonitoredServer server, List<EventLoopLag> loops, long boundNanos) {
    this.server = server;
    this.loops = loops;
    this.boundNanos = boundNanos;
  }

  /** 200 if every event loop answers and there is no alarm; else 503, and what is wrong. */
  Reply health() {
    String alarms =
        server.alarms().entrySet().stream()
            .map(alarm -> "alarm " + alarm.getKey() + ": " + alarm.getValue())
            .collect(Collectors.joining("\n"));
    return alarms.isEmpty() ? eventLoops("healthy") : Reply.line(503, alarms);
  }

  /**
   * 503 only if a restart may help. It cures no alarm, and so no event loop that waits for a disk
   * that hangs.
   */
  Reply live() {
    return server.alarms().containsKey(DISK_STALLED)
        ? Reply.line(200, "alive")
        : eventLoops("alive");
  }

  private Reply eventLoops(String ifAllAnswer) {
    List<Integer> stuck =
        IntStream.range(0, loops.size())
            .filter(i -> loops.get(i).waiting() > boundNanos)
            .boxed()
            .toList();
    return stuck.isEmpty()
        ? Reply.line(200, ifAllAnswer)
        : Reply.line(503, "unresponsive event loops: " + stuck);
  }

  /**
   * 200 if clients may come: not while the server starts, loads its data or ends, or while an event
   * loop does not answer. A server that refuses writes still reads, so it is ready, and says so.
   */
  Reply ready() {
    String reason = server.unavailable();
    if (reason != null) {
      return Reply.line(503, reason);
    }
    Reply health = health();
    if (health.status() != 200) {
      return health;
    }
    String refusal = server.writeRefusal();
    return Reply.line(200, refusal == null ? "ready" : "ready, but writes are refused: " + refusal);
  }
}
