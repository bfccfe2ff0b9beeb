package io.miniredis.it.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.miniredis.it.MiniRedisProcess;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code daemonize yes}, with a plain {@code java -jar}. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "it reads /proc")
@Tag("external")
class DaemonizeTest {
  private final int port = FreePorts.next();

  @TempDir Path directory;

  private Launcher server(Object... arguments) {
    return Launcher.of(MiniRedisProcess.quickJava("-Xmx77m"), arguments)
        .arguments("--port", port, "--dir", directory, "--pidfile", "server.pid");
  }

  private Path pidFile() {
    return directory.resolve("server.pid");
  }

  private long pid() throws IOException {
    return Long.parseLong(Files.readString(pidFile()).strip());
  }

  @AfterEach
  void killTheDaemon() throws IOException {
    if (Files.exists(pidFile())) {
      ProcessHandle.of(pid()).ifPresent(ProcessHandle::destroyForcibly);
    }
  }

  @Test
  void theCommandReturnsWhenTheServerIsReadyAndDetached() throws IOException {
    String output = server("--daemonize", "yes", "--logfile", "server.log").run();

    assertThat(output).isEmpty();
    try (TestClient client = new TestClient(port)) {
      assertThat(client.send("INFO", "server")).contains("process_id:" + pid());
    }
    Path process = Path.of("/proc/" + pid());
    String session = Files.readString(process.resolve("stat")).split(" ", -1)[5];
    assertThat(session).isEqualTo(Long.toString(pid()));
    for (String stream : List.of("fd/0", "fd/1", "fd/2")) {
      assertThat(Files.readSymbolicLink(process.resolve(stream))).hasToString("/dev/null");
    }
    assertThat(Files.readString(process.resolve("cmdline"))).contains("-Xmx77m");

    ProcessHandle.of(pid()).orElseThrow().destroy();

    Await.patiently("the server has ended", () -> log().contains("bye bye"));
    Await.patiently("the pid file is deleted", () -> !Files.exists(pidFile()));
    assertThat(log()).contains("Ready to accept");
  }

  @Test
  void anIncludedFileCanAskForItAndConfigRewriteFindsTheMainFile() throws IOException {
    Path included = Files.writeString(directory.resolve("included.conf"), "daemonize yes\n");
    Path file = Files.writeString(directory.resolve("redis.conf"), "include " + included + "\n");

    assertThat(server(file, "--hz", 17).run()).contains("Ready to accept connections");

    try (TestClient client = new TestClient(port)) {
      assertThat(client.send("CONFIG", "REWRITE")).contains("OK");
    }
    assertThat(file).content().contains("hz 17");
  }

  @Test
  void theEnvironmentCanAskForItAndSettingsFromAPipeReachTheDaemon() {
    server("/dev/stdin", "--save", "")
        .environment(Map.of("MINI_REDIS_DAEMONIZE", "yes"))
        .input("requirepass \"\\xff secret\"\n")
        .run();

    try (TestClient client = new TestClient(port)) {
      assertThat(client.send("PING")).contains("NOAUTH");
      assertThat(client.send("AUTH", "\u00ff secret")).contains("OK");
    }
  }

  @Test
  void aPortInUseFailsTheCommandAlthoughTheLogGoesToAFile() throws IOException {
    try (ServerSocket unused = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      Launcher.Result result = server("--daemonize", "yes", "--logfile", "server.log").tryRun();

      assertThat(result.status()).isEqualTo(1);
      assertThat(result.output()).contains(Integer.toString(port), "in use");
      assertThat(pidFile()).doesNotExist();
    }
  }

  @Test
  void theCallerIsWarnedOfAMissingPidFileAlthoughTheLogGoesToAFile() {
    String output =
        server("--daemonize", "yes", "--logfile", "server.log")
            .arguments("--pidfile", "missing/server.pid")
            .run();

    try (TestClient client = new TestClient(port)) {
      client.write("SHUTDOWN", "NOSAVE");
      Await.patiently("the server has ended", () -> log().contains("bye bye"));
    }
    assertThat(output).contains("Could not write the pid file", "missing/server.pid");
  }

  private String log() {
    return contentOf(directory.resolve("server.log").toFile());
  }

  @Test
  void aDamagedSnapshotFailsTheCommand() throws IOException {
    Files.writeString(directory.resolve("dump.rdb"), "REDIS0011 damaged");

    Launcher.Result result = server("--daemonize", "yes", "--logfile", "server.log").tryRun();

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.output()).contains("dump.rdb");
  }
}
