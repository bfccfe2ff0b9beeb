package io.miniredis.server.persistence.aof;

import io.miniredis.server.persistence.rdb.Crc64;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The first damage in an append-only file, and whether a power failure explains it.
 *
 * <p>A power failure harms only bytes that no fsync has covered. The file may end among them, and
 * any of their pages may read as zeros while later pages are there. So zeros are its work unless a
 * later fsync mark covers them. Values contain zeros too: a batch that differs from its checksum in
 * one byte has a flipped bit, and no hole.
 *
 * <p>Redis writes no fsync marks. In its bytes, only zeros up to the end of the file are put down
 * to a power failure.
 *
 * @param intactEnd the offset at which the file can be cut: no unit is incomplete before it, and no
 *     checksum fails or is missing
 * @param offset where the damage was noticed
 */
public record AofDamage(Kind kind, long intactEnd, long offset, String problem) {
  /** The cause of the damage. */
  public enum Kind {
    /** The file ends within a unit or a batch. */
    CUT_OFF,
    /** Zeros in place of bytes that are not known to have been fsynced. */
    UNSYNCED_ZEROS,
    /** Anything else. */
    CORRUPT
  }

  private static final int WINDOW = 64 << 10;
  private static final int HOLE = 16; // the fewest zeros in a value that count as a lost sector
  private static final int LOOKAHEAD = 64; // more than a match of LINE has
  private static final Pattern LINE =
      Pattern.compile(
          "#(?:B[0-9a-f]{8}\r\n"
              + "|F(?<synced>[0-9a-f]{12})\r\n#C[0-9a-f]{16}\r\n"
              + "|C(?<sum>[0-9a-f]{16})\r\n(?=(?<unbatched>\\*|#T)?))");

  /**
   * Reads the last file from its position on; null if it is intact.
   *
   * @param isOurs whether the manifest says that this server has written to the file
   */
  static @Nullable AofDamage find(SeekableByteChannel file, boolean isOurs) throws IOException {
    AofReader reader = new AofReader(file, WINDOW);
    reader.readsLastFile(true);
    try {
      AofReader.Next next = reader.next();
      while (next == AofReader.Next.UNIT) {
        next = reader.next();
      }
      return next == AofReader.Next.CUT_OFF ? cutOff(reader) : null;
    } catch (AofReader.FormatException e) {
      return of(file, reader, e, isOurs);
    }
  }

  /** The damage of a file that has ended too early for a reader. */
  static AofDamage cutOff(AofReader reader) {
    long end = reader.wholeEnd();
    return new AofDamage(Kind.CUT_OFF, end, end, "unexpected end of file");
  }

  /** The damage of a file whose last unit names an unknown command. */
  static AofDamage unknownCommand(SeekableByteChannel file, AofReader reader, String name)
      throws IOException {
    boolean hasChecksum = reader.isInBatch() || new Rest(file, reader.offset()).checksumAt >= 0;
    long at = reader.unitOffset();
    return new AofDamage(
        Kind.CORRUPT,
        hasChecksum ? reader.verified() : at,
        at,
        "there is no command '" + name + "'");
  }

  /** Examines the error at which a reader has stopped. */
  static AofDamage of(
      SeekableByteChannel file, AofReader reader, AofReader.FormatException error, boolean isOurs)
      throws IOException {
    Rest rest = new Rest(file, reader.offset());
    long at = error.offset();
    boolean failsChecksum = reader.isInBatch() || rest.checksumAt >= 0 || isChecksum(file, at);
    boolean isTorn =
        rest.synced <= reader.offset()
            && (reader.isInBatch()
                ? hasHole(file, reader, at, rest)
                : zeros(file, at, file.size()) == file.size() - at
                    || (isOurs && hasLostHeader(file, reader, at, rest)));
    boolean dropsBatch = isTorn ? reader.isInBatch() : failsChecksum;
    return new AofDamage(
        isTorn ? Kind.UNSYNCED_ZEROS : Kind.CORRUPT,
        dropsBatch ? reader.verified() : reader.offset(),
        at,
        String.valueOf(error.getMessage()));
  }

