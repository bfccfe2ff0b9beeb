package io.miniredis.it;

import io.miniredis.it.docs.DocPage;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.NodeProject;
import io.miniredis.testkit.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The package of {@code distribution/npm} as a user gets it, beside Jest, Vitest and ioredis. */
public final class NodePackage {
  private NodePackage() {}

  public static void install(Path project) throws IOException {
    Path runners = NodeProject.of("test-runners").packages().toAbsolutePath();
    Path modules = project.resolve("node_modules");
    Launcher.of(
            Programs.require("python3"),
            DocPage.ROOT.resolve("distribution/build-packages"),
            "--release",
            "1.2.3",
            modules)
        .run();
    Launcher.of("tar", "-xzf", "mini-redis-server-1.2.3.tgz").directory(modules).run();
    Files.move(modules.resolve("package"), modules.resolve("mini-redis-server"));
    for (String name : List.of("ioredis", "jest", "vitest")) {
      Files.createSymbolicLink(modules.resolve(name), runners.resolve(name));
    }
  }

  /** Runs a script in a project that has the package. */
  public static Launcher node(Path project, Object... arguments) {
    return Launcher.of("node", arguments)
        .environment(
            Map.of(
                "MINI_REDIS_EXECUTABLE",
                PythonPackage.launcher(project).toString(),
                "NO_COLOR",
                "1"))
        .directory(project)
        .timeout(Duration.ofMinutes(4));
  }
}
