package io.miniredis.it.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.it.docs.DocPage;
import io.miniredis.it.memory.LaunchedServer;
import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Whom the image serves without a password. The server is installed as in the image, and has the
 * Dockerfile's defaults, but runs in a {@link BridgeNetwork}, where peers can have any address.
 */
@Tag("external")
class PublicPeersTest {
  private static final String PUBLIC = "203.0.113.7";
  private static final String PUBLIC_V6 = "2001:db8:ffff::7";
  private static final String GATEWAY = "172.17.0.1";
  private static final String SIGN_IN =
      "POST /api/sign-in HTTP/1.1\r\nHost: localhost\r\nOrigin: http://localhost\r\n"
          + "Connection: close\r\nContent-Type: application/json\r\nContent-Length: 2\r\n\r\n{}";

  @TempDir static Path home;
  @TempDir Path directory;
  @AutoClose private final BridgeNetwork network = new BridgeNetwork();

  @BeforeAll
  static void install() throws IOException {
    LaunchedServer.install(home);
    Files.copy(
        DocPage.ROOT.resolve("distribution/standalone/docker/healthcheck"),
        home.resolve("bin/healthcheck"));
  }

  @Test
  void privateAndAttachedNetworksAreServedAndPublicPeersNeedAPassword() throws IOException {
    try (ChildProcess server = start("--console-port", "8001")) {
      assertThat(server.output()).contains("from any client in a private network");
      for (String peer :
          List.of(GATEWAY, "192.168.65.1", "10.244.1.5", "100.64.0.7", "169.254.1.1", "fd12::7")) {
        assertThat(ping(peer, 6379)).as(peer).contains("+PONG");
        assertThat(network.send(peer, 8001, SIGN_IN)).as(peer).contains("\"token\"");
      }
      for (String peer : List.of(PUBLIC, PUBLIC_V6, "198.51.100.7", "2001:db8:a::7")) {
        assertThat(ping(peer, 6379)).as(peer).contains("-DENIED", "password", "-p 127.0.0.1:");
        assertThat(network.send(peer, 8001, SIGN_IN))
            .as(peer)
            .contains("public addresses")
            .doesNotContain("\"token\"");
      }

      network.attach("198.51.100.2/24");
      network.attach("2001:db8:a::2/64");
      assertThat(ping("198.51.100.7", 6379)).contains("+PONG");
      assertThat(ping("2001:db8:a::7", 6379)).contains("+PONG");
      assertThat(ping(PUBLIC, 6379)).contains("-DENIED");

      configure("SET requirepass secret");
      assertThat(network.send(PUBLIC, 6379, "AUTH secret\r\nPING\r\nQUIT\r\n")).contains("+PONG");
    }
  }

  /** With NIO, one socket serves both families, and sees IPv4 peers as IPv4-mapped addresses. */
  @Test
  void theSettingOverridesTheDefaultAndARewriteKeepsTheDifference() throws IOException {
    Path file = Files.writeString(directory.resolve("redis.conf"), "transport nio\n");
    try (ChildProcess server = start(file.toString())) {
      assertThat(ping(GATEWAY, 6379)).contains("+PONG");
      assertThat(ping(PUBLIC, 6379)).contains("public addresses");
      configure("REWRITE");
      assertThat(file).content().doesNotContain("protected-mode");

      configure("SET protected-mode no");
      assertThat(ping(PUBLIC, 6379)).contains("+PONG");

      configure("SET protected-mode yes");
      configure("REWRITE");
      server.terminate().awaitExit(0);
    }
    try (ChildProcess server = start(file.toString())) {
      assertThat(server.output()).contains("from any local client");
      assertThat(ping(GATEWAY, 6379)).contains("only accepts connections from the loopback");
    }
  }

  @Test
  void thePortsOfAReplicationGroupRefusePublicPeersAndItsProbesDoNot() throws IOException {
    try (ChildProcess server =
        start(
            "--cluster-nodes node-1:6379",
            "--leader-port 6380",
            "--sentinel-port 26379",
            "--metrics-port 9121",
            "--metrics-bind 0.0.0.0")) {
      for (int port : List.of(6379, 6380, 26379)) {
        server.await("it serves on " + port, () -> ping(GATEWAY, port).contains("+PONG"));
        assertThat(ping(PUBLIC, port)).as("port " + port).contains("public addresses");
        assertThat(ping(PUBLIC_V6, port)).as("port " + port).contains("public addresses");
      }
      assertThat(network.send(PUBLIC_V6, 9121, "GET /live HTTP/1.0\r\n\r\n")).contains(" 200 ");
      assertThat(listeningOn(16379)).as("the bus, for both families").contains("*:16379");
    }
  }

  @Test
  void theClusterBusHasTheAddressFamilyOfBind() throws IOException {
    try (ChildProcess server = start("--cluster-nodes node-1:6379", "--bind *")) {
      server.awaitOutput("The cluster bus listens");
      assertThat(listeningOn(16379)).contains("0.0.0.0:16379");
    }
  }

  private ChildProcess start(String... arguments) throws IOException {
    Map<String, String> variables = new HashMap<>(Map.of("JAVA_HOME", Launcher.JDK.toString()));
    Path hosts = Files.writeString(directory.resolve("hosts"), "172.17.0.2 node-1\n");
    variables.put("MINI_REDIS_JAVA_OPTS", "-XX:TieredStopAtLevel=1 -Djdk.net.hosts.file=" + hosts);
    Pattern.compile("(MINI_REDIS_\\w+)=(?:\"([^\"]*)\"|(\\S+))")
        .matcher(Files.readString(DocPage.ROOT.resolve("Dockerfile")))
        .results()
        .forEach(set -> variables.put(set.group(1), set.group(set.group(2) == null ? 3 : 2)));
    return network
        .inContainer()
        .arguments(home.resolve("bin/mini-redis"), arguments)
        .directory(directory)
        .environment(variables)
        .start()
        .awaitOutput("Ready to accept connections");
  }

  private String ping(String peer, int port) {
    return network.send(peer, port, "PING\r\nQUIT\r\n");
  }

  private void configure(String command) {
    assertThat(network.sendLocally(6379, "CONFIG " + command + "\r\nQUIT\r\n")).startsWith("+OK");
  }

  private String listeningOn(int port) {
    return network.inContainer().arguments("ss", "-Hltn", "sport = " + port).run();
  }
}
