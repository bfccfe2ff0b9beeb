package io.miniredis.server.persistence;

import io.miniredis.backport.Threads;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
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
  private final AtomicInteger users = new AtomicInteger(1);

  private SyncFile(FileChannel channel) {
    this.channel = channel;
  }

  /** Creates an empty file in a directory; in the system's temporary one if that fails. */
  static SyncFile create(@Nullable Path directory) throws IOException {
    if (directory != null) {
      try {
        return open(Files.createTempFile(directory, "temp-sync-", ".rdb"));
      } catch (IOException e) {
        LOG.debug("Cannot create a temporary file in {}", directory, e);
      }
    }
    return open(Files.createTempFile("mini-redis-sync-", ".rdb"));
  }

  private static SyncFile open(Path file) throws IOException {
    return new SyncFile(
        FileChannel.open(
            file,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE));
  }

  /** Appends all remaining bytes. */
  public void write(ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      channel.write(bytes);
    }
  }

  /** Reads at least one byte from a position before the end. Several threads may read at once. */
  public void read(ByteBuffer into, long position) throws IOException {
    if (channel.read(into, position) < 0) {
      throw new EOFException("the temporary snapshot ends at byte " + position);
    }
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
      Threads.startDaemon("mini-redis-sync", this::discard); // a large file is slow to delete
    }
  }
}
