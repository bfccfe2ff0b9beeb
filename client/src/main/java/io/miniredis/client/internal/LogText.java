package io.miniredis.client.internal;

import java.util.Collections;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Makes text that a producer controls, such as a job's ID, safe for logs and exception messages: it
 * can neither start a line nor control a terminal.
 */
public final class LogText {
  private LogText() {}

  /**
   * Escapes control characters, line separators and bidirectional overrides, as in a Java string.
   * All other characters stay, including backslashes. So an ordinary ID can be searched for, and
   * escaping twice changes nothing.
   */
  public static String escape(String text) {
    int first = 0;
    while (first < text.length() && !isUnsafe(text.charAt(first))) {
      first++;
    }
    if (first == text.length()) {
      return text;
    }
    StringBuilder escaped = new StringBuilder().append(text, 0, first);
    for (int i = first; i < text.length(); i++) {
      char c = text.charAt(i);
      switch (c) {
        case '\n' -> escaped.append("\\n");
        case '\r' -> escaped.append("\\r");
        case '\t' -> escaped.append("\\t");
        default -> escaped.append(isUnsafe(c) ? "\\u" + HexFormat.of().toHexDigits(c) : c);
      }
    }
    return escaped.toString();
  }

  private static boolean isUnsafe(char c) {
    return Character.isISOControl(c)
        || (c >= 0x2028 && c <= 0x202e) // line and paragraph separators, embeddings and overrides
        || (c >= 0x2066 && c <= 0x2069); // isolates
  }

  /**
   * Returns an exception to log with its stack trace: itself, or an escaped copy if any message in
   * it needs that. The application's exceptions often quote a part of the job.
   */
  public static @Nullable Throwable escapeMessages(@Nullable Throwable thrown) {
    return thrown == null || isSafe(thrown, identitySet())
        ? thrown
        : withMessages(thrown, each -> escape(each.toString()));
  }

  private static boolean isSafe(@Nullable Throwable thrown, Set<Throwable> seen) {
    if (thrown == null || !seen.add(thrown)) {
      return true;
    }
    for (Throwable suppressed : thrown.getSuppressed()) {
      if (!isSafe(suppressed, seen)) {
        return false;
      }
    }
    String text = thrown.toString();
    return text.equals(escape(text)) && isSafe(thrown.getCause(), seen);
  }

  /** Copies an exception, its causes and its suppressed ones, with other messages. */
  public static Throwable withMessages(Throwable thrown, Function<Throwable, String> message) {
    return copy(thrown, message, identitySet());
  }

  private static Throwable copy(
      Throwable thrown, Function<Throwable, String> message, Set<Throwable> seen) {
    seen.add(thrown);
    Throwable cause = thrown.getCause();
    Throwable copy =
        new SanitizedException(
            message.apply(thrown),
            cause == null || seen.contains(cause) ? null : copy(cause, message, seen));
    copy.setStackTrace(thrown.getStackTrace());
    for (Throwable suppressed : thrown.getSuppressed()) {
      if (!seen.contains(suppressed)) {
        copy.addSuppressed(copy(suppressed, message, seen));
      }
    }
    return copy;
  }

  private static Set<Throwable> identitySet() {
    return Collections.newSetFromMap(new IdentityHashMap<>());
  }

  /** Stands for another exception, whose class its message names. */
  @SuppressWarnings("OverrideThrowableToString") // a stack trace should look like the original's
  static final class SanitizedException extends Exception {
    private static final long serialVersionUID = 1;

    private SanitizedException(String message, @Nullable Throwable cause) {
      super(message, cause);
    }

    @Override
    public String toString() {
      return String.valueOf(getMessage());
    }
  }
}
