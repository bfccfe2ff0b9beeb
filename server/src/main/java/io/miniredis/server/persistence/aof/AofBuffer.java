package io.miniredis.server.persistence.aof;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.changelog.ChangeLog;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.persistence.disk.Disk;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Collects changes into batches until a thread takes them to write them. Usually two batches take
 * turns. Guarded by the lock of the change log, unless a method says otherwise.
 */
final class AofBuffer {
  /** A unit of this size is retained, since a full heap has no room for a copy. */
  static final int LARGE_UNIT = 512 * 1024;

  private static final int FIRST_CAPACITY = 64 * 1024;
  private static final int KEPT_CAPACITY = 4 << 20;
  private static final int MIN_REUSED_CAPACITY = 256 * 1024;
  private static final int MAX_CAPACITY = Integer.MAX_VALUE - 64;
  private static final int MILLIS = 1000;

  private final Config config;
  private final Clock clock;
  private final ChangeLog changeLog;
  private final Queue<AofBatch> ended = new ArrayDeque<>(); // before `filling`
  private AofBatch filling = newBatch();
  private @Nullable AofBatch spare = newBatch(); // of the thread that writes
  private long lastFile; // the number of the file for `filling`; the first has 0
  private long lastTimestamp; // in that file
  private volatile boolean hasGap; // a change was lost: later ones are useless
  private volatile long position;

  /** An unused array that is too large to keep, but that the next backlog may need. */
  private volatile WeakReference<byte[]> largeArray = new WeakReference<>(null);

  AofBuffer(Config config, Clock clock, ChangeLog changeLog, long position) {
    this.changeLog = changeLog;
    this.config = config;
    this.clock = clock;
    this.position = position;
  }

  private static AofBatch newBatch() {
    return new AofBatch(new byte[FIRST_CAPACITY]);
  }

  /** The position after all changes so far. Any thread may call it. */
  long position() {
    return position;
  }

  /** Whether a change was lost. Any thread may call it. */
  boolean hasGap() {
    return hasGap;
  }

  void append(byte[] bytes, int offset, int length) {
    long after = position + length;
    if (!hasGap) {
      collectTimestamp();
      if (length >= LARGE_UNIT) {
        endWith(AofBatch.ofUnit(bytes, offset, length, after, changeLog.poolOfRetained()));
      } else {
        collect(bytes, offset, length, after);
      }
    }
    position = after;
  }

  /** Notes a change that could not be appended. */
  void missed() {
    hasGap = true;
    position = position + 1;
  }

  /** Directs later changes to another file, and returns its number. */
  long continueIn(Disk.Appender next) {
    AofBatch end = AofBatch.ofEnd(next); // allocate first: a failure must change nothing
    endBatch();
    ended.add(end);
    lastTimestamp = 0;
    return ++lastFile;
  }

  private void endWith(AofBatch unit) {
    if (filling.length() > 0) {
      ended.add(filling.compactCopy());
      filling.clear();
    }
    ended.add(unit);
  }

  private void endBatch() {
    if (filling.length() > 0) {
      AofBatch next = newBatch(); // first, since memory may be short
      ended.add(filling);
      filling = next;
    }
  }

  /** Adds a timestamp at most once a second, and at the beginning of a file, as Redis does. */
  private void collectTimestamp() {
    if (!config.isOn(Settings.AOF_TIMESTAMP_ENABLED)) {
      return;
    }
    long second = clock.millis() / MILLIS;
    if (second > lastTimestamp) {
      endBatch(); // a file that is truncated at a timestamp must end with a whole batch
      lastTimestamp = second;
      byte[] line = AofLines.timestamp(second).getBytes(StandardCharsets.US_ASCII);
      collect(line, 0, line.length, position);
    }
  }

  private void collect(byte[] bytes, int offset, int length, long after) {
    if (!filling.hasRoomFor(length)) {
      makeRoom(length);
    }
    filling.add(bytes, offset, length, after);
  }

  private void makeRoom(int more) {
    if ((long) AofBatch.OVERHEAD + filling.length() + more > MAX_CAPACITY) {
      endBatch();
    }
    long needed = (long) AofBatch.OVERHEAD + filling.length() + more;
    long doubled = 2L * filling.array().length;
    filling.moveTo(newArray((int) Math.min(MAX_CAPACITY, Math.max(needed, doubled))));
  }

  private byte[] newArray(int capacity) {
    byte[] large = capacity > MIN_REUSED_CAPACITY ? largeArray.get() : null;
    if (large == null || large.length < capacity) {
      return new byte[capacity];
    }
    largeArray = new WeakReference<>(null);
    return large;
  }

  /** Moves all batches to the thread that writes. */
  void takeInto(Queue<AofBatch> unwritten) {
    while (!ended.isEmpty()) {
      unwritten.add(ended.remove());
    }
    if (filling.length() > 0) {
      AofBatch next = spare == null ? newBatch() : spare;
      unwritten.add(filling);
      filling = next;
      spare = null;
    }
  }

  /** Takes a batch back from the thread that writes, which need not hold the change log's lock. */
  void recycle(AofBatch written) {
    written.retireUnit();
    if (!written.isReusable()) {
      return;
    }
    byte[] array = written.array();
    if (array.length > KEPT_CAPACITY) {
      largeArray = new WeakReference<>(array);
    } else if (spare == null || spare.array().length < array.length) {
      written.clear();
      spare = written;
    }
  }
}
