package io.miniredis.client.internal;

import io.miniredis.client.NoSuchJobException;
import io.miniredis.client.NoSuchQueueException;
import io.miniredis.client.NotLeasedException;
import io.miniredis.client.QueueCommandException;
import io.miniredis.client.QueueConnectionException;
import io.miniredis.client.QueueException;
import io.miniredis.client.QueueFullException;
import io.miniredis.client.QueueShutDownException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Converts the replies that {@code ReplyOutput} collected. */
public final class Replies {
  /** The error code for a batch that exceeds a limit, so that waiting cannot help it. */
  public static final String BATCH_TOO_LARGE = "BATCHTOOLARGE";

  private Replies() {}

  public static String text(@Nullable Object reply) {
    if (reply instanceof byte[] bytes) {
      return new String(bytes, StandardCharsets.UTF_8);
    }
    if (reply == null) {
      throw unexpected("text", "nil");
    }
    return reply.toString();
  }

  public static byte[] bytes(@Nullable Object reply) {
    if (reply instanceof byte[] bytes) {
      return bytes;
    }
    throw unexpected("bytes", String.valueOf(reply));
  }

  public static byte[] copy(ByteBuffer bytes) {
    byte[] copy = new byte[bytes.remaining()];
    bytes.get(copy);
    return copy;
  }

  public static long number(@Nullable Object reply) {
    if (reply instanceof Long number) {
      return number;
    }
    return Long.parseLong(text(reply));
  }

  @SuppressWarnings("unchecked") // ReplyOutput creates no other lists
  public static List<@Nullable Object> list(@Nullable Object reply) {
    if (reply instanceof List<?> list) {
      return (List<@Nullable Object>) list;
    }
    throw unexpected("a list", String.valueOf(reply));
  }

  public static List<String> texts(@Nullable Object reply) {
    List<String> texts = new ArrayList<>();
    for (Object element : list(reply)) {
      texts.add(text(element));
    }
    return texts;
  }

  /** Returns the jobs of a Q.GET reply; an empty list for nil. */
  @SuppressWarnings("unchecked") // from JobsOutput
  public static List<RawJob> jobs(@Nullable Object reply) {
    return reply == null ? List.of() : (List<RawJob>) reply;
  }

  /** Returns the exception for an error reply. */
  public static QueueException error(String reply) {
    String message = withoutArguments(reply);
    return switch (code(message)) {
      case "QUEUEFULL", BATCH_TOO_LARGE -> new QueueFullException(message);
      case "QUEUESHUTDOWN" -> new QueueShutDownException(message);

      case "NORESULT", "NOJOB" -> new NoSuchJobException(message);
      case "NOQUEUE" -> new NoSuchQueueException(message);
      case "NOTLEASED" -> new NotLeasedException(message, named(message));
      default -> new QueueCommandException(message);
    };
  }

  /** Whether a put was refused for lack of room, so that waiting can help it. */
  public static boolean isFull(@Nullable Throwable problem) {
    return code(refusal(problem)).equals("QUEUEFULL");
  }

  /** Whether GROUPSIZE has refused a put: its group is full, or its batch is too large. */
  public static boolean isGroupLimit(@Nullable Throwable problem) {
    String refusal = refusal(problem);
    return refusal.startsWith(StableErrors.GROUP_FULL)
        || refusal.startsWith(StableErrors.BATCH_EXCEEDS_GROUP);
  }

  private static String refusal(@Nullable Throwable problem) {
    return problem != null && Futures.cause(problem) instanceof QueueFullException full
        ? String.valueOf(full.getMessage())
        : "";
  }

  /** Removes what the error for an unknown command quotes, such as a payload or a password. */
  public static String withoutArguments(String error) {
    int arguments = error.indexOf(", with args beginning with");
    return arguments < 0 ? error : error.substring(0, arguments);
  }

  /** Returns the first word of an error reply. */
  public static String code(String message) {
    int end = message.indexOf(' ');
    return end < 0 ? message : message.substring(0, end);
  }

  public static QueueConnectionException timedOut(String message) {
    return new QueueConnectionException(message, new TimeoutException());
  }

  /** Whether a command has failed with this error code. */
  public static boolean hasCode(Throwable problem, String code) {
    return Futures.cause(problem) instanceof QueueCommandException refused
        && refused.code().equals(code);
  }

  /** Returns the exception of a failed future as a {@link QueueException}. */
  public static QueueException asQueueException(Throwable problem) {
    Throwable cause = Futures.cause(problem);
    return cause instanceof QueueException known
        ? known
        : new QueueException(cause.toString(), cause);
  }

  /** Returns the IDs at the end of an error: {@code NOTLEASED there is no such lease: 17 18}. */
  private static List<String> named(String message) {
    int colon = message.indexOf(": ");
    return colon < 0 ? List.of() : List.of(message.substring(colon + 2).split(" "));
  }

  private static QueueException unexpected(String wanted, String was) {
    return new QueueException("expected a reply of type " + wanted + ", was " + was);
  }
}
