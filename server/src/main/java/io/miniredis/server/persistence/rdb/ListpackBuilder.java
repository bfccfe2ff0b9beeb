package io.miniredis.server.persistence.rdb;

import static io.miniredis.server.value.bytes.ByteArrayViews.LONG_LE;
import static io.miniredis.server.value.bytes.ByteArrayViews.wildCopy;

import io.miniredis.protocol.Numbers;
import io.miniredis.server.value.bytes.Slice;
import java.util.Arrays;

/** Builds listpacks: see {@link ListpackReader} for the format. Reusable. */
final class ListpackBuilder {
  private static final int HEADER = 6;
  private static final int COUNT_UNKNOWN = 65_535;

  private static final int HEAD_AND_LENGTH = 10; // maximum overhead per element
  private static final int KEPT = 1 << 20;

  private byte[] bytes = new byte[1 << 10];
  private int at = HEADER;
  private int count;

  void clear() {
    at = HEADER;
    count = 0;
    if (bytes.length > KEPT) {
      bytes = new byte[1 << 10];
    }
  }

  /** Adds an element. Integers are stored in their compact form. */
  void add(Slice element) {
    int length = element.length();
    long number = Numbers.parseLong(element.array(), element.offset(), length, 0);
    if (number != 0 || (length == 1 && element.byteAt(0) == '0')) {
      add(number);
      return;
    }
    makeRoom(length);
    if (length < 64) {
      bytes[at] = (byte) (0x80 | length);
      wildCopy(element.array(), element.offset(), bytes, at + 1, length);
      bytes[at + 1 + length] = (byte) (length + 1);
      at += length + 2;
      count++;
    } else {
      addLongString(element);
    }
  }

  private void addLongString(Slice element) {
    int length = element.length();
    int start = at;
    if (length < 4096) {
      bytes[at++] = (byte) (0xe0 | length >> 8);
      bytes[at++] = (byte) length;
    } else {
      bytes[at++] = (byte) 0xf0;
      writeLe(length, Integer.BYTES);
    }
    element.copyTo(bytes, at);
    at += length;
    end(start);
  }

  /** Adds an integer. */
  void add(long n) {
    makeRoom(0);
    if (n >= 0 && n < 128) {
      addWord(n, 1);
    } else {
      addWide(n);
    }
  }

  private void addWide(long n) {
    if (n >= -4096 && n < 4096) {
      addWord(0xc0 | n >> 8 & 0x1f | (n & 0xff) << 8, 2);
    } else if (n == (short) n) {
      addWord(0xf1 | (n & 0xffff) << 8, 3);
    } else if (n >= -(1 << 23) && n < 1 << 23) {
      addWord(0xf2 | (n & 0xffffff) << 8, 4);
    } else if (n == (int) n) {
      addWord(0xf3 | (n & 0xffffffffL) << 8, 5);
    } else {
      int start = at;
      bytes[at++] = (byte) 0xf4;
      writeLe(n, Long.BYTES);
      end(start);
    }
  }

  /** Adds an encoded element of up to seven bytes, the first one lowest, and its length. */
  private void addWord(long encoded, int length) {
    LONG_LE.set(bytes, at, encoded | (long) length << 8 * length);
    at += length + 1;
    count++;
  }

  /** Completes the listpack and writes it as a string. */
  void writeTo(RdbOutput out) {
    bytes[at++] = (byte) PackedArrayReader.END;
    int length = at;
    at = 0;
    writeLe(length, Integer.BYTES);
    writeLe(Math.min(count, COUNT_UNKNOWN), Short.BYTES);
    out.writeString(bytes, 0, length);
    clear();
  }

  private void end(int start) {
    int n = at - start;
    if (n > 127) {
      int lengthBytes = n < 16_383 ? 2 : n < 2_097_151 ? 3 : n < 268_435_455 ? 4 : 5;
      for (int i = lengthBytes - 1; i > 0; i--) {
        bytes[at + i] = (byte) (n | 0x80);
        n >>>= 7;
      }
      bytes[at] = (byte) n;
      at += lengthBytes;
    } else {
      bytes[at++] = (byte) n;
    }
    count++;
  }

  private void writeLe(long n, int width) {
    for (int i = 0; i < width; i++) {
      bytes[at++] = (byte) (n >> 8 * i);
    }
  }

  private void makeRoom(int length) {
    if (length >= bytes.length - at - HEAD_AND_LENGTH) {
      grow(length);
    }
  }

  private void grow(int length) {
    int needed = Math.addExact(at, Math.addExact(length, HEAD_AND_LENGTH + 1));
    bytes = Arrays.copyOf(bytes, Math.max(needed, (int) Math.min(2L * at, Integer.MAX_VALUE - 16)));
  }
}
