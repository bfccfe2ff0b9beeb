package io.miniredis.it.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.Await;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.Programs;
import io.miniredis.testkit.ServerImage;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the image's health check by hand, in containers with a read-only root. */
@Tag("external")
class ImageHealthCheckTest {
  @TempDir static Path files;
  private static String image;
  private String container = "";

  @BeforeAll
  static void prepare() throws IOException {
    image = ServerImage.build();
    Files.writeString(files.resolve("port.conf"), "port 6380\n");
    Files.writeString(files.resolve("include.conf"), "include /files/port.conf\n");
    Files.writeString(files.resolve("upper.conf"), "PORT 6380\n");
    Launcher.of(Programs.require("openssl"), "req", "-x509", "-nodes", "-subj", "/CN=server")
        .arguments("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256")
        .arguments("-keyout", files.resolve("key"), "-out", files.resolve("cert"))
        .run();
    for (Path file : List.of(files, files.resolve("key"))) {
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
  }

  @AfterEach
  void remove() {
    Launcher.of("docker", "rm", "--force", "--volumes", container).tryRun();
  }

  private void start(String... command) {
    container =
        Launcher.of("docker", "run", "--detach", "--read-only", "--no-healthcheck")
            .arguments("--publish", "127.0.0.1::6379", "--volume", files + ":/files:ro")
            .arguments(image, "redis-server", command)
            .run()
            .strip();
    Await.patiently("the server is healthy", this::isHealthy);
  }

  private boolean isHealthy() {
    return isHealthy(container);
  }

  private static boolean isHealthy(String container) {
    return Launcher.of("docker", "exec", container, "healthcheck").tryRun().status() == 0;
  }

  private TestClient connect() {
    String address = Launcher.of("docker", "port", container, "6379").run().strip();
    return new TestClient(Integer.parseInt(address.substring(address.indexOf(':') + 1)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--port 6380",
        "/files/include.conf",
        "/files/upper.conf",
        "--port 0|--unixsocket /data/redis.sock",
        "--port 0|--tls-port 6379|--tls-cert-file /files/cert|--tls-key-file /files/key"
            + "|--tls-ca-cert-file /files/cert|--requirepass secret"
      })
  void itPassesWhereverTheServerListensAndLeavesNoErrorInTheLog(String command) {
    start(command.split("\\|"));

    assertThat(isHealthy()).isTrue();
    assertThat(Launcher.of("docker", "logs", container).run()).doesNotContain("rror", "handshake");
  }

  @Test
  void aTestDoesNotSeeIt() {
    start("--enable-test-commands yes", "--journal-max-len 100");
    try (TestClient test = connect()) {
      assertThat(test.send("TEST.FAULT", "ADD", "*", "TIMES", "1", "ERROR", "ERR boom"))
          .startsWith(":");
      assertThat(test.send("TEST.FAULT", "REFUSE", "1")).startsWith(":");

      for (int check = 0; check < 3; check++) {
        assertThat(isHealthy()).isTrue();
      }

      assertThat(test.pipeline("TEST.ASSERTUSED", "TEST.FAULT ASSERTFIRED"))
          .allMatch(reply -> reply.startsWith("-ASSERTION"));
      assertThat(test.send("SET", "a", "1")).isEqualTo("-ERR boom");
      try (TestClient refused = connect()) {
        assertThat(refused.send("PING")).isEqualTo("closed");
      }
    }
  }

  /** As with {@code pid: host}, or in a pod with {@code shareProcessNamespace}. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void itAsksItsOwnServerWhenContainersShareTheirProcesses(boolean sharesNetwork) {
    start();
    String first = "container:" + container;
    String second =
        Launcher.of("docker", "run", "--detach", "--read-only", "--no-healthcheck", "--pid", first)
            .arguments("--network", sharesNetwork ? first : "none")
            .arguments(image, "redis-server", "--port", "6380")
            .run()
            .strip();
    try {
      Await.patiently(
          "the second server is ready",
          () -> Launcher.of("docker", "logs", second).run().contains("Ready to accept"));
      assertThat(isHealthy(second)).isTrue();

      Launcher.of("docker", "kill", "--signal", "STOP", second).run();

      assertThat(isHealthy(second)).isFalse();
      assertThat(isHealthy()).isTrue();
    } finally {
      Launcher.of("docker", "rm", "--force", "--volumes", second).tryRun();
    }
  }

  @Test
  void itPassesAtMaxclientsAndFailsWhileTheServerIsFrozen() {
    start("--maxclients 1");
    try (TestClient only = connect()) {
      assertThat(only.send("PING")).isEqualTo("+PONG");
      assertThat(isHealthy()).isTrue();
    }

    Launcher.of("docker", "kill", "--signal", "STOP", container).run();
    assertThat(isHealthy()).isFalse();
    Launcher.of("docker", "kill", "--signal", "CONT", container).run();
    Await.patiently("the server is healthy again", this::isHealthy);
  }
}
