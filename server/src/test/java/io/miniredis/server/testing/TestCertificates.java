package io.miniredis.server.testing;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** A certificate authority for tests, which writes PEM files. */
public final class TestCertificates {
  private static final char[] NO_PASSWORD = {};

  private final AtomicInteger files = new AtomicInteger();
  private final Path directory;
  private final X509Bundle authority;
  private final Path authorityFile;

  /** A certificate with the files of certificate and key. */
  public record Issued(X509Bundle bundle, Path cert, Path key) {}

  /** Creates an authority that writes to a directory. */
  public TestCertificates(Path directory) {
    this.directory = directory;
    try {
      authority =
          new CertificateBuilder()
              .ecp256()
              .subject("CN=Authority of a test")
              .setIsCertificateAuthority(true)
              .buildSelfSigned();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
    authorityFile = write(authority.getCertificatePEM());
  }

  /** The authority's certificate. */
  public Path authorityFile() {
    return authorityFile;
  }

  /** Issues a valid certificate for 127.0.0.1. */
  public Issued issue(String name) {
    return issue(name, new CertificateBuilder().ecp256());
  }

  /** Issues a certificate that expired yesterday. */
  public Issued issueExpired(String name) {
    Instant now = Instant.now();
    return issue(
        name,
        new CertificateBuilder()
            .ecp256()
            .notBefore(now.minus(20, ChronoUnit.DAYS))
            .notAfter(now.minus(1, ChronoUnit.DAYS)));
  }

  /** Issues a certificate with special attributes. */
  public Issued issue(String name, CertificateBuilder kind) {
    try {
      X509Bundle bundle =
          kind.subject("O=Tests, CN=" + name)
              .addSanIpAddress("127.0.0.1")
              .addSanDnsName("localhost")
              .buildIssuedBy(authority);
      return new Issued(
          bundle, write(bundle.getCertificatePathPEM()), write(bundle.getPrivateKeyPEM()));
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  /** Issues a certificate that is for one DNS name, and not for this machine. */
  public Issued issueOnlyFor(String name) {
    try {
      X509Bundle bundle =
          new CertificateBuilder()
              .ecp256()
              .subject("CN=" + name)
              .addSanDnsName(name)
              .buildIssuedBy(authority);
      return new Issued(
          bundle, write(bundle.getCertificatePathPEM()), write(bundle.getPrivateKeyPEM()));
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  /** Writes a file with a unique name. */
  public Path write(String pem) {
    try {
      Path file = directory.resolve(HexFormat.of().toHexDigits(System.identityHashCode(this)));
      return Files.writeString(Path.of(file + "-" + files.incrementAndGet() + ".pem"), pem);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The context of a client that trusts this authority, without a certificate. */
  public SSLContext clientContext() {
    return clientContext(new KeyManager[0]);
  }

  /** The context of a client that trusts this authority, with a certificate. */
  public SSLContext clientContext(Issued own) {
    try {
      KeyStore store = own.bundle().toKeyStore(NO_PASSWORD);
      KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
      keys.init(store, NO_PASSWORD);
      return clientContext(keys.getKeyManagers());
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  private SSLContext clientContext(KeyManager[] keys) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys, authority.toTrustManagerFactory().getTrustManagers(), null);
      return context;
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }
}
