package io.miniredis.server.replication;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.changelog.Effects;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.engine.stats.ServerIdentity;
import java.nio.ByteBuffer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The recent bytes of the replication stream, with the ids and the offset that name its history.
 *
 * <p>The bytes are a linked list of chunks. Each replica reads them through a {@link Cursor},
 * without a lock. The backlog drops its first chunks beyond {@code repl-backlog-size}; the cursor
 * of a slow replica keeps them alive. All changes happen under the lock of the {@code ChangeLog}.
 */
final class Backlog {
  /** The id that no history has. */
  static final String NO_ID = "0".repeat(40);

  private static final int CHUNK = 16 * 1024;
  private static final int MAX_READ = 64 * 1024;

  private static final class Chunk {
    final byte[] bytes;
    final int from;
    final long offset; // of the stream, before this chunk
    final long heapBefore; // of all earlier chunks
    volatile int length;
    volatile @Nullable Chunk next; // set when the length is final

    Chunk(byte[] bytes, int from, long offset, long heapBefore) {
      this.bytes = bytes;
      this.from = from;
      this.offset = offset;
      this.heapBefore = heapBefore;
    }

    long heapAfter() {
      return heapBefore + bytes.length;
    }
  }

  private final Config config;
  private final MemoryBudget memory;
  private final RandomGenerator entropy;
  private final Runnable beforeGrowth;
  private volatile Chunk first = new Chunk(new byte[0], 0, 0, 0);
  private volatile Chunk last = first;
  private volatile boolean active;
  private volatile String id;
  private volatile String previousId = NO_ID;
  private volatile long previousEnd = -1;

  /**
   * @param beforeGrowth runs before a chunk is added, and may drop replicas that lag too far
   */
  Backlog(Config config, MemoryBudget memory, RandomGenerator entropy, Runnable beforeGrowth) {
    this.entropy = entropy;
    this.id = ServerIdentity.randomId(entropy);
    this.config = config;
    this.memory = memory;
    this.beforeGrowth = beforeGrowth;
  }

  /** Whether the id and the offset describe the data: no change has bypassed the backlog. */
  boolean isActive() {
    return active;
  }

  String id() {
    return id;
  }

  /** The id before the last promotion. */
  String previousId() {
    return previousId;
  }

  /** The number of the first byte that {@link #previousId} lacks, counted from 1; or -1. */
  long previousEnd() {
    return previousEnd;
  }

  /** The bytes of the stream so far. */
  long offset() {
    Chunk chunk = last;
    return chunk.offset + chunk.length;
  }

  /** The offset before the first byte from which a replica can continue. */
  long firstOffset() {
    return Math.max(first.offset, offset() - config.number(Settings.REPL_BACKLOG_SIZE));
  }

  /** Begins a history without earlier bytes. */
  void begin(String nextId, long offset) {
    last = new Chunk(new byte[0], 0, offset, last.heapAfter());
    first = last;
    id = nextId;
    previousId = NO_ID;
    previousEnd = -1;
    active = true;
  }

  /** Ends the history, so that no partial resynchronization can continue it. */
  void end() {
    begin(ServerIdentity.randomId(entropy), offset());
    active = false;
  }

  /** Continues the history under another id. Replicas of the old id can still resume. */
  void rename(String nextId) {
    previousId = id;
    previousEnd = offset() + 1;
    id = nextId;
  }

  /** Whether a replica with this history can continue from the backlog. */
  boolean continues(String itsId, long itsOffset) {
    return active
        && (itsId.equalsIgnoreCase(id)
            || (itsId.equalsIgnoreCase(previousId) && itsOffset < previousEnd))
        && itsOffset >= firstOffset()
        && itsOffset <= offset();
  }

  /** Appends bytes. An array with more than {@link Effects#KEPT} of them is kept, not copied. */
  void append(byte[] bytes, int from, int length) {
    if (length > Effects.KEPT) {
      link(bytes, from).length = length;
      link(new byte[0], 0); // so that no cursor rests on the large array
      return;
    }
    Chunk chunk = last;
    for (int done = 0; done < length; ) {
      int filled = chunk.length;
      int some = Math.min(length - done, chunk.bytes.length - filled);
      if (some == 0) {
        chunk = link(new byte[CHUNK], 0);
      } else {
        System.arraycopy(bytes, from + done, chunk.bytes, filled, some);
        chunk.length = filled + some;
        done += some;
      }
    }
  }

  private Chunk link(byte[] bytes, int from) {
    if (bytes.length > 0) {
      beforeGrowth.run();
    }
    Chunk chunk = new Chunk(bytes, from, offset(), last.heapAfter());
    last.next = chunk;
    last = chunk;
    trim();
    return chunk;
  }

  /** Drops the oldest chunks beyond the size. A full heap lowers the size. */
  void trim() {
    long size = config.number(Settings.REPL_BACKLOG_SIZE);
    long surplus = memory.surplus(MemoryPurpose.REPLICATION_BACKLOG, heapBytes());
    if (surplus > 0) {
      size = Math.min(size, heapBytes() - surplus);
    }
    Chunk chunk = first;
    for (Chunk next = chunk.next; next != null; next = chunk.next) {
      if (last.heapBefore - chunk.heapBefore - CHUNK <= size) {
        break;
      }
      chunk = next;
    }
    first = chunk;
  }

  /** The heap of the chunks that are kept for partial resynchronizations. */
  long heapBytes() {
    long before = first.heapBefore;
    return last.heapAfter() - before;
  }

  /** Returns a reader of the bytes after an offset that the backlog has. */
  Cursor cursorAt(long offset) {
    Chunk chunk = first;
    for (Chunk next = chunk.next; next != null && next.offset <= offset; next = chunk.next) {
      chunk = next;
    }
    return new Cursor(chunk, offset);
  }

  /** The position of a replica in the stream. One thread reads; any may ask for its figures. */
  final class Cursor {
    private volatile Chunk chunk;
    private volatile long offset;

    private Cursor(Chunk chunk, long offset) {
      this.chunk = chunk;
      this.offset = offset;
    }

    /** Returns the next bytes, or null at the end of the stream. */
    @Nullable ByteBuffer next() {
      while (true) {
        Chunk current = chunk;
        Chunk next = current.next; // before the length, which is final once this is set
        long position = offset;
        int at = (int) (position - current.offset);
        int some = Math.min(MAX_READ, current.length - at);
        if (some > 0) {
          offset = position + some;
          return ByteBuffer.wrap(current.bytes, current.from + at, some);
        }
        if (next == null) {
          return null;
        }
        chunk = next;
      }
    }

    /** The bytes after this position. */
    long lag() {
      long position = offset;
      return offset() - position;
    }

    /** The heap of the chunks from this position on. */
    long heapBytes() {
      long before = chunk.heapBefore;
      return last.heapAfter() - before;
    }
  }
}
