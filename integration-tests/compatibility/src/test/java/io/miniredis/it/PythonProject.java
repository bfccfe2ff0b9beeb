package io.miniredis.it;

import io.miniredis.testkit.Programs;
import io.miniredis.testkit.TestRequirements;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A folder of Python scripts, with their packages in {@code requirements.txt}. */
public final class PythonProject {
  private final Path directory;
  private final Path python;
  private final Path packages;

  private PythonProject(Path directory, Path python, Path packages) {
    this.directory = directory;
    this.python = python;
    this.packages = packages;
  }

  /**
   * Installs the packages of a project below {@code target}, once. Skips the test if python3 or pip
   * is missing, or the packages are not available.
   */
  public static PythonProject of(Path directory) {
    Path python = Programs.require("python3");
    Path root = Path.of(System.getProperty("mini-redis.root", "."));
    Path packages = root.resolve("integration-tests/compatibility/target/python").toAbsolutePath();
    if (!Files.exists(packages)) {
      install(directory, python, packages);
    }
    return new PythonProject(directory, python, packages);
  }

  private static void install(Path directory, Path python, Path packages) {
    List<String> pip = List.of(python.toString(), "-m", "pip", "install", "--quiet");
    List<String> command = new ArrayList<>(pip);
    command.addAll(List.of("--target", packages.toString(), "--requirement", "requirements.txt"));
    try {
      Process process =
          new ProcessBuilder(command)
              .directory(directory.toFile())
              .redirectErrorStream(true)
              .start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      TestRequirements.that(
          process.waitFor() == 0,
          "`" + String.join(" ", command) + "` needs pip and its index:\n" + output);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** Starts a script of the project; its standard error goes to that of the test. */
  public Process start(String script, String... arguments) {
    List<String> command = new ArrayList<>(List.of(python.toString(), script));
    command.addAll(Arrays.asList(arguments));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    builder.environment().put("PYTHONPATH", packages.toString());
    builder.environment().put("PYTHONDONTWRITEBYTECODE", "1");
    try {
      return builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
