package io.miniredis.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.settings.ConfigException;
import io.miniredis.server.testing.TestCertificates;
import io.miniredis.server.testing.TestCertificates.Issued;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A server that cannot listen as configured fails with a one-line error, and leaves nothing behind.
 */
class BadStartTest {
  @TempDir private Path directory;
  private TestCertificates authority;
  private Issued own;
  private Set<Thread> before; // threads of other tests

  @BeforeEach
  void issue() {
    before = Thread.getAllStackTraces().keySet();
    authority = new TestCertificates(directory);
    own = authority.issue("server");
  }

  @AfterEach
  void noThreadIsLeft() {
    Await.until(
        "its threads have ended",
        () ->
            Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !before.contains(thread))
                .noneMatch(thread -> thread.getName().startsWith("mini-redis")));
  }

  private static MiniRedis.Builder builder() {
    return MiniRedis.builder().port(0).config("bind", "127.0.0.1").config("io-threads", "1");
  }

  private MiniRedis.Builder tls() {
    return builder()
        .tlsPort(0)
        .config("tls-cert-file", own.cert().toString())
        .config("tls-key-file", own.key().toString())
        .config("tls-auth-clients", "no");
  }

  private static void refused(MiniRedis.Builder builder, String line) {
    assertThatThrownBy(builder::start)
        .isInstanceOfAny(ConfigException.class, UncheckedIOException.class)
        .hasMessage(line);
  }

  @Test
  void aPortThatIsTaken() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      int port = taken.getLocalPort();
      String line =
          "cannot listen on 127.0.0.1 port "
              + port
              + ": another process is listening on it (Address already in use): stop it, or choose another port";
      refused(builder().port(port), line);
      refused(tls().tlsPort(port), line);
    }
  }

  @Test
  void thePlainPortIsReleasedIfTheTlsPortIsTaken() throws IOException {
    int free = FreePorts.next();
    Path missing = directory.resolve("missing");
    refused(
        builder().port(free).config("unixsocket", missing.resolve("x.sock").toString()),
        "cannot listen on unixsocket "
            + missing.resolve("x.sock")
            + ": the directory "
            + missing
            + " does not exist: create it first");
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress("127.0.0.1", free));
      assertThat(socket.isBound()).isTrue();
    }
  }

  @Test
  void anAddressOfAnotherMachine() {
    refused(
        builder().port(7777).config("bind", "203.0.113.1"),
        "cannot listen on 203.0.113.1 port 7777: this machine has no such address: correct 'bind',"
            + " or prefix the address with '-' to make it optional");
  }

  @Test
  void onePortForBoth() {
    refused(
        tls().port(7777).tlsPort(7777),
        "port and tls-port are both 7777: give each its own, or set one of them to 0");
  }

  @Test
  void tlsWithoutACertificateOrKey() {
    refused(
        builder().tlsPort(0), "No tls-cert-file configured! TLS needs tls-cert-file, tls-key-file");
    refused(
        builder().tlsPort(0).config("tls-cert-file", own.cert().toString()),
        "No tls-key-file configured! Set it to the private key of tls-cert-file");
  }

  @Test
  void clientCertificatesWithoutAuthorities() {
    refused(
        tls().config("tls-auth-clients", "yes"),
        "Either tls-ca-cert-file or tls-ca-cert-dir must be specified when tls-cluster,"
            + " tls-replication or tls-auth-clients are enabled! ('tls-auth-clients no' lets"
            + " clients in without a certificate)");
  }

  @Test
  void filesThatCannotBeRead() {
    refused(
        tls().config("tls-cert-file", "/nowhere.pem"),
        "Failed to load certificate: /nowhere.pem: no such file");
    refused(
        tls().config("tls-key-file", "/nowhere.pem"),
        "Failed to load private key: /nowhere.pem: no such file");
    refused(
        tls().config("tls-ca-cert-file", "/nowhere.pem"),
        "Failed to configure CA certificate(s) file/directory: /nowhere.pem: no such file");
    String garbage = authority.write("-----BEGIN CERTIFICATE-----\nAAAA").toString();
    refused(
        tls().config("tls-cert-file", garbage),
        "Failed to load certificate: " + garbage + ": a PEM block has no end");
  }

  @Test
  void aKeyOfAnotherCertificate() {
    String other = authority.issue("other").key().toString();
    refused(
        tls().config("tls-key-file", other),
        "Failed to load private key: "
            + other
            + ": it is not the key of the certificate in "
            + own.cert());
  }

  @Test
  void invalidProtocolsAndCiphers() {
    refused(tls().config("tls-ciphers", "nosuch"), "Failed to configure ciphers: nosuch");
    refused(
        tls().config("tls-protocols", "TLSv9"),
        "Invalid tls-protocols specified. Use a combination of 'TLSv1', 'TLSv1.1', 'TLSv1.2' and"
            + " 'TLSv1.3'.");
  }
}
