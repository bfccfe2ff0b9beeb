package io.miniredis.server.net;

import static io.miniredis.testkit.TestClient.encode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.EngineAccess;
import io.miniredis.server.cluster.ReplicationGroupFixture;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import io.miniredis.testkit.UnixClient;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a client can cost before AUTH, on the ports that speak RESP. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("NullAway.Init") // set by use
@Tag("slow")
class UnauthenticatedClientsTest {
  private static final String AUTH = encode("AUTH", "secret");
  private static final String LARGE = "v".repeat(3_000_000);

  @RegisterExtension final TestServer server = new TestServer("requirepass secret", "maxclients 3");
  @RegisterExtension final ReplicationGroupFixture fixture = new ReplicationGroupFixture();
  private Engine engine;
  private int port;

  /** Chooses the port under test, and the node that has it. */
  private void use(String name) {
    if (name.equals("port")) {
      engine = server.engine();
      port = server.port();
      return;
    }
    EmbeddedReplicationGroup group =
        fixture.start(
            "requirepass secret",
            "maxclients 3",
            name.equals("sentinel-port") ? "sentinel-password secret" : "timeout 0");
    engine = EngineAccess.of(group.node(1));
    port =
        name.endsWith("sentinel-port")
            ? group.sentinelPort(group.node(1))
            : group.leaderPort(group.node(1));
  }

  private TestClient login() {
    TestClient client = fixture.client(port);
    assertThat(client.send("AUTH", "default", "secret")).isEqualTo("+OK");
    return client;
  }

  private void awaitUnauthenticated(int connections) {
    Await.until("they count", () -> engine.preAuthBudget().size() == connections);
  }

  private static void assertClosedForNotReading(TestClient deaf, String command) {
    String commands = command.repeat(10_000);
    assertThatThrownBy(() -> Stream.generate(() -> commands).limit(1000).forEach(deaf::writeRaw))
        .isInstanceOf(UncheckedIOException.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"port", "leader-port", "sentinel-port", "open sentinel-port"})
  void theyCostNeitherMemoryNorSlotsAndTheOldestGivesWay(String name) {
    use(name);
    long used = engine.memory().clients();
    List<TestClient> slow = Stream.generate(() -> fixture.client(port)).limit(20).toList();
    slow.forEach(client -> client.writeRaw("*2\r\n$4\r\nAUTH\r\n$9000\r\n" + "x".repeat(5000)));
    awaitUnauthenticated(20);
    assertThat(engine.memory().clients()).isEqualTo(used);

    TestClient real = login();
    engine.preAuthBudget().limitConnections(() -> 0);

    slow.forEach(client -> assertThat(client.read()).isEqualTo("closed"));
    assertThat(real.send("PING")).isEqualTo("+PONG");
  }

  @ParameterizedTest
  @ValueSource(strings = {"port", "leader-port", "sentinel-port", "open sentinel-port"})
  void thoseThatDoNotReadAreClosed(String name) {
    use(name);
    try (TestClient deaf = new TestClient("127.0.0.1", port, 4096)) {
      assertClosedForNotReading(deaf, "HELLO\n");
    }
    awaitUnauthenticated(0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"port", "leader-port"})
  void errorsAndResetAreNoLoginAndALargeCommandMayFollowAuth(String name) {
    use(name);
    TestClient client = fixture.client(port);
    assertThat(client.pipeline("PING", "RESET", "AUTH wrong")).hasSize(3);
    assertThat(engine.preAuthBudget().size()).isOne();
    assertThat(engine.sessionRegistry().slots()).isZero();

    client.writeRaw(AUTH + encode("SET", "k", LARGE));

    assertThat(client.readMany(2)).containsExactly("+OK", "+OK");
    assertThat(engine.preAuthBudget().size()).isZero();
    assertThat(engine.sessionRegistry().slots()).isOne();
    client.close();
    Await.until("its slot is free", () -> engine.sessionRegistry().count() == 0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"port", "sentinel-port"})
  void maxclientsAppliesToThoseThatAuthenticate(String name) {
    use(name);
    TestClient late = fixture.client(port);
    awaitUnauthenticated(1);
    List<TestClient> admitted = List.of(login(), login(), login());

    late.writeRaw(AUTH + encode("PING"));

    assertThat(late.readToEnd()).isEqualTo(AdmissionControl.TOO_MANY + "\r\n");
    assertThat(fixture.client(port).read()).isEqualTo(AdmissionControl.TOO_MANY);
    assertThat(engine.stats().connectionsRejected.sum()).isEqualTo(2);
    admitted.forEach(TestClient::close);
    Await.until("all have left", () -> engine.sessionRegistry().count() == 0);
  }

