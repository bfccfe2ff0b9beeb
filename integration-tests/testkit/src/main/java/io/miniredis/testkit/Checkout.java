package io.miniredis.testkit;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A built version of the repository: the working tree, or a commit of its history. {@code
 * integration-tests/released/build} builds a commit once, and says which of its files are kept.
 *
 * @param name for messages
 */
public record Checkout(String name, Path root) {
  private static final String SCRIPT = "integration-tests/released/build";

  /** The version that an upgrade starts from: the released commit, or {@code -Dupgrade.from}. */
  public static Checkout released() {
    String commit = System.getProperty("upgrade.from");
    return commit == null ? build("the released commit", List.of()) : of(commit);
  }

  /** The version that an upgrade leads to: the working tree, or {@code -Dupgrade.to}. */
  public static Checkout candidate() {
    String commit = System.getProperty("upgrade.to");
    return commit == null ? new Checkout("the working tree", workingTree()) : of(commit);
  }

  private static Checkout of(String commit) {
    return build("the commit " + commit, List.of(commit));
  }

  private static Checkout build(String name, List<String> arguments) {
    Programs.require("git");
    Programs.require("mvn");
    TestRequirements.that(
        Files.exists(workingTree().resolve(".git")),
        "the tests against the released commit need a Git clone, with its history");
    List<String> lines =
        Launcher.of(workingTree().resolve(SCRIPT), arguments)
            .environment(Map.of("JAVA_TOOL_OPTIONS", Launcher.usersSystemProperties()))
            .timeout(Duration.ofMinutes(15))
            .run()
            .lines()
            .toList();
    return new Checkout(name, Path.of(lines.get(lines.size() - 1)));
  }

  private static Path workingTree() {
    return Stream.iterate(Path.of("").toAbsolutePath(), path -> path != null, Path::getParent)
        .filter(directory -> Files.exists(directory.resolve(SCRIPT)))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("run this test inside the repository"));
  }

  /** The standalone server. */
  public Path jar() {
    return root.resolve("distribution/standalone/target/mini-redis.jar");
  }

  @Override
  public String toString() {
    return name;
  }
}
