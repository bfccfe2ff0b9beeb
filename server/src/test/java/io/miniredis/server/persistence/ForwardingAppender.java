package io.miniredis.server.persistence;

import io.miniredis.server.persistence.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Delegates to another appender. Base class for decorators. */
class ForwardingAppender implements Disk.Appender {
  private final Disk.Appender file;

  ForwardingAppender(Disk.Appender file) {
    this.file = file;
  }

  @Override
  public void write(ByteBuffer bytes) throws IOException {
    file.write(bytes);
  }

  @Override
  public void writeZeros(long from, long to) throws IOException {
    file.writeZeros(from, to);
  }

  @Override
  public void force() throws IOException {
    file.force();
  }

  @Override
  public void truncate(long length) throws IOException {
    file.truncate(length);
  }

  @Override
  public long size() throws IOException {
    return file.size();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
