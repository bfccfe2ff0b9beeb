package io.miniredis.server.persistence.aof;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.DebugSwitches;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.AppendFsync;
import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.engine.changelog.ChangeLog;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.clock.Ticker;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryShare;
import io.miniredis.server.engine.stats.SlowCommandRecorder;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.rdb.Crc64;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects changes, and writes and fsyncs them on a thread of its own (group commit). Each batch
 * begins with its length and ends with a checksum, and a mark follows each fsync: see {@link
 * AofReader} and {@link AofDamage}. Where replies do not wait for the fsync, an event loop writes
 * the batch itself before it replies.
 *
 * <p>Positions count the bytes appended so far, across all writers. To wait until a change is
 * durable, wait for the position after it.
 *
 * <p>A failed write is continued at the byte where it stopped, as a full disk may get room again. A
 * failed fsync ends the writer: the system may have dropped the pages.
 */
final class AofWriter implements ChangeLog.Follower {
  /** Receives the progress of the file, and knows about running snapshots. */
  interface Owner {
    /** Whether a snapshot is being written. */
    boolean isSaving();

    /** More changes are durable, or the backpressure on writes has ended. */
    void progressed();

    /** A write or fsync failed. */
    void failed(IOException e);

    /** The write that had failed is complete. */
    default void recovered() {}
  }

  private static final Logger LOG = LoggerFactory.getLogger(AofWriter.class);
  private static final int FIRST_CAPACITY = 64 * 1024;
  private static final int KEPT_CAPACITY = 4 << 20;
  private static final int LARGE_BACKLOG = 256 * 1024;
  private static final int LARGE_UNIT = 512 * 1024;
  private static final long MAX_PENDING_BYTES = 64L << 20;
  private static final long SECOND = 1_000_000_000;
  private static final int MILLIS = 1000;
  private static final long LOCK_RETRY_NANOS = 10_000;
  private static final long PAUSE_NANOS = 1_000_000; // collects small changes
  private static final long MAX_UNSAFE_NANOS = 2 * SECOND;
  private static final int MAX_BATCH = Integer.MAX_VALUE - 64;
  private static final byte[] NO_BYTES = {};

  /**
   * A batch of changes, and the file that follows it. It begins with room for its header, unless it
   * is a large unit. Only that has an offset.
   */
  private record Part(
      byte[] bytes, int offset, int length, boolean isUnit, Disk.@Nullable Appender nextFile) {
    Part(byte[] bytes, int length, Disk.@Nullable Appender nextFile) {
      this(bytes, 0, length, false, nextFile);
    }
  }

  /** Bytes for the current file, and the file that follows them. */
  private record Output(byte[] array, ByteBuffer bytes, Disk.@Nullable Appender nextFile) {
    Output(byte[] array, int length, Disk.@Nullable Appender nextFile) {
      this(array, ByteBuffer.wrap(array, 0, length), nextFile);
    }

    static Output of(String line, Disk.@Nullable Appender nextFile) {
      return new Output(line.getBytes(StandardCharsets.US_ASCII), line.length(), nextFile);
    }
  }

  private final Config config;
  private final ChangeLog changeLog;
  private final SlowCommandRecorder slowCommandRecorder;
  private final Clock clock;
  private final Ticker ticker;
  private final Owner owner;
  private final long maxPending; // bytes at which writes wait
  private final DebugSwitches debug;
  private final Thread thread;

  // guarded by the lock of the change log
  private byte[] filling = new byte[FIRST_CAPACITY];
  private int filled;
  private final List<Part> ended = new ArrayList<>(); // batches before `filling`
  private long lastFile; // the number of the file for `filling`; the first has 0
  private long lastTimestamp; // last timestamp in this file
  private volatile boolean hasGap; // a change was lost: later ones are useless
  private volatile long appended;

