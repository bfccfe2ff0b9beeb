package io.miniredis.server.queue.command;

import io.miniredis.server.value.bytes.Slice;
import java.nio.charset.StandardCharsets;

/**
 * Finds the line of a job's error that says what has failed. That is the first line, except in a
 * Python traceback, which names its exception after the last frame.
 */
final class ErrorText {
  private static final byte[] TRACEBACK =
      "Traceback (most recent call last):".getBytes(StandardCharsets.ISO_8859_1);
  private static final String FRAME = "\n  File ";
  private static final byte[] GAP = "\n  ...".getBytes(StandardCharsets.ISO_8859_1);

  private ErrorText() {}

  /** Returns at most {@code max} bytes of that line. */
  static Slice summary(Slice error, int max) {
    int start = exceptionAfter(error, lastFrame(error));
    int end = start;
    while (end < error.length() && end - start < max && !isLineBreak(error.byteAt(end))) {
      end++;
    }
    return new Slice().wrap(error.array(), error.offset() + start, end - start);
  }

  /**
   * Cuts an error to at most {@code max} bytes, at a UTF-8 character boundary. A traceback loses
   * frames in its middle, and keeps its last one with the exception.
   */
  static Slice truncate(Slice error, int max) {
    int frame = lastFrame(error);
    if (frame < max / 2 || error.length() <= max) {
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

  /** The index of the line break before the last frame; -1 unless the error is a traceback. */
  private static int lastFrame(Slice error) {
    if (!prefix(error, 0, TRACEBACK.length).contentEquals(TRACEBACK)) {
      return -1;
    }
    return Math.max(TRACEBACK.length, error.toString().lastIndexOf(FRAME));
  }

  /** The start of the first line after a frame that is not indented; 0 if there is none. */
  private static int exceptionAfter(Slice error, int frame) {
    for (int i = frame; i >= 0 && i + 1 < error.length(); i++) {
      if (error.byteAt(i) == '\n' && (error.byteAt(i + 1) & 0xff) > ' ') {
        return i + 1;
      }
    }
    return 0;
  }

  private static boolean isLineBreak(byte b) {
    return b == '\n' || b == '\r';
  }
}
