package io.miniredis.server.persistence.aof;

import io.miniredis.server.persistence.rdb.Crc64;
import java.nio.charset.StandardCharsets;

/** Formats the comment lines of an append-only file, which {@link AofReader} describes. */
final class AofLines {
  static final String HEADER = "#B";
  static final String CHECKSUM = "#C";
  static final String FSYNC_MARK = "#F";
  static final String END_MARK = "#E\r\n";
  static final String TIMESTAMP = "#TS:";

  static final int HEADER_DIGITS = 8;
  static final int FSYNC_MARK_DIGITS = 12;
  private static final int CHECKSUM_DIGITS = 16;

  // lengths in bytes
  static final int HEADER_LINE = 2 + HEADER_DIGITS + 2;
  static final int CHECKSUM_LINE = 2 + CHECKSUM_DIGITS + 2;
  private static final int FSYNC_MARK_LINE = 2 + FSYNC_MARK_DIGITS + 2;
  static final int FSYNC_MARK_LINES = FSYNC_MARK_LINE + CHECKSUM_LINE;

  private static final byte[] HEX = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);

  private AofLines() {}

  /** Puts the first line of a batch with that many further bytes before its checksum. */
  static void putHeader(byte[] into, int at, int length) {
    put(into, at, HEADER, length, HEADER_DIGITS);
  }

  static void putChecksum(byte[] into, int at, long checksum) {
    put(into, at, CHECKSUM, checksum, CHECKSUM_DIGITS);
  }

  /** Puts the lines that record how many bytes of the file are fsynced. */
  static void putFsyncMark(byte[] into, int at, long bytes) {
    put(into, at, FSYNC_MARK, bytes, FSYNC_MARK_DIGITS);
    putChecksum(into, at + FSYNC_MARK_LINE, Crc64.of(into, at, FSYNC_MARK_LINE));
  }

  private static void put(byte[] into, int at, String prefix, long number, int digits) {
    into[at] = (byte) prefix.charAt(0);
    into[at + 1] = (byte) prefix.charAt(1);
    long rest = number;
    for (int i = at + 1 + digits; i > at + 1; i--) {
      into[i] = HEX[(int) rest & 0xf];
      rest >>>= 4;
    }
    into[at + digits + 2] = '\r';
    into[at + digits + 3] = '\n';
  }

  static String checksum(long checksum) {
    byte[] line = new byte[CHECKSUM_LINE];
    putChecksum(line, 0, checksum);
    return new String(line, StandardCharsets.US_ASCII);
  }

  static String fsyncMark(long bytes) {
    byte[] lines = new byte[FSYNC_MARK_LINES];
    putFsyncMark(lines, 0, bytes);
    return new String(lines, StandardCharsets.US_ASCII);
  }

  /** Formats the timestamp line for the following commands. */
  static String timestamp(long seconds) {
    return TIMESTAMP + seconds + "\r\n";
  }
}
