package io.miniredis.it.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.it.docs.DocPage;
import io.miniredis.it.memory.LaunchedServer;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What other users of the machine see of a server that {@code bin/mini-redis} has started. */
@Tag("external")
@EnabledOnOs(OS.LINUX)
class PrivateByDefaultTest {
  private static final String PASSWORD = "--hunter2 '\" $x\\\n*";

  @TempDir static Path home;
  @TempDir Path directory;
  private final int port = FreePorts.next();

  @BeforeAll
  static void install() throws IOException {
    LaunchedServer.install(home);
  }

  @Test
  void noSpellingOfASecretReachesTheArgumentsOfTheJvm() throws IOException {
    List<String> names = new ArrayList<>(List.of("user", "primaryauth", "primaryuser"));
    Settings.all().stream().filter(Setting::secret).map(Setting::name).forEach(names::add);
    List<String> arguments = new ArrayList<>(List.of("redis.conf", "requirepass", "hunter2"));
    for (String name : names) {
      arguments.addAll(List.of("--" + name, "hunter2", "--hz", "1"));
      arguments.addAll(List.of("--" + name.toUpperCase(Locale.ROOT), "--hunter2", "--hz", "2"));
      arguments.addAll(List.of("--" + name + " hunter2", "--hz", "3", "--hz", "4"));
      arguments.addAll(List.of("-- '" + name + "'", "anna", "on", ">hunter2", "--hz", "5"));
    }

    assertThat(launcher().environment(jdkThatRuns("echo \"$@\"")).arguments(arguments).run())
        .doesNotContain("hunter2")
        .contains("redis.conf", "--hz 1", "--hz 2", "--hz 4", "--hz 5");
  }

  @Test
  void aHiddenPasswordKeepsItsBytesAndItsPrecedence() throws IOException {
    Files.writeString(directory.resolve("redis.conf"), "requirepass of-the-file\n");
    Files.writeString(directory.resolve("later.conf"), "masterauth of-the-include\n");
    try (ChildProcess server =
        launcher()
            .environment(Map.of("MINI_REDIS_REQUIREPASS", "of-the-variable"))
            .arguments("redis.conf", "--requirepass", "hunter2", "--requirepass", PASSWORD)
            .arguments("--user", "anna", "on", ">hunter2", "+ping", "--masterauth", "hunter2")
            .arguments("--include", "later.conf", "--masteruser", "", "--port", port)
            .start()) {
      server.awaitOutput("Ready to accept connections");

      assertThat(commandLine(server.pid())).contains("--port " + port).doesNotContain("hunter2");
      try (TestClient client = new TestClient(port)) {
        assertThat(client.send("AUTH", PASSWORD)).isEqualTo("+OK");
        assertThat(client.send("CONFIG", "GET", "masterauth")).contains("of-the-include");
        assertThat(client.send("AUTH", "anna", "hunter2")).isEqualTo("+OK");
      }
    }
  }

  @Test
  void aTestServerHidesItsPasswordToo() throws IOException {
    try (ChildProcess server =
            launcher()
                .arguments("test-server", "--requirepass", "hunter2")
                .separateErrors()
                .start();
        TestClient client = new TestClient(URI.create(server.nextLine()).getPort())) {
      assertThat(commandLine(server.pid())).contains("test-server").doesNotContain("hunter2");
      assertThat(client.pipeline("PING", "AUTH hunter2").toString()).contains("NOAUTH", "+OK");
    }
  }

  @Test
  void aDaemonHidesItsPasswordToo() throws IOException {
    launcher()
        .arguments("--daemonize", "yes", "--pidfile", "pid", "--requirepass", "hunter2")
        .arguments("--port", port)
        .run();
    long pid = Long.parseLong(Files.readString(directory.resolve("pid")).strip());
    try (TestClient client = new TestClient(port)) {
      assertThat(commandLine(pid)).contains("--daemonize").doesNotContain("hunter2");
      assertThat(client.send("AUTH", "hunter2")).isEqualTo("+OK");
    } finally {
      ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly);
    }
  }

  @Test
  void theClusterScriptHidesThePasswordOfItsNodes() throws IOException {
    Path script =
        Files.copy(
            DocPage.ROOT.resolve("bin/mini-redis-cluster"),
            home.resolve("bin/mini-redis-cluster"),
            StandardCopyOption.COPY_ATTRIBUTES);
    String java = "case $* in *--version) exit ;; esac; env >\"$$.env\"; exec sleep 60";
    try (ChildProcess cluster =
        Launcher.of(script, "--port", port, "--requirepass", PASSWORD)
            .directory(directory)
            .environment(jdkThatRuns(java))
            .start()) {
      for (int i = 0; i < 3; i++) { // after the last, nothing creates files in the directory
        String pid = cluster.nextLine().replaceAll(".* process (\\d+),.*", "$1");
        Path variables = directory.resolve(pid + ".env");
        Await.until("the node runs", () -> hasLine(variables, "=" + PASSWORD));
      }

      assertThat(commandLine(cluster.pid())).contains("cluster").doesNotContain("hunter2");
    }
  }

  @ParameterizedTest
  @CsvSource({"000, rw-r-----", "077, rw-------"})
  void dataFilesHaveMode0640LessTheUmask(String umask, String mode) throws IOException {
    try (ChildProcess server =
        Launcher.of("sh", "-c", "umask " + umask + "; exec \"$0\" \"$@\"")
            .arguments(home.resolve("bin/mini-redis"), "--port", port)
            .environment(Map.of("JAVA_HOME", Launcher.JDK.toString()))
            .directory(directory)
            .start()) {
      server.awaitOutput("Ready to accept connections");
      try (TestClient client = new TestClient(port)) {
        assertThat(client.pipeline("SET k v", "SAVE")).containsOnly("+OK");
      }
      server.terminate().awaitExit(0);
    }
    try (Stream<Path> files = Files.walk(directory)) {
      assertThat(files.filter(file -> file.toString().matches(".*\\.(rdb|aof)")))
          .hasSizeGreaterThanOrEqualTo(3)
          .allSatisfy(file ->
              assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                  .isEqualTo(mode));
    }
  }

  private Launcher launcher() {
    return Launcher.of(home.resolve("bin/mini-redis"))
        .directory(directory)
        .environment(Map.of("JAVA_HOME", Launcher.JDK.toString()));
  }

  /** The variables for a JDK whose {@code java} is a shell script. */
  private Map<String, String> jdkThatRuns(String script) throws IOException {
    Path java = Files.createDirectories(directory.resolve("jdk/bin")).resolve("java");
    Files.writeString(java, "#!/bin/sh\n" + script + "\n");
    Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.writeString(
        directory.resolve("jdk/release"), "JAVA_VERSION=\"" + Runtime.version() + "\"\n");
    return Map.of("JAVA_HOME", directory.resolve("jdk").toString());
  }

  private static boolean hasLine(Path file, String end) {
    try {
      return Files.readString(file).contains(end + "\n");
    } catch (IOException e) {
      return false;
    }
  }

  private static String commandLine(long pid) throws IOException {
    return Files.readString(Path.of("/proc/" + pid + "/cmdline")).replace('\0', ' ');
  }
}
