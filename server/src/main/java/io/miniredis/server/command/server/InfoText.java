package io.miniredis.server.command.server;

import java.util.Map;

/** The text of INFO: sections of lines, each with a name and a value. */
final class InfoText {
  private static final String[] UNITS = {"B", "K", "M", "G", "T", "P"};
  private static final int KILO = 1024;
  private static final long[] POWERS_OF_TEN = {1, 10, 100, 1000, 10_000, 100_000, 1_000_000};

  private final StringBuilder text = new StringBuilder(2 * KILO);

  /** Begins a section, after a blank line. */
  InfoText section(String title) {
    if (!text.isEmpty()) {
      text.append("\r\n");
    }
    text.append("# ").append(title).append("\r\n");
    return this;
  }

  InfoText put(String name, String value) {
    text.append(name).append(':').append(value).append("\r\n");
    return this;
  }

  InfoText put(String name, long value) {
    text.append(name).append(':').append(value).append("\r\n");
    return this;
  }

  InfoText putAll(Map<String, ?> fields) {
    for (Map.Entry<String, ?> field : fields.entrySet()) {
      put(field.getKey(), String.valueOf(field.getValue()));
    }
    return this;
  }

  /** Adds a number with this many decimals. */
  InfoText put(String name, double value, int digits) {
    return put(name, fixed(value, digits));
  }

  /** Adds a number of bytes, twice: plain and human-readable. */
  InfoText putBytes(String name, long bytes) {
    return put(name, bytes).put(name + "_human", human(bytes));
  }

  /** Adds figures that do not apply to this server, as 0. */
  InfoText zeros(String... names) {
    for (String name : names) {
      put(name, 0);
    }
    return this;
  }

  /** Formats as {@code %.Nf} does, with one to six decimals, in a fraction of its time. */
  static String fixed(double value, int digits) {
    long scaled = Math.round(value * POWERS_OF_TEN[digits]);
    long one = POWERS_OF_TEN[digits];
    // not by BigDecimal, whose first use takes 13 ms on JDK 25
    StringBuilder text = new StringBuilder(scaled < 0 ? "-" : "").append(Math.abs(scaled / one));
    int point = text.length();
    text.append(one + Math.abs(scaled % one)).setCharAt(point, '.');
    return text.toString();
  }

  static String human(long bytes) {
    int unit = 0;
    double n = bytes;
    while (n >= KILO && unit < UNITS.length - 1) {
      n /= KILO;
      unit++;
    }
    return (unit == 0 ? Long.toString(bytes) : fixed(n, 2)) + UNITS[unit];
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
