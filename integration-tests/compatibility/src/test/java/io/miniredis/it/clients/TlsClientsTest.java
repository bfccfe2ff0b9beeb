package io.miniredis.it.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisConnectionException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.Programs;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.SslOptions;
import redis.clients.jedis.exceptions.JedisConnectionException;

/** Tests redis-cli, Lettuce and Jedis over TLS, with a server that requires client certificates. */
@Tag("slow")
class TlsClientsTest {
  private static final char[] NO_PASSWORD = {};
  private static final char[] PASSWORD = "password".toCharArray();

  @TempDir private static Path directory;
  private static X509Bundle authority;
  private static X509Bundle own;
  private static MiniRedis server;

  @BeforeAll
  static void start() throws Exception {
    authority =
        new CertificateBuilder()
            .rsa2048()
            .subject("CN=Authority")
            .setIsCertificateAuthority(true)
            .buildSelfSigned();
    X509Bundle certificate =
        new CertificateBuilder()
            .rsa2048()
            .subject("CN=server")
            .addSanIpAddress("127.0.0.1")
            .buildIssuedBy(authority);
    own = new CertificateBuilder().rsa2048().subject("CN=client").buildIssuedBy(authority);
    server =
        MiniRedis.builder()
            .port(0)
            .tlsPort(0)
            .config("tls-cert-file", file("server.crt", certificate.getCertificatePathPEM()))
            .config("tls-key-file", file("server.key", certificate.getPrivateKeyPEM()))
            .config("tls-ca-cert-file", file("ca.crt", authority.getCertificatePEM()))
            .start();
    file("client.crt", own.getCertificatePathPEM());
    file("client.key", own.getPrivateKeyPEM());
  }

  private static String file(String name, String pem) throws IOException {
    return Files.writeString(directory.resolve(name), pem).toString();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Test
  @Tag("external")
  void redisCli() throws Exception {
    Path program = Programs.require("redis-cli");
    assertThat(cli(program, true, "SET", "cli", "over TLS")).isEqualTo("OK\n");
    assertThat(cli(program, true, "GET", "cli")).isEqualTo("over TLS\n");
    assertThat(cli(program, false, "GET", "cli")).doesNotContain("over TLS");
  }

  private static String cli(Path program, boolean certificate, String... words) throws Exception {
    Launcher cli =
        Launcher.of(
            program, "--tls", "--cacert", directory.resolve("ca.crt"), "-p", server.tlsPort());
    if (certificate) {
      cli.arguments(
          "--cert", directory.resolve("client.crt"), "--key", directory.resolve("client.key"));
    }
    return cli.arguments(List.of(words)).tryRun().output();
  }

  @Test
  void lettuce() {
    RedisURI uri =
        RedisURI.builder()
            .withHost("127.0.0.1")
            .withPort(server.tlsPort())
            .withSsl(true)
            .withVerifyPeer(true)
            .build();
    RedisClient client = RedisClient.create(uri);
    try {
      io.lettuce.core.SslOptions.Builder trusting =
          io.lettuce.core.SslOptions.builder().trustManager(directory.resolve("ca.crt").toFile());
      client.setOptions(
          ClientOptions.builder()
              .sslOptions(
                  trusting
                      .keyManager(
                          directory.resolve("client.crt").toFile(),
                          directory.resolve("client.key").toFile(),
                          NO_PASSWORD)
                      .build())
              .build());
      try (StatefulRedisConnection<String, String> connection = client.connect()) {
        String large = "x".repeat(1_000_000);
        assertThat(connection.sync().set("lettuce", large)).isEqualTo("OK");
        assertThat(connection.sync().get("lettuce")).isEqualTo(large);
        List<io.lettuce.core.RedisFuture<Long>> all = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
          all.add(connection.async().incr("lettuce:n"));
        }
        assertThat(all.getLast().toCompletableFuture().join()).isEqualTo(1000);
      }
      client.setOptions(
          ClientOptions.builder()
              .sslOptions(
                  io.lettuce.core.SslOptions.builder()
                      .trustManager(directory.resolve("ca.crt").toFile())
                      .build())
              .build());
      assertThatThrownBy(client::connect).isInstanceOf(RedisConnectionException.class);
    } finally {
      client.shutdown();
    }
  }

  @Test
  void jedis() throws Exception {
    try (Jedis jedis = connect(trusting().keystore(storeOfOwn(), PASSWORD))) {
      assertThat(jedis.set("jedis", "over TLS")).isEqualTo("OK");
      assertThat(jedis.get("jedis")).isEqualTo("over TLS");
    }
    SslOptions.Builder withoutCertificate = trusting();
    assertThatThrownBy(
            () -> {
              try (Jedis jedis = connect(withoutCertificate)) {
                jedis.ping();
              }
            })
        .isInstanceOf(JedisConnectionException.class);
  }

  private static SslOptions.Builder trusting() throws Exception {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setCertificateEntry("ca", authority.getCertificate());
    return SslOptions.builder()
        .keyStoreType("PKCS12")
        .trustStoreType("PKCS12")
        .truststore(write(store, "trusted.p12"), PASSWORD);
  }

  private static File storeOfOwn() throws Exception {
    return write(own.toKeyStore(PASSWORD), "own.p12");
  }

  private static File write(KeyStore store, String name) throws Exception {
    Path file = directory.resolve(name);
    try (OutputStream out = Files.newOutputStream(file)) {
      store.store(out, PASSWORD);
    }
    return file.toFile();
  }

  private static Jedis connect(SslOptions.Builder options) {
    return new Jedis(
        new HostAndPort("127.0.0.1", server.tlsPort()),
        DefaultJedisClientConfig.builder()
            .timeoutMillis(30_000)
            .sslOptions(options.build())
            .build());
  }
}
