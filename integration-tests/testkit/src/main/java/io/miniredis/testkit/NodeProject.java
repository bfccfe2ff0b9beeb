package io.miniredis.testkit;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;

/**
 * A project of Node.js, copied below {@code target} and installed with {@code npm ci}. The packages
 * of its lock file are downloaded once.
 */
public final class NodeProject {

  /** The oldest version of Node.js that the project supports. */
  public static final String NODE_VERSION = "26";

  private final Path directory;
  private final Path node;

  private NodeProject(Path directory, Path node) {
    this.directory = directory;
    this.node = node;
  }

  /** Like {@link #of(Path)}, with the name of a folder in {@code src/test/node}. */
  public static NodeProject of(String name) {
    Path root = Path.of(System.getProperty("mini-redis.root", "."));
    return of(root.resolve("integration-tests/compatibility/src/test/node").resolve(name));
  }

  /**
   * Installs a project. Skips the test if node or npm is missing or too old, or the packages are
   * not available.
   *
   * @param source the folder with {@code package-lock.json}
   */
  public static NodeProject of(Path source) {
    Path node = Programs.requireVersion("node", NODE_VERSION);
    Path npm = Programs.require("npm");
    Path module =
        Path.of(System.getProperty("mini-redis.root", "."), "integration-tests/compatibility");
    Path directory = module.resolve("target").resolve("node").resolve(source.getFileName());
    try {
      prepare(source, Files.createDirectories(directory), npm);
      return new NodeProject(directory, node);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The installed packages, as {@code NODE_PATH} for a script outside of the project. */
  public Path packages() {
    return directory.resolve("node_modules");
  }

  /** Runs a script of the project until it ends. */
  public Launcher.Result run(String script, String... arguments) {
    return Launcher.of(node, script, arguments).directory(directory).tryRun();
  }

  /** Starts a script of the project; its output is without standard error. */
  public ChildProcess start(String script, String... arguments) {
    return Launcher.of(node, script, arguments).directory(directory).separateErrors().start();
  }

  /** The JVMs of a test run share the directory, so they prepare it one after the other. */
  private static synchronized void prepare(Path source, Path directory, Path npm)
      throws IOException {
    try (FileChannel channel = FileChannel.open(directory.resolve("install.lock"), CREATE, WRITE);
        FileLock unused = channel.lock()) {
      copy(source, directory);
      install(directory, npm);
    }
  }

  /** Leaves equal files alone, since another JVM may be running them. */
  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.list(from)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path copy = to.resolve(file.getFileName());
        if (!Files.exists(copy) || Files.mismatch(file, copy) >= 0) {
          Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
        }
      }
    }
  }

  private static void install(Path directory, Path npm) throws IOException {
    Path lock = directory.resolve("package-lock.json");
    Path installed = directory.resolve("node_modules").resolve("installed-lock.json");
    if (Files.exists(installed) && Files.mismatch(lock, installed) < 0) {
      return;
    }
    Launcher.Result outcome =
        Launcher.of(npm, "ci", "--ignore-scripts", "--omit=optional", "--no-audit", "--no-fund")
            .directory(directory)
            .tryRun();
    TestRequirements.that(
        outcome.status() == 0,
        "`npm ci` of " + directory.getFileName() + " needs npm's registry:\n" + outcome.output());
    Files.copy(lock, installed, StandardCopyOption.REPLACE_EXISTING);
  }
}
