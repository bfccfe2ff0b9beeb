package io.miniredis.server.persistence.aof;

import io.miniredis.server.config.DebugSwitches;
import io.miniredis.server.engine.changelog.ChangeLog;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.disk.Prewriter;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the batches of an {@link AofBuffer} to the incremental files, one file after the other.
 *
 * <p>One thread at a time writes, and one fsyncs, which {@link AofWriter} ensures. The methods that
 * end a file need both roles. The figures may be read by any thread.
 */
final class AofOutput {
  private static final Logger LOG = LoggerFactory.getLogger(AofOutput.class);

  private final AofBuffer buffer;
  private final ChangeLog changeLog;
  private final DebugSwitches debug;
  private final Queue<AofBatch> unwritten = new ArrayDeque<>();
  private final Runnable take;
  private Prewriter prewriter = new Prewriter();
  private Disk.Appender file;
  private long markedBytes; // what the last fsync mark in the file says

  private volatile long written;
  private volatile long fileNumber;
  private volatile long firstNeededFile; // a base has replaced the files before it
  private volatile long fileSize;
  private volatile long wholeBatches; // bytes of the file before a batch that is being written
  private volatile long syncedBytes; // of the file

  /**
   * @param file is fsynced up to its end
   */
  AofOutput(AofBuffer buffer, ChangeLog changeLog, DebugSwitches debug, Disk.Appender file)
      throws IOException {
    this.buffer = buffer;
    this.changeLog = changeLog;
    this.debug = debug;
    this.file = file;
    take = () -> buffer.takeInto(unwritten);
    written = buffer.position();
    fileSize = file.size();
    wholeBatches = fileSize;
    syncedBytes = fileSize;
    markedBytes = fileSize;
  }

  /** The position up to which the changes are written. */
  long written() {
    return written;
  }

  /** The size of the current file in bytes, without prewritten zeros. */
  long fileSize() {
    return fileSize;
  }

  /** The fsynced bytes of the file with this number; 0 if that has not begun yet. */
  long syncedBytes(long number) {
    return fileNumber == number ? syncedBytes : 0;
  }

  /** Skips the files before the one of this number: a durable base contains their changes. */
  void dropFilesBefore(long number) {
    firstNeededFile = number;
  }

  private boolean isFileNeeded() {
    return fileNumber >= firstNeededFile;
  }

  // ---- the thread that writes

  /**
   * Writes the changes so far. After a failure, it continues at the byte where it stopped.
   *
   * @return false if it has stopped at the end of a file, which needs {@link #beginNextFile}
   */
  boolean write() throws IOException {
    if (!writeTaken()) {
      return false;
    }
    changeLog.betweenUnits(take);
    return writeTaken();
  }

  private boolean writeTaken() throws IOException {
    for (AofBatch batch = unwritten.peek(); batch != null; batch = unwritten.peek()) {
      if (isFileNeeded()) {
        write(batch);
      }
      if (batch.nextFile() != null) {
        return false;
      }
      unwritten.remove();
      wholeBatches = fileSize;
      written = Math.max(written, batch.position());
      buffer.recycle(batch);
    }
    return true;
  }

  private void write(AofBatch batch) throws IOException {
    if (!batch.isSealed()) {
      LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(debug.aofFlushSleepMicros()));
      batch.seal(takeUnmarkedBytes());
    }
    long before = batch.remaining();
    try {
      batch.writeTo(file);
    } finally {
      fileSize = fileSize + before - batch.remaining();
    }
  }

  /** Returns what the next fsync mark is to say; 0 if none is due. */
  private long takeUnmarkedBytes() {
    long synced = syncedBytes;
    if (synced == markedBytes) {
      return 0;
    }
    markedBytes = synced;
    return synced;
  }

  /**
   * Writes the mark of the last fsync, which would otherwise precede the next batch. No change
   * depends on it, so a full disk is not an error. Returns whether a mark was written.
   */
  boolean writeFsyncMark() {
    long synced = unwritten.isEmpty() ? takeUnmarkedBytes() : 0;
    if (synced == 0) {
      return false;
    }
    AofBatch mark = AofBatch.ofFsyncMark(synced);
    try {
      write(mark);
      return true;
    } catch (IOException e) {
      LOG.debug("The fsync mark could not be written", e);
      if (mark.remaining() < AofLines.FSYNC_MARK_LINES) {
        unwritten.add(mark); // the next batch must not begin in the middle of it
      }
      return false;
    }
  }

  /** Notes in the file, durably, that all of it is fsynced. */
  void markDurably() throws IOException {
    markedBytes = 0;
    if (writeFsyncMark()) {
      file.force();
    }
  }

  // ---- the thread that fsyncs

  /** Counts an fsync that replies wait for, and returns whether {@link #prewrite} is due. */
  boolean needsZeros() {
    return prewriter.isDue(fileSize);
  }

  /** Makes the file durable. */
  void fsync() throws IOException {
    long whole = wholeBatches;
    file.force();
    syncedBytes = whole;
  }

  // ---- a thread with both roles

  /** Writes zeros after the end of the file, so that the next fsyncs are faster. */
  void prewrite() {
    prewriter.prewrite(file, fileSize);
  }

  /** Removes the prewritten zeros. */
  void removeZeros() throws IOException {
    prewriter.removeZeros(file, fileSize);
  }

  /** Completes the current file durably, and continues in the one that follows it. */
  void beginNextFile() throws IOException {
    Disk.Appender next = Objects.requireNonNull(unwritten.element().nextFile());
    if (isFileNeeded()) {
      prewriter.removeZeros(file, fileSize);
      file.force();
    }
    file.close();
    unwritten.remove();
    file = next;
    prewriter = new Prewriter();
    syncedBytes = 0;
    markedBytes = 0;
    fileSize = next.size();
    wholeBatches = fileSize;
    fileNumber = fileNumber + 1;
  }

  /** Leaves the file as a clean stop does: with its last fsync mark, and without zeros. */
  void finish() throws IOException {
    boolean hasNewMark = writeFsyncMark();
    if (prewriter.removeZeros(file, fileSize) || hasNewMark) {
      file.force();
    }
  }

  void close() throws IOException {
    file.close();
  }
}
