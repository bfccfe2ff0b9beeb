package io.miniredis.server.persistence.rdb;

import io.miniredis.server.value.array.ArrayCursor;
import io.miniredis.server.value.array.ArrayValue;
import io.miniredis.server.value.bytes.Slice;
import java.io.IOException;
import java.math.BigDecimal;

/**
 * Encodes and decodes arrays: the number of elements, whether there was an insertion, its index,
 * and each element with its index and kind.
 */
final class ArrayCodec {
  private static final int TEXT = 0;
  private static final int INTEGER = 1;
  private static final int DOUBLE = 2;
  private static final int SHORT_TEXT = 3;
  private static final int MIN_BYTES = 3;

  private ArrayCodec() {}

  static void write(ArrayValue array, Slice scratch, RdbOutput out) {
    out.writeLength(array.size());
    long insertIndex = array.insertIndex();
    out.writeLength(insertIndex == 0 ? 0 : 1);
    if (insertIndex != 0) {
      out.writeLength(insertIndex - 1);
    }
    ArrayCursor elements = array.range(0, ArrayValue.MAX_INDEX);
    while (elements.next()) {
      out.writeLength(elements.index());
      if (elements.isInteger()) {
        out.writeLength(INTEGER);
        out.writeLongLe(elements.integer());
      } else {
        out.writeLength(TEXT);
        out.writeString(elements.value(scratch));
      }
    }
  }

  static ArrayValue read(RdbInput in) throws IOException {
    ArrayValue array = new ArrayValue();
    int count = in.readCount(MIN_BYTES);
    if (in.readLength() != 0) {
      array.insertIndex(in.readLength() + 1);
    }
    Slice element = new Slice();
    for (int i = 0; i < count; i++) {
      long offset = in.offset();
      long index = in.readLength();
      if (index == ArrayValue.END) {
        throw new RdbException(offset, "an array with an element beyond the greatest index");
      }
      if (!array.set(index, readElement(in, element))) {
        throw new RdbException(offset, "an array with two elements at one index");
      }
    }
    return array;
  }

  private static Slice readElement(RdbInput in, Slice into) throws IOException {
    long offset = in.offset();
    long kind = in.readLength();
    if (kind == TEXT || kind == SHORT_TEXT) {
      return in.readString(into);
    }
    if (kind == INTEGER) {
      return into.number(in.readLongLe());
    }
    if (kind == DOUBLE) {
      double number = Double.longBitsToDouble(in.readLongLe());
      if (Double.isFinite(number)) {
        return Slice.of(decimal(number));
      }
    }
    throw new RdbException(offset, "an array with an invalid element of the kind " + kind);
  }

  /** The text that Redis had replaced by a double: the fewest digits, with a point. */
  private static String decimal(double number) {
    String digits = new BigDecimal(Double.toString(Math.abs(number))).toPlainString();
    boolean isNegative = Double.doubleToRawLongBits(number) < 0;
    return (isNegative ? "-" : "") + digits + (digits.indexOf('.') < 0 ? ".0" : "");
  }
}
