package io.miniredis.cluster.storage;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.miniredis.protocol.Docs;
import io.miniredis.server.config.type.FileErrors;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.jspecify.annotations.Nullable;

/**
 * The checksums of a member's files. A small file ends with a line that has the CRC32C of all bytes
 * before it: {@code checksum 1a2b3c4d}.
 */
public final class Checksums {
  /** The advice in error messages about an essential file that is damaged or missing. */
  public static final String RESYNCHRONIZE =
      "Move this node's raft directory away and start it again: it then copies the data from the"
          + " other members. If no other member has the data, see "
          + Docs.URL
          + "docs/guides/recovery.md first";

  private static final int TRAILER_BYTES = trailer(new byte[0]).length;

  private Checksums() {}

  /** Returns the contents with their checksum line appended. */
  public static byte[] sign(byte[] contents) {
    return ByteBuffer.allocate(contents.length + TRAILER_BYTES)
        .put(contents)
        .put(trailer(contents))
        .array();
  }

  /**
   * Returns the contents without their checksum line, or null if the checksum is wrong or missing.
   */
  public static byte @Nullable [] verify(byte[] signed) {
    byte[] contents = Arrays.copyOf(signed, Math.max(0, signed.length - TRAILER_BYTES));
    return Arrays.equals(signed, sign(contents)) ? contents : null;
  }

  /**
   * Returns the error for a file whose checksum does not match; {@code remedy} tells the operator
   * what to do.
   */
  public static IOException damaged(Path file, String remedy) {
    return new IOException(file + " is damaged: its checksum does not match. " + remedy);
  }

  static byte[] trailer(byte[] contents) {
    CRC32C crc = new CRC32C();
    crc.update(contents);
    return ("checksum " + hex(crc) + "\n").getBytes(US_ASCII);
  }

  /**
   * Reads a whole file into memory, without verifying its checksum. An I/O error names the file.
   */
  public static byte[] read(Path file) throws IOException {
    try {
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw FileErrors.at(file, e);
    }
  }

  /** The checksum of a file of any size, in hexadecimal. An interrupt does not make it fail. */
  static String of(Path file) throws IOException {
    CRC32C crc = new CRC32C();
    try (InputStream in = new FileInputStream(file.toFile())) {
      new CheckedInputStream(in, crc).transferTo(OutputStream.nullOutputStream());
    }
    return hex(crc);
  }

  private static String hex(CRC32C crc) {
    return HexFormat.of().toHexDigits((int) crc.getValue());
  }
}
