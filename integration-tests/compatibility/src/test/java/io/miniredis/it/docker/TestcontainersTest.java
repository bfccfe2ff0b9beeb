package io.miniredis.it.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import io.miniredis.client.Codec;
import io.miniredis.client.Job;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.Queue;
import io.miniredis.testkit.ServerImage;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;

/** The whole stack: our image in Testcontainers, Lettuce for keys, and our client for a job. */
@Tag("external")
class TestcontainersTest {
  @Test
  void storesAKeyAndDeliversAJob() throws InterruptedException {
    try (GenericContainer<?> server = new GenericContainer<>(ServerImage.build())) {
      server
          .withExposedPorts(6379)
          .waitingFor(Wait.forLogMessage(".*Ready to accept connections.*", 1))
          .start();
      String uri = "redis://" + server.getHost() + ":" + server.getMappedPort(6379);

      try (RedisClient lettuce = RedisClient.create(uri)) {
        RedisCommands<String, String> redis = lettuce.connect().sync();
        assertThat(redis.set("greeting", "hello")).isEqualTo("OK");
        assertThat(redis.get("greeting")).isEqualTo("hello");
      }

      try (MiniRedisQueues queues = MiniRedisQueues.connect(uri)) {
        Queue<String> emails = queues.queue("emails", Codec.string());
        emails.put("to: you");

        Job<String> job = emails.getNowait();
        assertThat(job.payload()).isEqualTo("to: you");
        emails.taskDone(job);
        assertThat(emails.join(Duration.ofSeconds(10))).as("all jobs are done").isTrue();
      }
    }
  }
}
