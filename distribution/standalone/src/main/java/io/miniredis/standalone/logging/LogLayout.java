package io.miniredis.standalone.logging;

import io.miniredis.server.config.type.LogFormat;
import io.miniredis.server.config.type.LogLevel;
import java.io.IOException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Formats an event as a single line: control characters are escaped, and long texts are cut.
 *
 * <p>The text format is Redis's: {@code pid:role day month year time sign message}, in local time,
 * with the signs {@code . - * #} for debug, verbose, notice and warning. An exception follows on
 * the same line.
 */
final class LogLayout {
  private static final int MAX_CHARACTERS = 4096;
  private static final int MAX_FRAMES = 24;
  private static final String MONTHS = "JanFebMarAprMayJunJulAugSepOctNovDec";

  private final long pid;
  private final ZoneId zone;
  private volatile String timestampFormat = "legacy";
  private volatile boolean hidesUserData;

  LogLayout(long pid, ZoneId zone) {
    this.pid = pid;
    this.zone = zone;
  }

  /** Applies {@code log-timestamp-format}. */
  void timestampFormat(String format) {
    timestampFormat = format;
  }

  /** Applies {@code hide-user-data-from-log}: an unexpected exception may quote any data. */
  void hideUserData(boolean hides) {
    hidesUserData = hides;
  }

  /** Appends an event as a line with its line feed. */
  void append(StringBuilder out, LogEvent event, LogFormat format) {
    if (format == LogFormat.JSON) {
      json(out, event);
    } else {
      text(out, event);
    }
    out.append('\n');
  }

  private void legacyTime(StringBuilder out, LogEvent event) {
    LocalDateTime time = LocalDateTime.ofInstant(Instant.ofEpochMilli(event.millis()), zone);
    int month = (time.getMonthValue() - 1) * 3;
    digits(out, time.getDayOfMonth(), 2);
    out.append(' ').append(MONTHS, month, month + 3).append(' ').append(time.getYear());
    digits(out.append(' '), time.getHour(), 2);
    digits(out.append(':'), time.getMinute(), 2);
    digits(out.append(':'), time.getSecond(), 2);
    digits(out.append('.'), time.getNano() / 1_000_000, 3);
  }

  private void text(StringBuilder out, LogEvent event) {
    out.append(pid).append(":M ");
    switch (timestampFormat) {
      case "milliseconds" -> out.append(event.millis());
      case "iso8601" ->
          DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSxxx", Locale.ROOT)
              .formatTo(Instant.ofEpochMilli(event.millis()).atZone(zone), out);
      default -> legacyTime(out, event);
    }
    out.append(' ').append(sign(event.level())).append(' ');
    escaped(out, event.message(), false);
    if (event.cause() != null) {
      escaped(out.append(" | "), stack(event.cause()), false);
    }
  }

  private void json(StringBuilder out, LogEvent event) {
    out.append("{\"time\":\"").append(Instant.ofEpochMilli(event.millis()));
    out.append("\",\"level\":\"").append(event.level().name().toLowerCase(Locale.ROOT));
    out.append("\",\"pid\":").append(pid).append(",\"role\":\"master\"");
    field(out, "message", event.message());
    field(out, "logger", event.logger());
    field(out, "thread", event.thread());
    if (event.cause() != null) {
      field(out, "stack", stack(event.cause()));
    }
    out.append('}');
  }

  private static void field(StringBuilder out, String name, String value) {
    out.append(",\"").append(name).append("\":\"");
    escaped(out, value, true);
    out.append('"');
  }

  private static char sign(LogLevel level) {
    return switch (level) {
      case DEBUG -> '.';
      case VERBOSE -> '-';
      case NOTICE -> '*';
      case WARNING, NOTHING -> '#';
    };
  }

  private static void digits(StringBuilder out, int number, int width) {
    for (int least = width == 2 ? 10 : 100; least > number && least > 1; least /= 10) {
      out.append('0');
    }
    out.append(number);
  }

  /** Formats an exception and its causes with their innermost frames. */
  private String stack(Throwable thrown) {
    StringBuilder out = new StringBuilder();
    Throwable at = thrown;
    for (int depth = 0; at != null && depth < 8; depth++) {
      boolean hidden = hidesUserData && !(at instanceof IOException);
      out.append(depth == 0 ? "" : " | caused by ").append(hidden ? at.getClass().getName() : at);
      StackTraceElement[] frames = at.getStackTrace();
      for (int i = 0; i < frames.length && i < MAX_FRAMES; i++) {
        out.append(" < ").append(frames[i]);
      }
      at = causeOf(at);
    }
    return out.toString();
  }

  private static @Nullable Throwable causeOf(Throwable thrown) {
    Throwable cause = thrown.getCause();
    return cause == thrown ? null : cause;
  }

  private static void escaped(StringBuilder out, String text, boolean quoted) {
    int length = Math.min(text.length(), MAX_CHARACTERS);
    for (int i = 0; i < length; i++) {
      char c = text.charAt(i);
      switch (c) {
        case '\n' -> out.append("\\n");
        case '\r' -> out.append("\\r");
        case '\t' -> out.append("\\t");
        case '"', '\\' -> out.append(quoted ? "\\" : "").append(c);
        default -> plain(out, c);
      }
    }
    if (length < text.length()) {
      out.append("...");
    }
  }

  private static void plain(StringBuilder out, char c) {
    if (c < ' ' || c == 0x7f || Character.isSurrogate(c) || c == 0x2028 || c == 0x2029) {
      out.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
    } else {
      out.append(c);
    }
  }
}