  /** Whether zeros explain the error in a batch. */
  private static boolean hasHole(SeekableByteChannel file, AofReader reader, long at, Rest rest)
      throws IOException {
    boolean isAtZero = zeros(file, at, at + 1) == 1;
    if (rest.checksumAt < 0) {
      return isAtZero;
    }
    long start = reader.verified();
    long difference = checksum(file, start, rest.checksumAt) ^ rest.checksum;
    if (Long.bitCount(difference) <= Byte.SIZE) {
      return false; // a digit of the checksum itself has changed
    }
    long index = Crc64.changedByte(difference, rest.checksumAt - start);
    if (index >= 0) {
      long changed = start + index;
      return (isAtZero && changed == at)
          || zeros(file, Math.max(start, changed - HOLE + 1), changed + HOLE) >= HOLE;
    }
    return isAtZero || (at == reader.batchEnd() && zeros(file, start, at) >= HOLE);
  }

  /** Whether zeros have replaced the first line of a batch. */
  private static boolean hasLostHeader(
      SeekableByteChannel file, AofReader reader, long at, Rest rest) throws IOException {
    long start = reader.offset();
    return zeros(file, at, at + 1) == 1
        && (at == start || text(file, start, 1).equals("#"))
        && (start == reader.verified() || rest.hasLines)
        && !rest.hasUnbatched;
  }

  private static boolean isChecksum(SeekableByteChannel file, long at) throws IOException {
    return text(file, at, 2).equals(AofLines.CHECKSUM);
  }

  /** What the comment lines after the damage say. They are searched, since parsing has failed. */
  private static final class Rest {
    long synced; // the most bytes that a mark calls fsynced
    long checksumAt = -1; // of the damaged batch
    long checksum;
    boolean hasLines;
    boolean hasUnbatched; // commands of Redis

    Rest(SeekableByteChannel file, long from) throws IOException {
      long at = from;
      while (at < file.size() && synced <= from) {
        Matcher line = LINE.matcher(text(file, at, WINDOW + LOOKAHEAD));
        int scanned = WINDOW;
        while (line.find() && line.start() < WINDOW) {
          add(line, at + line.start());
          scanned = Math.max(scanned, line.end());
        }
        at += scanned;
      }
    }

    private void add(Matcher line, long at) {
      String sum = line.group("sum");
      String mark = line.group("synced");
      if (sum != null && !hasLines) {
        checksumAt = at;
        checksum = HexFormat.fromHexDigitsToLong(sum);
      } else if (mark != null) {
        long bytes = HexFormat.fromHexDigitsToLong(mark);
        if (bytes <= at && line.group().equals(AofLines.fsyncMark(bytes))) {
          synced = Math.max(synced, bytes);
        }
      }
      hasLines = true;
      hasUnbatched |= line.group("unbatched") != null;
    }
  }

  /** The length of the longest run of zeros between two offsets. */
  private static long zeros(SeekableByteChannel file, long from, long to) throws IOException {
    long longest = 0;
    long run = 0;
    for (long at = from; at < to; at += WINDOW) {
      ByteBuffer bytes = read(file, at, (int) Math.min(WINDOW, to - at));
      while (bytes.hasRemaining()) {
        run = bytes.get() == 0 ? run + 1 : 0;
        longest = Math.max(longest, run);
      }
    }
    return longest;
  }

  private static long checksum(SeekableByteChannel file, long from, long to) throws IOException {
    long crc = 0;
    for (long at = from; at < to; at += WINDOW) {
      ByteBuffer bytes = read(file, at, (int) Math.min(WINDOW, to - at));
      crc = Crc64.update(crc, bytes.array(), bytes.arrayOffset(), bytes.limit());
    }
    return crc;
  }

  private static String text(SeekableByteChannel file, long at, int length) throws IOException {
    return StandardCharsets.ISO_8859_1.decode(read(file, at, length)).toString();
  }

  /** Reads the given number of bytes, or fewer at the end of the file. */
  private static ByteBuffer read(SeekableByteChannel file, long at, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    file.position(at);
    int count = 0;
    while (bytes.hasRemaining() && count >= 0) {
      count = file.read(bytes);
    }
    return bytes.flip();
  }
}
