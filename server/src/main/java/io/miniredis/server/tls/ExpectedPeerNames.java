package io.miniredis.server.tls;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.value.bytes.Case;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Checks the certificate of another server against {@code tls-expected-peer-name}.
 *
 * <p>The rules are those of OpenSSL's {@code X509_check_host}, which Redis uses. The names of a
 * certificate are the DNS names among its subject alternative names, or its common names if it has
 * none of those. Case is ignored. A wildcard in a certificate stands for the whole first label, and
 * an expected name that starts with a dot matches subdomains of any depth.
 */
public final class ExpectedPeerNames {
  private static final String ALTERNATIVE_NAMES = "2.5.29.17"; // the extension's OID
  private static final Integer DNS_NAME = 2; // the tag in RFC 5280's GeneralName
  private static final Pattern WILDCARD = Pattern.compile("\\*(\\.[a-z0-9-]+){2,}");
  private static final Pattern LABEL = Pattern.compile("[a-z0-9-]+");

  private final List<String> expected;

  /** Takes the current value of the setting. */
  public ExpectedPeerNames(Config config) {
    expected =
        Stream.of(config.get(Settings.TLS_EXPECTED_PEER_NAME).split(" "))
            .filter(name -> !name.isEmpty())
            .toList();
  }

  /**
   * Checks the peer of a completed handshake. Any peer passes if the setting is empty.
   *
   * @throws TlsException if its certificate has none of the expected names
   */
  public void check(SSLSession session) throws TlsException {
    if (expected.isEmpty()) {
      return;
    }
    X509Certificate certificate;
    try {
      certificate = (X509Certificate) session.getPeerCertificates()[0];
    } catch (SSLPeerUnverifiedException e) {
      throw new TlsException("certificate verify failed: the peer has no certificate");
    }
    if (!accept(certificate)) {
      throw new TlsException(
          "certificate verify failed: the peer's certificate is for "
              + names(certificate).toString().replaceAll("[^ -~]", "?")
              + ", but tls-expected-peer-name is "
              + expected);
    }
  }

  boolean accept(X509Certificate certificate) {
    return names(certificate).stream()
        .map(Case::lower)
        .anyMatch(name -> expected.stream().anyMatch(each -> matches(Case.lower(each), name)));
  }

  private static boolean matches(String expected, String name) {
    if (expected.startsWith(".") && expected.length() > 1) {
      return name.endsWith(expected);
    }
    int dot = expected.indexOf('.');
    return name.equals(expected)
        || (dot > 0
            && name.equals("*" + expected.substring(dot))
            && WILDCARD.matcher(name).matches()
            && LABEL.matcher(expected).region(0, dot).matches());
  }

  private static List<String> names(X509Certificate certificate) {
    try {
      Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
      List<String> names = new ArrayList<>();
      for (List<?> alternative : alternatives == null ? List.<List<?>>of() : alternatives) {
        if (DNS_NAME.equals(alternative.get(0))) {
          names.add((String) alternative.get(1));
        }
      }
      boolean isUnreadable =
          alternatives == null && certificate.getExtensionValue(ALTERNATIVE_NAMES) != null;
      return names.isEmpty() && !isUnreadable ? CertificateCommonName.all(certificate) : names;
    } catch (CertificateParsingException e) {
      return List.of();
    }
  }
}
