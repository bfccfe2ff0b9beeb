package io.miniredis.client.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.client.Codec;
import io.miniredis.client.Handler;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.Queue;
import io.miniredis.client.QueueOptions;
import io.miniredis.client.Worker;
import io.miniredis.server.MiniRedis;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** The test of a worker in the Java guide to the queue. */
class EmailWorkerTest {
  @Test
  void aFailedEmailIsSentAgainAfterItsBackoff() throws Exception {
    List<Integer> attempts = new CopyOnWriteArrayList<>();
    Handler<String> handler =
        job -> {
          attempts.add(job.deliveries());
          if (job.deliveries() == 1) {
            throw new IOException("the mail server is down");
          }
        };
    try (MiniRedis server = MiniRedis.builder().start();
        MiniRedisQueues queues = MiniRedisQueues.connect(server.uri())) {
      Queue<String> emails = queues.queue("emails", Codec.string());
      emails.create(QueueOptions.defaults().withBackoff(Duration.ofMinutes(10)));
      Worker.builder(emails, handler).start();

      emails.put("to: you");
      server.awaitIdle("emails");
      assertThat(attempts).containsExactly(1);

      server.clock().advance(Duration.ofMinutes(10));
      server.awaitIdle("emails");
      assertThat(attempts).containsExactly(1, 2);
    }
  }
}