  @Test
  void aPipelineGetsItsErrorsUpToTheSameLimitAsInRedis() {
    TestClient client = server.client();
    for (int i = 0; i < 5; i++) {
      client.writeRaw("PING\n".repeat(400));
      assertThat(client.readMany(400)).containsOnly("-NOAUTH Authentication required.");
    }
    client.writeRaw("PING\n".repeat(1000));
    Await.until("it is closed", () -> server.engine().sessionRegistry().count() == 0);
  }

  @Test
  void inputWithoutRepliesIsLimitedToo() {
    assertClosedForNotReading(server.client(), "\r\n\r\n\r\n");
  }

  @Test
  void aLargeCommandMayFollowAnAuthThatIsHeld() throws InterruptedException {
    use("port");
    assertThat(login().send("CLIENT", "PAUSE", "100000")).isEqualTo("+OK");
    TestClient client = server.client();
    Thread sender =
        Thread.ofVirtual().start(() -> client.writeRaw(AUTH + encode("SET", "k", LARGE)));
    Await.until("it is held", () -> engine.pausedCommands().held() == 1);
    for (int i = 0; i < 200; i++) {
      server.network().awaitQuiescence(); // a turn of the loop, in which it could read
    }

    engine.pausedCommands().end();

    assertThat(client.readMany(2)).containsExactly("+OK", "+OK");
    sender.join();
  }

  @Test
  void aPoolMayConnectFirstAndAuthenticateLater() {
    use("port");
    login().send("CONFIG", "SET", "maxclients", "301");
    List<TestClient> pool = Stream.generate(server::client).limit(300).toList();
    awaitUnauthenticated(300);
    server.network().awaitQuiescence(); // a connection gets its guard before its session
    assertThat(engine.sessionRegistry().count()).isEqualTo(301);

    pool.forEach(client -> assertThat(client.send("AUTH", "secret")).isEqualTo("+OK"));
    assertThat(engine.sessionRegistry().slots()).isEqualTo(301);
  }

  @Test
  void resetBringsTheLimitsBackButCostsNoEarlierReply() {
    use("port");
    TestClient client = login();
    client.send("SET", "k", LARGE);
    assertThat(client.pipeline("GET k", "RESET", "PING", "AUTH secret", "GET k", "RESET"))
        .containsExactly(
            LARGE, "+RESET", "-NOAUTH Authentication required.", "+OK", LARGE, "+RESET");

    assertClosedForNotReading(client, "HELLO\n");
    Await.until("its slot is free", () -> engine.sessionRegistry().count() == 0);
  }

  @Test
  void nobodyIsLimitedWhoNeedsOrNeededNoPassword() {
    use("port");
    TestClient admin = login();
    TestClient early = server.client();
    awaitUnauthenticated(1);
    admin.send("CONFIG", "SET", "requirepass", "");
    engine.preAuthBudget().limitConnections(() -> 0);
    Await.until("it has a slot instead", () -> engine.sessionRegistry().slots() == 2);
    assertThat(early.send("SET", "k", LARGE)).isEqualTo("+OK");
    TestClient open = server.client();
    assertThat(open.send("PING")).isEqualTo("+PONG");

    admin.send("CONFIG", "SET", "requirepass", "secret");

    assertThat(open.send("GET", "k")).isEqualTo(LARGE);
    early.write("PING");
    assertThat(early.readToEnd()).doesNotContain("PONG");
  }

  @Test
  void aSubscriberOfAnOpenSentinelPortIsNeverEvicted() {
    use("open sentinel-port");
    TestClient subscriber = fixture.client(port);
    subscriber.send("SUBSCRIBE", "+switch-master");
    assertThat(engine.preAuthBudget().size()).isZero();
    assertThat(engine.sessionRegistry().slots()).isOne();
  }

  @Test
  @Tag("external")
  void theUnixSocketSharesTheBudget(@TempDir Path directory) {
    Path socket = directory.resolve("s");
    try (TestServer local = new TestServer("requirepass secret", "unixsocket " + socket).start();
        UnixClient client = new UnixClient(socket)) {
      assertThat(client.send("PING")).startsWith("-NOAUTH");
      assertThat(local.engine().preAuthBudget().size()).isOne();
      assertThat(client.send("AUTH", "secret")).isEqualTo("+OK");
      assertThat(local.engine().preAuthBudget().size()).isZero();
    }
  }
}
