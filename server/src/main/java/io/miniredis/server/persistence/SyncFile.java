package io.miniredis.server.persistence;

import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.rdb.RdbHeader;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A snapshot on its way to replicas or from a master, in a temporary file. A slow peer so holds no
 * memory and no other snapshot up. The file disappears with its last user, or with the process.
 */
public final class SyncFile implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SyncFile.class);

  final FileChannel channel;
  private final Path directory;
  private final AtomicInteger users = new AtomicInteger(1);

  /** A temporary file cannot be created or written. The message has the directory and the cause. */
  public static final class StorageException extends IOException {
    private static final long serialVersionUID = 1L;

    StorageException(Path directory, @Nullable String cause) {
      super("cannot write a temporary file in " + directory + ": " + cause);
    }
  }

  private final Executor background;

  private SyncFile(FileChannel channel, Path directory, Executor background) {
    this.background = background;
    this.channel = channel;
    this.directory = directory;
  }

  /** Creates an empty file in a directory; in the system's temporary one if that fails. */
  static SyncFile create(Disk disk, Path directory, Executor background) throws StorageException {
    try {
      return createIn(disk, directory, background);
    } catch (IOException first) {
      try {
        return createIn(disk, systemDirectory(), background);
      } catch (IOException second) {
        throw new StorageException(directory, FileErrors.reason(first));
      }
    }
  }

  static Path systemDirectory() {
    return Path.of(System.getProperty("java.io.tmpdir"));
  }

  private static SyncFile createIn(Disk disk, Path directory, Executor background)
      throws IOException {
    disk.requireOpen(directory);
    return new SyncFile(
        FileChannel.open(
            Files.createTempFile(directory, "temp-sync-", ".rdb"),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE),
        directory,
        background);
  }

  /**
   * Checks that the given number of bytes fits, so that a file which is bound to fail does not fill
   * the disk.
   */
  public void requireRoom(long bytes) throws StorageException {
    long usable = directory.toFile().getUsableSpace();
    if (usable < bytes && directory.toFile().getTotalSpace() > 0) { // else the size is unknown
      throw noRoom(directory, usable, bytes);
    }
  }

  static StorageException noRoom(Path directory, long usable, long needed) {
    return new StorageException(
        directory, "No space left on device: " + usable + " of " + needed + " bytes are free");
  }

  /** Appends all remaining bytes. */
  public void write(ByteBuffer bytes) throws StorageException {
    try {
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  StorageException failure(IOException cause) {
    return new StorageException(directory, FileErrors.reason(cause));
  }

  /** Reads at least one byte from a position before the end. Several threads may read at once. */
  public void read(ByteBuffer into, long position) throws IOException {
    if (channel.read(into, position) < 0) {
      throw new EOFException("the temporary snapshot ends at byte " + position);
    }
  }

  /** Whether its first bytes are those of an RDB file. */
  public boolean beginsLikeSnapshot() throws IOException {
    ByteBuffer head = ByteBuffer.allocate(Long.BYTES);
    read(head, 0);
    return RdbHeader.matches(new String(head.array(), StandardCharsets.ISO_8859_1));
  }

  /** The length in bytes. */
  public long size() throws IOException {
    return channel.size();
  }

  /** Adds a user, who must close the file too. */
  public SyncFile share() {
    users.incrementAndGet();
    return this;
  }

  /** Deletes the file at once, so that its readers fail. */
  void discard() {
    try {
      channel.close();
    } catch (IOException e) {
      LOG.debug("a temporary snapshot could not be closed", e);
    }
  }

  @Override
  public void close() {
    if (users.decrementAndGet() == 0) {
      background.execute(this::discard); // a large file is slow to delete
    }
  }
}
