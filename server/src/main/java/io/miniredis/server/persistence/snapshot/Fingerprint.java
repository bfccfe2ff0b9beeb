package io.miniredis.server.persistence.snapshot;

import io.miniredis.server.persistence.disk.Disk;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Tells data files apart without reading all of them, and is equal for copies. It covers the size
 * and both ends of each file: a snapshot begins with its time and version, and both formats end
 * with a checksum.
 */
public final class Fingerprint {
  /** Of a file that is missing or unreadable. */
  public static final String NONE = "none";

  private static final int END_BYTES = 64 << 10;

  private Fingerprint() {}

  /** Returns a word without blanks. */
  public static String of(Disk disk, List<Path> files) {
    CRC32C checksum = new CRC32C();
    long bytes = 0;
    for (Path file : files) {
      try (SeekableByteChannel in = disk.read(file)) {
        bytes += in.size();
        checksum.update(Channels.newInputStream(in).readNBytes(END_BYTES));
        in.position(Math.max(in.position(), in.size() - END_BYTES));
        checksum.update(Channels.newInputStream(in).readNBytes(END_BYTES));
      } catch (IOException e) {
        return NONE; // the loader reports it
      }
    }
    return bytes + "-" + Long.toHexString(checksum.getValue());
  }
}
