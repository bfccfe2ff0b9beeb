package io.miniredis.server.tls;

import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import javax.naming.InvalidNameException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Reads the common name of a client's certificate. */
public final class CertificateCommonName {
  private CertificateCommonName() {}

  /**
   * Returns the first common name (CN) of the peer's certificate, with one character for each UTF-8
   * byte. Returns null if there is no certificate or no such name.
   */
  public static @Nullable String of(SSLSession session) {
    try {
      X509Certificate shown = (X509Certificate) session.getPeerCertificates()[0];
      LdapName subject = new LdapName(shown.getSubjectX500Principal().getName());
      for (Rdn part : subject.getRdns()) {
        Attribute name = part.toAttributes().get("CN");
        if (name != null && name.get() instanceof String text) {
          return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        }
      }
    } catch (SSLPeerUnverifiedException | InvalidNameException e) {
      return null;
    } catch (NamingException e) {
      throw new IllegalStateException("attributes in memory", e);
    }
    return null;
  }
}
