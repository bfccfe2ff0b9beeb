package io.miniredis.server.value.cache;

/** Reads ahead in a {@link RecordFile}: far if the reads are consecutive, and else a little. */
final class ReadBuffer {
  static final int BYTES = 32 << 10;

  static final int FEW_BYTES = 2 << 10;

  private final byte[] buffer = new byte[BYTES];
  private int file = -1;
  private int start;
  private int end;

  /** Returns bytes of a file in a new array. */
  byte[] read(RecordFile from, int position, int length) {
    byte[] bytes = new byte[length];
    if (length > BYTES) {
      from.copy(position, bytes, length);
      return bytes;
    }
    boolean continues = from.number == file && position >= start && position <= end;
    if (!continues || position + length > end) {
      int ahead = continues ? Math.min(BYTES, 4 * (end - start)) : FEW_BYTES;
      int filled = Math.min(Math.max(ahead, length), from.size - position);
      file = -1; // if the read fails
      from.copy(position, buffer, filled);
      file = from.number;
      start = position;
      end = position + filled;
    }
    System.arraycopy(buffer, position - start, bytes, 0, length);
    return bytes;
  }
}
