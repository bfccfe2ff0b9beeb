package io.miniredis.it.clients;

import static io.miniredis.it.PythonPackage.SOURCE;
import static io.miniredis.it.PythonPackage.newestPython;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.client.JsonCodec;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.Queue;
import io.miniredis.client.Worker;
import io.miniredis.it.PythonPackage;
import io.miniredis.it.ReplicationGroupProcesses;
import io.miniredis.it.ReplicationGroupProcesses.Node;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.DatabaseServer;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.Sample;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The Python package: its own tests and types, and its worker beside the Java client's. */
@Timeout(300)
@Tag("external")
class PythonClientTest {
  /** The payload and the result of a job. */
  public record Order(int number, String customer) {}

  static Stream<String> interpreters() {
    return Sample.of(PythonPackage.interpreters().stream());
  }

  @ParameterizedTest
  @MethodSource("interpreters")
  @Timeout(1260)
  void itsTestsPass(String interpreter) {
    PythonPackage.python(interpreter, "-m", "pytest", "--quiet", "-p", "no:cacheprovider")
        .environment(Map.of("SEED", System.getProperty("seed", "1")))
        .environment(Map.of("SAMPLE", System.getProperty("sample", "1")))
        .directory(SOURCE)
        .timeout(Duration.ofMinutes(20))
        .run();
  }

  @Test
  void itsTypesAreRight(@TempDir Path cache) {
    PythonPackage.requireModules(PythonPackage.interpreters().getLast(), "mypy");
    newestPython("-m", "mypy", "--cache-dir", cache)
        .environment(Map.of("PYTHONPATH", ""))
        .directory(SOURCE)
        .timeout(Duration.ofMinutes(4))
        .run();
  }

  @ParameterizedTest
  @ValueSource(strings = {"django", "sqlalchemy"})
  void theGuidesRecipeForADatabaseLetsNoJobSpoilAnother(String library) throws Exception {
    PythonPackage.requireModules(PythonPackage.interpreters().getLast(), library, "psycopg");
    try (DatabaseServer database = DatabaseServer.postgres();
        MiniRedis server = MiniRedis.start()) {
      newestPython(SOURCE.resolve("tests/" + library + "_guide.py"), server.uri(), database.url())
          .timeout(Duration.ofMinutes(4))
          .run();
    }
  }

  @Test
  void noJobIsLostThroughAKilledLeaderAndAKilledWorker() throws Exception {
    try (ReplicationGroupProcesses group = ReplicationGroupProcesses.start()) {
      Node leader = group.leader();
      Node follower = group.nodes().stream().filter(n -> !n.equals(leader)).findFirst().get();
      String endpoint = "redis://127.0.0.1:" + follower.leaderPort();
      List<String> ids = new ArrayList<>(peer("put", endpoint).run().lines().toList());
      Set<Order> seenByJava = ConcurrentHashMap.newKeySet();
      CountDownLatch killed = new CountDownLatch(1);
      JsonCodec<Order> json = JsonCodec.of(Order.class);

      try (MiniRedisQueues queues = MiniRedisQueues.connect(endpoint);
          ChildProcess doomed = peer("work", endpoint).start().awaitOutput("holding")) {
        Queue<Order> orders = queues.queue("orders", json);
        try (Worker java =
            Worker.builder(
                    orders,
                    json,
                    job -> {
                      seenByJava.add(job.payload());
                      killed.await();
                      return job.payload();
                    })
                .concurrency(2)
                .start()) {
          Await.patiently("Java holds a job of Python", () -> !seenByJava.isEmpty());
          for (int number = ids.size(); number < 60; number++) {
            ids.add(orders.put(new Order(number, "Zoë")));
          }
          try (ChildProcess survivor = peer("work", endpoint, 30).start()) {
            survivor.awaitOutput("holding a job of Java");

            doomed.kill();
            group.kill(leader);
            killed.countDown();
            survivor.write("go\n");

            assertThat(orders.join(Duration.ofMinutes(2))).as(survivor::output).isTrue();
            survivor.terminate().awaitExit(0);
          }
          assertThat(java.fetchFailure()).isEmpty();
        }
        for (int number = 0; number < ids.size(); number++) {
          Order result = orders.result(ids.get(number), json, Duration.ofMinutes(1)).orElseThrow();
          assertThat(result).isEqualTo(new Order(number, "Zoë"));
        }
      }
    }
  }

  private static Launcher peer(Object... arguments) {
    return newestPython(SOURCE.resolve("tests/java_peer.py"), arguments).separateErrors();
  }
}
