package io.miniredis.server.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Faults are set and closed while clients send pipelines: every reply belongs to its command, and
 * nothing is left behind.
 */
@Timeout(120)
class FaultsUnderLoadTest {
  private static final int CLIENTS = 3;
  private static final int PIPELINES = 150;
  private static final int LENGTH = 40;

  @RegisterExtension final TestServer server = new TestServer("io-threads 2");

  @Test
  @Tag("slow")
  void repliesAreNeverOutOfOrder() {
    long seed = Long.getLong("seed", 1);
    System.out.println("FaultsUnderLoadTest: -Dseed=" + seed);
    Random random = new Random(seed);
    List<CompletableFuture<Integer>> clients = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      int number = i;
      clients.add(CompletableFuture.supplyAsync(() -> work(number)));
    }
    CompletableFuture<?> all =
        CompletableFuture.allOf(clients.toArray(CompletableFuture<?>[]::new));
    int set = 0;
    while (!all.isDone()) {
      try (Fault first = fault(random);
          Fault second = fault(random)) {
        set += 2;
        for (int i = 0; i < 20 && !all.isDone() && first.hits() + second.hits() < 5; i++) {
          server.advance(Duration.ofMillis(5));
          Thread.yield();
        }
      }
    }
    server.faults().clear();
    assertThat(clients).allSatisfy(client -> assertThat(client.join()).isPositive());
    assertThat(set).isPositive();
    Await.until("all sessions end", () -> server.engine().sessionRegistry().count() == 0);
  }

  private Fault fault(Random random) {
    FaultScope scope = server.faults().on("ECHO", "BLPOP").probability(0.05, random.nextLong());
    return switch (random.nextInt(9)) {
      case 0 -> scope.delay(Duration.ofMillis(1 + random.nextInt(50)));
      case 1 -> scope.error("ERR fault");
      case 2 -> scope.dropCommand();
      case 3 -> scope.dropReply();
      case 4 -> scope.cutBefore();
      case 5 -> scope.cutAfter();
      case 6 -> scope.cutReplyAfter(random.nextInt(10));
      case 7 -> scope.replyInPieces(1 + random.nextInt(5));
      default -> scope.replySlowly(1 + random.nextInt(5), Duration.ofMillis(1));
    };
  }

  /** Returns the number of correct replies. */
  private int work(int number) {
    int right = 0;
    TestClient client = new TestClient("127.0.0.1", server.port());
    for (int p = 0; p < PIPELINES; p++) {
      StringBuilder bytes = new StringBuilder();
      for (int i = 0; i < LENGTH; i++) {
        bytes.append(TestClient.encode(command(number, p, i)));
      }
      int read = 0;
      boolean open = send(client, bytes.toString());
      while (open && read < LENGTH) {
        String reply = client.read();
        open = !reply.equals("closed");
        if (open) {
          assertThat(reply).isIn("-ERR fault", expected(number, p, read));
          read++;
          right++;
        }
      }
      if (!open) {
        client.close();
        client = new TestClient("127.0.0.1", server.port());
      }
    }
    client.close();
    return right;
  }

  private static boolean send(TestClient client, String bytes) {
    try {
      client.writeRaw(bytes);
      return true;
    } catch (java.io.UncheckedIOException e) {
      return false; // it was closed meanwhile
    }
  }

  /** One command in ten blocks until a short timeout. */
  private static String[] command(int client, int pipeline, int i) {
    return i % 10 == 9
        ? new String[] {"BLPOP", "none", "0.005"}
        : new String[] {"ECHO", client + "-" + pipeline + "-" + i};
  }

  private static String expected(int client, int pipeline, int i) {
    return i % 10 == 9 ? "nil" : client + "-" + pipeline + "-" + i;
  }
}
