package io.miniredis.it;

import static java.util.stream.Collectors.joining;

import io.miniredis.it.docs.DocPage;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.Programs;
import io.miniredis.testkit.TestRequirements;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The package of {@code client-python} as a user gets it: built as a wheel, and installed.
 *
 * <p>{@code TEST_PYTHONS} lists the interpreters like a {@code PATH}; the default is {@code
 * python3}. Each needs redis-py and pytest, and the last one also mypy, Django, SQLAlchemy and
 * psycopg.
 */
public final class PythonPackage {
  public static final Path SOURCE = DocPage.ROOT.resolve("client-python");

  private static @Nullable Path installed;

  private PythonPackage() {}

  public static List<String> interpreters() {
    return List.of(
        System.getenv().getOrDefault("TEST_PYTHONS", "python3").split(File.pathSeparator, -1));
  }

  /** Runs the last interpreter: see {@link #python(String, Object...)}. */
  public static Launcher newestPython(Object... arguments) {
    return python(interpreters().getLast(), arguments);
  }

  /** Runs an interpreter that has the package, and finds the server's program. */
  public static Launcher python(String interpreter, Object... arguments) {
    Programs.require("python3");
    requireModules(interpreter, "redis", "pytest");
    Path packages = install();
    return Launcher.of(interpreter, arguments)
        .environment(
            Map.of(
                "PYTHONPATH", packages.toString(),
                "PYTHONDONTWRITEBYTECODE", "1",
                "MINI_REDIS_EXECUTABLE", launcher(packages.getParent()).toString()));
  }

  /** Requires that an interpreter has these modules. */
  public static void requireModules(String interpreter, String... modules) {
    String find =
        "import sys, importlib.util as u; sys.exit(not all(map(u.find_spec, sys.argv[1:])))";
    TestRequirements.that(
        Launcher.of(interpreter, "-c", find, modules).tryRun().status() == 0,
        interpreter + " needs " + List.of(modules) + ": install them, or set TEST_PYTHONS");
  }

  /** A program in this directory that stands for {@code bin/mini-redis}, without its training. */
  public static synchronized Path launcher(Path directory) {
    Path script = directory.resolve("mini-redis");
    try {
      if (!Files.exists(script)) {
        String java =
            MiniRedisProcess.quickJava().stream().map(w -> "'" + w + "'").collect(joining(" "));
        Files.writeString(script, "#!/bin/sh\nexec " + java + " \"$@\"\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
      }
      return script;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Each JVM of a test run has a directory of its own. */
  private static synchronized Path install() {
    if (installed == null) {
      try {
        Path target = DocPage.ROOT.resolve("integration-tests/compatibility/target");
        Path directory = Files.createTempDirectory(target, "python");
        Launcher.of(SOURCE.resolve("build-wheel"), directory).run();
        Path packages = directory.resolve("packages");
        try (Stream<Path> wheel = Files.list(directory)) {
          Launcher.of("python3", "-m", "zipfile", "--extract", wheel.toList().getFirst(), packages)
              .run();
        }
        installed = packages;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return installed;
  }
}
