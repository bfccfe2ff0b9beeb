package io.miniredis.server.persistence.aof;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.AppendFsync;
import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.changelog.ChangeLog;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.clock.Ticker;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.engine.stats.SlowCommandRecorder;
import io.miniredis.server.persistence.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when the changes of an append-only file are written and fsynced, and by which thread. All
 * that have collected meanwhile share a write or an fsync (group commit).
 *
 * <ul>
 *   <li>An <b>event loop</b> writes before it replies, which saves two hops between threads. Under
 *       {@code always}, where no reply could pass anyway, it also runs the fsync, if the disk is
 *       fast.
 *   <li>The <b>fsync thread</b> runs all other fsyncs, begins new files, and writes what no reply
 *       waits for.
 *   <li>The <b>write thread</b> writes for an event loop during an fsync, when a write may block.
 *       So reads wait for no fsync, and other writes only if the file system makes them.
 * </ul>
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

    /** More changes are written or durable, or a wait for them has ended in another way. */
    void progressed();

    /** Changes of this size are about to be written. The change log is locked. */
    default void appended(int bytes) {}

    /** A write or fsync failed. */
    void failed(IOException e);

    /** The write that had failed is complete. */
    default void recovered() {}
  }

  private static final Logger LOG = LoggerFactory.getLogger(AofWriter.class);
  private static final long MAX_PENDING_BYTES = 64L << 20;
  private static final long LARGE_BACKLOG = 2 << 20;
  private static final long SECOND = 1_000_000_000;
  private static final long MAX_UNSAFE_NANOS = 2 * SECOND;
  private static final long MAX_STALL_NANOS = 3 * SECOND; // until replies stop waiting
  private static final long POLL_NANOS = 1_000_000;

  /** While changes arrive, the fsync thread looks for them this often, so that none wakes it. */
  private static final long LINGER_NANOS = 10_000_000;

  // the limits of what an event loop does itself
  private static final long LOOP_FSYNC_BYTES = 256 << 10;
  private static final long LOOP_NANOS = 1_000_000; // for an fsync, and for the wait for a role

  private final Config config;
  private final SlowCommandRecorder slowCommandRecorder;
  private final Clock clock;
  private final Ticker ticker;
  private final Owner owner;
  private final Path directory;
  private final long maxPending; // bytes at which writes wait
  private final AofBuffer buffer;
  private final AofOutput output;
  private final AofThread fsyncThread = new AofThread("mini-redis-aof", this::runFsyncs);
  private final AofThread writeThread = new AofThread("mini-redis-aof-write", this::runWrites);

  // The two roles of AofOutput. They are taken in this order, after the locks of shards, and before
  // that of the change log.
  private final ReentrantLock syncing = new ReentrantLock();
  private final ReentrantLock writing = new ReentrantLock();

  private final AtomicLong awaited = new AtomicLong(); // replies wait for an fsync up to here
  private volatile long lastFile; // the number of the file that gets the latest changes
  private volatile long durable;
  private volatile long safeSince; // everything appended before this time is durable
  private volatile boolean late; // safeSince is too long ago
  private volatile long timesLate;
  private volatile boolean forcing;
  private volatile boolean isDiskFast; // by the last fsync
  private volatile boolean idle; // the fsync thread sleeps without a timeout
  private volatile boolean closing;
  private long lastForce; // guarded by `syncing`

  private volatile @Nullable IOException fatalError; // for the fsync thread to report
  private volatile @Nullable IOException failure; // has ended the writer
  private volatile @Nullable IOException stall; // of a write that is tried again
  private volatile long stalledSince;

  /**
   * @param file is fsynced up to its end
   * @param first the position of that end
   */
  AofWriter(Engine engine, Owner owner, Path directory, Disk.Appender file, long first)
      throws IOException {
    this.directory = directory;
    this.owner = owner;
    config = engine.config();
    slowCommandRecorder = engine.slowCommandRecorder();
    clock = engine.clock();
    ticker = engine.ticker();
    maxPending = // see heapBytes
        Math.min(MAX_PENDING_BYTES, engine.memory().share(MemoryPurpose.CHANGE_LOG) / 2);
    buffer = new AofBuffer(config, clock, engine.changeLog(), first);
    output = new AofOutput(buffer, engine.changeLog(), engine.debugSwitches(), file);
    durable = first;
    lastForce = clock.nanos();
    safeSince = lastForce;
  }

  /** Notes in the file that all of it is fsynced. Must be called before {@link #start}. */
  void markDurably() throws IOException {
    output.markDurably();
  }

  void start() {
    fsyncThread.start();
    writeThread.start();
  }

  private AppendFsync policy() {
    return config.get(Settings.APPENDFSYNC);
  }

  /** Whether to postpone the fsyncs that no reply waits for, because of a running snapshot. */
  private boolean defersFsync() {
    return owner.isSaving() && config.get(Settings.NO_APPENDFSYNC_ON_REWRITE);
  }

  /**
   * Whether rewrites are off, as during a backup of the live files. They must then only grow: a
   * copy that has read prewritten zeros would have them amid its data.
   */
  private boolean mayBeCopied() {
    return config.integer(Settings.AUTO_AOF_REWRITE_PERCENTAGE) == 0;
  }

  // ---- the change log, under its lock

  @Override
  public void append(byte[] bytes, int offset, int length) {
    buffer.append(bytes, offset, length);
    owner.appended(length);
    if (idle || pending() > Math.min(LARGE_BACKLOG, maxPending)) {
      wakeUp();
    }
  }

  @Override
  public boolean retains(int length) {
    return length >= AofBuffer.LARGE_UNIT;
  }

  @Override
  public void missed() {
    buffer.missed();
    wakeUp();
  }

  /**
   * Continues in another file. Earlier changes are written and fsynced to the current one first.
   *
   * @return the number of that file
   */
  long continueIn(Disk.Appender next) {
    long number = buffer.continueIn(next);
    lastFile = number;
    wakeUp();
    return number;
  }

  // ---- replies

  /** Writes the changes so far on the caller's thread, unless that may take long. */
  void tryWrite() {
    if (!forcing && stall == null && tryLock(writing)) {
      writeAndUnlock();
    }
  }

  /**
   * Makes the changes before a position durable on the caller's thread, if all replies wait for
   * that anyway, and it is likely to be quick.
   */
  void tryFsync(long position) {
    if (policy() != AppendFsync.ALWAYS
        || !isDiskFast
        || position <= awaited.get()
        || pending() > LOOP_FSYNC_BYTES
        || !tryLock(syncing)) {
      return;
    }
    try {
      if (durable < position) {
        long begin = clock.nanos();
        tryWrite();
        if (isOpen() && position <= written()) {
          fsync(begin, true);
        }
      }
    } catch (IOException | RuntimeException | Error e) {
      endLater(e);
    } finally {
      syncing.unlock();
    }
    owner.progressed();
  }

  private static boolean tryLock(ReentrantLock role) {
    try {
      return role.tryLock(LOOP_NANOS, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // a write would close the file
      return false;
    }
  }

  /** Has a background thread write the changes so far. */
  void requestWrite() {
    writeThread.wake();
  }

  /** Has a background thread make the changes before a position durable, whatever the policy. */
  void requestFsync(long position) {
    if (position > awaited.get()) {
      awaited.accumulateAndGet(position, Math::max);
      wakeUp();
    }
  }

  /** Waits until the changes so far are durable, or the file has failed or is closed. */
  void awaitFsync() {
    long wanted = position();
    requestFsync(wanted);
    while (durable < wanted && failure() == null && !closing) {
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  /** Whether replies should no longer wait: the writer has ended, or fails for some seconds. */
  boolean hasGivenUp() {
    return failure != null || (stall != null && ticker.nanos() - stalledSince >= MAX_STALL_NANOS);
  }

  // ---- state

  /** The position after all changes so far. */
  long position() {
    return buffer.position();
  }

  /** The position up to which everything is written. */
  long written() {
    return output.written();
  }

  /** The position up to which everything is durable. */
  long durable() {
    return durable;
  }

  /** The fsynced bytes of the file that gets the latest changes. */
  long syncedBytes() {
    return output.syncedBytes(lastFile);
  }

  /** The size of the current file in bytes. */
  long fileSize() {
    return output.fileSize();
  }

  /** The number of bytes that are not written yet. */
  long pending() {
    long written = written(); // first, so that the result is not negative
    return position() - written;
  }

  /** The backlog, and as much again for unused capacity and the rest of the collector's regions. */
  @Override
  public long heapBytes() {
    long pending = pending();
    return pending + Math.min(pending, 2 * maxPending);
  }

  @Override
  public boolean isOverloaded() {
    return (late || pending() > maxPending) && failure() == null;
  }

  @Override
  public long repliesWaitAt() {
    long wanted = policy() == AppendFsync.ALWAYS ? position() : awaited.get();
    long reached = durable;
    return reached < wanted && !hasGivenUp() ? reached : -1;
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

  // ---- control

  /** Drops the files before the one of this number: a durable base contains their changes. */
  void dropFilesBefore(long number) {
    output.dropFilesBefore(number);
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
      owner.progressed(); // replies may have waited long enough
    }
    if (durable >= position() || policy == AppendFsync.NO || stall != null) {
      safeSince = now;
      late(false);
      return;
    }
    boolean isLate =
        policy == AppendFsync.EVERYSEC && !defersFsync() && now - safeSince >= MAX_UNSAFE_NANOS;
    if (isLate && !late) {
      timesLate = timesLate + 1;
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

  /** Lets the fsync thread check whether there is work. */
  void wakeUp() {
    fsyncThread.wake();
  }

  /** Writes and fsyncs everything, and ends the threads. Nothing may be appended any more. */
  void close() {
    closing = true;
    writeThread.join();
    fsyncThread.join();
  }

  // ---- writing

  /** Whether threads other than the fsync thread may use the file. They must hold a role. */
  private boolean isOpen() {
    return !closing && fatalError == null;
  }

  private void runWrites() {
    for (writeThread.sleep(); isOpen(); writeThread.sleep()) {
      writing.lock();
      writeAndUnlock();
      owner.progressed();
    }
  }

  /** Writes the changes so far. The end of a file and errors are left to the fsync thread. */
  private void writeAndUnlock() {
    try {
      if (isOpen() && stall == null && !write()) {
        wakeUp();
      }
    } catch (IOException | RuntimeException | Error e) {
      endLater(e);
    } finally {
      writing.unlock();
    }
  }

  private void endLater(Throwable cause) {
    fatalError = cause instanceof IOException io ? io : new IOException(cause.toString(), cause);
    wakeUp();
  }

  /** Returns false if it has stopped at the end of a file. The caller holds {@link #writing}. */
  private boolean write() throws IOException {
    long before = written();
    long begin = clock.nanos();
    try {
      if (!output.write()) {
        return false;
      }
    } catch (IOException e) {
      stalled(e);
      return true;
    }
    if (buffer.hasGap()) {
      throw new IOException("a change was lost because memory ran out");
    }
    if (stall != null) {
      stall = null;
      LOG.warn("AOF write error looks solved, writes are accepted again");
      owner.recovered();
    }
    if (written() > before) {
      long took = clock.nanos() - begin;
      var recorder = slowCommandRecorder;
      recorder.took(owner.isSaving() ? "aof-write-active-child" : "aof-write-alone", took);
      recorder.took("aof-write", took);
    }
    return true;
  }

  /** Reports a failed write at once, so that no later one is accepted. */
  private void stalled(IOException e) throws IOException {
    if (policy() == AppendFsync.ALWAYS) {
      throw e;
    }
    if (stall == null) {
      stalledSince = ticker.nanos();
      stall = e;
      report(e);
    }
  }

  /** Names the directory, since the error has the file's name from before a rename. */
  private void report(IOException e) {
    LOG.error("Error writing to the AOF file: {}: {}", directory, FileErrors.reason(e));
    owner.failed(e);
    owner.progressed(); // commands no longer wait for the disk
  }

  // ---- the fsync thread

  private void runFsyncs() {
    try {
      while (!closing) {
        long seen = position();
        writeAndFsync(false);
        if (!fsyncThread.sleep(LINGER_NANOS) && position() == seen) {
          sleepUntilChanged(seen);
        }
      }
      writeAndFsync(true);
      finish();
    } catch (IOException | RuntimeException | Error e) {
      endLater(e);
      fail();
    }
  }

  private void sleepUntilChanged(long seen) {
    writeFsyncMark();
    idle = true;
    if (position() == seen) {
      fsyncThread.sleep();
    }
    idle = false;
  }

  private void writeAndFsync(boolean isLast) throws IOException {
    syncing.lock();
    try {
      long begin = clock.nanos();
      writeAcrossFiles();
      boolean isAwaited = policy() == AppendFsync.ALWAYS || durable < awaited.get();
      if (durable == written()) {
        allDurableSince(begin);
      } else if (isAwaited || isLast || isDue(begin)) {
        owner.progressed(); // for replies that need only the write
        fsync(begin, isAwaited && !isLast);
      }
    } catch (IOException | RuntimeException | Error e) {
      endLater(e); // before an event loop can repeat a failed fsync
      throw e;
    } finally {
      syncing.unlock();
    }
    owner.progressed();
  }

  private void writeAcrossFiles() throws IOException {
    writing.lock();
    try {
      IOException fatal = fatalError;
      if (fatal != null) {
        throw fatal;
      }
      if (mayBeCopied()) {
        output.removeZeros();
      }
      while (!write()) {
        owner.progressed();
        forcing = true;
        output.beginNextFile();
        forcing = false;
      }
    } finally {
      writing.unlock();
    }
  }

  private boolean isDue(long now) {
    // unsigned, in case the clock went back
    boolean isSecondOver = Long.compareUnsigned(now - lastForce, SECOND) >= 0;
    return policy() == AppendFsync.EVERYSEC && isSecondOver && !defersFsync();
  }

  /**
   * Makes what is written durable. The caller holds {@link #syncing}.
   *
   * @param begin the time up to which changes were written
   * @param isAwaited whether replies wait, so that further fsyncs are likely to follow soon
   */
  private void fsync(long begin, boolean isAwaited) throws IOException {
    forcing = true;
    if (isAwaited && !mayBeCopied() && output.needsZeros()) {
      writing.lock();
      try {
        output.prewrite();
      } finally {
        writing.unlock();
      }
    }
    long upTo = written();
    long start = ticker.nanos();
    output.fsync();
    long took = ticker.nanos() - start;
    forcing = false;
    if (!isAwaited) {
      writeFsyncMark();
    }
    isDiskFast = took < LOOP_NANOS;
    slowCommandRecorder.took(
        policy() == AppendFsync.ALWAYS ? "aof-fsync-always" : "aof-fsync", took);
    lastForce = begin;
    durable = upTo;
    allDurableSince(begin);
  }

  private void allDurableSince(long time) {
    safeSince = time;
    late = false;
  }

  private void writeFsyncMark() {
    writing.lock();
    try {
      if (fatalError == null) {
        output.writeFsyncMark();
      }
    } finally {
      writing.unlock();
    }
  }

  private void finish() throws IOException {
    IOException unfinished = stall;
    if (unfinished != null) {
      throw unfinished;
    }
    output.finish(); // without the roles: no other thread has taken one since `closing` was set
    output.close();
  }

  private void fail() {
    IOException e = Objects.requireNonNull(fatalError);
    forcing = false;
    failure = e;
    report(e);
    writeThread.wake();
    writing.lock();
    try {
      output.close();
    } catch (IOException second) {
      LOG.debug("closing after a failure", second);
    } finally {
      writing.unlock();
    }
  }
}
