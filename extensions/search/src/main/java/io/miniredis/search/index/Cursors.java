package io.miniredis.search.index;

import io.miniredis.search.argument.SearchError;
import io.miniredis.search.config.SearchSettings;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.engine.memory.MemoryReservation;
import io.miniredis.server.engine.spec.CommandError;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The open FT.AGGREGATE cursors of a server. Commands and the server's cron use them from different
 * threads.
 */
public final class Cursors {
  private static final long MAX_ID = 1L << 31;

  /** No further cursor is opened once the open ones use this fraction of the server's heap. */
  private static final double HEAP_SHARE = 0.1;

  private final Engine engine;
  private final Map<Long, Cursor> byId = new HashMap<>();
  private final Map<SearchIndex, Integer> countByIndex = new HashMap<>();
  private final MemoryReservation lease;
  // The memory that all open cursors use.
  private long heapBytes;

  /** The rows of a query's result that the client has not read yet. */
  public interface Pages {
    /** Returns the memory that the remaining rows keep in use. */
    long heapBytes();
  }

  /**
   * The state of a query result that a client reads page by page with FT.CURSOR READ. While its
   * next page is being computed, it is removed from the table of open cursors.
   */
  public static final class Cursor {
    public final long id;
    public final Pages pages;

    /** The number of result rows that one FT.CURSOR READ returns. */
    public long count;

    private final SearchIndex index;
    private final long maxIdleMillis;
    private long lastRead;
    // The bytes that this cursor adds to heapBytes while it is open.
    private long countedBytes;

    private Cursor(long id, SearchIndex index, Pages pages, long count, long maxIdleMillis) {
      this.id = id;
      this.index = index;
      this.pages = pages;
      this.count = count;
      this.maxIdleMillis = maxIdleMillis;
    }
  }

  Cursors(Engine engine) {
    this.engine = engine;
    lease = engine.memory().open(MemoryPurpose.WORKING);
    engine.serverCron().alsoAtEachTick(this::expire);
  }

  /**
   * Creates a cursor, which clients can read only after {@link #keep} has registered it.
   *
   * @throws CommandError if the index has too many cursors, or if all cursors take too much memory
   */
  public Cursor create(SearchIndex index, Pages pages, long count, long maxIdleMillis) {
    long limit = engine.config().number(SearchSettings.SEARCH_INDEX_CURSOR_LIMIT);
    if (size(index) >= limit) {
      throw SearchError.LIMIT_OVER.of(
          "INDEX_CURSOR_LIMIT of " + limit + " has been reached for an index");
    }
    if (takeTooMuchMemory()) {
      throw SearchError.LIMIT_OVER.of("Open cursors take too much memory; read or delete them");
    }
    long maxIdle =
        Math.min(maxIdleMillis, engine.config().number(SearchSettings.SEARCH_CURSOR_MAX_IDLE));
    return new Cursor(unusedId(), index, pages, count, maxIdle);
  }

  /** Closes a cursor, and returns whether it was open. */
  public boolean close(SearchIndex index, long id) {
    return take(index, id) != null;
  }

  /**
   * Closes the cursors that have been idle too long or whose index was dropped, and returns their
   * number.
   */
  public synchronized int expire() {
    if (byId.isEmpty()) {
      return 0;
    }
    long now = engine.monotonicMillis().now();
    List<Cursor> expired =
        byId.values().stream()
            .filter(
                cursor -> cursor.index.isDropped() || now - cursor.lastRead >= cursor.maxIdleMillis)
            .toList();
    expired.forEach(this::remove);
    return expired.size();
  }

  public synchronized int size() {
    return byId.size();
  }

  public synchronized long size(SearchIndex index) {
    return countByIndex.getOrDefault(index, 0);
  }

  /**
   * Whether the open cursors hold too much memory to allow another one: over a tenth of the heap
   * limit, or a large amount while memory is running low. Cursors may stay open for minutes, and
   * must leave room for commands.
   */
  private synchronized boolean takeTooMuchMemory() {
    MemoryBudget memory = engine.memory();
    return heapBytes > HEAP_SHARE * memory.heapLimit()
        || (heapBytes > MemoryBudget.LARGE && memory.room(MemoryPurpose.SPARE) < 0);
  }

  /** Registers a cursor as open, so that the client can read its next page. */
  public synchronized void keep(Cursor cursor) {
    cursor.lastRead = engine.monotonicMillis().now();
    cursor.countedBytes = cursor.pages.heapBytes();
    Cursor replaced = byId.put(cursor.id, cursor);
    count(cursor, 1);
    if (replaced != null) {
      count(replaced, -1);
    }
  }

  private Cursor remove(Cursor cursor) {
    byId.remove(cursor.id);
    count(cursor, -1);
    return cursor;
  }

  private void count(Cursor cursor, int sign) {
    countByIndex.merge(cursor.index, sign, (a, b) -> a + b == 0 ? null : a + b);
    heapBytes += sign * cursor.countedBytes;
    lease.grow(sign * cursor.countedBytes);
  }

  /**
   * Removes a cursor from the open ones and returns it, or null if the index has no such cursor.
   */
  public synchronized @Nullable Cursor take(SearchIndex index, long id) {
    Cursor cursor = byId.get(id);
    return cursor != null && cursor.index == index ? remove(cursor) : null;
  }

  /**
   * Returns a random free ID, so that a client with an ID from before a restart does not read
   * another client's cursor.
   */
  private synchronized long unusedId() {
    return engine
        .entropy()
        .longs(1, MAX_ID)
        .filter(id -> !byId.containsKey(id))
        .findFirst()
        .orElseThrow();
  }
}
