package io.miniredis.server.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * Reads private keys: PKCS#8, encrypted or not, and OpenSSL's traditional formats PKCS#1 (RSA) and
 * SEC 1 (EC), also encrypted.
 */
final class PrivateKeyReader {
  private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA", "RSASSA-PSS");

  private PrivateKeyReader() {}

  /** Returns the error for a key that OpenSSL can read, and the JDK cannot. */
  static IOException unsupported(String kind) {
    return new IOException(
        "a key "
            + kind
            + " cannot be read: convert it with"
            + " 'openssl pkcs8 -topk8 -v2 aes-256-cbc -in OLD_FILE -out NEW_FILE'");
  }

  /**
   * Reads the first private key of a file.
   *
   * @param password may be empty if the key is not encrypted
   * @throws IOException with the reason, if there is none or it cannot be read
   */
  static PrivateKey read(Path file, String password) throws IOException {
    for (PemBlock block : PemBlock.read(file)) {
      if (block.type().endsWith("PRIVATE KEY")) {
        try {
          return key(block, password);
        } catch (GeneralSecurityException e) {
          throw new IOException(e.getMessage(), e);
        }
      }
    }
    throw new IOException("it contains no PEM private key");
  }

  private static PrivateKey key(PemBlock block, String password)
      throws IOException, GeneralSecurityException {
    byte[] plain = block.bytes();
    if (block.headers().containsKey("DEK-Info")) {
      plain = LegacyPemEncryption.decrypt(block, needed(password));
    }
    return switch (block.type()) {
      case "PRIVATE KEY" -> ofPkcs8(plain);
      case "ENCRYPTED PRIVATE KEY" -> ofPkcs8(decrypted(plain, needed(password)));
      case "RSA PRIVATE KEY" -> ofPkcs8(DerEncoder.pkcs8OfRsa(plain));
      case "EC PRIVATE KEY" -> ofPkcs8(DerEncoder.pkcs8OfEc(plain));
      default -> throw unsupported("in the format '" + block.type() + "'");
    };
  }

  private static String needed(String password) throws IOException {
    if (password.isEmpty()) {
      throw new IOException("the key is encrypted: set tls-key-file-pass");
    }
    return password;
  }

  private static PrivateKey ofPkcs8(byte[] der) throws InvalidKeySpecException {
    PKCS8EncodedKeySpec spec = new PKCS8EncodedKeySpec(der);
    for (String algorithm : ALGORITHMS) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(spec);
      } catch (GeneralSecurityException e) {
        continue; // a key of another algorithm
      }
    }
    throw new InvalidKeySpecException("the key is damaged, or of an unknown kind");
  }

  private static byte[] decrypted(byte[] der, String password) throws IOException {
    EncryptedPrivateKeyInfo info;
    try {
      info = new EncryptedPrivateKeyInfo(der);
    } catch (IOException e) { // as for triple DES, the default of 'openssl req' in OpenSSL 3.0
      throw unsupported("with this encryption (" + e.getMessage() + ")");
    }
    AlgorithmParameters parameters = info.getAlgParameters();
    String name = info.getAlgName();
    if (parameters != null && name.equals("PBES2")) {
      name = parameters.toString(); // PBES2 has the name of the cipher in its parameters
    }
    PBEKeySpec spec = new PBEKeySpec(password.toCharArray());
    try {
      Cipher cipher = Cipher.getInstance(name);
      cipher.init(
          Cipher.DECRYPT_MODE, SecretKeyFactory.getInstance(name).generateSecret(spec), parameters);
      return info.getKeySpec(cipher).getEncoded();
    } catch (InvalidKeySpecException e) {
      throw new IOException(LegacyPemEncryption.WRONG_PASSWORD, e);
    } catch (GeneralSecurityException e) {
      throw unsupported("encrypted with " + name);
    } finally {
      spec.clearPassword();
    }
  }
}
