package io.miniredis.client.internal;

import io.miniredis.client.DoNotRetryException;
import io.miniredis.client.RetryLaterException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Examines the causes of a failure, and describes it as the error of a job: one line with its
 * causes, then a bounded stack trace.
 */
public final class ErrorText {
  private static final int MAX_SUMMARY_LENGTH = 1000;
  private static final int MAX_TRACE_LENGTH = 3000;
  private static final int MAX_PARTS = 5;

  private ErrorText() {}

  /**
   * Returns the summary and the stack traces. The causes share the length limit equally, and a long
   * chain keeps only its first exceptions and its root cause.
   */
  public static String of(Throwable failure) {
    List<Throwable> parts = parts(failure);
    StringBuilder text = new StringBuilder(summary(failure));
    for (Throwable each : parts) {
      int end = text.length() + MAX_TRACE_LENGTH / parts.size();
      if (each != failure) {
        text.append("\nCaused by: ")
            .append(each instanceof LogText.SanitizedException ? each : each.getClass().getName());
      }
      StackTraceElement[] frames = each.getStackTrace();
      for (int i = 0; i < frames.length; i++) {
        String line = "\n\tat " + frames[i];
        if (text.length() + line.length() > end) {
          text.append("\n\t... ").append(frames.length - i).append(" more");
          break;
        }
        text.append(line);
      }
    }
    return text.toString();
  }

  /** Returns the exception and its causes in one line. */
  public static String summary(Throwable failure) {
    List<Throwable> parts = parts(failure);
    StringBuilder text = new StringBuilder();
    for (Throwable each : parts) {
      String part = each.toString();
      text.append(text.isEmpty() ? "" : "; caused by ")
          .append(part, 0, Math.min(part.length(), MAX_SUMMARY_LENGTH / parts.size()));
    }
    return LogText.escape(text.toString().replace('\n', ' ').replace('\r', ' '));
  }

  private static List<Throwable> parts(Throwable failure) {
    List<Throwable> chain = chain(failure);
    if (chain.size() > MAX_PARTS) {
      chain.subList(MAX_PARTS - 1, chain.size() - 1).clear();
    }
    return chain;
  }

  /** Returns the outermost exception of a type among a failure and its causes, or null. */
  public static <E extends Throwable> @Nullable E find(Throwable failure, Class<E> type) {
    return chain(failure).stream()
        .filter(type::isInstance)
        .map(type::cast)
        .findFirst()
        .orElse(null);
  }

  /**
   * Returns the outermost cause that overrides the retry policy: {@link DoNotRetryException},
   * {@link RetryLaterException} or the server's OOM error. Null if there is none.
   */
  public static @Nullable Throwable verdict(Throwable failure) {
    for (Throwable each : chain(failure)) {
      if (each instanceof DoNotRetryException
          || each instanceof RetryLaterException
          || Replies.hasCode(each, "OOM")) {
        return each;
      }
    }
    return null;
  }

  /** Returns a failure and its causes. */
  public static List<Throwable> chain(Throwable failure) {
    List<Throwable> chain = new ArrayList<>();
    for (Throwable each = failure; each != null && !chain.contains(each); each = each.getCause()) {
      chain.add(each);
    }
    return chain;
  }
}
