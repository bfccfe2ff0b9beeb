package io.miniredis.standalone.logging;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.config.type.LogFormat;
import io.miniredis.server.config.type.LogLevel;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LogLayoutTest {
  private static final long MILLIS = Instant.parse("2026-03-05T04:06:07.089Z").toEpochMilli();

  private static String line(LogFormat format, LogLevel level, String text, @Nullable Throwable e) {
    StringBuilder out = new StringBuilder();
    new LogLayout(42, ZoneOffset.UTC)
        .append(out, new LogEvent(MILLIS, level, "io.miniredis.X", "main", text, e), format);
    return out.toString();
  }

  @Test
  void theTextFormatEqualsRedis() {
    assertThat(line(LogFormat.TEXT, LogLevel.NOTICE, "Ready", null))
        .isEqualTo("42:M 05 Mar 2026 04:06:07.089 * Ready\n");
    assertThat(line(LogFormat.TEXT, LogLevel.WARNING, "x", null)).contains(".089 # x");
    assertThat(line(LogFormat.TEXT, LogLevel.VERBOSE, "x", null)).contains(".089 - x");
    assertThat(line(LogFormat.TEXT, LogLevel.DEBUG, "x", null)).contains(".089 . x");
  }

  @Test
  void jsonIsOneObjectALine() {
    assertThat(line(LogFormat.JSON, LogLevel.WARNING, "say \"no\" to C:\\temp", null))
        .isEqualTo(
            "{\"time\":\"2026-03-05T04:06:07.089Z\",\"level\":\"warning\",\"pid\":42,"
                + "\"role\":\"master\",\"message\":\"say \\\"no\\\" to C:\\\\temp\","
                + "\"logger\":\"io.miniredis.X\",\"thread\":\"main\"}\n");
  }

  @Test
  void clientInputCannotBreakLines() {
    String evil = "a\r\n42:M 05 Mar 2026 04:06:07.089 * forged\u001b[2J\u2028\ud800";
    for (LogFormat format : LogFormat.values()) {
      assertThat(line(format, LogLevel.NOTICE, evil, null))
          .endsWith("\n")
          .containsOnlyOnce("\n")
          .doesNotContain("\r", "\u001b", "\u2028")
          .contains("a\\r\\n42:M", "\\u001b[2J\\u2028\\ud800");
    }
  }

  @Test
  void exceptionsAreOnTheSameLineWithTheirCauses() {
    Exception thrown = new IllegalStateException("outer", new RuntimeException("in\nner"));

    for (LogFormat format : LogFormat.values()) {
      assertThat(line(format, LogLevel.WARNING, "failed", thrown))
          .containsOnlyOnce("\n")
          .contains("IllegalStateException: outer", "LogLayoutTest", "caused by")
          .contains("in\\nner");
    }
  }

  @Test
  void aLongMessageIsTruncated() {
    assertThat(line(LogFormat.TEXT, LogLevel.NOTICE, "x".repeat(100_000), null))
        .hasSizeLessThan(5000)
        .endsWith("xxx...\n");
  }

  @Test
  void theTimeHasTheFormatOfTheSetting() {
    LogLayout layout = new LogLayout(42, ZoneOffset.ofHours(2));
    StringBuilder out = new StringBuilder();
    for (String format : List.of("iso8601", "milliseconds")) {
      layout.timestampFormat(format);
      layout.append(
          out, new LogEvent(MILLIS, LogLevel.NOTICE, "X", "main", "x", null), LogFormat.TEXT);
    }
    assertThat(out)
        .hasToString("42:M 2026-03-05T06:06:07.089+02:00 * x\n42:M " + MILLIS + " * x\n");
  }

  @Test
  void theMessageOfAnUnexpectedExceptionIsUserData() {
    LogLayout layout = new LogLayout(42, ZoneOffset.UTC);
    layout.hideUserData(true);
    Throwable cause = new NumberFormatException("alice");
    for (LogFormat format : LogFormat.values()) {
      StringBuilder out = new StringBuilder();
      layout.append(out, new LogEvent(MILLIS, LogLevel.WARNING, "X", "main", "x", cause), format);
      assertThat(out).contains("NumberFormatException < ").doesNotContain("alice");
    }
  }
}
