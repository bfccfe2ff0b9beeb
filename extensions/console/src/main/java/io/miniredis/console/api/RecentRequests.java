package io.miniredis.console.api;

/**
 * The ids of the latest requests. A browser resends a request if a reused connection closes before
 * the response, even a POST that has run. Its copy comes at once, so a short memory is enough.
 */
final class RecentRequests {
  static final int CAPACITY = 8192;

  private final long[] ids = new long[CAPACITY];
  private long count;

  /** Remembers an id, and returns whether it is new. */
  synchronized boolean add(long id) {
    for (int i = 0; i < Math.min(count, CAPACITY); i++) {
      if (ids[i] == id) {
        return false;
      }
    }
    ids[(int) (count++ % CAPACITY)] = id;
    return true;
  }
}
