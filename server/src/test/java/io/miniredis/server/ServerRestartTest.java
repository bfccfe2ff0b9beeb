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
  private MiniRedis server = MiniRedis.builder().config("io-threads", "2").build();

  private TestClient client() {
    TestClient client = new TestClient("127.0.0.1", server.port());
    clients.add(client);
    return client;
  }

  private void restart(MiniRedis.Builder builder) {
    server.close();
    server = builder.build();
  }

  @AfterEach
  void end() {
    clients.forEach(TestClient::close);
    server.close();
    EngineInvariants.check(server.engine());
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

    server.stop();
    server.stop();

    assertThat(client.read()).isEqualTo("closed");
    assertThat(List.of(server.isRunning(), server.isStopped())).containsExactly(false, true);
    assertThatThrownBy(() -> new Socket("127.0.0.1", port).close())
        .isInstanceOf(ConnectException.class);
    assertThatThrownBy(() -> server.execute("PING")).hasMessageContaining("stopped");

    server.start(Data.KEEP);

    assertThat(server.port()).isEqualTo(port);
    assertThat(client().pipeline("GET k", "CONFIG GET hz", "SCRIPT EXISTS " + sha, "SET k w"))
        .containsExactly("v", "[hz 20]", "[:0]", "+OK");
  }

  @Test
  void timePassesWhileTheServerIsStopped() {
    client().pipeline("SET short v EX 60", "SET long v EX 9999", "Q.PUT q job DELAY 60000");
    server.stop();
    server.clock().advance(Duration.ofMinutes(2));
    server.start(Data.KEEP);
    assertThat(client().send("MGET", "short", "long")).isEqualTo("[nil v]");
    assertThat(client().send("Q.GET", "q")).contains("job");
  }

  @Test
  void withoutItsDataTheServerIsAsNew(@TempDir Path directory) throws IOException {
    restart(MiniRedis.builder().load(Files.writeString(directory.resolve("seed"), "SET seed 1")));
    client().pipeline("SET k v", "CONFIG SET hz 20", "ACL SETUSER app on");
    server.setBaseline(server.snapshot());
    server.stop();
    server.start(Data.DISCARD);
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
    server.stop();
    server.start(data);
    client().send("SET", "after", "v");
    server.stop();
    restart(builder);
    assertThat(client().send("DBSIZE")).isEqualTo(keys);
  }

  @Test
  void aTakenPortLeavesTheServerStoppedWithItsData() throws IOException {
    client().send("SET", "k", "v");
    server.stop();
    try (ServerSocket other =
        new ServerSocket(server.port(), 1, InetAddress.getLoopbackAddress())) {
      assertThatThrownBy(() -> server.start(Data.DISCARD))
          .isInstanceOf(UncheckedIOException.class)
          .hasMessageContainingAll("port " + other.getLocalPort(), "Address already in use");
    }
    assertThat(server.isStopped()).isTrue();
    server.start(Data.KEEP);
    assertThat(client().send("GET", "k")).isEqualTo("v");
  }

  @Test
  void theTlsPortReturns() throws IOException {
    restart(MiniRedis.builder().tls());
    int port = server.tlsPort();
    server.stop();
    server.start(Data.DISCARD);
    try (Socket socket = server.sslContext().getSocketFactory().createSocket(server.host(), port)) {
      assertThat(new TestClient(socket).send("PING")).isEqualTo("+PONG");
    }
  }

  @Test
  void theUnixSocketReturns(@TempDir Path directory) {
    Path socket = directory.resolve("s");
    restart(MiniRedis.builder().config("unixsocket", socket.toString()));
    server.stop();
    assertThat(socket).doesNotExist();
    server.start(Data.KEEP);
    assertThat(socket).exists();
  }

  @Test
  void onlyAStoppedServerStarts() {
    assertThatThrownBy(() -> server.start(Data.KEEP)).hasMessage("the server is running");
    server.stop();
    server.close();
    assertThat(server.isStopped()).isFalse();
    assertThatThrownBy(() -> server.start(Data.KEEP)).hasMessage("the server is closed");
    assertThatThrownBy(server::stop).hasMessage("the server is closed");
  }
}
