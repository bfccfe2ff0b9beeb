package io.miniredis.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.wiring.Server;
import io.miniredis.server.wiring.StartOptions;
import io.miniredis.testkit.TestClient;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class HealthCheckHandlerTest {
  private final AtomicInteger port = new AtomicInteger();
  private final StartOptions options =
      StartOptions.forTests().set("io-threads", "2").healthChecks(port::set);

  @Test
  void noCheckIsAnsweredWhileAnyEventLoopIsStuck() throws InterruptedException {
    try (Server server = Server.start(options);
        TestClient first = new TestClient(server.port());
        TestClient second = new TestClient(server.port())) {
      assertThat(first.send("PING")).isEqualTo("+PONG");
      assertThat(second.send("PING")).isEqualTo("+PONG");

      for (Executor loop : server.network().eventLoops()) {
        CompletableFuture<Void> release = new CompletableFuture<>();
        CompletableFuture<Void> stuck = new CompletableFuture<>();
        loop.execute(() -> {
          stuck.complete(null);
          release.join();
        });
        stuck.join();
        try (TestClient check = new TestClient(port.get());
            TestClient nextCheck = new TestClient(port.get())) {
          Thread.sleep(100); // time for a wrong answer
          boolean answered = check.hasInput() || nextCheck.hasInput();
          release.complete(null);

          assertThat(answered).isFalse();
          assertThat(check.read()).isEqualTo("+OK");
          assertThat(nextCheck.read()).isEqualTo("+OK");
        }
      }
    }
  }
}