  private final Semaphore signal = new Semaphore(0);
  private volatile boolean wakeupPending; // a wake-up is pending
  private volatile boolean closing;
  private volatile long written;
  private volatile long durable; // position up to which the file is fsynced
  private volatile long fileSize;
  private volatile long wholeBatches; // bytes of the file before a batch that is being written
  private volatile long syncedBytes; // of the file with the number below
  private volatile long syncedFile;
  private volatile long wantedDurable; // position up to which a snapshot has asked for an fsync
  private volatile long safeSince; // everything appended before this time is durable
  private volatile boolean late; // safeSince is too long ago
  private volatile long timesLate;
  private volatile boolean forcing;
  private volatile boolean writingBacklog; // the many changes that collected during an fsync

  /** An unused buffer that is too large to keep, but that the next fsync's backlog may need. */
  private volatile WeakReference<byte[]> largeBuffer = new WeakReference<>(null);

  private volatile @Nullable IOException failure; // has ended the writer
  private volatile @Nullable IOException stall; // of a write that is tried again
  private volatile long firstNeededFile; // a base has replaced the files before it

  // taken after the locks of shards, and before that of the change log
  private final ReentrantLock writing = new ReentrantLock();

  // guarded by `writing`
  private Disk.Appender file; // replaced by the writer's thread only
  private long fileNumber;
  private final Queue<Output> unwritten = new ArrayDeque<>();
  private long taken; // the position after `unwritten`
  private byte[] spare = new byte[FIRST_CAPACITY];
  private @Nullable IOException writeError;

  private long lastForce; // confined to the writer's thread

  /**
   * @param first the position of the file's first byte
   */
  AofWriter(
      Config config,
      Clock clock,
      Ticker ticker,
      ChangeLog changeLog,
      SlowCommandRecorder slowCommandRecorder,
      MemoryBudget memory,
      DebugSwitches debug,
      Owner owner,
      Disk.Appender file,
      long first)
      throws IOException {
    this.config = config;
    this.changeLog = changeLog;
    this.slowCommandRecorder = slowCommandRecorder;
    this.clock = clock;
    this.ticker = ticker;
    this.owner = owner;
    maxPending =
        Math.min(MAX_PENDING_BYTES, memory.share(MemoryShare.CHANGE_LOG) / 2); // see heapBytes
    this.debug = debug;
    this.file = file;
    appended = first;
    written = first;
    taken = first;
    durable = first;
    fileSize = file.size();
    wholeBatches = fileSize;
    syncedBytes = fileSize;
    lastForce = clock.nanos();
    safeSince = lastForce;
    thread = new Thread(this::run, "mini-redis-aof");
    thread.setDaemon(true);
  }

  /**
   * Notes in the file that all of it is fsynced, which the caller has seen to. Must be called
   * before {@link #start}.
   */
  void markDurably() throws IOException {
    if (writeFsyncMark(fileSize)) {
      file.force();
    }
  }

  void start() {
    thread.start();
  }

  private AppendFsync policy() {
    return config.get(Settings.APPENDFSYNC);
  }

  /** Whether to postpone fsyncs because of a running snapshot. */
  private boolean defersFsync() {
    return owner.isSaving() && config.get(Settings.NO_APPENDFSYNC_ON_REWRITE);
  }

  // ---- threads that append

  @Override
  public void append(byte[] bytes, int offset, int length) {
    if (!hasGap) {
      writeTimestamp();
      if (length >= LARGE_UNIT) {
        keep(bytes, offset, length);
      } else {
        collect(bytes, offset, length);
      }
    }
    appended(length);
  }

  /** Makes a large unit a batch of its own: a full heap has no room for a copy. */
  private void keep(byte[] bytes, int offset, int length) {
    Part unit = new Part(bytes, offset, length, true, null);
    if (filled > 0) {
      ended.add(new Part(Arrays.copyOf(filling, filled), filled, null));
      filled = 0;
    }
    ended.add(unit);
  }

