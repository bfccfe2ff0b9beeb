package io.miniredis.server.persistence.disk;

import java.io.IOException;
import java.nio.ByteBuffer;

/** A file that discards everything. Tests override the calls that they watch or delay. */
public class DiscardingAppender implements Disk.Appender {
  @Override
  public void write(ByteBuffer bytes) throws IOException {
    bytes.position(bytes.limit());
  }

  @Override
  public void force() throws IOException {}

  @Override
  public void truncate(long length) {}

  @Override
  public long size() {
    return 0;
  }

  @Override
  public void close() {}
}
