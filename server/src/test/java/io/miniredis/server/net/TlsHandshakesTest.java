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
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connections that never finish their handshake. */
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
    return new TestServer(settings.toArray(String[]::new)).start();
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
  void theyTakeTheirPlacesAmongTheClientsButNoSession() throws IOException {
    try (TestServer server = server()) {
      leaveHalfOpen(server, 3, false);
      leaveHalfOpen(server, 3, true);
      Await.until("all count", () -> server.engine().sessionRegistry().count() == 6);
      assertThat(server.engine().sessionRegistry().all()).isEmpty();
      close();
      Await.until("their places are free", () -> server.engine().sessionRegistry().count() == 0);
      assertThat(server.client(authority.clientContext()).send("PING")).isEqualTo("+PONG");
    }
  }

  @Test
  void stalledHandshakesAreEvictedForNewClients() throws IOException {
    try (TestServer server = server("maxclients 5")) {
      // The first handshake of a JVM can take longer than the grace period.
      try (TestClient first = server.client(authority.clientContext())) {
        first.send("PING");
      }
      Await.until("it is gone", () -> server.engine().sessionRegistry().count() == 0);
      leaveHalfOpen(server, 2, false);
      leaveHalfOpen(server, 3, true);
      Await.until("all count", () -> server.engine().sessionRegistry().count() == 5);
      assertThat(server.client().readToEnd()).startsWith("-ERR max number of clients reached");
      awaitGrace();
      assertThat(server.client().send("PING")).isEqualTo("+PONG");
      assertThat(server.client(authority.clientContext()).send("PING")).isEqualTo("+PONG");
      Await.until("five are left", () -> server.engine().sessionRegistry().count() == 5);
    }
  }

  private static void awaitGrace() {
    long due = System.nanoTime() + 1_100_000_000L;
    Await.until("a second has passed", () -> System.nanoTime() > due);
  }

  @Test
  @Tag("slow")
  void aFloodOfThemKeepsNobodyOut() throws IOException {
    try (TestServer server = server()) {
      leaveHalfOpen(server, 30, true);
      leaveHalfOpen(server, 670, false);
      TestClient client = server.client(authority.clientContext());
      assertThat(client.send("PING")).isEqualTo("+PONG");
      assertThat(server.engine().sessionRegistry().count()).isLessThan(600);
      assertThat(server.client().send("PING")).isEqualTo("+PONG");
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
    Await.until("all count", () -> server.engine().sessionRegistry().count() == 20);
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
