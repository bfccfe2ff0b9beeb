package io.miniredis.stack.json.value;

import io.miniredis.server.value.bytes.Slice;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Prints JSON with the white space that JSON.GET is asked for. Not thread-safe. */
public final class JsonPrinter {
  private final Slice indent;
  private final Slice newline;
  private final Slice space;
  private byte @Nullable [] output; // null while the length is measured
  private int length;

  /**
   * Creates a printer.
   *
   * @param indent printed once for each level at the beginning of a line
   * @param newline printed at the end of a line
   * @param space printed after a colon
   */
  public JsonPrinter(Slice indent, Slice newline, Slice space) {
    this.indent = indent;
    this.newline = newline;
    this.space = space;
  }

  /**
   * Returns the text of a value.
   *
   * @param reserve is called with the length in bytes before the text is allocated
   * @throws JsonException if it would be longer than {@link JsonNode#MAX_LENGTH}
   */
  public Slice print(JsonNode value, LongConsumer reserve) {
    Slice compact = value.text();
    output = null;
    layOut(compact);
    reserve.accept(length);
    byte[] text = new byte[length];
    output = text;
    layOut(compact);
    return Slice.of(text);
  }

  private void layOut(Slice compact) {
    byte[] text = compact.array();
    Slice token = new Slice();
    length = 0;
    int level = 0;
    byte previous = 0;
    for (int at = compact.offset();
        at < compact.offset() + compact.length();
        at += token.length()) {
      byte first = text[at];
      boolean isFirstInside = PackedJson.nesting(previous) > 0;
      boolean closes = PackedJson.nesting(first) < 0;
      level += (isFirstInside ? 1 : 0) - (closes ? 1 : 0);
      if (previous == ',' || isFirstInside != closes) {
        breakLine(level);
      } else if (previous == ':') {
        append(space);
      }
      append(token.wrap(text, at, first == '"' ? JsonStrings.endOf(text, at) - at : 1));
      previous = first;
    }
  }

  private void breakLine(int level) {
    append(newline);
    for (int i = 0; i < level && !indent.isEmpty(); i++) {
      append(indent);
    }
  }

  private void append(Slice text) {
    if (output != null) {
      text.copyTo(output, length);
    }
    length = JsonNode.checkLength((long) length + text.length());
  }
}
