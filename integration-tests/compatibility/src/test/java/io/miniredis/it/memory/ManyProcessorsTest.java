package io.miniredis.it.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.it.MiniRedisProcess;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.TestClient;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A container of 1 GiB without a CPU limit on a node with 64 processors: the chart's default. */
@Tag("slow")
class ManyProcessorsTest {
  private static final List<String> FLAGS =
      List.of(
          "-XX:ActiveProcessorCount=64",
          "-Xmx800m",
          "-XX:MaxNewSize=16m",
          "-XX:MaxDirectMemorySize=64m");
  private static final int SUBSCRIBERS = 48;

  /** Netty's pool keeps memory for each size. */
  private static final int[] SIZES = {10, 100, 300, 600, 1000, 2000, 4000, 8000, 16_000};

  @TempDir Path directory;

  private static MiniRedisProcess start(String... arguments) {
    return MiniRedisProcess.launch(Map.of(), FLAGS, arguments).answering();
  }

  @Test
  void everySubscriberGetsMessagesOfAllSizes() throws IOException {
    try (MiniRedisProcess server = start()) {
      publishAllSizes(SocketFactory.getDefault(), server.port());
      assertThat(server.log()).contains(" 4 event loops");
    }
  }

  @Test
  void everySubscriberGetsMessagesOfAllSizesUnderTls() throws Exception {
    X509Bundle own =
        new CertificateBuilder()
            .subject("CN=server")
            .setIsCertificateAuthority(true)
            .buildSelfSigned();
    Path cert = Files.writeString(directory.resolve("cert"), own.getCertificatePEM());
    Path key = Files.writeString(directory.resolve("key"), own.getPrivateKeyPEM());
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, new TrustManager[] {own.toTrustManager()}, null);
    int port = FreePorts.next();
    try (MiniRedisProcess server =
        start(
            "--tls-port", Integer.toString(port),
            "--tls-cert-file", cert.toString(),
            "--tls-key-file", key.toString(),
            "--tls-auth-clients", "no")) {
      publishAllSizes(tls.getSocketFactory(), port);
      assertThat(threads(server, "mini-redis-tls")).isBetween(1L, 5L);
    }
  }

  @Test
  void tooManyEventLoopsGetAWarning() {
    try (MiniRedisProcess server = start("--io-threads", "16")) {
      assertThat(server.log()).contains("io-threads 16 needs 256 MiB", "Set io-threads to 4 or");
    }
  }

  private static long threads(MiniRedisProcess server, String prefix) {
    return Launcher.of(Launcher.JDK.resolve("bin/jstack"), server.process().pid())
        .run()
        .lines()
        .filter(line -> line.startsWith("\"" + prefix))
        .count();
  }

  private static void publishAllSizes(SocketFactory sockets, int port) throws IOException {
    List<TestClient> subscribers = new ArrayList<>();
    try (TestClient publisher = new TestClient(sockets.createSocket("127.0.0.1", port))) {
      while (subscribers.size() < SUBSCRIBERS) {
        TestClient subscriber = new TestClient(sockets.createSocket("127.0.0.1", port));
        subscribers.add(subscriber);
        subscriber.send("SUBSCRIBE", "news");
      }
      for (int size : SIZES) {
        String message = "x".repeat(size);
        assertThat(publisher.send("PUBLISH", "news", message)).isEqualTo(":" + SUBSCRIBERS);
        for (TestClient subscriber : subscribers) {
          assertThat(subscriber.read()).isEqualTo("[message news " + message + "]");
        }
      }
    } finally {
      subscribers.forEach(TestClient::close);
    }
  }
}
