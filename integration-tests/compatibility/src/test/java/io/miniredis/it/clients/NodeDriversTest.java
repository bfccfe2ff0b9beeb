package io.miniredis.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.it.MiniRedisProcess;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.NodeProject;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs ioredis 6 and node-redis 6 of Node.js (RESP2, RESP3, client-side cache): typed replies,
 * pipelines, transactions, scripts, subscriptions, reconnects, and jobs in lists and sorted sets as
 * Sidekiq stores them. The scenarios are in {@code src/test/node/drivers}; {@code node run.js PORT}
 * there runs them against any server.
 */
@Tag("external")
class NodeDriversTest {
  private static NodeProject project;
  private static MiniRedisProcess server;

  @BeforeAll
  static void start() {
    project = NodeProject.of("drivers");
    server = MiniRedisProcess.start("--io-threads", "4");
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      server.close();
    }
  }

  @Test
  void everyScenarioEndsWell() {
    Launcher.Result outcome = project.run("run.js", Integer.toString(server.port()));

    assertThat(outcome.output().lines())
        .containsExactly(
            "ok ioredis typesAndReplies",
            "ok ioredis pipelines",
            "ok ioredis scripts",
            "ok ioredis comesBackAfterACut",
            "ok ioredis monitor",
            "ok sidekiq jobsNowAndLater",
            "ok node-redis-resp2 typesAndReplies",
            "ok node-redis-resp2 pipelinesAndTransactions",
            "ok node-redis-resp2 publishAndSubscribe",
            "ok node-redis-resp2 scripts",
            "ok node-redis-resp2 functions",
            "ok node-redis-resp2 streams",
            "ok node-redis-resp3 typesAndReplies",
            "ok node-redis-resp3 pipelinesAndTransactions",
            "ok node-redis-resp3 publishAndSubscribe",
            "ok node-redis-resp3 scripts",
            "ok node-redis-resp3 functions",
            "ok node-redis-resp3 clientSideCache");
    assertThat(outcome.status()).isZero();
    assertThat(server.log()).doesNotContain("Exception");
  }
}
