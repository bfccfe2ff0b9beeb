package io.miniredis.cluster.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.BooleanSupplier;

/**
 * Writes the data of a snapshot, with an fsync after every few megabytes. A single fsync of
 * gigabytes would look like a hung disk, and would delay the fsyncs of the log.
 */
public final class SnapshotFile implements WritableByteChannel {
  private static final int FSYNC_BYTES = 8 << 20;

  private final WatchedDisk disk;
  private final Path file;
  private final FileChannel out;
  private final BooleanSupplier isCancelled;
  private long unsynced;

  /** Creates a file, or appends to it. Writes fail once {@code isCancelled} is true. */
  public SnapshotFile(WatchedDisk disk, Path file, BooleanSupplier isCancelled) throws IOException {
    this.isCancelled = isCancelled;
    this.disk = disk;
    this.file = file;
    disk.requireOpen(file);
    out = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  @Override
  public int write(ByteBuffer bytes) throws IOException {
    if (isCancelled.getAsBoolean()) {
      throw new IOException("the snapshot is cancelled");
    }
    int before = bytes.remaining();
    disk.attempt("write", file, () -> out.write(bytes));
    int written = before - bytes.remaining();
    unsynced += written;
    if (unsynced >= FSYNC_BYTES) {
      force();
    }
    return written;
  }

  /** Fsyncs the snapshot data that has been written so far. */
  public void force() throws IOException {
    disk.watch("fsync", file, () -> out.force(true));
    unsynced = 0;
  }

  @Override
  public boolean isOpen() {
    return out.isOpen();
  }

  @Override
  public void close() throws IOException {
    out.close();
  }
}
