package io.miniredis.server.tls;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.IpNetwork;
import io.miniredis.server.value.bytes.Case;
import java.net.InetAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Checks the certificate of another server against {@code tls-expected-peer-name}, or without that
 * setting against the host that was dialed.
 *
 * <p>The rules are those of OpenSSL's {@code X509_check_host}, which Redis uses. The names of a
 * certificate are the DNS names among its subject alternative names, or its common names if it has
 * none of those. Case is ignored. A wildcard in a certificate stands for the whole first label, and
 * an expected name that starts with a dot matches subdomains of any depth.
 */
public final class ExpectedPeerNames {
  private static final String ALTERNATIVE_NAMES = "2.5.29.17"; // the extension's OID
  private static final Integer DNS_NAME = 2; // the tag in RFC 5280's GeneralName
  private static final Integer IP_ADDRESS = 7;
  // the brackets and the zone of an IPv6 address, and the final dot of an absolute name
  private static final Pattern DECORATION = Pattern.compile("^\\[|%.*|[\\].]$");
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
    X509Certificate certificate = peerOf(session);
    if (!accept(certificate)) {
      throw mismatch(names(certificate), "tls-expected-peer-name is " + expected);
    }
  }

  /**
   * Checks a server that is about to get a password or data. If the setting is empty, its
   * certificate must be for the host, or have a name of this server's own, as when servers share a
   * certificate.
   *
   * @param host the name or IP address that was dialed
   * @throws TlsException if its certificate is for someone else
   */
  public void check(SSLSession session, String host, X509Certificate own) throws TlsException {
    check(session);
    X509Certificate certificate = peerOf(session);
    if (expected.isEmpty() && !acceptByDefault(certificate, host, own)) {
      List<String> shown = new ArrayList<>(names(certificate));
      shown.addAll(alternatives(certificate, IP_ADDRESS));
      throw mismatch(
          shown,
          "not for "
              + printable(host)
              + " or a name of tls-cert-file. If this is the right server, add a name of its"
              + " certificate to tls-expected-peer-name");
    }
  }

  private static X509Certificate peerOf(SSLSession session) throws TlsException {
    try {
      return (X509Certificate) session.getPeerCertificates()[0];
    } catch (SSLPeerUnverifiedException e) {
      throw new TlsException("certificate verify failed: the peer has no certificate");
    }
  }

  private static TlsException mismatch(List<String> names, String expectation) {
    return new TlsException(
        "certificate verify failed: the peer's certificate is for "
            + printable(names.toString())
            + ", but "
            + expectation);
  }

  private static String printable(String text) {
    return text.replaceAll("[^ -~]", "?");
  }

  static boolean acceptByDefault(X509Certificate peer, String host, X509Certificate own) {
    return isForHost(peer, DECORATION.matcher(host).replaceAll(""))
        || peer.equals(own)
        || hasAny(peer, names(own));
  }

  private static boolean isForHost(X509Certificate certificate, String host) {
    InetAddress address = IpNetwork.address(host);
    if (address == null) {
      return hasAny(certificate, List.of(host));
    }
    return Stream.concat(
            alternatives(certificate, IP_ADDRESS).stream(), names(certificate).stream())
        .anyMatch(name -> address.equals(IpNetwork.address(name)));
  }

  boolean accept(X509Certificate certificate) {
    return hasAny(certificate, expected);
  }

  private static boolean hasAny(X509Certificate certificate, List<String> expected) {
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
    List<String> names = alternatives(certificate, DNS_NAME);
    boolean isUnreadable =
        alternatives(certificate).isEmpty()
            && certificate.getExtensionValue(ALTERNATIVE_NAMES) != null;
    return names.isEmpty() && !isUnreadable ? CertificateCommonName.all(certificate) : names;
  }

  private static List<String> alternatives(X509Certificate certificate, Integer tag) {
    return alternatives(certificate).stream()
        .filter(alternative -> tag.equals(alternative.get(0)))
        .map(alternative -> (String) alternative.get(1))
        .toList();
  }

  private static Collection<List<?>> alternatives(X509Certificate certificate) {
    try {
      return Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.of());
    } catch (CertificateParsingException e) {
      return List.of();
    }
  }
}
