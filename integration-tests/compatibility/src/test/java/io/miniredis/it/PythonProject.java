package io.miniredis.it;

import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.Programs;
import io.miniredis.testkit.TestRequirements;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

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
    Launcher.Result pip =
        Launcher.of(python, "-m", "pip", "install", "--quiet", "--target", packages)
            .arguments("--requirement", "requirements.txt")
            .directory(directory)
            .tryRun();
    TestRequirements.that(
        pip.status() == 0, "`pip install` needs pip and its index:\n" + pip.output());
  }

  /** Starts a script of the project; its output is without standard error. */
  public ChildProcess start(String script, String... arguments) {
    return Launcher.of(python, script, arguments)
        .directory(directory)
        .environment(Map.of("PYTHONPATH", packages.toString(), "PYTHONDONTWRITEBYTECODE", "1"))
        .separateErrors()
        .start();
  }
}
