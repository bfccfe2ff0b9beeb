package io.miniredis.it.fuzzers;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Jazzer's entry point. Its arguments are the name of a target and that target's directory. */
public final class Fuzzer {

  /** A word, or an element of a list with its separator. */
  private static final Pattern TOKEN = Pattern.compile("[A-Za-z][\\w.-]{2,24}|[,|][\\w .-]{1,12}");

  private static Target target;

  private Fuzzer() {}

  /** Runs each input in a directory once, for the script {@code coverage}. */
  public static void main(String[] arguments) throws IOException {
    try (Target replayed = Target.BY_NAME.get(arguments[0]).get()) {
      for (Path file : Target.files(Path.of(arguments[1]), "")) {
        try {
          replayed.check(Files.readAllBytes(file));
        } catch (Finding finding) {
          System.err.println(file + ": " + finding.getMessage());
        }
      }
    }
  }

  /** Starts the target, and writes its seeds and a dictionary of their words. */
  public static void fuzzerInitialize(String[] arguments) throws IOException {
    target = Target.BY_NAME.get(arguments[0]).get();
    Path directory = Path.of(arguments[1]);
    List<String> seeds = target.seeds();
    for (int i = 0; i < seeds.size(); i++) {
      Files.writeString(directory.resolve("corpus/seed-" + i), seeds.get(i), ISO_8859_1);
    }
    Files.write(
        directory.resolve("dictionary"),
        seeds.stream()
            .flatMap(seed -> TOKEN.matcher(seed).results().map(MatchResult::group))
            .distinct()
            .map(token -> '"' + token + '"')
            .toList());
  }

  public static void fuzzerTestOneInput(byte[] input) throws IOException {
    target.check(input);
  }

  public static void fuzzerTearDown() throws IOException {
    target.close();
  }
}
