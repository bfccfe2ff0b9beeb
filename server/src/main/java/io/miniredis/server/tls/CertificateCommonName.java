package io.miniredis.server.tls;

import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.naming.InvalidNameException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Reads the common name of a peer's certificate. */
public final class CertificateCommonName {
  private CertificateCommonName() {}

  /**
   * Returns the first common name (CN) of the peer's certificate, with one character for each UTF-8
   * byte. Returns null if there is no certificate or no such name.
   */
  public static @Nullable String of(SSLSession session) {
    try {
      List<String> names = all((X509Certificate) session.getPeerCertificates()[0]);
      return names.isEmpty() ? null : names.get(0);
    } catch (SSLPeerUnverifiedException e) {
      return null;
    }
  }

  /** Returns all common names of a certificate, with one character for each UTF-8 byte. */
  static List<String> all(X509Certificate certificate) {
    List<String> names = new ArrayList<>();
    try {
      for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
        Attribute name = part.toAttributes().get("CN");
        if (name != null && name.get() instanceof String text) {
          names.add(new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1));
        }
      }
    } catch (InvalidNameException e) {
      return List.of();
    } catch (NamingException e) {
      throw new IllegalStateException("attributes in memory", e);
    }
    return names;
  }
}