  /** The backlog, and as much again for unused capacity and the rest of the collector's regions. */
  @Override
  public long heapBytes() {
    long pending = pending();
    return pending + Math.min(pending, 2 * maxPending);
  }

  @Override
  public void missed() {
    hasGap = true;
    appended(1);
  }

  /** Writes a timestamp at most once a second, and at the beginning of a file, as Redis does. */
  private void writeTimestamp() {
    if (!config.isOn(Settings.AOF_TIMESTAMP_ENABLED)) {
      return;
    }
    long second = clock.millis() / MILLIS;
    if (second > lastTimestamp) {
      if (filled > 0) { // a file that is truncated at a timestamp must end with a whole batch
        endBatch(new byte[FIRST_CAPACITY]);
      }
      lastTimestamp = second;
      byte[] line = AofReader.timestampLine(second).getBytes(StandardCharsets.US_ASCII);
      collect(line, 0, line.length);
    }
  }

  private void collect(byte[] bytes, int offset, int length) {
    if (length + AofReader.HEADER_LINE > filling.length - filled) {
      makeRoom(length + AofReader.HEADER_LINE);
    }
    filled = Math.max(filled, AofReader.HEADER_LINE);
    System.arraycopy(bytes, offset, filling, filled, length);
    filled += length;
  }

  private void makeRoom(int length) {
    long needed = (long) filled + length;
    if (needed > MAX_BATCH) {
      endBatch(new byte[Math.max(length, FIRST_CAPACITY)]);
    } else {
      byte[] larger = newBuffer((int) Math.min(MAX_BATCH, Math.max(needed, 2L * filling.length)));
      System.arraycopy(filling, 0, larger, 0, filled);
      filling = larger;
    }
  }

  /** The caller allocates the next buffer first, since memory may be short. */
  private void endBatch(byte[] next) {
    ended.add(new Part(filling, filled, null));
    filling = next;
    filled = 0;
  }

  private byte[] newBuffer(int capacity) {
    byte[] large = capacity > LARGE_BACKLOG ? largeBuffer.get() : null;
    if (large == null || large.length < capacity) {
      return new byte[capacity];
    }
    largeBuffer = new WeakReference<>(null);
    return large;
  }

  private void appended(int bytes) {
    appended += bytes;
    if (!wakeupPending) {
      wake();
    }
  }

  private void wake() {
    wakeupPending = true;
    signal.release();
  }

  /**
   * Writes the changes so far on the caller's thread, so that they survive the end of the process.
   * As in Redis, they are postponed during an fsync, which would block the write. A large backlog
   * of that time is left to the writer's thread.
   */
  void writeBeforeReplies() {
    long wanted = appended;
    while (written < wanted && !forcing && !writingBacklog && !closing && failure == null) {
      if (writing.tryLock()) {
        try {
          writeOrRecordError(false);
        } finally {
          writing.unlock();
        }
        return;
      }
      LockSupport.parkNanos(LOCK_RETRY_NANOS);
    }
  }

  /** The position after all changes so far. */
  long position() {
    return appended;
  }

  /** The position up to which everything is durable. */
  long durable() {
    return durable;
  }

  /**
   * Asks for an fsync of the changes so far, and waits two seconds at most for it.
   *
   * @return a number of bytes that the incremental files after the current base have, even after a
   *     power cut
   */
  long syncedBytes() {
    long wanted = appended;
    wantedDurable = wanted;
    wake();
    long begin = ticker.nanos();
    while (durable < wanted
        && failure() == null
        && !closing
        && !defersFsync()
        && ticker.nanos() - begin < MAX_UNSAFE_NANOS) {
      LockSupport.parkNanos(PAUSE_NANOS);
    }
    return syncedFile >= firstNeededFile ? syncedBytes : 0;
  }

  /** The size of the current file in bytes. */
  long fileSize() {
    return fileSize;
  }

  /** The number of bytes that are not written yet. */
  long pending() {
    return appended - written;
  }

