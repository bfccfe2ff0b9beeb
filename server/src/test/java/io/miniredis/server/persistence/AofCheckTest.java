package io.miniredis.server.persistence;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.wiring.AllCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The results and the lines are those of redis-check-aof 8.8. */
class AofCheckTest {
  private static final String SET = "*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\n1\r\n";
  private static final String SNAPSHOT = "REDIS0010\u00ff" + "\0".repeat(8);

  @TempDir Path directory;
  private final List<String> lines = new ArrayList<>();

  /** Writes a file: S is a command, U an unknown one, R a snapshot, a digit a timestamp. */
  private Path file(String name, String parts) throws IOException {
    String text =
        parts
            .replaceAll("[0-9]", "#t$0\r\n")
            .replace("U", "*1\r\n$2\r\nzz\r\n")
            .replace("S", SET)
            .replace("R", SNAPSHOT)
            .replace("#t", "#TS:");
    return Files.writeString(directory.resolve(name), text, ISO_8859_1);
  }

  private boolean run(String option, Path file) {
    return run(option, file, null);
  }

  private boolean run(String option, Path file, @Nullable CommandTable commands) {
    AofCheck.Task task =
        switch (option) {
          case "check" -> AofCheck.Task.check();
          case "yes", "no" -> AofCheck.Task.fix();
          default -> AofCheck.Task.truncate(Long.parseLong(option));
        };
    return new AofCheck(task, commands, lines::add, prompt -> option.equals("yes")).check(file);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''   | check | true  | ''   | is empty
          S    | yes   | true  | S    | size=27, ok_up_to=27, ok_up_to_line=8, diff=0
          SU   | yes   | true  | SU   | is valid
          S*   | check | false | S*   | is not valid. Use the --fix option to try fixing it.
          S*   | no    | false | S*   | Aborting...
          S*   | yes   | true  | S    | from 28 bytes, with 1 bytes, to 27 bytes
          SxS  | yes   | true  | S    | Successfully truncated AOF
          RS*  | yes   | true  | RS   | RDB preamble is OK, proceeding with AOF tail...
          2S4S | 1     | false | 2S4S | has nothing before timestamp 1, aborting...
          2S4S | 3     | true  | 2S   | to timestamp 3
          2S4S | 4     | true  | 2S4S | Truncate nothing in AOF
          """)
  void oneFile(String before, String option, boolean succeeds, String after, String line)
      throws IOException {
    Path file = file("x.aof", before);
    assertThat(run(option, file)).isEqualTo(succeeds);
    assertThat(file).hasSameBinaryContentAs(file("expected", after));
    assertThat(String.join("\n", lines)).contains(line);
  }

  @Test
  void withTheCommandsOfAServerItCountsThemAndRemovesAnUnknownOne() throws IOException {
    Path file = file("x.aof", "SSU");

    assertThat(run("check", file, AllCommands.table())).isFalse();
    assertThat(lines).contains("  SET: 2").anyMatch(line -> line.contains("error at byte 54"));

    assertThat(run("yes", file, AllCommands.table())).isTrue();
    assertThat(file).hasSameBinaryContentAs(file("expected", "SS"));
    assertThat(directory.resolve("x.aof.tail.1")).hasSameBinaryContentAs(file("tail", "U"));
  }

  @Test
  void onlyRedisCheckAofTruncatesIfTheTailCannotBeKept() throws IOException {
    Path file = file("x".repeat(255), "S*"); // no file system allows the longer name of the tail

    assertThat(run("yes", file, AllCommands.table())).isFalse();
    assertThat(lines).last().asString().contains("was not truncated");
    assertThat(file).hasSize(SET.length() + 1);

    assertThat(run("yes", file)).isTrue();
    assertThat(file).hasSize(SET.length());
  }

  @Test
  void onlyTheLastFileOfAManifestIsTruncatedToATimestamp() throws IOException {
    Path manifest =
        Files.writeString(
            directory.resolve("list"), "file one seq 1 type i\nfile two seq 2 type i\n");
    Path one = file("one", "1S3S");
    Path two = file("two", "3S5S");

    assertThat(run("2", manifest)).isFalse();
    assertThat(lines).anyMatch(line -> line.contains("it is not the last file"));
    assertThat(run("4", manifest)).isTrue();
    assertThat(one).hasSameBinaryContentAs(file("expected", "1S3S"));
    assertThat(two).hasSameBinaryContentAs(file("expected", "3S"));
  }

  @Test
  void missingFilesInvalidManifestsAndDamagedSnapshotsFail() throws IOException {
    assertThat(run("check", directory.resolve("none.aof"))).isFalse();
    assertThat(run("check", file("x.manifest", "what"))).isFalse();
    assertThat(run("check", directory)).isFalse();
    assertThat(run("check", Files.writeString(directory.resolve("x.aof"), "REDIS0010\0")))
        .isFalse();
  }

  @Test
  void onlyTheLastFileOfAManifestIsRepairedAndEachTailIsKept() throws IOException {
    Path manifest =
        Files.writeString(
            directory.resolve("list"),
            "file b.rdb seq 1 type b\nfile one seq 1 type i\nfile two seq 2 type i\n");
    file("b.rdb", "R");
    file("one", "S*");
    file("two", "S");
    assertThat(run("yes", manifest)).isFalse();
    assertThat(lines).endsWith("Failed to truncate AOF one because it is not the last file");

    file("one", "S");
    for (String damage : List.of("first", "second")) {
      file("two", "S" + damage);
      assertThat(run("yes", manifest)).isTrue();
      assertThat(lines).endsWith("All AOF files and manifest are valid");
    }
    assertThat(directory.resolve("two")).hasSize(SET.length());
    assertThat(directory.resolve("two.tail.1")).content(ISO_8859_1).isEqualTo("first");
    assertThat(directory.resolve("two.tail.2")).content(ISO_8859_1).isEqualTo("second");
  }
}
