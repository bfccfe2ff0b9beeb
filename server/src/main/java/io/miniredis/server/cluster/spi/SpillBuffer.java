package io.miniredis.server.cluster.spi;

import io.miniredis.server.persistence.disk.ByteBufferChannel;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * An append-only byte buffer that starts on the heap and spills to a temporary file. A group's log
 * and its snapshot can each be as large as its data, so the heap of a full node has no room for
 * them.
 */
public final class SpillBuffer implements WritableByteChannel {
  public static final int MAX_HEAP_BYTES = 256 << 10;

  /** Chooses the directory of the file, when one is needed. */
  public interface Directory {
    @Nullable Path get() throws IOException;
  }

  private final Directory directory;
  private byte[] bytes = {};
  private @Nullable FileChannel file;
  private long size;

  /** Creates a buffer that spills into the system's temporary directory. */
  public SpillBuffer() {
    this(() -> null);
  }

  /**
   * Creates an empty buffer.
   *
   * @param directory returns the directory for the file, or null for the system's temporary
   *     directory, which is often small or in memory
   */
  public SpillBuffer(Directory directory) {
    this.directory = directory;
  }

  public long size() {
    return size;
  }

  /** Appends all remaining bytes. */
  @Override
  public int write(ByteBuffer more) throws IOException {
    int length = more.remaining();
    if (file == null && size + length <= MAX_HEAP_BYTES) {
      if (size + length > bytes.length) {
        bytes = Arrays.copyOf(bytes, (int) Math.min(2 * (size + length), MAX_HEAP_BYTES));
      }
      more.get(bytes, (int) size, length);
    } else {
      write(file == null ? spill() : file, more, size);
    }
    size += length;
    return length;
  }

  private FileChannel spill() throws IOException {
    Path place = directory.get();
    FileChannel opened =
        FileChannel.open(
            place == null
                ? Files.createTempFile("mini-redis-cluster", ".tmp")
                : Files.createTempFile(place, "temp-import-", ".tmp"),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
    file = opened;
    write(opened, ByteBuffer.wrap(bytes, 0, (int) size), 0);
    bytes = new byte[0];
    return opened;
  }

  private static void write(FileChannel to, ByteBuffer from, long position) throws IOException {
    for (long at = position; from.hasRemaining(); ) {
      at += to.write(from, at);
    }
  }

  /** Returns a copy of the bytes from {@code from}, inclusive, to {@code to}, exclusive. */
  public ByteBuffer read(long from, long to) throws IOException {
    ByteBuffer copy = ByteBuffer.allocate((int) (to - from));
    SeekableByteChannel in = open().position(from);
    while (copy.hasRemaining()) {
      if (in.read(copy) < 0) {
        throw new EOFException("the temporary file of the Raft log is truncated");
      }
    }
    return copy.flip();
  }

  /**
   * Returns a channel for reading the buffer from its first byte. The channel is valid until the
   * next call, and the caller must not close it.
   */
  public SeekableByteChannel open() throws IOException {
    return file == null
        ? new ByteBufferChannel(ByteBuffer.wrap(bytes, 0, (int) size))
        : file.position(0);
  }

  @Override
  public boolean isOpen() {
    return file == null || file.isOpen();
  }

  /** Deletes the temporary file, if this buffer has spilled to one. */
  @Override
  public void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }
}
