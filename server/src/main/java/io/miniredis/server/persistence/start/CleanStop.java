package io.miniredis.server.persistence.start;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.miniredis.server.persistence.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The record that a server leaves when it closes a complete append-only file. With it, a start can
 * tell a snapshot that an operator has copied in from the one that the server left.
 *
 * <p>It is a file of its own in {@code dir}, which Redis ignores. It counts only while the
 * append-only file is unchanged, so it need not be deleted atomically with anything, and a torn
 * record is no record.
 *
 * @param aof the {@link Fingerprint} of the append-only file
 * @param snapshot that of the snapshot which the server last found or wrote
 * @param isSnapshotCurrent whether that snapshot has all changes too
 */
record CleanStop(String aof, String snapshot, boolean isSnapshotCurrent) {
  private static final int MAX_BYTES = 256;
  private static final Pattern FORMAT =
      Pattern.compile("aof ([\\w-]+) snapshot ([\\w-]+) (current|older)\n");

  /**
   * The path of the record, such as {@code .appendonlydir.stopped}.
   *
   * @param aofName the {@linkplain DataFileLocks#appendOnlyName name} of the append-only file
   */
  static Path fileOf(Path directory, String aofName) {
    return directory.resolve("." + aofName + ".stopped");
  }

  /** Returns null if there is no intact record. */
  static @Nullable CleanStop read(Disk disk, Path file) {
    try (SeekableByteChannel in = disk.read(file)) {
      Matcher words =
          FORMAT.matcher(new String(Channels.newInputStream(in).readNBytes(MAX_BYTES), US_ASCII));
      return words.matches()
          ? new CleanStop(words.group(1), words.group(2), words.group(3).equals("current"))
          : null;
    } catch (IOException e) {
      return null; // as after a crash
    }
  }

  /** Writes the record durably. */
  void write(Disk disk, Path file) throws IOException {
    String text =
        "aof " + aof + " snapshot " + snapshot + (isSnapshotCurrent ? " current\n" : " older\n");
    disk.delete(file);
    try (Disk.Appender out = disk.append(file)) {
      out.write(ByteBuffer.wrap(text.getBytes(US_ASCII)));
      out.force();
    }
    disk.forceDirectory(file.resolveSibling(""));
  }
}
