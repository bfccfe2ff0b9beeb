package io.miniredis.server.queue.command;

import io.miniredis.server.value.bytes.Slice;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the line of a job's error that says what has failed: the exception after the last Python
 * frame, or else the first line that is not blank. A first line that has an exception with its
 * message always wins, since clients put the causes there too.
 *
 * <p>The console's {@code errorLine} in figures.js has the same patterns.
 */
final class ErrorText {
  /** A class name in camel case, unlike a log level or a word of a sentence, and a message. */
  private static final Pattern EXCEPTION =
      Pattern.compile("\\s*+(?:[\\w.$]{1,200}[A-Z][a-z][\\w$]{0,99}|Exception): +\\S");

  /** A Python frame, or the rule above a member of an exception group, which may have no frame. */
  private static final Pattern FRAME = Pattern.compile("\n(?:(?: +\\| )?  File \"| +[+-]+ \\d+ -)");

  /** The start of a line that is not indented, apart from the margin of an exception group. */
  private static final Pattern UNINDENTED = Pattern.compile("\n(?: +\\| )?(?=\\S)");

  /** A line. If it ends with a colon, the message is on the next one, unless a trace is. */
  private static final Pattern LINE =
      Pattern.compile(
          "\\s*+([^\r\n]*+)(?:(?<=:|: )[\\s|]++(?!at |File \"|Traceback |\\+)([^\r\n]+))?");

  private static final byte[] GAP = "\n  ...".getBytes(StandardCharsets.ISO_8859_1);
  private static final int MAX_SEARCHED_BYTES = 1 << 20;

  private ErrorText() {}

  /** Returns at most {@code max} bytes of that line. */
  static Slice summary(Slice error, int max) {
    String text = error.toString();
    int frame = EXCEPTION.matcher(text).lookingAt() ? -1 : lastFrame(text);
    Matcher exception = UNINDENTED.matcher(text);
    int start = frame >= 0 && exception.find(frame) ? exception.end() : 0;
    Matcher line = LINE.matcher(text).region(start, text.length());
    String summary = line.lookingAt() ? line.group(1) : "";
    if (line.group(2) != null) {
      summary = summary.stripTrailing() + " " + line.group(2);
    }
    return prefix(Slice.of(summary.getBytes(StandardCharsets.ISO_8859_1)), 0, max);
  }

  /**
   * Cuts an error to at most {@code max} bytes, at a UTF-8 character boundary. A traceback loses
   * frames in its middle, and keeps its last one with the exception.
   */
  static Slice truncate(Slice error, int max) {
    int skipped = Math.max(0, error.length() - MAX_SEARCHED_BYTES);
    int frame = skipped + lastFrame(prefix(error, skipped, MAX_SEARCHED_BYTES).toString());
    if (frame < Math.max(skipped, max / 2) || error.length() <= max) {
      return prefix(error, 0, max);
    }
    Slice head = prefix(error, 0, max / 2 - GAP.length);
    Slice tail = prefix(error, frame, max / 2);
    byte[] kept = new byte[head.length() + GAP.length + tail.length()];
    head.copyTo(kept, 0);
    System.arraycopy(GAP, 0, kept, head.length(), GAP.length);
    tail.copyTo(kept, head.length() + GAP.length);
    return Slice.of(kept);
  }

  private static Slice prefix(Slice text, int from, int max) {
    int end = Math.min(text.length(), from + max);
    for (int i = 0; i < 3 && end < text.length() && (text.byteAt(end) & 0xc0) == 0x80; i++) {
      end--;
    }
    return new Slice().wrap(text.array(), text.offset() + from, end - from);
  }

  /** The index of the line break before the last frame; -1 if there is none. */
  private static int lastFrame(String text) {
    Matcher frame = FRAME.matcher(text);
    int at = text.lastIndexOf('\n');
    while (at >= 0 && !frame.region(at, text.length()).lookingAt()) {
      at = text.lastIndexOf('\n', at - 1);
    }
    return at;
  }
}
