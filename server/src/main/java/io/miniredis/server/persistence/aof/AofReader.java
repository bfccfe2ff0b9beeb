package io.miniredis.server.persistence.aof;

import io.miniredis.server.persistence.disk.Prewriter;
import io.miniredis.server.persistence.rdb.Crc64;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * Reads an append-only file unit by unit: a command, or a transaction from MULTI to EXEC. Comment
 * lines between them begin with {@code #}, and Redis skips them:
 *
 * <ul>
 *   <li>{@code #TS:} a timestamp in seconds, as Redis writes it.
 *   <li>{@code #B} begins a batch, with the number of bytes up to its checksum.
 *   <li>{@code #F} is a batch without commands. It says how many bytes of the file are fsynced.
 *   <li>{@code #C} ends a batch with its checksum.
 *   <li>{@code #E} ends a file that another follows.
 * </ul>
 *
 * <p>Commands outside of batches are Redis's, and nothing verifies them. A unit is returned before
 * the checksum of its batch is read.
 *
 * <p>The buffer holds a whole unit. A large one may come when the heap is full, so the buffer grows
 * little beyond it, is never copied, and shrinks afterwards.
 */
final class AofReader {
  /** The result of {@link #next}. */
  enum Next {
    UNIT,
    /** The file ends between units. */
    END,
    /** The file ends within a unit or a batch. */
    CUT_OFF,
    /** The next unit is later than requested. */
    LATER
  }

  /** The file has an invalid format or a wrong checksum. */
  static final class FormatException extends IOException {
    private static final long serialVersionUID = 1L;
    private final long offset;

    FormatException(long offset, String problem) {
      super(problem);
      this.offset = offset;
    }

    /** The offset of the error. */
    long offset() {
      return offset;
    }
  }

  private static final long NONE = -1;

  private static final Pattern LATER_CHECKSUM = Pattern.compile("\n#C[0-9a-f]{16}\r\n");
  private static final Pattern TIMESTAMP_FORM = Pattern.compile("#TS:[0-9]{1,18}\r\n");

  private static final int MAX_NUMBER_LENGTH = 10;
  private static final int MAX_LINE_LENGTH = 1024;
  private static final int CUT = -1;
  private static final int MAX_CAPACITY = Integer.MAX_VALUE - 8;
  private static final int ROOM_AFTER_ARGUMENT = 16 << 10; // for the small ones that follow
  private static final int SCANNED_BYTES = 4096;
  private static final byte[] NOTHING = {};

  private final SeekableByteChannel in;
  private final long size;
  private final int usualCapacity;
  private byte[] buffer;
  private long base; // file offset of buffer[0]
  private long unit; // file offset of the last unit
  private int from; // index of the next unit
  private int to; // end of the bytes read

  private int summed; // the checksum contains the bytes before this
  private long checksum;
  private long verified; // file offset at which the bytes of the next checksum begin
  private long batchEnd = NONE; // file offset at which that checksum is due
  private long checksumEnd = NONE; // file offset after the last checksum
  private long fsyncMarkEnd = NONE; // file offset after the last fsync mark
  private long syncedBytes; // what that mark says

  private int[] offsets = new int[64];
  private int[] lengths = new int[64];
  private int arguments; // number of arguments of all commands in the unit
  private int[] firsts = new int[8]; // index of each command's first argument
  private int commands;

  private boolean isLastFile;
  private long until = Long.MAX_VALUE;
  private boolean isLater; // than `until`
  private long markedEnd = -1; // file offset after an end mark

  /**
   * Reads from the position of a channel on.
   *
   * @param bufferSize also the size of one read, which the JDK copies through a direct buffer
   */
  AofReader(SeekableByteChannel in, int bufferSize) throws IOException {
    this(in, bufferSize, in.size());
  }

  /** Reads as if the file ended at an offset. */
  AofReader(SeekableByteChannel in, int bufferSize, long size) throws IOException {
    this.in = in;
    this.size = size;
    base = in.position();
    verified = base;
    usualCapacity = bufferSize;
    buffer = new byte[bufferSize];
  }

  /** Stops before the first unit that is later than a second since the epoch. */
  void until(long seconds) {
    until = seconds;
  }

  /**
   * Takes zeros from a checksum or an end mark up to the end of the file for that end: the last
   * file may have {@linkplain Prewriter prewritten} ones.
   */
  void readsLastFile(boolean yes) {
    isLastFile = yes;
  }

  /** The file offset after the last unit and its comment lines. */
  long offset() {
    return base + from;
  }

  /**
   * Reads the next unit. The accessors then describe its commands.
   *
   * @throws FormatException if the file is damaged
   */
  Next next() throws IOException {
    while (true) {
      if (isInBatch() && offset() > batchEnd) {
        leaveBatch();
      }
      if (from > usualCapacity / 4) {
        compact();
      }
      if (!has(from, 1)) {
        return isInBatch() ? Next.CUT_OFF : Next.END;
      }
      if (buffer[from] == 0 && isAtPrewrittenZeros()) {
        return Next.END;
      }
      boolean isUnit = buffer[from] != '#';
      int end = isUnit ? unit() : annotation(from);
      if (isLater) {
        return Next.LATER;
      }
      if (end == CUT) {
        return cutOff();
      }
      unit = base + from;
      from = end;
      if (isUnit) {
        return Next.UNIT;
      }
    }
  }

  private boolean isAtPrewrittenZeros() throws IOException {
    return isLastFile
        && (checksumEnd == offset() || isAtMarkedEnd())
        && Prewriter.sizeWithoutZeros(in) == offset();
  }

  /**
   * Handles a unit that reaches beyond its batch. Either a corrupt length has swallowed the
   * checksum, or Redis has continued a batch that a crash had cut off.
   */
  private void leaveBatch() throws FormatException {
    int at = (int) (batchEnd - base);
    if (buffer[at] == '#' && buffer[at + 1] == 'C') {
      throw new FormatException(unit, "a length is corrupt");
    }
    batchEnd = NONE;
  }

  /**
   * Reports an incomplete unit at the end of the file. If a checksum line follows, the unit is
   * complete but has a corrupt length. A batch that is too short may have such lines in its values.
   */
  private Next cutOff() throws IOException {
    ByteBuffer window = ByteBuffer.allocate(SCANNED_BYTES);
    boolean isShort = isInBatch() && size < batchEnd + AofLines.CHECKSUM_LINE;
    in.position(
        Math.max(base + Math.max(from, summed), isShort ? size - AofLines.CHECKSUM_LINE - 1 : 0));
    while (in.read(window) >= 0) {
      String text = new String(window.array(), 0, window.position(), StandardCharsets.ISO_8859_1);
      if (LATER_CHECKSUM.matcher(text).find()) {
        throw new FormatException(offset(), "a length is corrupt");
      }
      window.flip().position(Math.max(0, text.length() - AofLines.CHECKSUM_LINE)).compact();
    }
    return Next.CUT_OFF;
  }

  /** Whether the end mark was the last thing read. */
  boolean isAtMarkedEnd() {
    return markedEnd == offset();
  }

  /** Whether an fsync mark was the last thing read. */
  boolean isAtFsyncMark() {
    return fsyncMarkEnd == offset();
  }

  /** The bytes that the last fsync mark so far calls fsynced; 0 if there was none. */
  long syncedBytes() {
    return syncedBytes;
  }

  /** Whether a batch has begun, and its checksum has not been read. */
  boolean isInBatch() {
    return batchEnd != NONE;
  }

  /** The file offset at which the checksum of the current batch is due; -1 outside of one. */
  long batchEnd() {
    return batchEnd;
  }

  /** The file offset at which the bytes of the next checksum begin. */
  long verified() {
    return verified;
  }

  /** The file offset after the last unit that is not in an unfinished batch. */
  long wholeEnd() {
    return isInBatch() ? verified : offset();
  }

  /** The file offset of the last unit. */
  long unitOffset() {
    return unit;
  }

  /** The number of commands in the unit, without MULTI and EXEC. */
  int commands() {
    return commands;
  }

  /** The buffer with the arguments; valid until the next unit is read. */
  byte[] buffer() {
    return buffer;
  }

  int argc(int command) {
    return firsts[command + 1] - firsts[command];
  }

  /** The offsets of a command's arguments in the buffer. */
  int[] offsets(int command) {
    return Arrays.copyOfRange(offsets, firsts[command], firsts[command + 1]);
  }

  /** The lengths of a command's arguments. */
  int[] lengths(int command) {
    return Arrays.copyOfRange(lengths, firsts[command], firsts[command + 1]);
  }

  // ---- units

  private int unit() throws IOException {
    commands = 0;
    arguments = 0;
    int end = command(from);
    if (end == CUT) {
      return CUT;
    }
    if (!isWord("MULTI")) {
      return end;
    }
    forgetLast();
    while (true) {
      end = commandAfterLines(end);
      if (end == CUT || isLater) {
        return CUT;
      }
      if (isWord("EXEC")) {
        forgetLast();
        return end;
      }
      if (isWord("MULTI")) {
        throw new FormatException(base + from, "MULTI within a transaction");
      }
    }
  }

  private int commandAfterLines(int start) throws IOException {
    int at = start;
    while (has(at, 1) && buffer[at] == '#') {
      at = annotation(at);
      if (at == CUT || isLater) {
        return CUT;
      }
    }
    return command(at);
  }

  private void forgetLast() {
    arguments = firsts[--commands];
  }

  private boolean isWord(String word) {
    int first = firsts[commands - 1];
    return arguments - first == 1
        && lengths[first] == word.length()
        && new String(buffer, offsets[first], lengths[first], StandardCharsets.ISO_8859_1)
            .equalsIgnoreCase(word);
  }

  /** Reads a command. Returns the index after it. */
  private int command(int start) throws IOException {
    int at = number(start, '*', 1, Integer.MAX_VALUE);
    if (at == CUT) {
      return CUT;
    }
    int count = (int) number;
    if (commands + 2 > firsts.length) {
      firsts = Arrays.copyOf(firsts, 2 * firsts.length);
    }
    firsts[commands] = arguments;
    for (int i = 0; i < count; i++) {
      at = number(at, '$', 0, Integer.MAX_VALUE - 64);
      if (at == CUT || !has(at, number + 2)) {
        return CUT;
      }
      int length = (int) number;
      if (arguments == offsets.length) {
        offsets = Arrays.copyOf(offsets, 2 * arguments);
        lengths = Arrays.copyOf(lengths, 2 * arguments);
      }
      offsets[arguments] = at;
      lengths[arguments++] = length;
      at += length;
      expect(at++, '\r');
      expect(at++, '\n');
    }
    commands++;
    firsts[commands] = arguments;
    return at;
  }

  private long number;

  /** Reads a line with a letter and a number. Returns the index after it. */
  private int number(int start, char letter, long min, long max) throws IOException {
    int at = start;
    if (!has(at, 1)) {
      return CUT;
    }
    expect(at++, letter);
    long n = 0;
    int digits = 0;
    while (true) {
      if (!has(at, 1)) {
        return CUT;
      }
      byte b = buffer[at];
      if (b == '\r' && digits > 0) {
        break;
      }
      if (b < '0' || b > '9' || digits == MAX_NUMBER_LENGTH || (digits == 1 && n == 0)) {
        throw new FormatException(base + at, "a number was expected");
      }
      n = n * 10 + (b - '0');
      digits++;
      at++;
    }
    if (!has(at, 2)) {
      return CUT;
    }
    expect(at + 1, '\n');
    if (n < min || n > max) {
      throw new FormatException(base + start + 1, "the number " + n + " is out of range");
    }
    number = n;
    return at + 2;
  }

  private void expect(int at, char wanted) throws FormatException {
    if (buffer[at] != wanted) {
      String name = wanted == '\r' || wanted == '\n' ? "a line terminator" : "'" + wanted + "'";
      throw new FormatException(base + at, name + " was expected");
    }
  }

  // ---- lines between commands

  /** Reads a comment line. Returns the index after it. */
  private int annotation(int start) throws IOException {
    int at = start;
    while (true) {
      if (!has(at, 1)) {
        return CUT;
      }
      if (buffer[at] == 0 || (at > start && buffer[at - 1] == '\r')) {
        expect(at, '\n');
      }
      if (buffer[at++] == '\n') {
        break;
      }
      if (at - start > MAX_LINE_LENGTH) {
        throw new FormatException(base + start, "a line is too long");
      }
    }
    String line = new String(buffer, start, at - start, StandardCharsets.ISO_8859_1);
    if (line.startsWith(AofLines.CHECKSUM)) {
      check(line, start, at);
    } else if (base + start == batchEnd && !TIMESTAMP_FORM.matcher(line).matches()) {
      throw new FormatException(base + start, "a checksum was expected");
    } else if (start == from && isHexLine(line, AofLines.HEADER, AofLines.HEADER_DIGITS)) {
      beginBatch(base + at + HexFormat.fromHexDigitsToLong(line, 2, AofLines.HEADER_LINE - 2));
    } else if (start == from && isHexLine(line, AofLines.FSYNC_MARK, AofLines.FSYNC_MARK_DIGITS)) {
      beginBatch(base + at);
      fsyncMarkEnd = batchEnd + AofLines.CHECKSUM_LINE;
      syncedBytes = HexFormat.fromHexDigitsToLong(line, 2, 2 + AofLines.FSYNC_MARK_DIGITS);
    } else if (line.equals(AofLines.END_MARK)) {
      markedEnd = base + at;
    } else if (until != Long.MAX_VALUE && TIMESTAMP_FORM.matcher(line).matches()) {
      isLater = Long.parseLong(line.substring(AofLines.TIMESTAMP.length()).strip()) > until;
    }
    return at;
  }

  private static boolean isHexLine(String line, String prefix, int digits) {
    boolean matches = line.startsWith(prefix) && line.length() == digits + 4;
    for (int i = 2; matches && i < digits + 2; i++) {
      matches = HexFormat.isHexDigit(line.charAt(i));
    }
    return matches;
  }

  private void beginBatch(long end) {
    checksum = 0;
    summed = from;
    verified = offset();
    batchEnd = end;
  }

  private void check(String line, int start, int end) throws FormatException {
    checksum = Crc64.update(checksum, buffer, summed, start - summed);
    if (!isInBatch() || start != from || !line.equals(AofLines.checksum(checksum))) {
      throw new FormatException(base + start, "the checksum of the preceding bytes does not match");
    }
    checksum = 0;
    summed = end;
    batchEnd = NONE;
    verified = base + end;
    checksumEnd = verified;
  }

  // ---- bytes

  /** Whether the buffer contains {@code count} bytes from an index on. Reads more if necessary. */
  private boolean has(int at, long count) throws IOException {
    return to - at >= count || fill(at + count);
  }

  /** Reads up to an index; false if the file ends before it. Indexes into the unit stay valid. */
  private boolean fill(long end) throws IOException {
    if (end > size - base) {
      return false;
    }
    if (end > buffer.length) {
      grow(end);
    }
    while (to < end) {
      int room = (int) Math.min(Math.min(buffer.length - to, usualCapacity), size - base - to);
      int n = in.read(ByteBuffer.wrap(buffer, to, room));
      if (n < 0) {
        return false;
      }
      to += n;
    }
    return true;
  }

  /** Discards the units that were read. */
  private void compact() {
    checksum = Crc64.update(checksum, buffer, summed, from - summed);
    byte[] target = buffer.length > usualCapacity ? new byte[usualCapacity] : buffer;
    System.arraycopy(buffer, from, target, 0, to - from);
    buffer = target;
    base += from;
    to -= from;
    from = 0;
    summed = 0;
  }

  /** Replaces the buffer by a larger one, whose bytes must be read again. */
  private void grow(long end) throws IOException {
    if (end > MAX_CAPACITY) {
      throw new FormatException(offset(), "a transaction is larger than 2 GiB");
    }
    long wanted =
        Math.max(end + Math.min(usualCapacity, ROOM_AFTER_ARGUMENT), buffer.length * 5L / 4);
    buffer = NOTHING;
    buffer = new byte[(int) Math.min(wanted, Math.min(size - base, MAX_CAPACITY))];
    in.position(base);
    to = 0;
  }
}
