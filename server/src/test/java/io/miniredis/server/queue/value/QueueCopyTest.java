package io.miniredis.server.queue.value;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.options.QueueOptions;
import io.miniredis.server.testing.SeededRandom;
import io.miniredis.server.value.bytes.Slice;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class QueueCopyTest {
  private static final long NOW = 1_700_000_000_000L;

  /** The time of COPY must not grow with the size of the payloads. */
  @Test
  void sharesThePayloads() {
    QueueValue queue = new QueueValue(QueueOptions.DEFAULT);
    QueueJob job = queue.put(null, Slice.of("payload"), 0, 0, NOW, NOW);
    QueueJob copied = queue.copy().next();
    assertThat(copied.payload(new Slice()).array()).isSameAs(job.payload(new Slice()).array());
  }

  @Test
  void staysTheSameWhileTheOriginalChanges() {
    Random random = SeededRandom.random("changes of a copied queue");
    for (int round = 0; round < 100; round++) {
      QueueValue queue = QueueSamples.random(random, random.nextInt(100));
      List<String> before = QueueText.of(queue);
      QueueValue copy = queue.copy();
      for (int i = 0; i < 50; i++) {
        QueueSamples.change(queue, "new" + i, random, NOW + 1_000_000);
        queue.forEach(
            JobState.READY, 0, 1, job -> queue.replace(job, Slice.of("other"), 0, 0, NOW));
      }
      assertThat(QueueText.of(copy)).isEqualTo(before);
    }
  }
}
