package io.miniredis.console.http;

import java.io.IOException;
import java.io.Writer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes maps, lists, strings, whole numbers and booleans as JSON on one line. */
final class JsonWriter {
  private JsonWriter() {}

  static void write(@Nullable Object value, Writer out) throws IOException {
    String separator = "";
    if (value instanceof String text) {
      string(text, out);
    } else if (value instanceof Map<?, ?> map) {
      out.write('{');
      for (Map.Entry<?, ?> field : map.entrySet()) {
        out.write(separator);
        string(String.valueOf(field.getKey()), out);
        out.write(':');
        write(field.getValue(), out);
        separator = ",";
      }
      out.write('}');
    } else if (value instanceof List<?> list) {
      out.write('[');
      for (Object element : list) {
        out.write(separator);
        write(element, out);
        separator = ",";
      }
      out.write(']');
    } else {
      out.write(String.valueOf(value));
    }
  }

  private static void string(String text, Writer out) throws IOException {
    out.write('"');
    int written = 0; // each write takes the writer's lock, so plain characters go together
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '"' || c == '\\' || c < ' ') {
        out.write(text, written, i - written);
        out.write(c < ' ' ? "\\u00" + HexFormat.of().toHexDigits((byte) c) : "\\" + c);
        written = i + 1;
      }
    }
    out.write(text, written, text.length() - written);
    out.write('"');
  }
}
