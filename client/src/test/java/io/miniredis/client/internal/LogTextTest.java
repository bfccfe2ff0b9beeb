package io.miniredis.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogTextTest {
  @ParameterizedTest
  @ValueSource(strings = {"order-17", "Müller & 株式会社 😀", "DOMAIN\\user", "a \"b\" {}"})
  void ordinaryTextStaysWhole(String text) {
    assertThat(LogText.escape(text.repeat(100))).isEqualTo(text.repeat(100));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 0x1b, 0x7f, 0x85, 0x9b, 0x2028, 0x2029, 0x202e, 0x2066})
  void whatStartsALineOrControlsATerminalIsEscapedOnce(int unsafe) {
    String escaped = LogText.escape("a\r\n" + (char) unsafe);

    assertThat(escaped).isEqualTo("a\\r\\n\\u%04x", unsafe).isEqualTo(LogText.escape(escaped));
  }

  @Test
  void anExceptionIsCopiedOnlyIfOneOfItsMessagesNeedsEscaping() {
    Exception cause = new IllegalStateException("cause");
    Exception thrown = new Exception("outer", cause);
    cause.initCause(thrown);
    assertThat(LogText.escapeMessages(thrown)).isSameAs(thrown);

    cause.addSuppressed(new ArithmeticException("x\nforged"));
    StringWriter trace = new StringWriter();
    LogText.escapeMessages(thrown).printStackTrace(new PrintWriter(trace));

    assertThat(trace.toString())
        .contains("java.lang.IllegalStateException: cause", "ArithmeticException: x\\nforged")
        .contains("at " + getClass().getName());
  }
}
