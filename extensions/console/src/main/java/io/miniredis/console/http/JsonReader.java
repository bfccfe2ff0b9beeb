package io.miniredis.console.http;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses the JSON of a request into maps, lists, strings, longs and booleans. */
final class JsonReader {
  private static final int MAX_DEPTH = 16;
  static final int MAX_VALUES = 20_000;
  private static final Pattern INTEGER = Pattern.compile("-?\\d{1,18}");

  private final String text;
  private int at;
  private int values;

  private JsonReader(String text) {
    this.text = text;
  }

  /**
   * Parses one value.
   *
   * @throws Refusal if the text is not JSON, has a fraction, or is too deep or too long
   */
  static @Nullable Object parse(String text) {
    JsonReader reader = new JsonReader(text.strip());
    Object value = reader.value(0);
    reader.require(reader.at == reader.text.length());
    return value;
  }

  /** The number of values in a result of {@link #parse}, including itself. */
  static long countValues(@Nullable Object json) {
    Collection<?> parts =
        json instanceof Map<?, ?> map
            ? map.values()
            : json instanceof List<?> list ? list : List.of();
    long count = 1;
    for (Object part : parts) {
      count += countValues(part);
    }
    return count;
  }

  private @Nullable Object value(int depth) {
    require(depth < MAX_DEPTH && ++values <= MAX_VALUES);
    if (accept("{")) {
      return object(depth);
    } else if (accept("[")) {
      return array(depth);
    } else if (accept("\"")) {
      return string();
    } else if (accept("true")) {
      return true;
    } else if (accept("false")) {
      return false;
    } else if (accept("null")) {
      return null;
    }
    Matcher number = INTEGER.matcher(text).region(at, text.length());
    require(number.lookingAt());
    at = number.end();
    return Long.valueOf(number.group());
  }

  private Map<String, @Nullable Object> object(int depth) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    while (!accept("}")) {
      require((fields.isEmpty() || accept(",")) && accept("\""));
      String name = string();
      require(accept(":"));
      fields.put(name, value(depth + 1));
    }
    return fields;
  }

  private List<@Nullable Object> array(int depth) {
    List<@Nullable Object> elements = new ArrayList<>();
    while (!accept("]")) {
      require(elements.isEmpty() || accept(","));
      elements.add(value(depth + 1));
    }
    return elements;
  }

  private String string() {
    StringBuilder string = new StringBuilder();
    for (char c = next(); c != '"'; c = next()) {
      string.append(c == '\\' ? escaped() : c);
    }
    return string.toString();
  }

  private char escaped() {
    char c = next();
    if (c != 'u') {
      int index = "\"\\/bfnrt".indexOf(c);
      require(index >= 0);
      return "\"\\/\b\f\n\r\t".charAt(index);
    }
    int code = 0;
    for (int i = 0; i < 4; i++) {
      int digit = Character.digit(next(), 16);
      require(digit >= 0);
      code = code << 4 | digit;
    }
    return (char) code;
  }

  private char next() {
    require(at < text.length());
    return text.charAt(at++);
  }

  private boolean accept(String token) {
    while (at < text.length() && text.charAt(at) <= ' ') {
      at++;
    }
    boolean found = text.startsWith(token, at);
    at += found ? token.length() : 0;
    return found;
  }

  private void require(boolean valid) {
    if (!valid) {
      throw new Refusal(400, "The request has invalid JSON at character " + at + ".");
    }
  }
}
