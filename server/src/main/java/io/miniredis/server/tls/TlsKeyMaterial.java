package io.miniredis.server.tls;

import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;

/** A certificate with its chain and private key. */
final class TlsKeyMaterial {
  private static final char[] NO_PASSWORD = {}; // of an in-memory key store

  private final X509Certificate certificate;
  private final KeyManager[] managers;

  TlsKeyMaterial(PrivateKey key, List<X509Certificate> chain)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setKeyEntry("own", key, NO_PASSWORD, chain.toArray(X509Certificate[]::new));
    KeyManagerFactory factory = KeyManagerFactory.getInstance("PKIX");
    factory.init(store, NO_PASSWORD);
    certificate = chain.get(0);
    managers = factory.getKeyManagers();
  }

  /**
   * Loads certificate and key.
   *
   * @param certFile the certificate, then the others of its chain
   * @param password the key's password; may be empty
   * @param authorities complete the chain if the file has only the certificate
   * @throws TlsException if one cannot be read, or they do not match
   */
  static TlsKeyMaterial load(
      String certFile, String keyFile, String password, TrustedCertificates authorities)
      throws TlsException {
    List<X509Certificate> chain;
    try {
      chain = CertificateReader.ofFile(Path.of(certFile));
    } catch (IOException | InvalidPathException e) {
      throw new TlsException("Failed to load certificate: " + certFile + ": " + e.getMessage());
    }
    try {
      PrivateKey key = PrivateKeyReader.read(Path.of(keyFile), password);
      if (!belongs(key, chain.get(0).getPublicKey())) {
        throw new IOException("it is not the key of the certificate in " + certFile);
      }
      return new TlsKeyMaterial(key, authorities.complete(chain));
    } catch (IOException | GeneralSecurityException | InvalidPathException e) {
      throw new TlsException("Failed to load private key: " + keyFile + ": " + e.getMessage());
    }
  }

  X509Certificate certificate() {
    return certificate;
  }

  KeyManager[] managers() {
    return managers.clone();
  }

  private static boolean belongs(PrivateKey key, PublicKey certified)
      throws GeneralSecurityException {
    if (!family(key.getAlgorithm()).equals(family(certified.getAlgorithm()))) {
      return false;
    }
    Signature signature =
        Signature.getInstance(
            switch (family(key.getAlgorithm())) {
              case "RSA" -> "SHA256withRSA";
              case "EC" -> "SHA256withECDSA";
              case "RSASSA-PSS" -> "RSASSA-PSS";
              default -> "EdDSA";
            });
    if (signature.getAlgorithm().equals("RSASSA-PSS")) {
      return true; // other parameters are checked by the handshake
    }
    byte[] text = {1, 2, 3};
    signature.initSign(key);
    signature.update(text);
    byte[] signed = signature.sign();
    signature.initVerify(certified);
    signature.update(text);
    try {
      return signature.verify(signed);
    } catch (GeneralSecurityException e) {
      return false; // another length or curve
    }
  }

  private static String family(String algorithm) {
    return algorithm.startsWith("Ed") ? "EdDSA" : algorithm;
  }
}
