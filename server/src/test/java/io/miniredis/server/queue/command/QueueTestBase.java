package io.miniredis.server.queue.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.ClassTemplate;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Base class for tests of queues: a server, a client, and blocked clients. */
@ClassTemplate
@ExtendWith(InMemoryAndOnDisk.class)
abstract class QueueTestBase {
  @RegisterExtension final TestServer server = new TestServer();
  TestClient client;

  @BeforeEach
  void connect() {
    client = server.client();
  }

  /** Sends a line of words without blanks. The reply does not say where the jobs are. */
  String send(String line) {
    return client.send(line.split(" ")).replaceFirst(" on-disk :\\d+ disk-bytes :\\d+", "");
  }

  /** Returns a client that is blocked by a command. */
  TestClient waiter(String line) {
    int before = server.engine().blockedClients().waiting();
    TestClient waiter = server.client();
    waiter.write(line.split(" "));
    Await.until("it waits", () -> server.engine().blockedClients().waiting() == before + 1);
    return waiter;
  }

  /** Replaces the queue {@code q} by what its saved form loads as. */
  void reload() {
    String script = "return redis.call('RESTORE', 'q', 0, redis.call('DUMP', 'q'), 'REPLACE')";
    assertThat(client.send("EVAL", script, "1", "q")).isEqualTo("+OK");
  }

  /** Advances the clock, and runs the due work. */
  void pass(long millis) {
    server.advance(Duration.ofMillis(millis));
    server.tick();
  }
}
