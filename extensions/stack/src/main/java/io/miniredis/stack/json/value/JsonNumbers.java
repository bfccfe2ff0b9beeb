package io.miniredis.stack.json.value;

import java.math.BigDecimal;

/** Spells and compares numbers as Redis's JSON commands do. */
public final class JsonNumbers {
  private static final int MAX_PLAIN_EXPONENT = 15;
  private static final int MIN_PLAIN_EXPONENT = -5;

  private JsonNumbers() {}

  /** The shortest text of a finite number: {@code 1.0}, {@code 0.00001}, {@code 1.5e16}. */
  static String format(double value) {
    if (Math.abs(value) == Double.MIN_VALUE) {
      return value < 0 ? "-5e-324" : "5e-324"; // Java prints at least two digits
    }
    String text = Double.toString(value);
    int e = text.indexOf('E');
    if (e < 0) {
      return text;
    }
    int exponent = Integer.parseInt(text, e + 1, text.length(), 10);
    if (exponent < MIN_PLAIN_EXPONENT || exponent > MAX_PLAIN_EXPONENT) {
      return text.replace(".0E", "E").replace('E', 'e');
    }
    String plain = new BigDecimal(text).stripTrailingZeros().toPlainString();
    return plain.contains(".") ? plain : plain + ".0";
  }

  /** Compares two numbers; integers exactly. */
  public static int compare(JsonNode a, JsonNode b) {
    if (a.isLong() && b.isLong()) {
      return Long.compare(a.asLong(), b.asLong());
    }
    int order = Double.compare(a.asDouble() + 0.0, b.asDouble() + 0.0); // -0.0 is 0.0
    return order == 0 && a.isInteger() && b.isInteger()
        ? a.asBigInteger().compareTo(b.asBigInteger())
        : order;
  }
}
