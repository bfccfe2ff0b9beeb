package io.miniredis.server.persistence.rdb;

import static io.miniredis.server.value.bytes.ByteArrayViews.INT_LE;
import static io.miniredis.server.value.bytes.ByteArrayViews.SHORT_LE;

import io.miniredis.server.value.bytes.Listpack;
import io.miniredis.server.value.bytes.Slice;
import java.util.Arrays;

/** Builds a {@link Listpack}. Reusable. */
final class ListpackBuilder {
  static final int COUNT_UNKNOWN = 65_535;

  private static final int HEAD_AND_LENGTH = 10; // maximum overhead per element
  private static final int KEPT = 1 << 20;

  private byte[] bytes = new byte[1 << 10];
  private int at = Listpack.HEADER;
  private int count;

  void clear() {
    at = Listpack.HEADER;
    count = 0;
    if (bytes.length > KEPT) {
      bytes = new byte[1 << 10];
    }
  }

  void add(Slice element) {
    makeRoom(element.length());
    at = Listpack.write(element, bytes, at);
    count++;
  }

  void add(long number) {
    makeRoom(0);
    at = Listpack.write(number, bytes, at);
    count++;
  }

  /** Adds so many elements that are encoded already. */
  void addEncoded(Slice elements, int elementCount) {
    makeRoom(elements.length());
    elements.copyTo(bytes, at);
    at += elements.length();
    count += elementCount;
  }

  /** Completes the listpack and writes it as a string. */
  void writeTo(RdbOutput out) {
    bytes[at++] = (byte) PackedArrayReader.END;
    INT_LE.set(bytes, 0, at);
    SHORT_LE.set(bytes, Integer.BYTES, (short) Math.min(count, COUNT_UNKNOWN));
    out.writeString(bytes, 0, at);
    clear();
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
