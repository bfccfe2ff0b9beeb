package io.miniredis.server.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.testing.TestCertificates;
import io.miniredis.server.testing.TestCertificates.Issued;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import io.netty.pkitesting.CertificateBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The TLS port, and its checks of client certificates. */
@Tag("slow")
class TlsTest {
  @TempDir private Path directory;
  private TestCertificates authority;
  private Issued own;

  @BeforeEach
  void issue() {
    authority = new TestCertificates(directory);
    own = authority.issue("server");
    TestLogs.keepAll(true);
  }

  @AfterEach
  void forgetLogs() {
    TestLogs.keepAll(false);
  }

  /** A server with a TLS port, which requires no client certificates by default. */
  private TestServer server(String... more) {
    List<String> settings =
        new ArrayList<>(
            List.of(
                "tls-port free",
                "tls-cert-file " + own.cert(),
                "tls-key-file " + own.key(),
                "tls-ca-cert-file " + authority.authorityFile(),
                "tls-auth-clients no"));
    settings.addAll(List.of(more));
    return new TestServer(settings.toArray(String[]::new)).start();
  }

  @ParameterizedTest
  @ValueSource(strings = {"nio", "auto"})
  void plainAndTlsPortsServeTheSameData(String transport) {
    try (TestServer server = server("transport " + transport)) {
      TestClient secure = server.client(authority.clientContext());
      assertThat(secure.send("SET", "k", "v")).isEqualTo("+OK");
      assertThat(server.client().send("GET", "k")).isEqualTo("v");
      assertThat(secure.send("INFO", "server"))
          .contains("\r\ntcp_port:" + server.port() + "\r\n")
          .contains("\r\nlistener0:name=tcp,bind=127.0.0.1,bind=-::1,port=" + server.port())
          .contains("\r\nlistener1:name=tls,bind=127.0.0.1,bind=-::1,port=" + server.tlsPort());
      assertThat(secure.send("CLIENT", "INFO"))
          .contains(" laddr=127.0.0.1:" + server.tlsPort() + " ")
          .contains(" flags=N ");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void largeRepliesAndPipelinesGoThrough(String protocol) {
    String large = "x".repeat(400_000);
    try (TestServer server = server("tls-protocols " + protocol)) {
      TestClient client = server.client(authority.clientContext());
      assertThat(client.send("SET", "large", large)).isEqualTo("+OK");
      Thread reader =
          new Thread(() -> {
            for (int i = 0; i < 5; i++) {
              client.write("GET", "large");
            }
          });
      reader.start();
      for (int i = 0; i < 5; i++) {
        assertThat(client.read()).isEqualTo(large);
      }
      String[] pipeline = new String[2000];
      java.util.Arrays.fill(pipeline, "INCR n");
      assertThat(client.pipeline(pipeline)).hasSize(2000).last().isEqualTo(":2000");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void aClientThatClosesAfterItsCommandsGetsTheirReplies(String protocol) {
    try (TestServer server = server("tls-protocols " + protocol)) {
      TestClient client = server.client(authority.clientContext());
      assertThat(client.send("PING")).isEqualTo("+PONG");
      client.write("INCR", "n");
      client.write("INCR", "n");
      client.endOutput();
      Await.until("it is gone", () -> server.engine().sessionRegistry().count() == 0);
      assertThat(server.client().send("GET", "n")).isEqualTo("2");
      if (protocol.equals("TLSv1.3")) { // earlier versions close both directions at once
        assertThat(client.readMany(3)).containsExactly(":1", ":2", "closed");
      }
    }
  }

  @Test
  void messagesReachManySubscribers() {
    try (TestServer server = server()) {
      List<TestClient> subscribers = new ArrayList<>();
      for (int i = 0; i < 5; i++) {
        subscribers.add(server.client(authority.clientContext()));
        subscribers.getLast().send("SUBSCRIBE", "news");
      }
      String large = "m".repeat(50_000);
      assertThat(server.client().send("PUBLISH", "news", large)).isEqualTo(":5");
      for (TestClient subscriber : subscribers) {
        assertThat(subscriber.read()).isEqualTo("[message news " + large + "]");
      }
    }
  }

  @Test
  void aClientThatReadsNothingIsPausedAndCanBeKilled() {
    try (TestServer server = server()) {
      TestClient admin = server.client();
      admin.send("SET", "large", "x".repeat(100_000));
      TestClient slow = server.client(authority.clientContext());
      String id = slow.send("CLIENT", "ID").substring(1);
      for (int i = 0; i < 300; i++) {
        slow.write("GET", "large");
      }
      Await.until(
          "it is stopped", () -> admin.send("CLIENT", "LIST", "ID", id).contains(" events=rw "));
      assertThat(admin.send("INFO", "commandstats")).containsPattern("cmdstat_get:calls=\\d{1,2},");
      assertThat(admin.send("CLIENT", "KILL", "ID", id)).isEqualTo(":1");
      Await.until("it is gone", () -> server.engine().sessionRegistry().count() == 1);
    }
  }

  @Test
  void withoutAPlainPortTheUriSaysTls() {
    try (TestServer server = server("port 0")) {
      assertThat(server.uri()).isEqualTo("rediss://127.0.0.1:" + server.tlsPort());
      TestClient client = server.client(authority.clientContext());
      assertThat(client.send("INFO", "server")).contains("tcp_port:" + server.tlsPort() + "\r\n");
    }
  }

  @Test
  void clientsMustShowACertificateUnlessTheSettingSaysOtherwise() {
    try (TestServer server = server("tls-auth-clients yes")) {
      assertRefused(server, authority.clientContext(), "Empty client certificate chain");
      assertRefused(server, authority.clientContext(authority.issueExpired("late")), "NotAfter: ");
      Issued stranger = new TestCertificates(directory).issue("stranger");
      assertRefused(server, authority.clientContext(stranger), "signature check failed");
      TestClient known = server.client(authority.clientContext(authority.issue("known")));
      assertThat(known.send("PING")).isEqualTo("+PONG");
      assertThat(known.send("CONFIG", "SET", "tls-auth-clients", "optional")).isEqualTo("+OK");
      assertThat(server.client(authority.clientContext()).send("PING")).isEqualTo("+PONG");
      assertRefused(server, authority.clientContext(stranger), "signature check failed");
      Await.until("only the living count", () -> server.engine().sessionRegistry().count() == 2);
    }
  }

  private static void assertRefused(TestServer server, SSLContext client, String why) {
    TestLogs.takeAll();
    TestClient refused = server.client(client);
    try {
      assertThat(refused.send("PING")).isEqualTo("closed");
    } catch (UncheckedIOException e) {
      assertThat(e).hasCauseInstanceOf(IOException.class); // an alert
    }
    String begin = "Error accepting a client connection: ";
    List<String> lines = new ArrayList<>();
    Await.until(
        "it is logged",
        () -> lines.addAll(TestLogs.takeAll()) && lines.stream().anyMatch(l -> l.contains(begin)));
    assertThat(lines).anySatisfy(line -> assertThat(line).contains(begin, why, "laddr=127.0.0.1:"));
  }

  @Test
  void aClientThatDoesNotTrustTheServerGoes() {
    try (TestServer server = server()) {
      SSLContext other = new TestCertificates(directory).clientContext();
      assertThatThrownBy(() -> server.client(other).send("PING"))
          .hasCauseInstanceOf(SSLHandshakeException.class);
      Await.until("it is gone", () -> server.engine().sessionRegistry().count() == 0);
      assertThat(server.client().send("PING")).isEqualTo("+PONG");
    }
  }

  @Test
  void plainTextOnTheTlsPortIsLoggedAndClosed() {
    try (TestServer server = server();
        TestClient plain = new TestClient("127.0.0.1", server.tlsPort())) {
      plain.writeRaw("PING\r\n");
      assertThat(plain.read()).isEqualTo("closed");
      Await.until(
          "it is logged",
          () ->
              TestLogs.takeAll().stream()
                  .anyMatch(l -> l.contains("plaintext connection on the TLS port")));
    }
  }

  @Test
  void tlsOnThePlainPortIsLoggedAndClosed() throws IOException {
    try (TestServer server = server();
        SSLSocket socket =
            (SSLSocket)
                authority
                    .clientContext()
                    .getSocketFactory()
                    .createSocket("127.0.0.1", server.port())) {
      assertThatThrownBy(socket::startHandshake).isInstanceOf(IOException.class);
      Await.until(
          "it is logged",
          () ->
              TestLogs.takeAll().stream()
                  .anyMatch(l -> l.contains("TLS handshake on a plaintext port")));
      assertThat(server.client().send("PING")).isEqualTo("+PONG");
    }
  }

  @Test
  void aCertificateCanNameTheUser() {
    try (TestServer server = server("tls-auth-clients optional", "tls-auth-clients-user CN")) {
      TestClient admin = server.client();
      admin.send("ACL", "SETUSER", "alice", "on", "nopass", "~a:*", "+@all");
      admin.send("ACL", "SETUSER", "sleeping", "off", "nopass", "+@all");
      assertThat(whoami(server, "alice")).isEqualTo("alice");
      assertThat(whoami(server, "bob")).isEqualTo("default");
      assertThat(whoami(server, "sleeping")).isEqualTo("default");
      assertThat(server.client(authority.clientContext()).send("ACL", "WHOAMI"))
          .isEqualTo("default");
      assertThat(admin.send("INFO", "stats")).contains("\r\nacl_access_denied_tls_cert:2\r\n");
      assertThat(admin.send("ACL", "LOG", "1"))
          .contains(" reason tls-cert ")
          .contains(" username sleeping ");
      admin.send("CONFIG", "SET", "tls-auth-clients-user", "off");
      assertThat(whoami(server, "alice")).isEqualTo("default");
    }
  }

  private String whoami(TestServer server, String name) {
    TestClient client = server.client(authority.clientContext(authority.issue(name)));
    return client.send("ACL", "WHOAMI");
  }

  @Test
  void theSettingsChooseProtocolsAndCiphers() throws IOException {
    own = authority.issue("server", new CertificateBuilder().rsa2048());
    try (TestServer server =
        server(
            "tls-protocols TLSv1.2",
            "tls-ciphers ECDHE-RSA-AES256-GCM-SHA384:ECDHE-RSA-AES128-GCM-SHA256",
            "tls-prefer-server-ciphers yes")) {
      SSLSession session = handshake(server);
      assertThat(session.getProtocol()).isEqualTo("TLSv1.2");
      assertThat(session.getCipherSuite()).isEqualTo("TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384");
      TestClient client = server.client();
      client.send(
          "CONFIG",
          "SET",
          "tls-protocols",
          "TLSv1.3 TLSv1.2",
          "tls-ciphersuites",
          "TLS_CHACHA20_POLY1305_SHA256");
      session = handshake(server);
      assertThat(session.getProtocol()).isEqualTo("TLSv1.3");
      assertThat(session.getCipherSuite()).isEqualTo("TLS_CHACHA20_POLY1305_SHA256");
    }
  }

  private SSLSession handshake(TestServer server) throws IOException {
    return handshake(server, authority.clientContext());
  }

  private static SSLSession handshake(TestServer server, SSLContext context) throws IOException {
    try (SSLSocket socket =
        (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", server.tlsPort())) {
      socket.getOutputStream().write("PING\r\n".getBytes(java.nio.charset.StandardCharsets.UTF_8));
      assertThat(socket.getInputStream().readNBytes(7)).hasSize(7);
      return socket.getSession();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void sessionsAreResumedIfTheSettingSaysSo(String protocol) throws IOException {
    try (TestServer server = server("tls-protocols " + protocol)) {
      SSLContext client = authority.clientContext();
      long first = handshake(server, client).getCreationTime();
      assertThat(handshake(server, client).getCreationTime()).as("resumed").isEqualTo(first);
      server.client().send("CONFIG", "SET", "tls-session-caching", "no");
      handshake(server, client); // the server no longer knows its session
      long second = handshake(server, client).getCreationTime();
      awaitAnotherMillisecond(second);
      assertThat(handshake(server, client).getCreationTime()).as("anew").isGreaterThan(second);
    }
  }

  private static void awaitAnotherMillisecond(long time) {
    Await.until("time passes", () -> System.currentTimeMillis() > time);
  }
}
