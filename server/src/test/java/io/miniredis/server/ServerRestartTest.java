package io.miniredis.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.MiniRedis.Data;
import io.miniredis.server.engine.EngineInvariants;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A stopped server is down for its clients, and starts again on its port. */
class ServerRestartTest {
  private final List<TestClient> clients = new ArrayList<>();
  private MiniRedis server = MiniRedis.builder().config("io-threads", "2").start();

  private TestClient client() {
    TestClient client = new TestClient("127.0.0.1", server.port());
    clients.add(client);
    return client;
  }

  private void restart(MiniRedis.Builder builder) {
    server.close();
    server = builder.start();
  }

  @AfterEach
  void end() {
    clients.forEach(TestClient::close);
    server.close();
    EngineInvariants.check(EngineAccess.of(server));
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "2"})
  void clientsLoseTheirConnectionsAndScriptsButNoData(String eventLoops) {
    restart(MiniRedis.builder().config("io-threads", eventLoops));
    int port = server.port();
    TestClient client = client();
    client.pipeline("SET k v", "CONFIG SET hz 20");
    String sha = client.send("SCRIPT", "LOAD", "return 1");
    client.write("BLPOP", "list", "0");
    Await.until("the client is blocked", () -> server.blockedClients() == 1);

    server.takeDown();
    server.takeDown();

    assertThat(client.read()).isEqualTo("closed");
    assertThat(List.of(server.isRunning(), server.isDown())).containsExactly(false, true);
    assertThatThrownBy(() -> new Socket("127.0.0.1", port).close())
        .isInstanceOf(ConnectException.class);
    assertThatThrownBy(() -> server.execute("PING")).hasMessageContaining("down: call bringUp()");

    server.bringUp();

    assertThat(server.port()).isEqualTo(port);
    assertThat(client().pipeline("GET k", "CONFIG GET hz", "SCRIPT EXISTS " + sha, "SET k w"))
        .containsExactly("v", "[hz 20]", "[:0]", "+OK");
  }

  @Test
  void timePassesWhileTheServerIsStopped() {
    client().pipeline("SET short v EX 60", "SET long v EX 9999", "Q.PUT q job DELAY 60000");
    server.takeDown();
    server.clock().advance(Duration.ofMinutes(2));
    server.bringUp();
    assertThat(client().send("MGET", "short", "long")).isEqualTo("[nil v]");
    assertThat(client().send("Q.GET", "q")).contains("job");
  }

  @Test
  void withoutItsDataTheServerIsAsNew(@TempDir Path directory) throws IOException {
    restart(MiniRedis.builder().load(Files.writeString(directory.resolve("seed"), "SET seed 1")));
    client().pipeline("SET k v", "CONFIG SET hz 20", "ACL SETUSER app on");
    server.setBaseline(server.snapshot());
    server.takeDown();
    server.bringUp(Data.DISCARD);
    assertThat(client().pipeline("KEYS *", "CONFIG GET hz", "ACL USERS"))
        .containsExactly("[seed]", "[hz 10]", "[default]");
    server.reset();
    assertThat(client().send("GET", "k")).isEqualTo("v");
  }

  @ParameterizedTest
  @CsvSource({"KEEP, :2", "DISCARD, :1"})
  void theFilesFollow(Data data, String keys, @TempDir Path directory) {
    MiniRedis.Builder builder =
        MiniRedis.builder().config("dir", directory.toString()).config("appendonly", "yes");
    restart(builder);
    client().send("SET", "before", "v");
    server.takeDown();
    server.bringUp(data);
    client().send("SET", "after", "v");
    server.takeDown();
    restart(builder);
    assertThat(client().send("DBSIZE")).isEqualTo(keys);
  }

  @Test
  void aTakenPortLeavesTheServerStoppedWithItsData() throws IOException {
    client().send("SET", "k", "v");
    server.takeDown();
    try (ServerSocket other =
        new ServerSocket(server.port(), 1, InetAddress.getLoopbackAddress())) {
      assertThatThrownBy(() -> server.bringUp(Data.DISCARD))
          .isInstanceOf(UncheckedIOException.class)
          .hasMessageContainingAll("port " + other.getLocalPort(), "Address already in use");
    }
    assertThat(server.isDown()).isTrue();
    server.bringUp();
    assertThat(client().send("GET", "k")).isEqualTo("v");
  }

  @Test
  void theTlsPortReturns() throws IOException {
    restart(MiniRedis.builder().tls());
    int port = server.tlsPort();
    server.takeDown();
    server.bringUp(Data.DISCARD);
    try (Socket socket = server.sslContext().getSocketFactory().createSocket(server.host(), port)) {
      assertThat(new TestClient(socket).send("PING")).isEqualTo("+PONG");
    }
  }

  @Test
  void theUnixSocketReturns(@TempDir Path directory) {
    Path socket = directory.resolve("s");
    restart(MiniRedis.builder().config("unixsocket", socket.toString()));
    server.takeDown();
    assertThat(socket).doesNotExist();
    server.bringUp();
    assertThat(socket).exists();
  }

  @Test
  void onlyAStoppedServerStarts() {
    assertThatThrownBy(() -> server.bringUp()).hasMessage("the server is running");
    server.takeDown();
    server.close();
    assertThat(server.isDown()).isFalse();
    assertThatThrownBy(() -> server.bringUp()).hasMessage("the server is closed");
    assertThatThrownBy(server::takeDown).hasMessage("the server is closed");
  }
}
