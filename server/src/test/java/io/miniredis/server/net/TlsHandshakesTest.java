package io.miniredis.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.TestCertificates;
import io.miniredis.server.testing.TestCertificates.Issued;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connections that never finish their handshake. */
@Tag("slow")
class TlsHandshakesTest {
  @TempDir private Path directory;
  private final List<SocketChannel> halfOpen = new ArrayList<>();
  private TestCertificates authority;

  @BeforeEach
  void issue() {
    authority = new TestCertificates(directory);
  }

  @AfterEach
  void close() throws IOException {
    for (SocketChannel channel : halfOpen) {
      channel.close();
    }
  }

  private TestServer server(String... more) {
    Issued own = authority.issue("server");
    List<String> settings =
        new ArrayList<>(
            List.of(
                "tls-port free",
                "tls-cert-file " + own.cert(),
                "tls-key-file " + own.key(),
                "tls-auth-clients no"));
    settings.addAll(List.of(more));
    return new TestServer(settings.toArray(String[]::new)).heapLimit(16 << 20).start();
  }

  private void leaveHalfOpen(TestServer server, int connections, boolean withHello)
      throws IOException {
    ByteBuffer hello = hello();
    for (int i = 0; i < connections; i++) {
      SocketChannel channel =
          SocketChannel.open(new InetSocketAddress("127.0.0.1", server.tlsPort()));
      halfOpen.add(channel);
      if (withHello) {
        channel.write(hello.duplicate());
      }
    }
  }

  /** The first message of a client's handshake. */
  private ByteBuffer hello() throws IOException {
    SSLEngine engine = authority.clientContext().createSSLEngine();
    engine.setUseClientMode(true);
    engine.beginHandshake();
    ByteBuffer out = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
    engine.wrap(ByteBuffer.allocate(0), out);
    return out.flip();
  }

  @Test
  void theyTakeNoSlotsAndNoSessions() throws IOException {
    try (TestServer server = server("maxclients 2")) {
      leaveHalfOpen(server, 3, false);
      leaveHalfOpen(server, 3, true);
      Await.until("all count", () -> server.engine().preAuthBudget().size() == 6);
      assertThat(server.engine().sessionRegistry().all()).isEmpty();
      assertThat(server.client().send("PING")).isEqualTo("+PONG");
      assertThat(server.client(authority.clientContext()).send("PING")).isEqualTo("+PONG");
      close();
      Await.until("their budget is free", () -> server.engine().preAuthBudget().size() == 0);
    }
  }

  @Test
  void aFloodOfThemKeepsNobodyOutAndTheAbandonedOnesAreClosedWhenTheyAnswer() throws IOException {
    try (TestServer server = server()) {
      assertThat(server.client(authority.clientContext()).send("PING")).isEqualTo("+PONG");
      leaveHalfOpen(server, 40, true); // the smallest budget has room for 32
      TestClient client = server.client(authority.clientContext());
      assertThat(client.timeout(Duration.ofMinutes(1)).send("PING")).isEqualTo("+PONG");
      for (SocketChannel channel : halfOpen) {
        channel.write(ByteBuffer.wrap(new byte[] {23}));
      }
      Await.until("they are closed", () -> server.engine().preAuthBudget().size() <= 32);
    }
  }

  @Test
  void aLargeCommandMayFollowTheHandshakeAndAuthAtOnce() {
    try (TestServer server = server("requirepass secret")) {
      TestClient client = server.client(authority.clientContext());
      String value = "v".repeat(1_500_000);
      client.writeRaw(TestClient.encode("AUTH", "secret") + TestClient.encode("SET", "k", value));
      assertThat(client.readMany(2)).containsExactly("+OK", "+OK");
    }
  }

  @Test
  void theirThreadsEndWithTheServer() throws IOException {
    TestServer server = server();
    assertThat(server.client(authority.clientContext()).send("PING")).isEqualTo("+PONG");
    assertThat(threads()).isPositive();
    server.close();
    Await.until("they have ended", () -> threads() == 0);
  }

  private static long threads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith("mini-redis-tls"))
        .count();
  }

  @Test
  void onesThatAreThereWhenTheServerEndsEnd() throws IOException {
    TestServer server = server();
    leaveHalfOpen(server, 20, true);
    Await.until("all count", () -> server.engine().preAuthBudget().size() == 20);
    server.close();
    for (SocketChannel channel : halfOpen) {
      ByteBuffer in = ByteBuffer.allocate(8192);
      try {
        while (channel.read(in.clear()) > 0) {
          // the client's part of the handshake
        }
      } catch (SocketException e) {
        assertThat(e).hasMessageContaining("reset"); // the server had not read the hello
      }
    }
  }
}
