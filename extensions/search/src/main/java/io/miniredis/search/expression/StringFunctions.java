package io.miniredis.search.expression;

import io.miniredis.search.argument.SearchError;
import io.miniredis.search.argument.Utf8;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;

/** The bodies of {@code contains}, {@code substr}, {@code format} and {@code split}. */
final class StringFunctions {

  private StringFunctions() {}

  /** Counts occurrences, including those that overlap. */
  static double occurrences(String text, String part) {
    if (part.isEmpty()) {
      return Utf8.encode(text).length + 1;
    }
    // Knuth, Morris and Pratt, since indexOf needs quadratic time for repetitive texts.
    int[] borders = new int[part.length() + 1];
    for (int i = 1; i < part.length(); i++) {
      borders[i + 1] = matched(part, borders, borders[i], part.charAt(i));
    }
    int count = 0;
    int matched = 0;
    for (int i = 0; i < text.length(); i++) {
      matched = matched(part, borders, matched, text.charAt(i));
      count += matched == part.length() ? 1 : 0;
    }
    return count;
  }

  /** The length of the longest prefix of a part that ends with the next character. */
  private static int matched(String part, int[] borders, int before, char next) {
    int length = before;
    while (length > 0 && (length == part.length() || part.charAt(length) != next)) {
      length = borders[length];
    }
    return part.charAt(length) == next ? length + 1 : 0;
  }

  /**
   * Offset and count are in bytes. Negative ones count from the end: a count of -1 leaves out the
   * last byte.
   */
  static Object substring(byte[] text, long offset, long count) {
    int from = Math.clamp(offset < 0 ? text.length + offset : offset, 0, text.length);
    int to = Math.clamp(count < 0 ? text.length + count : from + count, from, text.length);
    return Utf8.decode(Arrays.copyOfRange(text, from, to));
  }

  static String format(String format, Iterator<Object> values) {
    StringBuilder result = new StringBuilder();
    int position = 0;
    for (int at = format.indexOf('%'); at >= 0; at = format.indexOf('%', position)) {
      if (at == format.length() - 1) {
        throw SearchError.PARSE_ARGS.of("Bad format string!");
      }
      result.append(format, position, at).append(conversion(format.charAt(at + 1), values));
      position = at + 2;
    }
    return result.append(format, position, format.length()).toString();
  }

  private static String conversion(char specifier, Iterator<Object> values) {
    if (specifier == '%') {
      return "%";
    }
    if (!values.hasNext()) {
      throw SearchError.PARSE_ARGS.of("Not enough arguments for format");
    }
    if (specifier != 's') {
      throw SearchError.PARSE_ARGS.of("Unknown format specifier passed");
    }
    Object value = values.next();
    return value == Values.NULL ? "(null)" : Values.text(value);
  }

  /** Splits at any of the separators, strips the parts, and drops the empty ones. */
  static List<String> split(String text, String separators, String stripped, Bindings row) {
    BitSet separates = setOf(separators);
    BitSet strips = setOf(stripped);
    List<String> parts = new ArrayList<>();
    int start = 0;
    for (int end = 0; end <= text.length(); end++) {
      if (end == text.length() || separates.get(text.charAt(end))) {
        row.allocate(Values.ENTRY_BYTES + (long) end - start);
        parts.add(strip(text, start, end, strips));
        start = end + 1;
      }
    }
    parts.removeIf(String::isEmpty);
    return parts;
  }

  private static BitSet setOf(String characters) {
    return characters.chars().collect(BitSet::new, BitSet::set, BitSet::or);
  }

  private static String strip(String text, int start, int end, BitSet stripped) {
    while (start < end && stripped.get(text.charAt(start))) {
      start++;
    }
    while (start < end && stripped.get(text.charAt(end - 1))) {
      end--;
    }
    return text.substring(start, end);
  }
}
