package io.miniredis.server.tls;

import static io.miniredis.server.tls.DerEncoder.element;
import static io.miniredis.server.tls.DerEncoder.sequence;
import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * The certificate of {@code tls-self-signed} (RFC 5280), for localhost, 127.0.0.1 and ::1. All
 * servers of a JVM share it, so that a client still trusts a server that was started again. Its
 * private key exists only in memory, so the certificate needs no date of expiry.
 */
public final class SelfSignedCertificate {
  private static final int INTEGER = 0x02;
  private static final int BIT_STRING = 0x03;
  private static final int UTF8_STRING = 0x0c;
  private static final int UTC_TIME = 0x17;
  private static final int GENERALIZED_TIME = 0x18;
  private static final int SET = 0x31;
  private static final int DNS_NAME = 0x82;
  private static final int IP_ADDRESS = 0x87;
  private static final int EXTENSIONS = 0xa3;
  private static final byte[] VERSION_3 = hex("a003020102");
  private static final byte[] ECDSA_WITH_SHA256 = sequence(hex("06082a8648ce3d040302"));
  private static final byte[] COMMON_NAME = hex("0603550403");
  private static final byte[] SUBJECT_ALT_NAME = hex("0603551d11");
  private static final byte[] NO_UNUSED_BITS = {0};
  private static final int SERIAL_BITS = 120;

  private static final SelfSignedCertificate OF_THIS_JVM = new SelfSignedCertificate();

  private final X509Certificate certificate;
  private final String pem;
  private final TlsKeyMaterial keyMaterial;

  private SelfSignedCertificate() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      KeyPair keys = generator.generateKeyPair();
      byte[] der = signed(content(keys.getPublic()), keys);
      certificate =
          (X509Certificate)
              CertificateFactory.getInstance("X.509")
                  .generateCertificate(new ByteArrayInputStream(der));
      pem =
          "-----BEGIN CERTIFICATE-----\n"
              + Base64.getMimeEncoder(64, ascii("\n")).encodeToString(der)
              + "\n-----END CERTIFICATE-----\n";
      keyMaterial = new TlsKeyMaterial(keys.getPrivate(), List.of(certificate));
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("this JVM cannot generate a certificate", e);
    }
  }

  /** Returns the certificate, which the first call makes. */
  public static SelfSignedCertificate ofThisJvm() {
    return OF_THIS_JVM;
  }

  /** The part that is signed: TBSCertificate. */
  private static byte[] content(PublicKey key) {
    byte[] name =
        sequence(element(SET, sequence(COMMON_NAME, element(UTF8_STRING, ascii("localhost")))));
    byte[] hosts =
        sequence(
            element(DNS_NAME, ascii("localhost")),
            element(IP_ADDRESS, hex("7f000001")),
            element(IP_ADDRESS, hex("00".repeat(15) + "01")));
    return sequence(
        VERSION_3,
        element(INTEGER, new BigInteger(SERIAL_BITS, new SecureRandom()).setBit(0).toByteArray()),
        ECDSA_WITH_SHA256,
        name,
        sequence(
            element(UTC_TIME, ascii("000101000000Z")),
            element(GENERALIZED_TIME, ascii("99991231235959Z"))),
        name,
        key.getEncoded(),
        element(
            EXTENSIONS,
            sequence(sequence(SUBJECT_ALT_NAME, element(DerEncoder.OCTET_STRING, hosts)))));
  }

  private static byte[] signed(byte[] content, KeyPair keys) throws GeneralSecurityException {
    Signature signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(keys.getPrivate());
    signature.update(content);
    return sequence(
        content, ECDSA_WITH_SHA256, element(BIT_STRING, NO_UNUSED_BITS, signature.sign()));
  }

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits);
  }

  private static byte[] ascii(String text) {
    return text.getBytes(US_ASCII);
  }

  TlsKeyMaterial keyMaterial() {
    return keyMaterial;
  }

  /** The certificate in PEM, without its key. */
  public String pem() {
    return pem;
  }

  /** Creates a factory whose managers trust this certificate alone. */
  public TrustManagerFactory trustManagerFactory() {
    try {
      return TrustedCertificates.factory(List.of(certificate));
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("TLS is not available in this JVM", e);
    }
  }

  /** Creates a client's context that trusts this certificate alone. */
  public SSLContext clientContext() {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trustManagerFactory().getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("TLS is not available in this JVM", e);
    }
  }
}
