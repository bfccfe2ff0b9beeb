package io.miniredis.server.config.type;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Reads text files that people write. Editors on Windows begin UTF-8 with a byte order mark, and
 * the redirection of Windows PowerShell writes UTF-16 with one.
 */
public final class TextFile {
  private static final byte[] UTF_8_MARK = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};
  private static final byte[] UTF_16LE_MARK = {(byte) 0xff, (byte) 0xfe};
  private static final byte[] UTF_16BE_MARK = {(byte) 0xfe, (byte) 0xff};

  private TextFile() {}

  /** The bytes of a file, {@linkplain #normalize normalized}. */
  public static byte[] read(Path file) throws IOException {
    return normalize(Files.readAllBytes(file));
  }

  /** Text with a byte order mark becomes UTF-8 without one. Other bytes stay as they are. */
  public static byte[] normalize(byte[] bytes) {
    if (startsWith(bytes, UTF_8_MARK)) {
      return Arrays.copyOfRange(bytes, UTF_8_MARK.length, bytes.length);
    }
    boolean isUtf16 = startsWith(bytes, UTF_16LE_MARK) || startsWith(bytes, UTF_16BE_MARK);
    return isUtf16 ? new String(bytes, UTF_16).getBytes(UTF_8) : bytes;
  }

  private static boolean startsWith(byte[] bytes, byte[] mark) {
    return Arrays.equals(bytes, 0, Math.min(bytes.length, mark.length), mark, 0, mark.length);
  }
}
