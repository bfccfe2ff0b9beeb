package io.miniredis.server.persistence;

import io.miniredis.server.persistence.disk.ByteBufferChannel;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.testkit.SimulatedDisk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/** A {@link SimulatedDisk} for the server, whose operations a test can watch and make fail. */
public class CrashingDisk implements Disk {
  private final SimulatedDisk files;
  private final AtomicReference<Runnable> hook = new AtomicReference<>(() -> {});
  private final AtomicReference<Runnable> reading = new AtomicReference<>(() -> {});
  // operations until one fails
  private final AtomicInteger left = new AtomicInteger(Integer.MAX_VALUE);
  private final Set<Path> locked = ConcurrentHashMap.newKeySet();
  private final AtomicInteger completedOperations = new AtomicInteger();
  private final AtomicInteger zeroWrites = new AtomicInteger();
  private volatile boolean broken;

  public CrashingDisk() {
    this(new SimulatedDisk(SimulatedDisk.WriteBack.ANY_ORDER));
  }

  private CrashingDisk(SimulatedDisk files) {
    this.files = files;
  }

  /** Runs an action in the middle of every operation, on its thread. */
  void hook(Runnable action) {
    hook.set(action);
  }

  /** Runs an action before a file is opened for reading. */
  void beforeReading(Runnable action) {
    reading.set(action);
  }

  /** Makes all writing operations fail, or work again. */
  void broken(boolean yes) {
    broken = yes;
  }

  /** Makes one operation fail, after {@code operation} others. A failing write is half done. */
  void failAt(int operation) {
    left.set(operation);
  }

  /** Whether the failing operation was reached. */
  boolean hasFailed() {
    return left.get() <= 0;
  }

  /** How often zeros were prewritten. */
  int zeroWrites() {
    return zeroWrites.get();
  }

  private void happens() throws IOException {
    hook.get().run();
    if (left.decrementAndGet() == 0) {
      throw new IOException("Input/output error");
    }
    if (broken) {
      throw new IOException("No space left on device");
    }
    completedOperations.incrementAndGet();
  }

  @Override
  public long completedOperations() {
    return completedOperations.get();
  }

  /** Returns a possible state of the disk after a power failure now. */
  CrashingDisk image(Random random) {
    return new CrashingDisk(files.afterPowerFailure(random));
  }

  @Override
  public Appender append(Path file) throws IOException {
    happens();
    SimulatedDisk.Inode inode = files.open(file);
    return new Appender() {
      @Override
      public void write(ByteBuffer bytes) throws IOException {
        try {
          happens();
        } catch (IOException e) {
          inode.append(bytes, bytes.remaining() / 2);
          throw e;
        }
        inode.append(bytes, bytes.remaining());
      }

      @Override
      public void writeZeros(long from, long to) throws IOException {
        happens();
        zeroWrites.incrementAndGet();
        inode.extendWithZeros(to);
      }

      @Override
      public void force() throws IOException {
        try {
          happens();
        } catch (IOException e) {
          inode.failFsync();
          throw e;
        }
        inode.fsync();
      }

      @Override
      public void truncate(long length) throws IOException {
        happens();
        inode.truncate(length);
      }

      @Override
      public long size() {
        return inode.size();
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public SeekableByteChannel read(Path file) throws IOException {
    reading.get().run();
    return new ByteBufferChannel(ByteBuffer.wrap(files.read(file)));
  }

  @Override
  public Closeable lock(Path directory) throws IOException {
    if (!locked.add(directory)) {
      throw new IOException(directory + " is used by another server already");
    }
    return () -> locked.remove(directory);
  }

  @Override
  public void writeAgain(Path file, long from, long to) throws IOException {
    happens();
    files.writeAgain(file, from, to);
  }

  @Override
  public boolean exists(Path file) {
    return files.exists(file);
  }

  @Override
  public List<String> list(Path directory) {
    return files.files().stream()
        .filter(path -> directory.equals(path.getParent()))
        .map(path -> path.getFileName().toString())
        .toList();
  }

  @Override
  public void createDirectory(Path directory) {
    files.createDirectory(directory);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    happens();
    files.rename(from, to);
  }

  @Override
  public void delete(Path file) throws IOException {
    happens();
    files.delete(file);
  }

  @Override
  public void forceDirectory(Path directory) throws IOException {
    happens();
    files.fsyncDirectory(directory);
  }
}
