package io.miniredis.it.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.it.MiniRedisProcess;
import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.TestClient;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the launcher and the service for Windows rely on, as far as any system can check it. */
@Tag("external")
class WindowsLauncherTest {
  private static final Path BIN = Path.of(System.getProperty("mini-redis.root", "."), "bin");

  private final int port = FreePorts.next();

  @TempDir Path directory;

  /** Runs the server as Procrun does: calls its main method, and System.exit to stop it. */
  static final class ServiceWrapper {
    public static void main(String[] args) throws Exception {
      var main = Class.forName("io.miniredis.standalone.Main").getMethod("main", String[].class);
      new Thread(new FutureTask<>(() -> main.invoke(null, (Object) args))).start();
      System.in.readAllBytes();
      System.exit(0);
    }
  }

  private ChildProcess serviceWithOneKey(String... settings) {
    String classPath =
        MiniRedisProcess.jar() + File.pathSeparator + Launcher.classPathOf(ServiceWrapper.class);
    ChildProcess service =
        Launcher.java("-XX:VMOptionsFile=" + BIN.resolve("windows.options"), "-cp", classPath)
            .arguments(ServiceWrapper.class.getName(), "--port", port, "--dir", directory, settings)
            .start()
            .awaitOutput("Ready to accept connections");
    try (TestClient client = new TestClient(port)) {
      client.send("SET", "key", "value");
    }
    return service;
  }

  @Test
  void stoppingTheServiceSavesTheData() {
    try (ChildProcess service = serviceWithOneKey()) {
      service.closeInput();

      service.awaitExit(0);
      assertThat(service.output()).contains("DB saved on disk: 1 keys").doesNotContain("WARNING");
    }
  }

  @Test
  void aStopThatCannotSaveIsAFailure() throws IOException {
    try (ChildProcess service = serviceWithOneKey("--appendonly", "no")) {
      Files.createDirectories(directory.resolve("dump.rdb/in-the-way"));
      service.closeInput();

      service.awaitExit(1);
      assertThat(service.output()).contains("all changes since the last save are lost");
    }
  }

  @Test
  void aUsersOwnCollectorGetsAllFlagsButTheTuningOfG1() throws IOException {
    Pattern tuning = Pattern.compile("G1|GC|NewSize|Tenuring|size-heap|Experimental");
    List<String> all = Files.readAllLines(BIN.resolve("windows.options"));

    assertThat(Files.readAllLines(BIN.resolve("windows-own-gc.options")))
        .isEqualTo(all.stream().filter(tuning.asPredicate().negate()).toList());
  }

  @Test
  void itsTuningIsThatOfTheShellScript() throws IOException {
    List<String> tuning =
        Pattern.compile("-XX:(?!VMOptionsFile|\\+Use\\w+GC)[+\\w=]+")
            .matcher(
                Files.readString(BIN.resolve("windows.options"))
                    + Files.readString(BIN.resolve("mini-redis.cmd")))
            .results()
            .map(MatchResult::group)
            .toList();

    assertThat(Files.readString(BIN.resolve("mini-redis"))).contains(tuning);
  }
}
