package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Workers go on through failovers: the history has every job, and no rate limit is exceeded. */
@Timeout(120)
class RateLimitFailoverTest {
  private static final int JOBS = 120;
  private static final Duration WINDOW = Duration.ofMillis(400);

  @Test
  @Tag("slow")
  void everyJobIsAccountedFor() throws Exception {
    List<Job<String>> delivered = new CopyOnWriteArrayList<>();
    try (EmbeddedReplicationGroup group = MiniRedis.replicationGroup(3).start();
        MiniRedisQueues queues = MiniRedisQueues.connect(group.uri())) {
      Queue<String> queue = queues.queue("q", Codec.string());
      queue.create(
          QueueOptions.defaults()
              .withLease(Duration.ofSeconds(1))
              .withBackoff(Duration.ZERO)
              .withRate(25, WINDOW)
              .withGroupRate(8, WINDOW));
      assertThat(queue.admin().info().durable()).as("a group in memory").isFalse();
      for (int i = 0; i < 4; i++) {
        queue.putAll(
            Collections.nCopies(JOBS / 4, "tenant-" + i),
            PutOptions.defaults().withGroup("tenant-" + i));
      }
      try (Worker worker =
          Worker.builder(
                  queue,
                  job -> {
                    delivered.add(job);
                    queue.progress(job, 50, "half");
                    if (job.id().endsWith("7") && job.deliveries() == 1) {
                      throw new IllegalStateException("once");
                    }
                  })
              .start()) {
        for (int part = 1; part <= 3; part++) {
          int reached = part * JOBS / 4;
          Await.until("deliveries", () -> delivered.size() >= reached);
          group.failover();
        }
        queue.join();
      }
      assertThat(queue.admin().finished(0, 2 * JOBS))
          .hasSize(JOBS)
          .allSatisfy(job -> assertThat(job.state()).isEqualTo(JobState.DONE));
    }
    assertAtMost(25, delivered);
    assertAtMost(8, delivered.stream().filter(job -> job.payload().equals("tenant-0")).toList());
  }

  /** The number of a delivery contains its millisecond. */
  private static void assertAtMost(int limit, List<Job<String>> jobs) {
    List<Long> ticks = jobs.stream().map(job -> job.deliveryId() / 1000).sorted().toList();
    for (int i = limit; i < ticks.size(); i++) {
      assertThat(ticks.get(i) - ticks.get(i - limit)).isGreaterThanOrEqualTo(WINDOW.toMillis());
    }
  }
}
