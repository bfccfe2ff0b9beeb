package io.miniredis.stack.timeseries;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.stack.timeseries.value.Sample;
import io.miniredis.stack.timeseries.value.SampleCursor;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/** Writes samples: values are simple strings in RESP2, and doubles in RESP3. */
final class SampleReply {
  private static final double EXACT_INTEGERS = 0x1p53;

  private SampleReply() {}

  /** Writes a timestamp and a value, or an empty array. */
  static void sample(ReplyWriter reply, @Nullable Sample sample) {
    reply.array(sample == null ? 0 : 2);
    if (sample != null) {
      reply.integer(sample.timestamp());
      value(reply, sample.value());
    }
  }

  /**
   * Writes at most {@code limit} rows.
   *
   * @param nestsValues whether the values of a row have an array of their own
   */
  static void rows(ReplyWriter reply, SampleCursor cursor, long limit, boolean nestsValues) {
    long token = reply.beginArray();
    long count = 0;
    for (; count < limit && cursor.next(); count++) {
      reply.array(nestsValues ? 2 : 1L + cursor.width());
      reply.integer(cursor.timestamp());
      if (nestsValues) {
        reply.array(cursor.width());
      }
      for (int column = 0; column < cursor.width(); column++) {
        value(reply, cursor.value(column));
      }
    }
    reply.endArray(token, count);
  }

  private static void value(ReplyWriter reply, double value) {
    if (reply.protocol() == 3) {
      reply.doubleValue(value);
    } else {
      reply.simple(format(value));
    }
  }

  /** The shortest digits. Redis uses an exponent below 1 and for large numbers: 5E-1, 1E16. */
  private static String format(double value) {
    double size = Math.abs(value);
    if (!Double.isFinite(size) || size == 0 || (size >= 1 && size < 1e7)) {
      String text = Double.toString(value);
      return text.endsWith(".0") ? text.substring(0, text.length() - 2) : text;
    }
    BigDecimal decimal = new BigDecimal(Double.toString(value)).stripTrailingZeros();
    if (size >= 1 && (size < EXACT_INTEGERS || decimal.scale() == 0)) {
      return decimal.toPlainString();
    }
    int exponent = decimal.precision() - decimal.scale() - 1;
    return decimal.scaleByPowerOfTen(-exponent).toPlainString() + "E" + exponent;
  }
}
