package io.miniredis.server.testserver.journal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;

/**
 * Writes the beginning of a reply as one line for people: {@code OK}, {@code 3}, {@code "text"},
 * {@code (nil)}, {@code ["a", 1]}, <code>{"field": "value"}</code>, {@code (error) ERR no}. Three
 * dots stand for the rest of a long reply.
 */
public final class ReplySummary {
  /** The beginning of the summary of an error. */
  public static final String ERROR = "(error) ";

  /** The bytes of a reply that are summarized. */
  static final int MAX_BYTES = 4096;

  private final byte[] resp;
  private final StringBuilder text = new StringBuilder();
  private int at;
  private boolean cut;

  private ReplySummary(byte[] resp) {
    this.resp = resp;
  }

  /** Summarizes RESP2 or RESP3 that may end anywhere. Blanks separate several replies. */
  static String of(byte[] resp) {
    ReplySummary summary = new ReplySummary(resp);
    while (summary.at < resp.length) {
      summary.text.append(summary.at > 0 ? " " : "");
      try {
        summary.value();
      } catch (NumberFormatException e) {
        summary.endHere(); // a reply that has not fitted the heap lacks parts
      }
    }
    return summary.text.append(summary.cut ? "..." : "").toString();
  }

  private void value() {
    int end = at;
    while (end < resp.length && resp[end] != '\n') {
      end++;
    }
    if (end == resp.length) {
      endHere();
      return;
    }
    byte type = resp[at];
    String line = new String(resp, at + 1, Math.max(0, end - at - 2), UTF_8);
    at = end + 1;
    switch (type) {
      case '_' -> text.append("(nil)");
      case '-' -> text.append(ERROR).append(line);
      case '#' -> text.append(line.equals("t"));
      case '$', '=' -> bulk(Long.parseLong(line));
      case '*', '~', '>' -> elements(Long.parseLong(line), false);
      case '%', '|' -> elements(2 * Long.parseLong(line), true);
      default -> text.append(line);
    }
  }

  private void bulk(long length) {
    if (length < 0) {
      text.append("(nil)");
      return;
    }
    int there = (int) Math.min(length, resp.length - at);
    text.append('"').append(escaped(resp, at, there));
    if (there < length) {
      endHere();
    } else {
      text.append('"');
      at += there + 2;
    }
  }

  private void elements(long count, boolean pairs) {
    if (count < 0) {
      text.append("(nil)");
      return;
    }
    text.append(pairs ? '{' : '[');
    for (long i = 0; i < count && !cut; i++) {
      text.append(i == 0 ? "" : pairs && i % 2 == 1 ? ": " : ", ");
      if (at < resp.length) {
        value();
      } else {
        endHere();
      }
    }
    text.append(cut ? "" : pairs ? "}" : "]");
  }

  private void endHere() {
    at = resp.length;
    cut = true;
  }

  /** Returns an argument or a key as redis-cli takes it: in quotes if it needs them. */
  public static String word(byte[] bytes) {
    String text = escaped(bytes, 0, bytes.length);
    boolean needsQuotes =
        text.isEmpty()
            || text.equals("->")
            || text.chars().anyMatch(c -> c == ' ' || c == '\\' || c == '\'');
    return needsQuotes ? '"' + text + '"' : text;
  }

  /** Decodes UTF-8; quotes, control characters and other bytes get a backslash. */
  private static String escaped(byte[] bytes, int offset, int length) {
    StringBuilder text = new StringBuilder();
    CharsetDecoder decoder = UTF_8.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(bytes, offset, length);
    CharBuffer chars = CharBuffer.allocate(length);
    while (in.hasRemaining()) {
      CoderResult result = decoder.reset().decode(in, chars.clear(), true);
      chars.flip().chars().forEach(c -> escape((char) c, text));
      if (result.isError()) {
        hex(in.get() & 0xff, text);
      }
    }
    return text.toString();
  }

  private static void escape(char c, StringBuilder text) {
    if (c == '"' || c == '\\') {
      text.append('\\').append(c);
    } else if (c == '\n' || c == '\r') {
      text.append(c == '\n' ? "\\n" : "\\r");
    } else if (c < ' ' || c == 0x7f) {
      hex(c, text);
    } else {
      text.append(c);
    }
  }

  private static void hex(int b, StringBuilder text) {
    text.append(b < 16 ? "\\x0" : "\\x").append(Integer.toHexString(b));
  }
}
