package io.miniredis.server.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import javax.crypto.BadPaddingException;
import javax.crypto.Cipher;
import javax.crypto.IllegalBlockSizeException;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Decrypts PEM blocks with encryption headers (RFC 1421), which neither the JDK nor Netty reads.
 * {@code openssl genrsa -aes256} wrote such keys until OpenSSL 3.0. Their password protects little:
 * the key is derived by a few rounds of MD5.
 */
final class LegacyPemEncryption {
  static final String WRONG_PASSWORD = "the password is wrong: correct tls-key-file-pass";
  private static final int SALT_BYTES = 8;

  private LegacyPemEncryption() {}

  /**
   * Decrypts a block with the header {@code DEK-Info}.
   *
   * @throws IOException if the password is wrong, or the cipher unknown
   */
  static byte[] decrypt(PemBlock block, String password)
      throws IOException, GeneralSecurityException {
    String[] info = block.headers().getOrDefault("DEK-Info", "").split(",");
    String name = info[0].strip();
    int keyBytes =
        switch (name) {
          case "AES-128-CBC" -> 16;
          case "AES-192-CBC", "DES-EDE3-CBC" -> 24;
          case "AES-256-CBC" -> 32;
          default -> 0;
        };
    if (keyBytes == 0 || info.length != 2) {
      throw PrivateKeyReader.unsupported("encrypted with '" + name + "'");
    }
    try {
      byte[] iv = HexFormat.of().parseHex(info[1].strip());
      String algorithm = name.startsWith("AES") ? "AES" : "DESede";
      Cipher cipher = Cipher.getInstance(algorithm + "/CBC/PKCS5Padding");
      byte[] key = key(password.getBytes(UTF_8), Arrays.copyOf(iv, SALT_BYTES), keyBytes);
      cipher.init(Cipher.DECRYPT_MODE, new SecretKeySpec(key, algorithm), new IvParameterSpec(iv));
      return cipher.doFinal(block.bytes());
    } catch (BadPaddingException | IllegalBlockSizeException e) {
      throw new IOException(WRONG_PASSWORD, e);
    } catch (IllegalArgumentException e) {
      throw new IOException("the key is damaged", e);
    }
  }

  private static byte[] key(byte[] password, byte[] salt, int bytes)
      throws GeneralSecurityException {
    MessageDigest md5 = MessageDigest.getInstance("MD5");
    byte[] key = new byte[bytes];
    byte[] digest = {};
    for (int at = 0; at < bytes; at += digest.length) {
      md5.update(digest);
      md5.update(password);
      digest = md5.digest(salt);
      System.arraycopy(digest, 0, key, at, Math.min(digest.length, bytes - at));
    }
    return key;
  }
}
