package io.miniredis.server.persistence.rdb;

import static io.miniredis.server.value.bytes.ByteArrayViews.INT_LE;
import static io.miniredis.server.value.bytes.ByteArrayViews.SHORT_LE;

import io.miniredis.server.value.bytes.ByteSink;
import io.miniredis.server.value.bytes.Listpack;
import io.miniredis.server.value.bytes.Slice;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Builds a {@link Listpack}; a large one passes through without a copy. Reusable. */
final class ListpackBuilder {
  static final int COUNT_UNKNOWN = 65_535;

  private static final int HEAD_AND_LENGTH = 10; // maximum overhead per element
  private static final int FIRST_CAPACITY = 64;
  private static final int MAX_BUILT = 32 << 10;
  private static final int KEPT = 4 * MAX_BUILT;

  private byte[] bytes = new byte[FIRST_CAPACITY];
  private int at = Listpack.HEADER;
  private int count;
  private @Nullable ByteSink sink; // while a large listpack is written
  private long passed;

  void clear() {
    at = Listpack.HEADER;
    count = 0;
    if (bytes.length > KEPT) {
      bytes = new byte[FIRST_CAPACITY];
    }
  }

  /**
   * Writes a listpack as a string.
   *
   * @param size of its elements in bytes, about
   * @param elements adds them; it may run several times
   */
  void write(RdbOutput out, long size, Runnable elements) {
    if (size <= MAX_BUILT) {
      if (bytes.length < size) {
        bytes = Arrays.copyOf(bytes, Math.max((int) size, 2 * bytes.length));
      }
      elements.run();
      writeTo(out);
      return;
    }
    passed = Listpack.EMPTY;
    pass(elements, (a, offset, length) -> passed += length);
    byte[] head = new byte[Listpack.HEADER];
    writeHead(Math.toIntExact(passed), head);
    out.writeString(target -> {
      target.write(head);
      pass(elements, target);
      target.write(new byte[] {(byte) PackedArrayReader.END});
    });
    clear();
  }

  private void pass(Runnable elements, ByteSink target) {
    count = 0;
    sink = target;
    try {
      elements.run();
    } finally {
      sink = null;
    }
  }

  private void writeHead(int size, byte[] to) {
    INT_LE.set(to, 0, size);
    SHORT_LE.set(to, Integer.BYTES, (short) Math.min(count, COUNT_UNKNOWN));
  }

  void add(Slice element) {
    if (sink != null) {
      Listpack.write(element, bytes, sink);
    } else {
      makeRoom(element.length());
      at = Listpack.write(element, bytes, at);
    }
    count++;
  }

  void add(long number) {
    if (sink != null) {
      sink.write(bytes, 0, Listpack.write(number, bytes, 0));
    } else {
      makeRoom(0);
      at = Listpack.write(number, bytes, at);
    }
    count++;
  }

  /** Adds the given number of already encoded elements. */
  void addEncoded(Slice elements, int elementCount) {
    if (sink != null) {
      sink.write(elements);
    } else {
      makeRoom(elements.length());
      elements.copyTo(bytes, at);
      at += elements.length();
    }
    count += elementCount;
  }

  /** Completes the listpack and writes it as a string. */
  void writeTo(RdbOutput out) {
    bytes[at++] = (byte) PackedArrayReader.END;
    writeHead(at, bytes);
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
