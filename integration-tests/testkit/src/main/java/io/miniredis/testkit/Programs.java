package io.miniredis.testkit;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the programs that tests need, as {@linkplain TestRequirements requirements}. */
public final class Programs {
  private static final Pattern VERSION = Pattern.compile("\\d+(\\.\\d+)+");

  private Programs() {}

  /** Returns a program on the PATH, if there is one. */
  public static Optional<Path> find(String name) {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
        .filter(directory -> !directory.isEmpty())
        .map(directory -> Path.of(directory, name))
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .findFirst();
  }

  /** Returns a program on the PATH. */
  public static Path require(String name) {
    Optional<Path> found = find(name);
    TestRequirements.that(found.isPresent(), "no " + name + " on the PATH: install it");
    return found.orElseThrow();
  }

  /** Returns a program on the PATH whose version is at least {@code oldest}, such as "3.11". */
  public static Path requireVersion(String name, String oldest) {
    Path program = require(name);
    String version = version(program);
    TestRequirements.that(
        compareVersions(version, oldest) >= 0,
        program + " has version " + version + ": install " + oldest + " or newer");
    return program;
  }

  /** Returns the first version number that {@code program --version} prints; "0" if none. */
  public static String version(Path program) {
    Matcher version = VERSION.matcher(Launcher.of(program, "--version").tryRun().output());
    return version.find() ? version.group() : "0";
  }

  /** Compares versions up to the length of the shorter one: 7.0.15 equals 7.0. */
  public static int compareVersions(String a, String b) {
    int[] left = numbers(a);
    int[] right = numbers(b);
    int length = Math.min(left.length, right.length);
    return Arrays.compare(left, 0, length, right, 0, length);
  }

  private static int[] numbers(String version) {
    return Stream.of(version.split("\\.", -1)).mapToInt(Integer::parseInt).toArray();
  }
}
