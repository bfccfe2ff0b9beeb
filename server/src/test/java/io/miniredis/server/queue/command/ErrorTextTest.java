package io.miniredis.server.queue.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.miniredis.server.value.bytes.Slice;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The line that stands for an error tells different failures apart. */
class ErrorTextTest {
  private static final String TRACEBACK =
      "Traceback (most recent call last):\n"
          + "  File \"mail.py\", line 7, in send\n    smtp.send(to)\n".repeat(20);
  private static final String GROUP =
      "  + Exception Group "
          + TRACEBACK.replace("\n", "\n  | ")
          + "ExceptionGroup: unhandled errors in a TaskGroup (1 sub-exception)\n"
          + "  +-+---------------- 1 ----------------\n";
  private static final String END_OF_GROUP = "    +------------------------------------\n";

  static Stream<Arguments> errors() {
    return Stream.of(
        arguments(groupOf(TRACEBACK + "KeyError: 'to'"), "KeyError: 'to'"),
        arguments(groupOf("KeyError: 'no frame'"), "KeyError: 'no frame'"),
        arguments(groupOf(TRACEBACK + "Exception: \nfirst"), "Exception: first"),
        arguments(groupOf(TRACEBACK + "Exception: empty:"), "Exception: empty:"),
        arguments("Task failed\n" + TRACEBACK + "OSError: reset\n", "OSError: reset"),
        arguments("ERROR: Task failed\n" + TRACEBACK + "OSError: reset", "OSError: reset"),
        arguments("Task failed\n" + TRACEBACK, "Task failed"),
        arguments(TRACEBACK, "Traceback (most recent call last):"),
        arguments(TRACEBACK + "Exception: \n\n  first\nsecond", "Exception: first"),
        arguments("Exception: \r\nsecond problem", "Exception: second problem"),
        arguments("\n \r\n  timeout\nlater", "timeout"),
        arguments(" \n", ""),
        arguments("ValueError: \n" + TRACEBACK + "ValueError\n", "ValueError"),
        arguments(
            "DoNotRetry: no; caused by OSError: reset\n" + TRACEBACK + "mini_redis.DoNotRetry: no",
            "DoNotRetry: no; caused by OSError: reset"),
        arguments("java.io.IOException: \n\tat A.b(A.java:1)", "java.io.IOException: "),
        arguments(
            "java.io.IOException: exit 1\n" + TRACEBACK + "OSError: x\n\tat A.b(A.java:1)",
            "java.io.IOException: exit 1"));
  }

  @ParameterizedTest(name = "[{index}] {1}")
  @MethodSource("errors")
  void theSummaryNamesTheFailureAlsoAfterATruncation(String text, String summary) {
    Slice error = Slice.of(text.getBytes(UTF_8));
    Slice truncated = ErrorText.truncate(error, 512);

    assertThat(ErrorText.summary(error, 256)).hasToString(summary);
    assertThat(ErrorText.summary(truncated, 256)).hasToString(summary);
    assertThat(truncated.length()).isLessThanOrEqualTo(512);
  }

  private static String groupOf(String member) {
    return GROUP + "    | " + member.replace("\n", "\n    | ") + "\n" + END_OF_GROUP;
  }
}
