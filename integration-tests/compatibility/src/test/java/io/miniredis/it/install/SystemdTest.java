package io.miniredis.it.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.it.MiniRedisProcess;
import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.Programs;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * The setting {@code supervised}, and the unit file. {@code
 * integration-tests/scripts/systemd-service} runs both under a real systemd.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "systemd is for Linux")
@Tag("external")
class SystemdTest {
  private static final Path ROOT = Path.of(System.getProperty("mini-redis.root", "."));
  private static final Path UNIT =
      ROOT.resolve("distribution/standalone/systemd/mini-redis.service");

  /** Prints the notifications, and the reply to DBSIZE at the moment of READY=1. */
  private static final String MANAGER =
      """
      import socket, sys
      inbox = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
      inbox.bind(sys.argv[1].replace("@", "\\0"))
      print("listening")
      while True:
          message = inbox.recv(4096).decode().strip()
          print(message)
          if message == "READY=1":
              with socket.create_connection(("127.0.0.1", int(sys.argv[2]))) as client:
                  client.sendall(b"DBSIZE\\r\\n")
                  print("DBSIZE", client.recv(4096).decode().strip())
      """;

  private final int port = FreePorts.next();

  @TempDir Path directory;

  private ChildProcess manager(String socket) {
    return Launcher.of(Programs.require("python3"), "-u", "-c", MANAGER, socket, port)
        .start()
        .awaitOutput("listening");
  }

  private Launcher server(String socket, Object... arguments) {
    return Launcher.of(MiniRedisProcess.quickJava(), "--port", port, "--dir", directory, arguments)
        .environment(Map.of("NOTIFY_SOCKET", socket));
  }

  @Test
  void readyIsSentWhenTheDataIsLoadedAndStoppingAtTheEnd() throws IOException {
    try (MiniRedisProcess earlier = MiniRedisProcess.start();
        TestClient client = new TestClient(earlier.port())) {
      client.send("EVAL", "for i = 1, 1000 do redis.call('SET', i, i) end", "0");
      client.send("SAVE");
      Files.copy(earlier.directory().resolve("dump.rdb"), directory.resolve("dump.rdb"));
    }
    String socket = directory.resolve("notify").toString();
    try (ChildProcess manager = manager(socket);
        ChildProcess server =
            server(socket, "--supervised", "systemd", "--key-load-delay", 500).start()) {
      manager.awaitOutput("DBSIZE");
      server.terminate().awaitExit(0);

      assertThat(manager.awaitOutput("STOPPING").output().lines())
          .containsExactly(
              "listening",
              "STATUS=Redis is loading...",
              "STATUS=Ready to accept connections",
              "READY=1",
              "DBSIZE :1000",
              "STATUS=Shutting down",
              "STOPPING=1");
    }
  }

  @Test
  void autoFindsAnAbstractSocketAndOverridesDaemonize() {
    String socket = "@mini-redis-test-" + port;
    try (ChildProcess manager = manager(socket);
        ChildProcess server =
            server(socket, "--supervised", "auto", "--daemonize", "yes").start()) {
      manager.awaitOutput("READY=1");

      try (TestClient client = new TestClient(port)) {
        assertThat(client.send("INFO", "server"))
            .contains("process_supervised:systemd", "process_id:" + server.pid());
      }
    }
  }

  @Test
  void withoutAManagerTheServerWarnsAndRuns() {
    try (MiniRedisProcess server = MiniRedisProcess.start("--supervised", "systemd");
        TestClient client = new TestClient(server.port())) {
      assertThat(server.log()).contains("NOTIFY_SOCKET not found");
      assertThat(client.send("INFO", "server")).contains("process_supervised:no");
    }
  }

  @Test
  void aSocketThatDoesNotExistFailsTheStart() {
    assertRefused(
        server("/no/such/socket", "--supervised", "systemd"),
        "cannot notify systemd at NOTIFY_SOCKET=/no/such/socket: no such socket");
  }

  @Test
  void withoutTheNativeLibraryTheStartFailsAndSaysWhatToDo() {
    List<String> java = MiniRedisProcess.quickJava("-Dio.netty.transport.noNative=true");
    assertRefused(
        Launcher.of(java, "--port", port, "--dir", directory, "--supervised", "auto")
            .environment(Map.of("NOTIFY_SOCKET", "@any")),
        "set 'supervised no' and Type=exec");
  }

  @Test
  void upstartIsRefused() {
    assertRefused(
        server("", "--supervised", "upstart").environment(Map.of("UPSTART_JOB", "redis")),
        "Upstart is not supported");
  }

  private static void assertRefused(Launcher server, String reason) {
    Launcher.Result result = server.tryRun();
    assertThat(result.output()).contains(reason);
    assertThat(result.status()).isEqualTo(1);
  }

  @Test
  void systemdFindsNoFaultInTheUnit() throws IOException {
    String here =
        Files.readString(UNIT).replace("/opt/mini-redis", ROOT.toAbsolutePath().toString());
    Path unit = Files.writeString(directory.resolve("mini-redis.service"), here);

    // An unknown key is only a warning, so the exit status is not enough.
    assertThat(Launcher.of(Programs.require("systemd-analyze"), "verify", unit).run())
        .doesNotContain("mini-redis");
  }

  @Test
  void theUnitsExposureIsAtMostOnePointFiveOutOfTen() {
    Path analyze = Programs.require("systemd-analyze");

    assertThat(Launcher.of(analyze, "security", "--offline=true", "--threshold=15", UNIT).run())
        .contains("Overall exposure level");
  }
}
