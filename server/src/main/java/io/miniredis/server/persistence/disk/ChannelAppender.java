package io.miniredis.server.persistence.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;

/** Appends a snapshot to a channel, whose owner syncs and closes it. */
public final class ChannelAppender implements Disk.Appender {
  /** The JDK copies a write through a direct buffer of its size. */
  private static final int MAX_WRITE = 256 << 10;

  private final WritableByteChannel out;
  private long size;

  public ChannelAppender(WritableByteChannel out) {
    this.out = out;
  }

  @Override
  public void write(ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      int written =
          out.write(bytes.slice(bytes.position(), Math.min(bytes.remaining(), MAX_WRITE)));
      bytes.position(bytes.position() + written);
      size += written;
    }
  }

  @Override
  public long size() {
    return size;
  }

  @Override
  public void truncate(long length) {
    throw new UnsupportedOperationException("a snapshot only grows");
  }

  @Override
  public void force() {}

  @Override
  public void close() {}
}
