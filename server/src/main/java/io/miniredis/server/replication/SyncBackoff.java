package io.miniredis.server.replication;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Delays the snapshots of a replica whose full synchronizations keep failing, with exponential
 * backoff: a Redis asks again at once, and each attempt costs this server a snapshot. Replicas are
 * known by their address and listening port.
 */
final class SyncBackoff {
  private static final int FREE_FAILURES = 2;
  private static final int MAX_DOUBLINGS = 4;
  private static final int MAX_REPLICAS = 1024;
  private static final long MEMORY_NANOS = TimeUnit.MINUTES.toNanos(1);

  private record Failures(int count, long lastNanos) {}

  private final Map<String, Failures> failures = new ConcurrentHashMap<>();

  /** Records that a replica did not get, or did not take, a snapshot that was begun for it. */
  void failed(String replica, long nanos) {
    failures.values().removeIf(old -> nanos - old.lastNanos > MEMORY_NANOS);
    if (failures.size() < MAX_REPLICAS || failures.containsKey(replica)) {
      failures.merge(
          replica, new Failures(1, nanos), (old, next) -> new Failures(old.count + 1, nanos));
    }
  }

  void succeeded(String replica) {
    failures.remove(replica);
  }

  /** The seconds that the next snapshot of a replica waits: 0, or 1 to 16. */
  int delaySeconds(String replica, long nanos) {
    Failures known = failures.get(replica);
    return known == null || known.count <= FREE_FAILURES || nanos - known.lastNanos > MEMORY_NANOS
        ? 0
        : 1 << Math.min(known.count - FREE_FAILURES - 1, MAX_DOUBLINGS);
  }
}