  @Override
  public boolean isOverloaded() {
    return (late || appended - written > maxPending) && failure() == null;
  }

  /** Whether writes would have to wait, but for a disk that fails. */
  boolean isStalledAtLimit() {
    return failure() != null && pending() > maxPending;
  }

  /** How often commands had to wait for a slow fsync. */
  long timesLate() {
    return timesLate;
  }

  /** Whether an fsync is running. */
  boolean isForcing() {
    return forcing;
  }

  /** The error that keeps changes from the file, temporary or permanent; null if there is none. */
  @Nullable IOException failure() {
    IOException last = failure;
    return last == null ? stall : last;
  }

  /** The error that has ended the writer; null if there is none. */
  @Nullable IOException fatalFailure() {
    return failure;
  }

  /**
   * Continues in another file. Earlier changes are written and fsynced to the current one first.
   * The caller holds the lock of the change log.
   *
   * @return the number of that file
   */
  long continueIn(Disk.Appender next) {
    byte[] empty = new byte[FIRST_CAPACITY]; // allocate first: a failure must change nothing
    ended.add(new Part(filling, filled, next));
    filling = empty;
    filled = 0;
    lastTimestamp = 0;
    appended(0);
    return ++lastFile;
  }

  /** Drops the files before the one of this number: a durable base contains their changes. */
  void dropFilesBefore(long number) {
    firstNeededFile = number;
    wakeUp();
  }

  /**
   * Checks several times a second whether an fsync is due. With {@code everysec}, writes are paused
   * while the changes of the last two seconds are not durable: a crash loses no more than that.
   */
  void tick() {
    long now = clock.nanos();
    AppendFsync policy = policy();
    if (stall != null) {
      wakeUp();
    }
    if (durable >= appended || policy == AppendFsync.NO || stall != null) {
      safeSince = now;
      late(false);
      return;
    }
    boolean isLate =
        policy == AppendFsync.EVERYSEC && !defersFsync() && now - safeSince >= MAX_UNSAFE_NANOS;
    if (isLate && !late) {
      timesLate++;
      LOG.warn("Asynchronous AOF fsync is taking too long (disk is busy?): writes are paused");
    }
    late(isLate);
    wakeUp();
  }

  private void late(boolean now) {
    boolean before = late;
    late = now;
    if (before && !now) {
      owner.progressed(); // paused commands may continue
    }
  }

  /** Lets the thread check whether there is work. */
  void wakeUp() {
    if (!wakeupPending) {
      wake();
    }
  }

