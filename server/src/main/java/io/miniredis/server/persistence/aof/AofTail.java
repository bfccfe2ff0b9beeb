package io.miniredis.server.persistence.aof;

import io.miniredis.server.persistence.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;

/** The bytes of an append-only file from an offset on, which a start or a repair removes. */
public record AofTail(Disk disk, Path file, long offset) {
  private static final int BUFFER = 64 << 10;
  private static final int MAX_NUMBER = 10_000;

  /**
   * Returns the first of NAME.1, NAME.2, ... that does not exist.
   *
   * @throws IOException if there is none. A name that is too long to be looked up counts as taken
   */
  public static Path unusedName(Disk disk, Path name) throws IOException {
    for (int number = 1; number <= MAX_NUMBER; number++) {
      Path numbered = name.resolveSibling(name.getFileName() + "." + number);
      if (!disk.exists(numbered)) {
        return numbered;
      }
    }
    throw new IOException("no file named " + name + ".N can be created");
  }

  /** Whether an end of this file has been kept aside. */
  static boolean isKept(Disk disk, Path file) {
    return disk.exists(file.resolveSibling(file.getFileName() + ".tail.1"));
  }

  /** Copies the bytes durably to a new file beside theirs, and returns that. */
  public Path keepAside() throws IOException {
    Path aside = unusedName(disk, file.resolveSibling(file.getFileName() + ".tail"));
    try (SeekableByteChannel in = disk.read(file);
        Disk.Appender out = disk.append(aside)) {
      in.position(offset);
      ByteBuffer bytes = ByteBuffer.allocate(BUFFER);
      while (in.read(bytes.clear()) >= 0) {
        out.write(bytes.flip());
      }
      out.force();
    } catch (IOException e) {
      try {
        disk.delete(aside);
      } catch (IOException second) {
        e.addSuppressed(second);
      }
      throw e;
    }
    disk.forceDirectory(aside.resolveSibling(""));
    return aside;
  }

  /** Truncates the file durably. */
  public void cut() throws IOException {
    try (Disk.Appender out = disk.append(file)) {
      out.truncate(offset);
      out.force();
    }
  }
}
