package io.miniredis.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miniredis.protocol.ReplyParser;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The server's reply to {@link MiniRedis#execute}: nil, a text, a number or a list of replies. */
public final class Reply {
  private final @Nullable Object value; // a byte[], a Long or a list of replies

  private Reply(@Nullable Object value) {
    this.value = value;
  }

  /** Whether the reply is nil: the key does not exist, for example, or the command had no reply. */
  public boolean isNil() {
    return value == null;
  }

  /**
   * The reply as text; a number's digits; null if it is nil.
   *
   * @throws IllegalStateException if it is a list
   */
  public @Nullable String text() {
    byte[] bytes = bytes();
    return bytes == null ? null : new String(bytes, UTF_8);
  }

  /**
   * The reply's bytes; a number's digits; null if it is nil.
   *
   * @throws IllegalStateException if it is a list
   */
  public byte @Nullable [] bytes() {
    if (value instanceof List) {
      throw typeMismatch("text");
    }
    return value == null
        ? null
        : value instanceof byte[] bytes ? bytes.clone() : value.toString().getBytes(UTF_8);
  }

  /**
   * The reply as a number. A text of digits counts as one: GET returns a counter so.
   *
   * @throws IllegalStateException if it is not a number
   */
  public long number() {
    if (value instanceof Long number) {
      return number;
    }
    try {
      return Long.parseLong(value instanceof byte[] bytes ? new String(bytes, UTF_8) : "");
    } catch (NumberFormatException e) {
      throw typeMismatch("number");
    }
  }

  /**
   * The elements of a list.
   *
   * @throws IllegalStateException if it is not a list
   */
  public List<Reply> list() {
    if (value instanceof List<?> replies) {
      return replies.stream().map(Reply.class::cast).toList();
    }
    throw typeMismatch("list");
  }

  /**
   * The elements of a list of texts, for example alternating fields and values.
   *
   * @throws IllegalStateException if it is not a list, or contains lists
   */
  public List<@Nullable String> texts() {
    List<@Nullable String> texts = new ArrayList<>();
    for (Reply each : list()) {
      texts.add(each.text());
    }
    return texts;
  }

  private IllegalStateException typeMismatch(String kind) {
    return new IllegalStateException("the reply is not a " + kind + ", but " + this);
  }

  /** Equal replies have the same kind and content: the number 1 is not the text "1". */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Reply reply && Objects.deepEquals(value, reply.value);
  }

  @Override
  public int hashCode() {
    return value instanceof byte[] bytes ? Arrays.hashCode(bytes) : Objects.hashCode(value);
  }

  @Override
  public String toString() {
    return value instanceof byte[] bytes
        ? '"' + new String(bytes, UTF_8) + '"'
        : value == null ? "nil" : value.toString();
  }

  /**
   * Wraps a result of {@link ReplyParser}.
   *
   * @throws CommandException if the reply is or contains an error
   */
  static Reply of(@Nullable Object parsed) {
    if (parsed instanceof ReplyParser.ErrorReply error) {
      throw new CommandException(error.message());
    }
    return new Reply(
        parsed instanceof List<?> elements ? elements.stream().map(Reply::of).toList() : parsed);
  }
}
