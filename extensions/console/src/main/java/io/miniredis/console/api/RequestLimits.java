package io.miniredis.console.api;

import io.miniredis.console.http.Refusal;
import java.util.HashMap;
import java.util.Map;

/** Keeps the open requests of one user from taking all threads, or much of the server's heap. */
final class RequestLimits {
  static final int MAX_REQUESTS_PER_USER = 64;
  static final int MAX_LARGE_REQUESTS_PER_USER = 2;

  /** What each user still gets while others have many requests. */
  static final int MIN_REQUESTS_PER_USER = 8;

  /** The place of one open request. */
  interface Permit extends AutoCloseable {
    @Override
    void close();
  }

  private record Kind(String user, boolean isLarge) {}

  private final Map<Kind, Integer> open = new HashMap<>();

  /**
   * Counts a request until its permit is closed.
   *
   * @throws Refusal if the user has too many open requests
   */
  synchronized Permit admit(String user, boolean isLarge) {
    Kind kind = new Kind(user, isLarge);
    if (open.getOrDefault(kind, 0) >= (isLarge ? MAX_LARGE_REQUESTS_PER_USER : share())) {
      throw new Refusal(503, "This user has too many open requests. Close a console tab.");
    }
    open.merge(kind, 1, Integer::sum);
    return () -> release(kind);
  }

  private int share() {
    int total = open.values().stream().mapToInt(Integer::intValue).sum();
    return total < MAX_REQUESTS_PER_USER + MIN_REQUESTS_PER_USER
        ? MAX_REQUESTS_PER_USER
        : MIN_REQUESTS_PER_USER;
  }

  private synchronized void release(Kind kind) {
    open.computeIfPresent(kind, (same, count) -> count == 1 ? null : count - 1);
  }
}
