package io.miniredis.async;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.Programs;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs random programs of sleeps, queues, locks, events, timeouts and cancellations here and in
 * CPython. Both must do the same steps in the same order at the same times. Needs python3 3.11 or
 * newer.
 */
@Tag("external")
class CpythonComparisonTest {
  private static final int PROGRAMS = 300;
  private static final List<String> OPERATIONS =
      List.of(
          "sleep",
          "sleep",
          "put",
          "put",
          "get",
          "getwithin",
          "lock",
          "lockwithin",
          "semaphore",
          "set",
          "clear",
          "wait",
          "cancel",
          "cancel",
          "await",
          "shield",
          "gather",
          "first",
          "completed",
          "nested");

  /** Operations that exist, or behave as here, only in CPython 3.13 or newer. */
  private static final List<String> NEWER =
      List.of(
          "group",
          "group",
          "condition",
          "condition",
          "notify",
          "barrier",
          "barrier",
          "reset",
          "shutdown",
          "join",
          "done",
          "waitfor",
          "waitfortask",
          "uncancel");

  @TempDir Path folder;

  @Test
  void randomProgramsTakeTheSameTurnsAsInCpython() throws Exception {
    long seed = Long.getLong("seed", 1);
    Random random = new Random(seed);
    Path python = Programs.requireVersion("python3", "3.11");
    List<String> operations = new ArrayList<>(OPERATIONS);
    if (Programs.compareVersions(Programs.version(python), "3.13") >= 0) {
      operations.addAll(NEWER);
    }
    List<List<String>> programs = new ArrayList<>();
    for (int i = 0; i < PROGRAMS; i++) {
      programs.add(program(random, operations));
    }
    List<String> theirs = inPython(programs);
    for (int i = 0; i < PROGRAMS; i++) {
      List<String> program = programs.get(i);
      assertThat(RandomProgram.run(program))
          .as("program %d of seed %d:%n%s%n", i, seed, String.join("\n", program))
          .isEqualTo(theirs.get(i));
    }
  }

  private static List<String> program(Random random, List<String> operations) {
    List<String> tasks = new ArrayList<>();
    for (int t = 2 + random.nextInt(4); t > 0; t--) {
      StringBuilder line = new StringBuilder();
      line.append(random.nextInt(3) == 0 ? 1 + random.nextInt(2) : 0);
      for (int op = 1 + random.nextInt(7); op > 0; op--) {
        String name = operations.get(random.nextInt(operations.size()));
        int first =
            name.matches(
                    "sleep|semaphore|gather|first|completed|nested|cancel|await|group|uncancel|waitfortask")
                ? random.nextInt(4)
                : random.nextInt(2);
        line.append(' ').append(name).append(',').append(first);
        line.append(',').append(random.nextInt(4));
      }
      tasks.add(line.toString());
    }
    return tasks;
  }

  private List<String> inPython(List<List<String>> programs) throws Exception {
    Path script = folder.resolve("programs.py");
    try (InputStream source = CpythonComparisonTest.class.getResourceAsStream("programs.py")) {
      Files.copy(source, script);
    }

    StringBuilder text = new StringBuilder();
    programs.forEach(p -> text.append(String.join("\n", p)).append("\n.\n"));
    String all = Launcher.of("python3", script).input(text.toString()).separateErrors().run();
    return List.of(all.split("(?m)^\\.\\n"));
  }
}
