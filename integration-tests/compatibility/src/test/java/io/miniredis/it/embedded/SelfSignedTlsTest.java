package io.miniredis.it.embedded;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.SslOptions;
import io.miniredis.server.MiniRedis;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;

/** The certificate of {@code tls()} with clients that verify the host name. */
@Tag("slow")
class SelfSignedTlsTest {
  private final MiniRedis server = MiniRedis.builder().tls().start();

  @AfterEach
  void stop() {
    server.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost", "127.0.0.1"})
  void lettuceConnects(String host) {
    try (RedisClient client = RedisClient.create(server.tlsUri().replace("127.0.0.1", host))) {
      SslOptions trust = SslOptions.builder().trustManager(server.trustManagerFactory()).build();
      client.setOptions(ClientOptions.builder().sslOptions(trust).build());
      assertThat(client.connect().sync().ping()).isEqualTo("PONG");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost", "127.0.0.1"})
  @SuppressWarnings("deprecation") // the way of Jedis that takes an SSLContext
  void jedisConnects(String host) {
    DefaultJedisClientConfig config =
        DefaultJedisClientConfig.builder()
            .ssl(true)
            .timeoutMillis(30_000)
            .sslSocketFactory(server.sslContext().getSocketFactory())
            .sslParameters(verifyingTheHost())
            .build();
    try (Jedis jedis = new Jedis(new HostAndPort(host, server.tlsPort()), config)) {
      assertThat(jedis.ping()).isEqualTo("PONG");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost", "127.0.0.1", "::1"})
  void theJdkGetsTheCertificateOfThePem(String host) throws IOException, GeneralSecurityException {
    Certificate pem =
        CertificateFactory.getInstance("X.509")
            .generateCertificate(
                new ByteArrayInputStream(server.certificatePem().getBytes(US_ASCII)));
    pem.verify(pem.getPublicKey());

    assertThat(handshake(server.sslContext(), host)).isEqualTo(pem);
  }

  @Test
  void otherHostsAndOtherContextsAreRefused() {
    assertThatThrownBy(() -> handshake(server.sslContext(), "example.com"))
        .isInstanceOf(SSLHandshakeException.class);
    assertThatThrownBy(() -> handshake(SSLContext.getDefault(), "localhost"))
        .isInstanceOf(SSLHandshakeException.class);
  }

  @Test
  void aServerWithoutTlsSaysHowToGetIt() {
    try (MiniRedis plain = MiniRedis.start()) {
      assertThatIllegalStateException()
          .isThrownBy(plain::sslContext)
          .withMessageContaining("tls()");
      assertThatIllegalStateException().isThrownBy(plain::tlsUri).withMessageContaining("tls()");
    }
  }

  private Certificate handshake(SSLContext context, String host) throws IOException {
    try (Socket tcp = new Socket(server.host(), server.tlsPort());
        SSLSocket tls =
            (SSLSocket) context.getSocketFactory().createSocket(tcp, host, tcp.getPort(), true)) {
      tls.setSSLParameters(verifyingTheHost());
      tls.startHandshake();
      return tls.getSession().getPeerCertificates()[0];
    }
  }

  private static SSLParameters verifyingTheHost() {
    SSLParameters parameters = new SSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    return parameters;
  }
}
