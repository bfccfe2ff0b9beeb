package io.miniredis.cluster.storage;

import static java.util.Objects.requireNonNull;

import io.miniredis.server.metrics.DurationHistogram;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.disk.DiskReserve;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a disk to detect file operations that hang, and to time the fsyncs of the Raft log. Its
 * operations do not fail for lack of space: they shrink a ballast file ({@link DiskReserve}), and
 * then wait for free space.
 *
 * <p>The age of an operation counts only the time in which this process was running: each {@link
 * #check} adds the time since the previous one, but no more than {@link #MAX_STEP_MILLIS}. So an
 * fsync that began before a SIGSTOP or a long garbage collection is not overdue afterwards.
 */
public final class WatchedDisk implements Disk {
  private static final long MAX_STEP_MILLIS = 200;

  /**
   * A file operation in progress. It is not a Java record, because two operations that began at the
   * same time must not be equal.
   */
  private static final class Operation {
    final String name;
    final Path file;
    final long beganNanos;

    Operation(String name, Path file, long beganNanos) {
      this.name = name;
      this.file = file;
      this.beganNanos = beganNanos;
    }
  }

  private final Disk disk;
  private final DiskReserve reserve;
  private final Path logDirectory;
  private final LongSupplier nanoTime;
  private final DurationHistogram logFsyncs = new DurationHistogram();
  private final Set<Operation> pending = ConcurrentHashMap.newKeySet();
  private volatile long runningNanos;
  private long checkedNanos;

  public WatchedDisk(Disk disk, Path logDirectory, LongSupplier nanoTime) {
    this.disk = disk;
    reserve = new DiskReserve(disk, logDirectory.resolveSibling("reserve"), () -> {});
    this.logDirectory = logDirectory;
    this.nanoTime = nanoTime;
    checkedNanos = nanoTime.getAsLong();
  }

  /**
   * Looks for a file operation that has been running for longer than {@code timeoutMillis}. One
   * thread calls this several times per second.
   *
   * @return its description, such as {@code fsync of /data/raft/member}; null if there is none
   */
  public @Nullable String check(long timeoutMillis) {
    long now = nanoTime.getAsLong();
    long running =
        runningNanos + Math.min(now - checkedNanos, TimeUnit.MILLISECONDS.toNanos(MAX_STEP_MILLIS));
    checkedNanos = now;
    runningNanos = running;
    return pending.stream()
        .min(Comparator.comparingLong(operation -> operation.beganNanos))
        .filter(
            oldest -> TimeUnit.NANOSECONDS.toMillis(running - oldest.beganNanos) > timeoutMillis)
        .map(oldest -> oldest.name + " of " + oldest.file)
        .orElse(null);
  }

  public DurationHistogram logFsyncs() {
    return logFsyncs;
  }

  public DiskReserve reserve() {
    return reserve;
  }

  /**
   * Runs a file operation that bypasses the methods of {@link Disk}, and watches it for hangs. If
   * the disk is full, it frees part of the ballast file and retries, and fails if that is not
   * enough.
   *
   * @param change must be safe to run again after a failure
   */
  public void attempt(String name, Path file, Change change) throws IOException {
    requireOpen(file);
    watch(name, file, () -> reserve.spendOn(change, DiskReserve.LAST_BYTES));
  }

  /**
   * Runs a small file operation and watches it for hangs. If the disk is full, it shrinks the
   * ballast file and retries; once that file is empty, it waits for free space.
   */
  void retryWhileFull(String name, Path file, Change change) throws IOException {
    requireOpen(file);
    watch(name, file, () -> reserve.spendOrWait(change));
  }

  /** Runs a file operation and watches it for hangs, without retrying it if the disk is full. */
  void watch(String name, Path file, Change change) throws IOException {
    Operation operation = begin(name, file);
    try {
      change.run();
    } finally {
      pending.remove(operation);
    }
  }

  private Operation begin(String name, Path file) {
    Operation operation = new Operation(name, file, runningNanos);
    pending.add(operation);
    return operation;
  }

  @Override
  public Appender append(Path file) throws IOException {
    AtomicReference<Appender> out = new AtomicReference<>();
    retryWhileFull("opening", file, () -> out.set(disk.append(file)));
    return new WatchedAppender(file, requireNonNull(out.get()));
  }

  private final class WatchedAppender implements Appender {
    private final Path file;
    private final Appender out;
    private final boolean isLog;

    WatchedAppender(Path file, Appender out) {
      this.file = file;
      this.out = out;
      isLog = file.startsWith(logDirectory);
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
      retryWhileFull("write", file, () -> out.write(bytes));
    }

    @Override
    public void writeZeros(long from, long to) throws IOException {
      watch("write", file, () -> out.writeZeros(from, to)); // not worth the reserve
    }

    @Override
    public void force() throws IOException {
      long began = nanoTime.getAsLong();
      watch("fsync", file, out::force);
      if (isLog) {
        logFsyncs.record(nanoTime.getAsLong() - began);
      }
    }

    @Override
    public void truncate(long length) throws IOException {
      watch("truncation", file, () -> out.truncate(length));
    }

    @Override
    public long size() throws IOException {
      return out.size();
    }

    @Override
    public void close() throws IOException {
      watch("closing", file, out::close);
    }
  }

  @Override
  public void createDirectory(Path directory) throws IOException {
    retryWhileFull("creation", directory, () -> disk.createDirectory(directory));
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    retryWhileFull("renaming", from, () -> disk.rename(from, to));
  }

  @Override
  public void delete(Path file) throws IOException {
    watch("deletion", file, () -> disk.delete(file));
  }

  @Override
  public void requireOpen(Path file) throws IOException {
    disk.requireOpen(file);
  }

  @Override
  public void forceDirectory(Path directory) throws IOException {
    watch("fsync", directory, () -> disk.forceDirectory(directory));
  }

  @Override
  public SeekableByteChannel read(Path file) throws IOException {
    return disk.read(file);
  }

  @Override
  public void writeAgain(Path file, long from, long to) throws IOException {
    retryWhileFull("write", file, () -> disk.writeAgain(file, from, to));
  }

  @Override
  public boolean exists(Path file) {
    return disk.exists(file);
  }

  @Override
  public long usableBytes(Path directory) {
    return disk.usableBytes(directory);
  }

  @Override
  public long completedOperations() {
    return disk.completedOperations();
  }

  @Override
  public Closeable lock(Path file) throws IOException {
    return disk.lock(file);
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    return disk.list(directory);
  }
}
