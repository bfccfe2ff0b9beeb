package io.miniredis.server.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** All formats in which OpenSSL writes private keys. */
@Tag("slow")
class PrivateKeyReaderTest {
  @TempDir private Path directory;

  private static PrivateKey key(String algorithm) throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
    switch (algorithm) {
      case "RSA", "RSASSA-PSS" -> generator.initialize(1024); // longer ones take seconds
      case "EC" -> generator.initialize(new ECGenParameterSpec("secp256r1"));
      default -> {}
    }
    KeyPair pair = generator.generateKeyPair();
    return pair.getPrivate();
  }

  private PrivateKey read(String type, String headers, byte[] der, String password)
      throws IOException {
    return PrivateKeyReader.read(write(type, headers, der), password);
  }

  private Path write(String type, String headers, byte[] der) throws IOException {
    String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    String pem =
        "Bag Attributes\n    friendlyName: own\n-----BEGIN "
            + type
            + "-----\n"
            + headers
            + body
            + "\n-----END "
            + type
            + "-----\n";
    return Files.writeString(directory.resolve("key.pem"), pem);
  }

  @ParameterizedTest
  @ValueSource(strings = {"RSA", "EC", "Ed25519", "RSASSA-PSS"})
  void pkcs8(String algorithm) throws Exception {
    PrivateKey key = key(algorithm);
    assertThat(read("PRIVATE KEY", "", key.getEncoded(), "")).isEqualTo(key);
  }

  /** Made with {@code openssl genpkey} and {@code openssl pkcs8 -topk8}, from one key. */
  private static final String PLAIN =
      """
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQglh9iNmH+aSj5f53B
      FZ0T6fbyUMLX7JlM+I9AggjhgVahRANCAAQ+18tVVU2uRBt8sG5a0swTv6MR2Cab
      Czk+sh1smomZEuG68LsSTOqfkzd67U1SRQUIyqdpEUvEqjpW71yb94Ot
      """;

  /** Ciphers: {@code -v2 aes-256-cbc}, {@code -v2 aes-128-cbc -v2prf hmacWithSHA1}, {@code -v1}. */
  private static final List<String> ENCRYPTED =
      List.of(
          """
          MIHsMFcGCSqGSIb3DQEFDTBKMCkGCSqGSIb3DQEFDDAcBAjpCO5dXL/aTQICCAAw
          DAYIKoZIhvcNAgkFADAdBglghkgBZQMEASoEEDvNdYgN3Re5DQsWOxteIK8EgZDC
          CBRuEnGZyGOb20JelUIj5pe2a1CAo2MRC6YZW/rr+Vjzr6W6c5jMlbaS1ngGb3e8
          +k0JJd4ele8JU1yYkwiM0sZw2eOdfj02kDe9hC8byD024Llwf4j8nPMN7wZ35Si9
          CQfRyoeqtEKI0y500Ti6AAQAozqAR8AkEygpeVMFCIpmQqo5PfVZKUmBYuVKzYU=
          """,
          """
          MIHeMEkGCSqGSIb3DQEFDTA8MBsGCSqGSIb3DQEFDDAOBAgLmnSO6XzATgICCAAw
          HQYJYIZIAWUDBAECBBBzpq/VS5EIJR/F0c+Dm9aaBIGQPPUlBJI8d4Z+6h6pWaQz
          5F8M8LFO+X9OcKRrlkb2fNkX+ZrlmR/Nk8g9HUNOUuuIeM/CMASxM5JtPkrV2AtA
          bYB3X8rKHHTJMURjUGzsjS1OfGXF8ulbdtrYAZDiACW8/FSwUmqGF7nk/VN+hh4Z
          YffzJ1ZrX/l/KmNdTOCVS6BJcEVdAyKFXRZja74YG8p5
          """,
          """
          MIGxMBwGCiqGSIb3DQEMAQMwDgQItXwbj0mU3CwCAggABIGQdaxk+mnBRd8wosPJ
          WgUWFXsYK6Kn1roX+v9XM5dfuwA0FE7tlSMjTexSJfV8WkyCkK1t/NhbauTKVAoA
          rH16d3fEuxEu2cLtIxnaLORQmvi/NVntlAKogbRVgDAW+j0NR+hs63ppWzKCnk5L
          EVblMz4wNLsaPPqFrI6XYv2L11Jj5m3mWGlDoqSG53BTk2nf
          """);

  @Test
  void pkcs8Encrypted() throws Exception {
    PrivateKey key = read("PRIVATE KEY", "", der(PLAIN), "");
    for (String text : ENCRYPTED) {
      byte[] der = der(text);
      assertThat(read("ENCRYPTED PRIVATE KEY", "", der, "open sesame")).isEqualTo(key);
      assertThatThrownBy(() -> read("ENCRYPTED PRIVATE KEY", "", der, "wrong"))
          .hasMessage("the password is wrong: correct tls-key-file-pass");
      assertThatThrownBy(() -> read("ENCRYPTED PRIVATE KEY", "", der, ""))
          .hasMessage("the key is encrypted: set tls-key-file-pass");
    }
  }

  private static byte[] der(String base64) {
    return Base64.getMimeDecoder().decode(base64);
  }

  @Test
  void pkcs1OfRsa() throws Exception {
    PrivateKey key = key("RSA");
    byte[] pkcs8 = key.getEncoded();
    byte[] pkcs1 = Arrays.copyOfRange(pkcs8, 26, pkcs8.length); // after the algorithm
    assertThat(read("RSA PRIVATE KEY", "", pkcs1, "")).isEqualTo(key);
  }

  @ParameterizedTest
  @CsvSource({"AES-128-CBC, AES, 16", "AES-256-CBC, AES, 32", "DES-EDE3-CBC, DESede, 24"})
  void pkcs1Encrypted(String name, String algorithm, int keyBytes) throws Exception {
    PrivateKey key = key("RSA");
    byte[] pkcs8 = key.getEncoded();
    byte[] pkcs1 = Arrays.copyOfRange(pkcs8, 26, pkcs8.length);
    byte[] iv = new byte[algorithm.equals("AES") ? 16 : 8];
    Arrays.fill(iv, (byte) 7);
    Cipher cipher = Cipher.getInstance(algorithm + "/CBC/PKCS5Padding");
    cipher.init(
        Cipher.ENCRYPT_MODE,
        new SecretKeySpec(derived("secret", Arrays.copyOf(iv, 8), keyBytes), algorithm),
        new IvParameterSpec(iv));
    byte[] der = cipher.doFinal(pkcs1);
    String headers =
        "Proc-Type: 4,ENCRYPTED\nDEK-Info: " + name + "," + HexFormat.of().formatHex(iv) + "\n\n";
    assertThat(read("RSA PRIVATE KEY", headers, der, "secret")).isEqualTo(key);
    assertThatThrownBy(() -> read("RSA PRIVATE KEY", headers, der, ""))
        .hasMessage("the key is encrypted: set tls-key-file-pass");
    assertThatThrownBy(() -> read("RSA PRIVATE KEY", headers, der, "wrong"))
        .isInstanceOf(IOException.class);
  }

  private static byte[] derived(String password, byte[] salt, int bytes) throws Exception {
    ByteArrayOutputStream key = new ByteArrayOutputStream();
    byte[] last = {};
    while (key.size() < bytes) {
      MessageDigest md5 = MessageDigest.getInstance("MD5");
      md5.update(last);
      md5.update(password.getBytes(UTF_8));
      last = md5.digest(salt);
      key.writeBytes(last);
    }
    return Arrays.copyOf(key.toByteArray(), bytes);
  }

  /** Made with {@code openssl ecparam -name prime256v1 -genkey}. */
  @Test
  void sec1OfAnEllipticCurve() throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("ec.pem"),
            """
            -----BEGIN EC PARAMETERS-----
            BggqhkjOPQMBBw==
            -----END EC PARAMETERS-----
            -----BEGIN EC PRIVATE KEY-----
            MHcCAQEEIEKlr9ZIawowpotprMiTAwnjAbKeEOmtG5OSREpc/dJkoAoGCCqGSM49
            AwEHoUQDQgAEiAgopU52ftSf/Ac6YaYF2lAc45oOYWiBdZZNEeiRlo/dfg5ejqCZ
            lE7Xdi02dEPPy+mxrMNqevR6m+Ii0PMo8A==
            -----END EC PRIVATE KEY-----
            """);
    assertThat(PrivateKeyReader.read(file, "").getAlgorithm()).isEqualTo("EC");
  }

  @Test
  void invalidKeysAreReported() throws Exception {
    Path empty = Files.writeString(directory.resolve("empty.pem"), "nothing");
    assertThatThrownBy(() -> PrivateKeyReader.read(empty, ""))
        .hasMessage("it contains no PEM private key");
    assertThatThrownBy(() -> PrivateKeyReader.read(directory.resolve("missing"), ""))
        .hasMessage("no such file");
    assertThatThrownBy(() -> read("PRIVATE KEY", "", new byte[] {1, 2, 3}, ""))
        .hasMessage("the key is damaged, or of an unknown kind");
    assertThatThrownBy(() -> read("EC PRIVATE KEY", "", new byte[] {0x30, 1}, ""))
        .isInstanceOf(IOException.class);
    assertThatThrownBy(() -> read("DSA PRIVATE KEY", "", new byte[] {0x30, 1}, ""))
        .hasMessage(
            "a key in the format 'DSA PRIVATE KEY' cannot be read: convert it with 'openssl pkcs8"
                + " -topk8 -v2 aes-256-cbc -in OLD_FILE -out NEW_FILE'");
  }

  @Test
  void anUnsupportedEncryptionIsReportedWithTheCommandThatConvertsIt() {
    byte[] tripleDes =
        der(
            """
            MIGKME4GCSqGSIb3DQEFDTBBMCkGCSqGSIb3DQEFDDAcBAjcsA+VeSG19AICCAAw
            DAYIKoZIhvcNAgkFADAUBggqhkiG9w0DBwQIgIda51h63/sEOB7DspKswJ/B2+R/
            qMNDHTufv8ERzDIA8PfoMOo7aWZT5rvRJ4wMCuNvRHQHS9/Oq2lxnLd3PsBh
            """);
    assertThatThrownBy(() -> read("ENCRYPTED PRIVATE KEY", "", tripleDes, "open sesame"))
        .hasMessageContaining("convert it with 'openssl pkcs8 -topk8 -v2 aes-256-cbc");
    String camellia = "Proc-Type: 4,ENCRYPTED\nDEK-Info: CAMELLIA-128-CBC,00\n\n";
    assertThatThrownBy(() -> read("RSA PRIVATE KEY", camellia, new byte[16], "open sesame"))
        .hasMessageContaining("convert it with 'openssl pkcs8 -topk8 -v2 aes-256-cbc");
  }
}
