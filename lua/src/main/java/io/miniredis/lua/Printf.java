package io.miniredis.lua;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import org.jspecify.annotations.Nullable;

/** Formats numbers as C's {@code printf} does. */
final class Printf {
  static final double[] POWERS_OF_TEN = {
    1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16, 1e17
  };

  private Printf() {}

  /** Formats as {@code %.Pg}. */
  static String general(double d, int precision) {
    return floating(d, 'g', precision, false);
  }

  /**
   * Formats as {@code %.Pe}, {@code %.Pf} or {@code %.Pg}.
   *
   * @param alternate keeps trailing zeros and the decimal point
   */
  static String floating(double d, char conversion, int precision, boolean alternate) {
    boolean negative = Double.doubleToRawLongBits(d) < 0;
    String sign = negative ? "-" : "";
    if (Double.isNaN(d)) {
      return sign + "nan";
    }
    if (Double.isInfinite(d)) {
      return sign + "inf";
    }
    String usual = alternate ? null : usual(Math.abs(d), conversion, precision);
    if (usual != null) {
      return negative ? sign + usual : usual;
    }
    BigDecimal exact = new BigDecimal(Math.abs(d));
    return sign
        + switch (conversion) {
          case 'f' -> fixed(exact, precision, alternate);
          case 'e' -> scientific(exact, precision, alternate);
          default -> shorter(exact, precision == 0 ? 1 : precision, alternate);
        };
  }

  /** Formats a number of up to 15 digits without an exponent; null for any other. */
  private static @Nullable String usual(double d, char conversion, int precision) {
    if (conversion == 'f') {
      return fixed(d, precision);
    }
    if (conversion != 'g' || precision == 0 || !(d >= 1e-4 && d < 1e15)) {
      return null;
    }
    int exponent = -4;
    while (d >= (exponent < -1 ? 1 / POWERS_OF_TEN[-exponent - 1] : POWERS_OF_TEN[exponent + 1])) {
      exponent++;
    }
    // Rounding may add a digit, and so need an exponent, if there are no decimals.
    String s = exponent < precision - 1 ? fixed(d, precision - 1 - exponent) : null;
    return s == null ? null : trim(s);
  }

  private static @Nullable String fixed(double d, int decimals) {
    if (decimals >= POWERS_OF_TEN.length || d * POWERS_OF_TEN[decimals] >= 1e15) {
      return null;
    }
    double scaled = d * POWERS_OF_TEN[decimals];
    double rounded = Math.rint(scaled);
    if (Math.abs(scaled - rounded) == 0.5) { // only then can the product's error matter
      double error = Math.fma(d, POWERS_OF_TEN[decimals], -scaled);
      rounded = error == 0 ? rounded : scaled + Math.copySign(0.5, error);
    }
    long one = (long) POWERS_OF_TEN[decimals];
    StringBuilder s = new StringBuilder().append((long) rounded / one);
    if (decimals > 0) {
      int point = s.length();
      s.append(one + (long) rounded % one).setCharAt(point, '.');
    }
    return s.toString();
  }

  private static String fixed(BigDecimal d, int precision, boolean alternate) {
    String s = d.setScale(precision, RoundingMode.HALF_EVEN).toPlainString();
    return alternate && precision == 0 ? s + "." : s;
  }

  private static String scientific(BigDecimal d, int precision, boolean alternate) {
    String digits = digits(d, precision + 1);
    int exponent = exponent(d, precision + 1);
    StringBuilder s = new StringBuilder().append(digits.charAt(0));
    if (precision > 0 || alternate) {
      s.append('.').append(digits, 1, digits.length());
    }
    return s.append(exponentText(exponent)).toString();
  }

  private static String shorter(BigDecimal d, int precision, boolean alternate) {
    int exponent = exponent(d, precision);
    if (exponent < -4 || exponent >= precision) {
      String s = scientific(d, precision - 1, alternate);
      int e = s.indexOf('e');
      return alternate ? s : trim(s.substring(0, e)) + s.substring(e);
    }
    String s = fixed(d, precision - 1 - exponent, alternate);
    return alternate ? s : trim(s);
  }

  private static String trim(String s) {
    if (s.indexOf('.') < 0) {
      return s;
    }
    int end = s.length();
    while (s.charAt(end - 1) == '0') {
      end--;
    }
    return s.substring(0, s.charAt(end - 1) == '.' ? end - 1 : end);
  }

  private static BigDecimal rounded(BigDecimal d, int significant) {
    return d.round(new MathContext(significant, RoundingMode.HALF_EVEN));
  }

  private static String digits(BigDecimal d, int significant) {
    String s = d.signum() == 0 ? "0" : rounded(d, significant).unscaledValue().toString();
    return s.length() >= significant
        ? s.substring(0, significant)
        : s + "0".repeat(significant - s.length());
  }

  /** The decimal exponent after rounding. */
  private static int exponent(BigDecimal d, int significant) {
    if (d.signum() == 0) {
      return 0;
    }
    BigDecimal r = rounded(d, significant);
    return r.precision() - r.scale() - 1;
  }

  private static String exponentText(int exponent) {
    int e = Math.abs(exponent);
    return "e" + (exponent < 0 ? "-" : "+") + (e < 10 ? "0" : "") + e;
  }

  /** Pads a text to a width: on the left, on the right, or with zeros after the sign. */
  static String pad(String s, int width, boolean left, boolean zeros) {
    int missing = width - s.length();
    if (missing <= 0) {
      return s;
    }
    if (left) {
      return s + " ".repeat(missing);
    }
    if (!zeros) {
      return " ".repeat(missing) + s;
    }
    int sign = !s.isEmpty() && "+- ".indexOf(s.charAt(0)) >= 0 ? 1 : 0;
    if (s.startsWith("0x", sign) || s.startsWith("0X", sign)) {
      sign += 2;
    }
    return s.substring(0, sign) + "0".repeat(missing) + s.substring(sign);
  }
}
