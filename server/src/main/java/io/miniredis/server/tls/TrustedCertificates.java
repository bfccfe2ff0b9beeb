package io.miniredis.server.tls;

import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The trusted certificate authorities. Only the configured ones are trusted, not the JDK's.
 *
 * <p>The JDK does not check the dates of a trust anchor. So each check gives it only the
 * authorities that are valid at that time, and whose configured issuers are valid too.
 */
final class TrustedCertificates implements X509TrustManager {
  /** The JDK's trust manager for some of the authorities. */
  private record Anchors(List<X509Certificate> certificates, X509TrustManager manager) {}

  private final List<X509Certificate> authorities;
  private final InstantSource clock;
  private final List<List<X509Certificate>> paths; // from each authority up to its root
  private volatile @Nullable Anchors anchors;

  TrustedCertificates(List<X509Certificate> authorities, InstantSource clock) {
    this.authorities = List.copyOf(authorities);
    this.clock = clock;
    this.paths = authorities.stream().map(this::pathOf).toList();
  }

  /**
   * Loads the authorities.
   *
   * @param file a file with certificates; may be empty
   * @param directory a directory with such files; may be empty
   * @throws TlsException if one cannot be read
   */
  static TrustedCertificates load(String file, String directory) throws TlsException {
    List<X509Certificate> authorities = new ArrayList<>();
    String name = file;
    try {
      if (!file.isEmpty()) {
        authorities.addAll(CertificateReader.ofFile(Path.of(file)));
      }
      name = directory;
      if (!directory.isEmpty()) {
        authorities.addAll(CertificateReader.ofDirectory(Path.of(directory)));
      }
      return new TrustedCertificates(authorities, InstantSource.system());
    } catch (IOException | InvalidPathException e) {
      throw new TlsException(
          "Failed to configure CA certificate(s) file/directory: " + name + ": " + e.getMessage());
    }
  }

  static TrustManagerFactory factory(List<X509Certificate> authorities)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    for (int i = 0; i < authorities.size(); i++) {
      store.setCertificateEntry("ca" + i, authorities.get(i));
    }
    TrustManagerFactory managers = TrustManagerFactory.getInstance("PKIX");
    managers.init(store);
    return managers;
  }

  /** The argument for an {@code SSLContext}. Without authorities, it trusts no certificate. */
  TrustManager[] managers() {
    return authorities.isEmpty() ? new TrustManager[0] : new TrustManager[] {this};
  }

  /**
   * Completes a lone certificate with its intermediate authorities, as OpenSSL does. The root is
   * left out, since a peer must have its own copy.
   */
  List<X509Certificate> complete(List<X509Certificate> chain) {
    if (chain.size() > 1) {
      return chain;
    }
    List<X509Certificate> path = pathOf(chain.get(0));
    int last = path.size() - 1;
    return last > 0 && isRoot(path.get(last)) ? path.subList(0, last) : path;
  }

  /** The certificate, and then its issuers as far as they are among the authorities. */
  private List<X509Certificate> pathOf(X509Certificate first) {
    List<X509Certificate> path = new ArrayList<>();
    for (X509Certificate next = first; next != null && !path.contains(next); ) {
      path.add(next);
      next = isRoot(next) ? null : issuerOf(next);
    }
    return path;
  }

  /** A renewed or cross-signed authority has several certificates. A valid root is the best. */
  private @Nullable X509Certificate issuerOf(X509Certificate certificate) {
    Instant now = clock.instant();
    return authorities.stream()
        .filter(authority -> hasIssued(authority, certificate))
        .max(
            Comparator.comparing((X509Certificate authority) -> isValid(authority, now))
                .thenComparing(TrustedCertificates::isRoot)
                .thenComparing(authority -> authority.getNotAfter().toInstant()))
        .orElse(null);
  }

  private static boolean isRoot(X509Certificate certificate) {
    return certificate.getSubjectX500Principal().equals(certificate.getIssuerX500Principal());
  }

  private static boolean hasIssued(X509Certificate authority, X509Certificate certificate) {
    if (!authority.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
      return false;
    }
    try {
      certificate.verify(authority.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false; // another authority of that name
    }
  }

  private static boolean isValid(X509Certificate certificate, Instant now) {
    return !now.isBefore(certificate.getNotBefore().toInstant())
        && !now.isAfter(certificate.getNotAfter().toInstant());
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    check(chain, manager -> manager.checkClientTrusted(chain, authType));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    check(chain, manager -> manager.checkServerTrusted(chain, authType));
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return authorities.toArray(X509Certificate[]::new);
  }

  private interface Check {
    void run(X509TrustManager manager) throws CertificateException;
  }

  private void check(X509Certificate[] chain, Check check) throws CertificateException {
    Instant now = clock.instant();
    try {
      check.run(managerAt(now));
    } catch (CertificateException e) {
      for (X509Certificate link : pathOf(chain[chain.length - 1])) {
        if (!isValid(link, now) && authorities.contains(link)) {
          throw new CertificateException(
              "the authority "
                  + link.getSubjectX500Principal()
                  + " is valid only from "
                  + link.getNotBefore().toInstant()
                  + " to "
                  + link.getNotAfter().toInstant()
                  + ": renew it in tls-ca-cert-file or tls-ca-cert-dir",
              e);
        }
      }
      throw e;
    }
  }

  private X509TrustManager managerAt(Instant now) throws CertificateException {
    List<X509Certificate> valid =
        paths.stream()
            .filter(path -> path.stream().allMatch(link -> isValid(link, now)))
            .map(path -> path.get(0))
            .toList();
    if (valid.isEmpty()) {
      throw new CertificateException("no authority of tls-ca-cert-file is valid now");
    }
    Anchors known = anchors;
    if (known == null || !known.certificates.equals(valid)) {
      try {
        known = new Anchors(valid, (X509TrustManager) factory(valid).getTrustManagers()[0]);
      } catch (IOException | GeneralSecurityException e) {
        throw new CertificateException(e);
      }
      anchors = known;
    }
    return known.manager;
  }
}
