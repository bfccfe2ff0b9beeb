package io.miniredis.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.it.MiniRedisProcess;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.NodeProject;
import io.miniredis.testkit.TestClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import redis.clients.jedis.Jedis;

/** Runs the queue consumer of {@code examples/consumers}, in Node.js. */
@Timeout(120)
@Tag("external")
class QueueConsumersTest {
  private static final Path EXAMPLES =
      Path.of(System.getProperty("mini-redis.root", "."), "examples", "consumers");

  private static MiniRedisProcess server;
  private static Jedis client;
  private ChildProcess consumer;

  @BeforeAll
  static void start() {
    server = MiniRedisProcess.start("--save", "");
    client = new Jedis("127.0.0.1", server.port(), 30_000);
  }

  @AfterAll
  static void stop() {
    client.close();
    server.close();
  }

  @AfterEach
  void stopConsumer() {
    if (consumer != null) { // null if the test was skipped
      consumer.close();
    }
    // A connection that is still blocked would take the job of the next test.
    Await.until(
        "the consumer has disconnected",
        () -> client.info("clients").contains("connected_clients:1\r"));
    client.flushAll();
  }

  private Object call(String command, String... arguments) {
    return client.sendCommand(() -> command.getBytes(StandardCharsets.US_ASCII), arguments);
  }

  private void start(String leaseMillis) {
    consumer = example(server, leaseMillis);
  }

  private static ChildProcess example(MiniRedisProcess server, String leaseMillis) {
    return NodeProject.of(EXAMPLES.resolve("node"))
        .start("consumer.js", "redis://127.0.0.1:" + server.port(), "jobs", leaseMillis);
  }

  private void awaitDelivery() {
    Await.until("the job is delivered", () -> (Long) call("Q.LEN", "jobs") == 0);
  }

  @Test
  void itAcknowledgesJobsAndReportsFailures() {
    start("30000");
    call("Q.PUT", "jobs", "0", "ID", "good");
    assertThat(consumer.nextLine()).isEqualTo("Q.DONE good");
    call("Q.PUT", "jobs", "no number", "ID", "bad");
    assertThat(consumer.nextLine()).isEqualTo("Q.FAIL bad");
  }

  @Test
  void itFinishesALongJobAfterSigterm() {
    call("Q.PUT", "jobs", "2", "ID", "long");
    start("1500");
    awaitDelivery();
    consumer.terminate();
    assertThat(consumer.nextLine()).isEqualTo("Q.DONE long");
    consumer.awaitExit(0);
  }

  @Test
  void itEndsTheHandlerOfACancelledJob() {
    call("Q.PUT", "jobs", "100", "ID", "unwanted");
    start("1500");
    awaitDelivery();
    call("Q.DONE", "jobs", "unwanted");
    assertThat(consumer.nextLine()).startsWith("job unwanted: NOTLEASED");
  }

  @Test
  void itDoesEachJobOnceThroughAKillOfTheServer() {
    try (MiniRedisProcess durable =
            MiniRedisProcess.start("--appendonly", "yes", "--appendfsync", "always");
        ChildProcess worker = example(durable, "30000")) {
      try (TestClient before = new TestClient(durable.port())) {
        before.send("Q.PUT", "jobs", "0.3", "ID", "running"); // it ends while the server is down
        Await.until("the job is delivered", () -> before.send("Q.LEN", "jobs").equals(":0"));
        before.send("Q.PAUSE", "jobs");
        before.send("Q.MPUT", "jobs", "VALUES", "3", "0", "0", "0");
      }
      durable.process().kill();
      durable.restart();

      try (TestClient after = new TestClient(durable.port())) {
        after.send("Q.RESUME", "jobs");
        Await.until("all are done", () -> after.send("Q.INFO", "jobs").contains("unfinished :0 "));
        assertThat(after.send("Q.INFO", "jobs")).contains("total-delivered :4 total-done :4 ");
      }
      worker.terminate().awaitExit(0);
    }
  }
}
