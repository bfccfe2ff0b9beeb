package io.miniredis.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.testing.SlowSaveClock;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.TestClient;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class ReadinessAtShutdownTest {
  private final CountDownLatch saving = new CountDownLatch(1);
  private final CountDownLatch released = new CountDownLatch(1);
  private final CountDownLatch ended = new CountDownLatch(1);

  @Test
  void theServerIsNotReadyDuringShutdown(@TempDir Path directory) throws Exception {
    int port = FreePorts.next();
    MiniRedis server =
        MiniRedis.builder()
            .config("dir", directory.toString())
            .config("save", "3600", "1")
            .config("metrics-port", Integer.toString(port))
            .clock(new SlowSaveClock(saving, released))
            .onShutdown(ended::countDown)
            .start();
    HttpRequest ready =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/ready")).build();
    try (TestClient client = new TestClient("127.0.0.1", server.port());
        HttpClient http = HttpClient.newHttpClient()) {
      assertThat(http.send(ready, BodyHandlers.ofString()).statusCode()).isEqualTo(200);
      client.send("SET", "k", "v");
      client.write("SHUTDOWN");
      saving.await();

      assertThat(http.send(ready, BodyHandlers.ofString()).statusCode()).isEqualTo(503);
      released.countDown();
      ended.await();
    }
  }
}
