package io.miniredis.examples;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;

/** Captures the output of an example. */
final class Output {
  private static final int TIMED_RUNS = 5;

  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);

  PrintStream stream() {
    return out;
  }

  List<String> lines() {
    return bytes.toString(StandardCharsets.UTF_8).lines().toList();
  }

  /** Returns the output lines of {@code example}. */
  static List<String> of(Example example, String... arguments) throws Exception {
    Output output = new Output();
    example.run(output.stream(), Arguments.of(arguments));
    return output.lines();
  }

  /**
   * Checks lines that depend on real time. A stall of the machine reorders them, so the example may
   * run a few times; the last failure is thrown.
   */
  static void checkTimed(Consumer<List<String>> check, Example example, String... arguments)
      throws Exception {
    for (int run = 1; ; run++) {
      List<String> lines = of(example, arguments);
      try {
        check.accept(lines);
        return;
      } catch (AssertionError failure) {
        if (run == TIMED_RUNS) {
          throw failure;
        }
      }
    }
  }

  /** Returns the seconds in the line that begins with {@code label}. */
  static double seconds(List<String> lines, String label) {
    for (String line : lines) {
      if (line.startsWith(label)) {
        return Double.parseDouble(line.substring(label.length()).replace("s", "").strip());
      }
    }
    throw new AssertionError("no line begins with " + label + " in " + lines);
  }
}
