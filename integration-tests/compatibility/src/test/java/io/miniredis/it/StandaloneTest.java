package io.miniredis.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the standalone server: its output, its exit, and its errors for a wrong command line. */
class StandaloneTest {
  @Test
  void oneLineReportsReadinessAndThereAreNoWarnings() {
    try (MiniRedisProcess server = MiniRedisProcess.startCold()) {
      assertThat(server.log().lines().filter(line -> line.contains("eady")))
          .singleElement()
          .asString()
          .contains("Ready to accept connections tcp on port " + server.port());
      assertThat(server.log()).doesNotContainIgnoringCase("warn").doesNotContain("SLF4J");
    }
  }

  @Test
  @Tag("slow")
  void aClusterNodeLogsTheLineThatScriptsWaitFor() {
    String busPort = Integer.toString(FreePorts.next());
    try (MiniRedisProcess server =
        MiniRedisProcess.start("--cluster-enabled", "yes", "--cluster-port", busPort)) {
      assertThat(server.log()).contains("PID: " + server.process().pid() + ", Server initialized");
    }
  }

  @Test
  @Tag("slow")
  void theLogMayBeJsonInAFileOfItsOwn(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("server.log");
    try (MiniRedisProcess server =
        MiniRedisProcess.launch("--logfile", file.toString(), "--log-format", "json")
            .answering(file)) {
      assertThat(server.terminate()).isZero();
      assertThat(server.log()).isEmpty();
      assertThat(Files.readAllLines(file))
          .isNotEmpty()
          .allMatch(line -> line.startsWith("{\"time\":\"") && line.endsWith("\"}"))
          .anyMatch(line -> line.contains("Ready to accept connections"));
    }
  }

  @Test
  @Tag("slow")
  void aLogThatCannotBeWrittenIsOneClearLine() {
    for (String file : List.of("/no/such/directory/log", "/")) {
      try (MiniRedisProcess server = MiniRedisProcess.launch("--logfile", file)) {
        assertThat(server.awaitExit()).isEqualTo(1);
        assertThat(server.log().lines()).singleElement().asString().contains("log file " + file);
      }
    }
  }

  @Test
  @Tag("slow")
  void settingsThatCannotBeMetAreOneWarningEach() {
    try (MiniRedisProcess server =
        MiniRedisProcess.start(
            "--syslog-enabled", "yes", "--activedefrag", "yes", "--maxmemory", "900gb")) {
      assertThat(server.log())
          .contains("syslog-enabled is accepted but has no effect")
          .contains("activedefrag is accepted but has no effect")
          .contains("maxmemory is 966367641600 bytes, but the server uses at most");
    }
  }

  @Test
  @Tag("slow")
  void aCommandThatCannotBeRenamedIsNamedAndRefused() {
    isRefused("nosuch", "--rename-command", "nosuch", "x");
  }

  @Test
  @Tag("slow")
  void sigtermEndsItCleanly() {
    try (MiniRedisProcess server = MiniRedisProcess.start()) {
      assertThat(server.terminate()).isZero();
      assertThat(server.log()).doesNotContain("Exception");
    }
  }

  @Test
  @Tag("slow")
  void aTakenPortIsOneClearLine() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String port = Integer.toString(taken.getLocalPort());
      isRefused("127.0.0.1 port " + port, "--bind", "127.0.0.1", "--port", port);
    }
  }

  @Test
  @Tag("slow")
  void anAddressThatCannotBeBoundIsOneClearLine() {
    isRefused("No tls-cert-file configured!", "--tls-port", "7");
    isRefused("/nowhere.pem: no such file", tls("/nowhere.pem"));
    isRefused(
        "the directory /no/such does not exist: create it first",
        "--unixsocket",
        "/no/such/x.sock");
    isRefused("Configured to not listen anywhere", "--port", "0");
    isRefused("Configured to not listen anywhere", "--bind", "");
  }

  private static String[] tls(String file) {
    return new String[] {
      "--tls-port", "7", "--tls-cert-file", file, "--tls-key-file", file, "--tls-auth-clients", "no"
    };
  }

  private static void isRefused(String why, String... arguments) {
    try (MiniRedisProcess server = MiniRedisProcess.launch(arguments)) {
      assertThat(server.awaitExit()).isEqualTo(1);
      assertThat(server.log().lines())
          .filteredOn(line -> line.startsWith("mini-redis: "))
          .singleElement()
          .asString()
          .contains(why);
      assertThat(server.log()).doesNotContain("Exception").doesNotContain("\tat ");
    }
  }

  @Test
  @Tag("slow")
  void anUnknownSettingIsNamedAndRefused() {
    try (MiniRedisProcess server = MiniRedisProcess.launch("--no-such-setting", "1")) {
      assertThat(server.awaitExit()).isEqualTo(1);
      assertThat(server.log()).contains("no-such-setting").doesNotContain("\tat ");
    }
  }

  @Test
  @Tag("slow")
  void aBadValueIsNamedAndRefused() {
    try (MiniRedisProcess server = MiniRedisProcess.launch("--maxclients", "many")) {
      assertThat(server.awaitExit()).isEqualTo(1);
      assertThat(server.log()).contains("maxclients").doesNotContain("\tat ");
    }
  }

  @Test
  @Tag("slow")
  void aMissingConfigurationFileIsNamed() {
    Path absent = Path.of("no-such-directory", "redis.conf");
    try (MiniRedisProcess server = MiniRedisProcess.launchWithFile(absent)) {
      assertThat(server.awaitExit()).isEqualTo(1);
      assertThat(server.log()).contains("no-such-directory").doesNotContain("\tat ");
    }
  }

  @Test
  @Tag("slow")
  void aConfigurationFileOfRedisIsReadAndTheCommandLineWins(@TempDir Path directory)
      throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("redis.conf"),
            """
            # as Debian ships it
            bind 127.0.0.1 -::1
            port 1
            tcp-backlog 511
            timeout 0
            databases 4
            requirepass "se cret"
            save ""
            """);

    try (MiniRedisProcess server = MiniRedisProcess.startWithFile(file)) {
      assertThat(server.log()).contains(Integer.toString(server.port()));
    }
  }
}
