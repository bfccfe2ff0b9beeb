package io.miniredis.server.tls;

import static java.time.temporal.ChronoUnit.DAYS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.testing.TestLogs;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.TestClient;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The dates of authorities, and the chain that they complete. */
class TrustedCertificatesTest {
  private static final int VALID = 10;
  private static final int EXPIRED = -1;

  @TempDir private Path directory;
  private Instant now = Instant.now();

  @Test
  void anAuthorityThatExpiresWhileTheServerRunsIsNoLongerTrusted() throws Exception {
    X509Bundle root = authority("root", VALID).buildSelfSigned();
    X509Bundle other = authority("other", 100).buildSelfSigned();
    X509Bundle client = certificate("client", 100).buildIssuedBy(root);
    TrustedCertificates trusted = trust(root, other);
    check(trusted, client);

    now = now.plus(VALID + 1, DAYS);

    assertThatThrownBy(() -> check(trusted, client))
        .hasMessageContaining("the authority CN=root is valid only from")
        .hasMessageContaining("tls-ca-cert-file");
    assertThatThrownBy(() -> trusted.checkServerTrusted(chain(client), "UNKNOWN"))
        .hasMessageContaining("CN=root");
    check(trusted, certificate("client", 100).buildIssuedBy(other));
  }

  @Test
  void aSelfSignedCertificateIsTrustedOnlyUntilItExpires() throws Exception {
    X509Bundle valid = authority("valid", VALID).buildSelfSigned();
    X509Bundle expired = authority("expired", EXPIRED).buildSelfSigned();

    check(trust(valid, expired), valid);
    assertThatThrownBy(() -> check(trust(valid, expired), expired))
        .hasMessageContaining("CN=expired is valid only");
  }

  @Test
  void anIntermediateAuthorityExpiresWithItsRoot() throws Exception {
    X509Bundle root = authority("root", EXPIRED).buildSelfSigned();
    X509Bundle intermediate = authority("intermediate", VALID).buildIssuedBy(root);
    X509Bundle client = certificate("client", VALID).buildIssuedBy(intermediate);

    assertThatThrownBy(() -> check(trust(root, intermediate), client))
        .hasMessageContaining("CN=root is valid only");
  }

  @Test
  void aRenewedAuthorityCountsBesideItsExpiredCertificate() throws Exception {
    X509Bundle old = authority("root", EXPIRED).buildSelfSigned();
    KeyPair keys = old.getKeyPair();
    X509Bundle renewed = authority("root", VALID).keyPair(keys).buildSelfSigned();
    X509Bundle intermediate = authority("intermediate", VALID).buildIssuedBy(old);
    X509Bundle client = certificate("client", VALID).buildIssuedBy(intermediate);

    assertThatNoException().isThrownBy(() -> check(trust(old, renewed, intermediate), client));
    assertThatNoException().isThrownBy(() -> check(trust(intermediate, renewed, old), client));
  }

  @Test
  void aLoneCertificateIsCompletedByItsOwnIssuersWithoutTheRoot() throws Exception {
    X509Bundle root = authority("root", VALID).buildSelfSigned();
    X509Bundle upper = authority("upper", VALID).buildIssuedBy(root);
    X509Bundle lower = authority("lower", VALID).buildIssuedBy(upper);
    X509Bundle namesake = authority("lower", 100).buildIssuedBy(upper);
    X509Bundle server = certificate("server", VALID).buildIssuedBy(lower);

    assertThat(trust(root, namesake, lower, upper).complete(List.of(server.getCertificate())))
        .containsExactly(chain(server, lower, upper));
    assertThat(trust(root).complete(List.of(root.getCertificate()))).containsExactly(chain(root));
  }

  @Test
  @Tag("slow")
  void theTlsPortCompletesItsChainAndRefusesTheClientsOfAnExpiredAuthority() throws Exception {
    X509Bundle root = authority("root", VALID).buildSelfSigned();
    X509Bundle expired = authority("expired", EXPIRED).buildSelfSigned();
    X509Bundle intermediate = authority("intermediate", VALID).buildIssuedBy(root);
    X509Bundle own = certificate("server", VALID).buildIssuedBy(intermediate);
    String authorities =
        root.getCertificatePEM() + intermediate.getCertificatePEM() + expired.getCertificatePEM();
    try (TestServer server =
        new TestServer(
                "tls-port free",
                "tls-cert-file " + write("cert", own.getCertificatePEM()),
                "tls-key-file " + write("key", own.getPrivateKeyPEM()),
                "tls-ca-cert-file " + write("ca", authorities))
            .start()) {
      assertThat(ping(server, root, root)).isEqualTo("+PONG");
      assertThat(ping(server, root, expired)).isEqualTo("closed");
    }
    TestLogs.takeWarnings();
  }

  /** Connects as a client that trusts only the root, with a certificate of the issuer. */
  private static String ping(TestServer server, X509Bundle root, X509Bundle issuer)
      throws Exception {
    X509Bundle client = certificate("client", VALID).buildIssuedBy(issuer);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        new TlsKeyMaterial(client.getKeyPair().getPrivate(), List.of(client.getCertificate()))
            .managers(),
        root.toTrustManagerFactory().getTrustManagers(),
        null);
    try (TestClient connection = server.client(context)) {
      return connection.send("PING");
    } catch (UncheckedIOException e) {
      return "closed";
    }
  }

  private Path write(String name, String pem) throws IOException {
    return Files.writeString(directory.resolve(name), pem);
  }

  private static CertificateBuilder certificate(String name, int daysLeft) {
    return new CertificateBuilder()
        .ecp256()
        .subject("CN=" + name)
        .notBefore(Instant.now().minus(20, DAYS))
        .notAfter(Instant.now().plus(daysLeft, DAYS));
  }

  private static CertificateBuilder authority(String name, int daysLeft) {
    return certificate(name, daysLeft).setIsCertificateAuthority(true);
  }

  private TrustedCertificates trust(X509Bundle... authorities) {
    return new TrustedCertificates(List.of(chain(authorities)), () -> now);
  }

  private static void check(TrustedCertificates trusted, X509Bundle client)
      throws CertificateException {
    trusted.checkClientTrusted(chain(client), "UNKNOWN");
  }

  private static X509Certificate[] chain(X509Bundle... bundles) {
    return Stream.of(bundles).map(X509Bundle::getCertificate).toArray(X509Certificate[]::new);
  }
}
