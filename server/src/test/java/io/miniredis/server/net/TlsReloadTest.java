package io.miniredis.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.testing.TestCertificates;
import io.miniredis.server.testing.TestCertificates.Issued;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** CONFIG SET of TLS settings: new connections see a change completely or not at all. */
@Tag("slow")
class TlsReloadTest {
  private static final String REFUSED =
      "-ERR CONFIG SET failed (possibly related to argument '%s')"
          + " - Unable to update TLS configuration. Check server logs.";

  @TempDir private Path directory;
  private TestCertificates authority;
  private Issued first;
  private Issued second;
  private TestServer server;

  @BeforeEach
  void start() {
    authority = new TestCertificates(directory);
    first = authority.issue("first");
    second = authority.issue("second");
    server =
        new TestServer(
                "tls-port free",
                "tls-cert-file " + first.cert(),
                "tls-key-file " + first.key(),
                "tls-auth-clients no")
            .start();
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private String nameOfServer() throws IOException {
    return nameOfServer(authority.clientContext(), server.tlsPort());
  }

  private static String nameOfServer(SSLContext context, int port) throws IOException {
    try (SSLSocket socket =
        (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port)) {
      socket.startHandshake();
      X509Certificate shown = (X509Certificate) socket.getSession().getPeerCertificates()[0];
      return shown.getSubjectX500Principal().getName();
    }
  }

  @Test
  void anotherCertificateHoldsForNewConnections() throws IOException {
    TestClient old = server.client(authority.clientContext());
    assertThat(nameOfServer()).contains("CN=first");
    assertThat(
            server
                .client()
                .send(
                    "CONFIG",
                    "SET",
                    "tls-key-file",
                    second.key().toString(),
                    "tls-cert-file",
                    second.cert().toString()))
        .isEqualTo("+OK");
    assertThat(nameOfServer()).contains("CN=second");
    assertThat(old.send("PING")).isEqualTo("+PONG");
  }

  @Test
  void theSamePathIsReadAgain() throws IOException {
    assertThat(nameOfServer()).contains("CN=first");
    Files.copy(second.cert(), first.cert(), StandardCopyOption.REPLACE_EXISTING);
    Files.copy(second.key(), first.key(), StandardCopyOption.REPLACE_EXISTING);
    assertThat(nameOfServer()).as("the server has not reloaded").contains("CN=first");
    String path = first.cert().toString();
    assertThat(server.client().send("CONFIG", "SET", "tls-cert-file", path)).isEqualTo("+OK");
    assertThat(nameOfServer()).contains("CN=second");
  }

  @Test
  void invalidSettingsKeepTheOldOnesInForce() throws IOException {
    TestClient client = server.client();
    refused(client, "tls-cert-file", "/nowhere/cert.pem", "no such file");
    refused(client, "tls-cert-file", second.cert().toString(), "it is not the key of the");
    refused(client, "tls-key-file", second.key().toString(), "it is not the key of the");
    refused(client, "tls-key-file", authority.write("nothing").toString(), "no PEM private key");
    refused(client, "tls-cert-file", second.key().toString(), "it contains no PEM certificate");
    refused(client, "tls-ca-cert-file", directory.toString(), "Failed to configure CA cert");
    refused(client, "tls-ca-cert-dir", "/nowhere", "no such directory");
    refused(client, "tls-auth-clients", "yes", "Either tls-ca-cert-file or tls-ca-cert-dir");
    refused(client, "tls-protocols", "SSLv3", "Invalid tls-protocols specified.");
    refused(client, "tls-protocols", "TLSv1.1", "contains only protocols that this JVM disables");
    refused(client, "tls-ciphers", "NOSUCH", "Failed to configure ciphers: NOSUCH");
    refused(client, "tls-ciphersuites", "NOSUCH", "Failed to configure ciphersuites: NOSUCH");
    refused(client, "tls-dh-params-file", "/nowhere/dh.pem", "Failed to load /nowhere/dh.pem");
    assertThat(nameOfServer()).contains("CN=first");
    assertThat(client.send("CONFIG", "GET", "tls-c*-file"))
        .contains("tls-cert-file " + first.cert())
        .doesNotContain("nowhere");
  }

  private static void refused(TestClient client, String setting, String value, String why) {
    assertThat(client.send("CONFIG", "SET", setting, value)).isEqualTo(REFUSED, setting);
    assertThat(TestLogs.takeWarnings()).singleElement().asString().contains(why);
  }

  @Test
  void aPortThatIsTakenLeavesEverythingAsItWas() throws IOException {
    TestClient client = server.client();
    int before = server.tlsPort();
    assertThat(
            client.send(
                "CONFIG",
                "SET",
                "tls-cert-file",
                second.cert().toString(),
                "tls-key-file",
                second.key().toString(),
                "tls-port",
                Integer.toString(server.port())))
        .isEqualTo(
            "-ERR CONFIG SET failed (possibly related to argument 'tls-port')"
                + " - Unable to listen on this port. Check server logs.");
    assertThat(TestLogs.takeWarnings()).singleElement().asString().contains("cannot listen on");
    assertThat(server.tlsPort()).isEqualTo(before);
    assertThat(nameOfServer()).contains("CN=first");
  }

  @Test
  void theTlsPortCanBeTurnedOffAndOnAgain() throws IOException {
    TestClient client = server.client();
    int before = server.tlsPort();
    client.send("CONFIG", "SET", "tls-port", Integer.toString(FreePorts.next()));
    assertThat(server.tlsPort()).isNotEqualTo(before);
    assertThat(nameOfServer()).contains("CN=first");
    assertThat(client.send("CONFIG", "SET", "tls-port", "0")).isEqualTo("+OK");
    assertThat(server.tlsPort()).isZero();
    assertThat(client.send("CONFIG", "SET", "tls-cert-file", "")).isEqualTo("+OK");
    assertThat(client.send("CONFIG", "SET", "tls-port", Integer.toString(FreePorts.next())))
        .isEqualTo(REFUSED, "tls-port");
    assertThat(TestLogs.takeWarnings())
        .singleElement()
        .asString()
        .contains("No tls-cert-file configured!");
  }

  @Test
  void aResetServerHasItsFirstCertificateAndPortAgain() throws Exception {
    try (MiniRedis embedded =
        MiniRedis.builder()
            .tlsPort(0)
            .config("tls-cert-file", first.cert().toString())
            .config("tls-key-file", first.key().toString())
            .config("tls-auth-clients", "no")
            .start()) {
      int port = embedded.tlsPort();
      try (TestClient client = new TestClient("127.0.0.1", embedded.port())) {
        client.send(
            "CONFIG",
            "SET",
            "tls-cert-file",
            second.cert().toString(),
            "tls-key-file",
            second.key().toString(),
            "tls-port",
            Integer.toString(FreePorts.next()));
      }
      assertThat(nameOfServer(authority.clientContext(), embedded.tlsPort())).contains("CN=second");
      embedded.reset();
      assertThat(embedded.tlsPort()).isEqualTo(port);
      assertThat(nameOfServer(authority.clientContext(), port)).contains("CN=first");
    }
  }

  @Test
  void nobodyIsTurnedAwayWhileCertificatesChange() throws Exception {
    AtomicBoolean ended = new AtomicBoolean();
    AtomicInteger connections = new AtomicInteger();
    SSLContext context = authority.clientContext();
    int port = server.tlsPort();
    List<CompletableFuture<Void>> clients = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      clients.add(
          CompletableFuture.runAsync(() -> {
            while (!ended.get()) {
              try {
                assertThat(nameOfServer(context, port)).containsAnyOf("CN=first", "CN=second");
                connections.incrementAndGet();
              } catch (IOException e) {
                throw new AssertionError(e);
              }
            }
          }));
    }
    TestClient admin = server.client();
    for (int i = 0; i < 20 || connections.get() < 20; i++) {
      Issued next = i % 2 == 0 ? second : first;
      assertThat(
              admin.send(
                  "CONFIG",
                  "SET",
                  "tls-cert-file",
                  next.cert().toString(),
                  "tls-key-file",
                  next.key().toString()))
          .isEqualTo("+OK");
    }
    ended.set(true);
    for (CompletableFuture<Void> client : clients) {
      client.get();
    }
  }

  @Test
  void changedFilesAreReloadedAtTheIntervalOnceTheyAreValid() throws IOException {
    TestClient old = server.client(authority.clientContext());
    Files.copy(second.cert(), first.cert(), StandardCopyOption.REPLACE_EXISTING);

    assertThat(old.send("CONFIG", "SET", "tls-auto-reload-interval", "3600")).isEqualTo("+OK");
    List<String> warnings = new ArrayList<>();
    afterHours("the old key is reported", () -> warnings.addAll(TestLogs.takeWarnings()));
    assertThat(warnings).singleElement().asString().contains("it is not the key of the");
    assertThat(nameOfServer()).contains("CN=first");

    Path next = Files.copy(second.key(), directory.resolve("next"));
    Files.move(next, first.key(), StandardCopyOption.ATOMIC_MOVE);
    afterHours("the new certificate is in use", () -> isServerNamed("CN=second"));
    assertThat(old.send("PING")).isEqualTo("+PONG");
  }

  private void afterHours(String description, BooleanSupplier condition) {
    Await.until(
        description,
        () -> {
          server.advance(Duration.ofHours(1));
          return condition.getAsBoolean();
        });
  }

  private boolean isServerNamed(String name) {
    try {
      return nameOfServer().contains(name);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