  /** Writes and fsyncs everything, and ends the thread. Nothing may be appended any more. */
  void close() {
    closing = true;
    wake();
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  // ---- the writer's thread

  private void run() {
    try {
      boolean last = false;
      while (!last) {
        signal.acquireUninterruptibly();
        signal.drainPermits();
        wakeupPending = false;
        last = closing;
        long begin = clock.nanos();
        writeOrFail();
        if (fsyncIfDue(last, begin)) {
          safeSince = begin;
          late = false;
        }
        owner.progressed();
        if (writingBacklog) {
          writeOrFail();
          writingBacklog = false;
        }
        if (!last && policy() != AppendFsync.ALWAYS) {
          pause(PAUSE_NANOS);
        }
      }
      IOException unfinished = stall;
      if (unfinished != null) {
        throw unfinished;
      }
      file.close();
    } catch (IOException e) {
      fail(e);
    } catch (RuntimeException | Error e) {
      fail(new IOException(e.toString(), e));
    }
  }

  private void fail(IOException e) {
    failure = e;
    LOG.error("Error writing to the AOF file: {}", FileErrors.describe(e));
    owner.failed(e);
    owner.progressed(); // commands no longer wait for the disk
    closeQuietly();
  }

  private void pause(long nanos) {
    try {
      TimeUnit.NANOSECONDS.sleep(nanos);
    } catch (InterruptedException e) {
      LOG.debug("ignored an interrupt, which would close the file", e);
    }
  }

  private void closeQuietly() {
    try {
      file.close();
    } catch (IOException e) {
      LOG.debug("closing after a failure", e);
    }
  }

  private void writeOrFail() throws IOException {
    writing.lock();
    try {
      writeOrRecordError(true);
      if (writeError != null) {
        throw writeError;
      }
    } finally {
      writing.unlock();
    }
  }

  /**
   * Writes the changes so far, with {@link #writing} locked. An error is left to the writer's
   * thread.
   *
   * @param maySwitchFile whether to write if a file ends meanwhile, which takes an fsync
   */
  private void writeOrRecordError(boolean maySwitchFile) {
    try {
      if (writeError == null && (maySwitchFile || stall == null)) {
        writeBatches(maySwitchFile);
      }
    } catch (IOException | RuntimeException | Error e) {
      writeError = e instanceof IOException io ? io : new IOException(e.toString(), e);
      wake();
    }
  }

  private void writeBatches(boolean maySwitchFile) throws IOException {
    long begin = clock.nanos();
    if (!writeOutputs()) {
      return;
    }
    List<Part> parts = new ArrayList<>();
    changeLog.betweenUnits(
        () -> {
          if (maySwitchFile || !endsFile()) {
            takeParts(parts);
            taken = appended;
          }
        });
    for (Part part : parts) {
      prepare(part);
    }
    if (!writeOutputs()) {
      return;
    }
    if (hasGap) {
      throw new IOException("a change was lost because memory ran out");
    }
    wholeBatches = fileSize;
    written = taken;
    if (stall != null) {
      stall = null;
      LOG.warn("AOF write error looks solved, writes are accepted again");
      owner.recovered();
    }
    if (!parts.isEmpty()) {
      long took = clock.nanos() - begin;
      var recorder = slowCommandRecorder;
      recorder.took(owner.isSaving() ? "aof-write-active-child" : "aof-write-alone", took);
      recorder.took("aof-write", took);
    }
  }

  private boolean endsFile() {
    return !ended.isEmpty() && ended.stream().anyMatch(part -> part.nextFile != null);
  }

  private void takeParts(List<Part> parts) {
    parts.addAll(ended);
    ended.clear();
    if (filled > 0) {
      parts.add(new Part(filling, filled, null));
      filling = spare;
      spare = NO_BYTES;
      filled = 0;
    }
  }

  /** Turns a batch into outputs. Its buffer is not filled again before they are written. */
  private void prepare(Part part) {
    if (part.length > 0) {
      pause(TimeUnit.MICROSECONDS.toNanos(debug.aofFlushSleepMicros()));
      prepareWithChecksum(part.bytes, part.offset, part.length, prepareHeader(part));
    }
    if (part.nextFile != null) {
      unwritten.add(Output.of(AofReader.END_MARK, part.nextFile));
    }
    if (spare.length == 0) {
      boolean isKept = part.offset == 0 && part.bytes.length <= KEPT_CAPACITY;
      spare = isKept ? part.bytes : new byte[FIRST_CAPACITY];
    }
  }

  /** Returns the checksum of the header if that is not among the part's bytes, else 0. */
  private long prepareHeader(Part part) {
    int length = part.isUnit ? part.length : part.length - AofReader.HEADER_LINE;
    Output header = Output.of(AofReader.headerLine(length), null);
    if (part.isUnit) {
      unwritten.add(header);
      return Crc64.of(header.array, 0, AofReader.HEADER_LINE);
    }
    System.arraycopy(header.array, 0, part.bytes, 0, AofReader.HEADER_LINE);
    return 0;
  }

  private void prepareWithChecksum(byte[] bytes, int offset, int length, long before) {
    long checksum = Crc64.update(before, bytes, offset, length);
    Output line = Output.of(AofReader.checksumLine(checksum), null);
    int more = line.array.length;
    byte[] reusable = offset == 0 ? bytes : NO_BYTES; // other followers may keep a unit too
    if (more <= bytes.length - offset - length) { // saves a system call
      System.arraycopy(line.array, 0, bytes, offset + length, more);
      unwritten.add(new Output(reusable, ByteBuffer.wrap(bytes, offset, length + more), null));
    } else {
      unwritten.add(new Output(reusable, ByteBuffer.wrap(bytes, offset, length), null));
      unwritten.add(line);
    }
  }

  /** Returns false if a write failed, and is to be continued later. */
  private boolean writeOutputs() throws IOException {
    for (Output next = unwritten.peek(); next != null; next = unwritten.peek()) {
      boolean isNeeded = fileNumber >= firstNeededFile;
      if (isNeeded && !tryWrite(next.bytes)) {
        return false;
      }
      unwritten.remove();
      if (next.array.length > KEPT_CAPACITY) {
        largeBuffer = new WeakReference<>(next.array);
      }
      if (next.nextFile != null) {
        if (isNeeded) {
          fsync();
        }
        file.close();
        file = next.nextFile;
        fileNumber++;
        fileSize = file.size();
        wholeBatches = fileSize;
      }
    }
    return true;
  }

  /** Reports a failure at once, so that no later write is accepted. */
  private boolean tryWrite(ByteBuffer bytes) throws IOException {
    int before = bytes.remaining();
    try {
      file.write(bytes);
      return true;
    } catch (IOException e) {
      if (policy() == AppendFsync.ALWAYS) {
        throw e;
      }
      if (stall == null) {
        stall = e;
        LOG.error("Error writing to the AOF file: {}", FileErrors.describe(e));
        owner.failed(e);
        owner.progressed(); // commands no longer wait for the disk
      }
      return false;
    } finally {
      fileSize += before - bytes.remaining();
    }
  }

  private void fsync() throws IOException {
    forcing = true;
    file.force();
    writingBacklog = pending() > LARGE_BACKLOG;
    forcing = false;
  }

  /**
   * Fsyncs the file if it is due. {@code begin} is the time up to which changes were written.
   * Returns whether everything written is durable.
   */
  private boolean fsyncIfDue(boolean last, long begin) throws IOException {
    long upTo = written;
    AppendFsync policy = policy();
    long now = clock.nanos();
    if (durable != upTo
        && (last || isDue(policy, now) || (durable < wantedDurable && !defersFsync()))) {
      long synced = wholeBatches;
      fsync();
      if (writeFsyncMark(synced) && last) {
        fsync();
      }
      String event = policy == AppendFsync.ALWAYS ? "aof-fsync-always" : "aof-fsync";
      slowCommandRecorder.took(event, clock.nanos() - now);
      lastForce = begin;
      syncedBytes = synced;
      syncedFile = fileNumber;
      durable = upTo;
    }
    return durable == upTo;
  }

  /**
   * Notes in the file how many of its bytes are fsynced. No change depends on that, so a full disk
   * is not an error. Returns whether the mark was written.
   */
  private boolean writeFsyncMark(long synced) {
    Output mark = Output.of(AofReader.fsyncMark(synced), null);
    writing.lock();
    try {
      if (synced > 0 && unwritten.isEmpty() && writeError == null) {
        file.write(mark.bytes);
      }
    } catch (IOException e) {
      LOG.debug("The fsync mark could not be written", e);
      if (mark.bytes.position() > 0) {
        unwritten.add(mark); // the next batch must not begin in the middle of it
      }
    } finally {
      fileSize += mark.bytes.position();
      writing.unlock();
    }
    return !mark.bytes.hasRemaining();
  }

  private boolean isDue(AppendFsync policy, long now) {
    return switch (policy) {
      case ALWAYS -> true;
      // unsigned, in case the clock went back
      case EVERYSEC -> Long.compareUnsigned(now - lastForce, SECOND) >= 0 && !defersFsync();
      case NO -> false;
    };
  }
}
