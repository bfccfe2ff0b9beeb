package io.miniredis.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.StreamCorruptedException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Parses replies of RESP2 and RESP3 into objects, for code that is a client of a server.
 *
 * <p>A reply becomes null, a {@link Long}, an {@link ErrorReply}, a {@link List} of replies, or a
 * {@code byte[]} with the text of any other type. The list of a map has keys and values in turn.
 * Attributes and streamed types are not supported.
 */
public final class ReplyParser {
  /** An error with its code, such as {@code ERR syntax error}. */
  public record ErrorReply(String message) {}

  private ReplyParser() {}

  /**
   * Parses the first reply in an array.
   *
   * @throws IllegalArgumentException if it is malformed or incomplete
   */
  public static @Nullable Object parse(byte[] reply) {
    try {
      return read(new ByteArrayInputStream(reply));
    } catch (IOException e) {
      throw new IllegalArgumentException("invalid reply: " + e.getMessage(), e);
    }
  }

  /**
   * Reads one reply or push message, and no byte beyond it.
   *
   * @throws EOFException if the input ends before the reply does
   * @throws StreamCorruptedException if the input is not RESP
   */
  public static @Nullable Object read(InputStream in) throws IOException {
    int type = next(in);
    byte[] line = line(in);
    return switch (type) {
      case '+', ',', '(', '#' -> line;
      case '-' -> new ErrorReply(new String(line, UTF_8));
      case ':' -> number(line);
      case '_' -> null;
      case '$', '=' -> bulk(in, number(line));
      case '*', '~', '>' -> elements(in, number(line));
      case '%' -> elements(in, 2 * number(line));
      default -> throw new StreamCorruptedException("unknown reply type " + type);
    };
  }

  /** The message of the first error in a parsed reply, at any depth; null if there is none. */
  public static @Nullable String firstError(@Nullable Object reply) {
    if (reply instanceof List<?> elements) {
      for (Object element : elements) {
        String error = firstError(element);
        if (error != null) {
          return error;
        }
      }
    }
    return reply instanceof ErrorReply error ? error.message() : null;
  }

  private static byte @Nullable [] bulk(InputStream in, long length) throws IOException {
    if (length < 0) {
      return null;
    }
    byte[] bytes = in.readNBytes((int) Math.min(length, Integer.MAX_VALUE));
    if (line(in).length > 0) {
      throw new StreamCorruptedException("a string is longer than its length of " + length);
    }
    return bytes;
  }

  private static @Nullable List<@Nullable Object> elements(InputStream in, long count)
      throws IOException {
    if (count < 0) {
      return null;
    }
    List<@Nullable Object> elements = new ArrayList<>();
    while (elements.size() < count) {
      elements.add(read(in));
    }
    return elements;
  }

  private static long number(byte[] line) throws IOException {
    try {
      return Long.parseLong(new String(line, UTF_8));
    } catch (NumberFormatException e) {
      throw new StreamCorruptedException("not a number: " + e.getMessage());
    }
  }

  private static byte[] line(InputStream in) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int c = next(in); c != '\r'; c = next(in)) {
      line.write(c);
    }
    next(in); // the line feed
    return line.toByteArray();
  }

  private static int next(InputStream in) throws IOException {
    int c = in.read();
    if (c < 0) {
      throw new EOFException("closed");
    }
    return c;
  }
}
