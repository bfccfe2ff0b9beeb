package io.miniredis.cluster.testing;

import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.testkit.SimulatedDisk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;

/**
 * A disk that can lose power. It uses real files, because SOFAJRaft also accesses them without the
 * {@link Disk}. Each change is mirrored on a {@link SimulatedDisk}, which decides what survives a
 * power cut.
 */
public final class VolatileDisk implements Disk {
  private volatile Disk real = Disk.real();
  private volatile SimulatedDisk model = new SimulatedDisk(SimulatedDisk.WriteBack.ANY_ORDER);
  private volatile Callable<?> hook = () -> null;

  /** Runs an action before each write, fsync and deletion. Its exception fails the operation. */
  public void beforeEachOperation(Callable<?> action) {
    hook = action;
  }

  /** Writes a possible state after a power cut into a directory. */
  public void image(Path target, Random random) throws IOException {
    SimulatedDisk image = model.afterPowerFailure(random);
    for (Path file : image.files()) {
      Files.write(target.resolve(file.getFileName()), image.read(file));
    }
  }

  /** Replaces the files by a possible state after a power cut. Later operations succeed. */
  public void cutPower(Random random) throws IOException {
    for (Path file : model.files()) {
      Files.deleteIfExists(file);
    }
    model = model.afterPowerFailure(random);
    for (Path file : model.files()) {
      Files.write(file, model.read(file));
    }
    hook = () -> null;
  }

  private void operation() throws IOException {
    try {
      hook.call();
    } catch (Exception e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  @Override
  public Appender append(Path file) throws IOException {
    if (!exists(file)) {
      model.delete(file); // a test may have emptied the directory
    } else if (!model.exists(file)) {
      model.add(file, Files.readAllBytes(file));
    }
    SimulatedDisk.Inode inode = model.open(file);
    Appender out = real.append(file);
    return new Appender() {
      @Override
      public void write(ByteBuffer bytes) throws IOException {
        operation();
        inode.append(bytes.duplicate(), bytes.remaining());
        out.write(bytes);
      }

      @Override
      public void writeZeros(long from, long to) throws IOException {
        operation();
        inode.extendWithZeros(to);
        out.writeZeros(from, to);
      }

      @Override
      public void force() throws IOException {
        try {
          operation();
        } catch (IOException e) {
          inode.failFsync();
          throw e;
        }
        inode.fsync();
      }

      @Override
      public void truncate(long length) throws IOException {
        inode.truncate(length);
        out.truncate(length);
      }

      @Override
      public long size() throws IOException {
        return out.size();
      }

      @Override
      public void close() throws IOException {
        out.close();
      }
    };
  }

  @Override
  public void forceDirectory(Path directory) throws IOException {
    operation();
    model.fsyncDirectory(directory);
  }

  @Override
  public void delete(Path file) throws IOException {
    operation();
    real.delete(file);
    model.delete(file);
  }

  @Override
  public SeekableByteChannel read(Path file) throws IOException {
    return real.read(file);
  }

  @Override
  public void writeAgain(Path file, long from, long to) throws IOException {
    operation();
    real.writeAgain(file, from, to);
    model.writeAgain(file, from, to);
  }

  @Override
  public boolean exists(Path file) {
    return real.exists(file);
  }

  @Override
  public long completedOperations() {
    return real.completedOperations();
  }

  @Override
  public Closeable lock(Path file) throws IOException {
    return real.lock(file);
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    return real.list(directory);
  }

  @Override
  public void createDirectory(Path directory) throws IOException {
    real.createDirectory(directory);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    operation();
    real.rename(from, to);
    model.rename(from, to);
  }

  @Override
  public Disk ownerOnly() {
    real = Disk.real().ownerOnly();
    return this;
  }
}
