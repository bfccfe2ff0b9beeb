package io.miniredis.server.config.type;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads text files that people write: configuration, ACL, password and seed files. Editors on
 * Windows begin UTF-8 with a byte order mark, and the redirection of Windows PowerShell writes
 * UTF-16 with one.
 */
public final class TextFile {
  private static final byte[] UTF_8_MARK = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};
  private static final byte[] UTF_16LE_MARK = {(byte) 0xff, (byte) 0xfe};
  private static final byte[] UTF_16BE_MARK = {(byte) 0xfe, (byte) 0xff};

  /**
   * A line of a file.
   *
   * @param number from 1 on
   * @param text its bytes as Latin-1 text, without the line end
   * @param end LF, CRLF or CR; empty for a last line without one
   */
  public record Line(int number, String text, String end) {
    public byte[] bytes() {
      return text.getBytes(ISO_8859_1);
    }

    /** Whether the line is blank, or starts with {@code #}. */
    public boolean isBlankOrComment() {
      return text.isBlank() || text.stripLeading().startsWith("#");
    }
  }

  private TextFile() {}

  /** The lines of a file, {@linkplain #normalize normalized}. */
  public static List<Line> lines(Path file) throws IOException {
    return lines(read(file));
  }

  /** Splits normalized text into lines, as {@link String#lines} does. */
  public static List<Line> lines(byte[] bytes) {
    String all = new String(bytes, ISO_8859_1);
    List<Line> lines = new ArrayList<>();
    int at = 0;
    for (String text : all.lines().toList()) {
      at += text.length();
      int next = Math.min(all.length(), at + (all.startsWith("\r\n", at) ? 2 : 1));
      lines.add(new Line(lines.size() + 1, text, all.substring(at, next)));
      at = next;
    }
    return lines;
  }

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
