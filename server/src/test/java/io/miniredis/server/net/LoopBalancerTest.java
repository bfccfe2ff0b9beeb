package io.miniredis.server.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.miniredis.server.testing.TestCertificates;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoopBalancerTest {
  private static final int MANY = LoopBalancer.FEW_CLIENTS + 2;

  @BeforeEach
  void needsTwoCores() {
    assumeTrue(Runtime.getRuntime().availableProcessors() > 1, "one core has one event loop");
  }

  private static List<TestClient> regulars(Supplier<TestClient> connect, int count) {
    List<TestClient> clients = Stream.generate(connect).limit(count).toList();
    String[] pings = Collections.nCopies(LoopBalancer.MIN_COMMANDS, "PING").toArray(String[]::new);
    clients.forEach(client -> client.pipeline(pings));
    return clients;
  }

  /** The loops of the clients, after a command that lets them move. */
  private static Set<String> loopsOf(List<TestClient> clients) {
    clients.forEach(client -> client.send("PING"));
    return clients.stream()
        .map(client -> client.send("CLIENT", "INFO").replaceAll("(?s).*io-thread=(\\d+).*", "$1"))
        .collect(Collectors.toSet());
  }

  @Test
  void fewClientsHaveSeparateLoops() {
    try (TestServer server = new TestServer("io-threads 0").start()) {
      assertThat(loopsOf(regulars(server::client, 2))).hasSize(2);
    }
  }

  @Test
  void aNumberOfLoopsThatIsSetIsAlwaysUsed() {
    try (TestServer server = new TestServer("io-threads 2").start()) {
      assertThat(loopsOf(regulars(server::client, MANY))).hasSize(2);
    }
  }

  @Test
  void manyClientsShareOneLoopUntilACommandIsSlow() {
    try (TestServer server = new TestServer("io-threads 0", "enable-debug-command yes").start()) {
      List<TestClient> clients = regulars(server::client, MANY);
      TestClient slow = clients.getFirst();
      Await.until("one loop", () -> loopsOf(clients).equals(Set.of("0")));

      Await.patiently(
          "several loops",
          () -> {
            slow.write("DEBUG", "SLEEP", "0.4");
            while (!slow.hasInput()) {
              server.advance(Duration.ofMillis(1));
              Thread.yield();
            }
            slow.read();
            return loopsOf(clients).size() > 1;
          });
    }
  }

  @Test
  void aClientThatGetsMessagesStaysOnItsLoop() {
    try (TestServer server = new TestServer("io-threads 0").start()) {
      List<TestClient> clients =
          Stream.generate(() -> server.client().resp3()).limit(MANY).toList();
      for (TestClient client : clients) {
        client.pipeline("CLIENT TRACKING ON");
        client.pipeline(Collections.nCopies(100, "GET k").toArray(String[]::new));
      }

      assertThat(loopsOf(clients)).hasSizeGreaterThan(1);
      server.client().send("SET", "k", "v");
      clients.forEach(client -> assertThat(client.read()).contains("invalidate"));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "transport auto, false",
    "transport nio, false",
    "transport auto, true",
    "appendonly yes, false"
  })
  @Tag("slow")
  void movesLoseNoCommandAndNoReply(String setting, boolean tls, @TempDir Path directory) {
    TestCertificates authority = new TestCertificates(directory);
    TestCertificates.Issued issued = authority.issue("server");
    try (TestServer server =
        new TestServer(
                "io-threads 0",
                setting,
                "dir " + directory,
                "appendfsync always",
                "tls-port free",
                "tls-cert-file " + issued.cert(),
                "tls-key-file " + issued.key(),
                "tls-auth-clients no")
            .start()) {
      Supplier<TestClient> connect =
          tls ? () -> server.client(authority.clientContext()) : server::client;
      AtomicBoolean over = new AtomicBoolean();
      List<TestClient> probes = regulars(connect, 2);
      List<CompletableFuture<Void>> workers = new ArrayList<>();
      for (TestClient client : regulars(connect, 4)) {
        workers.add(
            CompletableFuture.runAsync(() -> work(client, over), r -> new Thread(r).start()));
      }

      for (int round = 0; round < 10; round++) {
        List<TestClient> crowd = regulars(server::client, MANY);
        Await.until("one loop", () -> loopsOf(probes).size() == 1);
        for (TestClient client : crowd) {
          client.write("PING"); // it leaves while it moves
          client.close();
        }
        Await.until("several loops", () -> loopsOf(probes).size() == 2);
      }
      over.set(true);

      workers.forEach(CompletableFuture::join);
      Await.until("the crowd has left", () -> server.engine().sessionRegistry().count() == 6);
    }
  }

  private static void work(TestClient client, AtomicBoolean over) {
    String key = " key:" + client.localPort();
    for (long n = 1; !over.get(); n += 3) {
      assertThat(client.pipeline("INCR" + key, "WATCH" + key, "MULTI")).startsWith(":" + n);
      assertThat(client.pipeline("INCR" + key, "EXEC").getLast()).contains(":" + (n + 1));
      assertThat(client.pipeline("EVAL return(redis.call('INCR',KEYS[1])) 1" + key))
          .containsExactly(":" + (n + 2));
      assertThat(client.pipeline("RPUSH jobs job", "BLPOP jobs 0").getLast()).contains("job");
    }
  }
}
