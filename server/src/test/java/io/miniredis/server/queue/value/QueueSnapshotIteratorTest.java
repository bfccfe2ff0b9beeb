package io.miniredis.server.queue.value;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.options.QueueOptions;
import io.miniredis.server.testing.SeededRandom;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.SnapshotIterator;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class QueueSnapshotIteratorTest {
  private static final long NOW = 1_700_000_100_000L;

  private static List<String> ids(QueueValue queue, JobState state) {
    List<String> ids = new ArrayList<>();
    queue.forEach(state, 0, Long.MAX_VALUE / 2, job -> ids.add(job.id(new Slice()).toString()));
    return ids;
  }

  @Test
  @Tag("slow")
  void showsAQueueInItsInitialStateWhileItChanges() {
    Random random = SeededRandom.random("steps over a queue that changes");
    for (int round = 0; round < 200; round++) {
      QueueValue queue = QueueSamples.random(random, random.nextInt(300));
      List<String> before = QueueText.of(queue);
      List<String> ready = ids(queue, JobState.READY);
      List<String> dead = ids(queue, JobState.DEAD);
      QueueBuilder image = new QueueBuilder();
      SnapshotIterator steps = queue.image().walk(image);
      int changes = random.nextInt(20);
      do {
        for (int i = 0; i < changes; i++) {
          change(queue, random);
        }
      } while (!steps.advance(1));
      QueueValue shown = image.build();
      assertThat(QueueText.of(shown)).containsExactlyInAnyOrderElementsOf(before);
      assertThat(ids(shown, JobState.READY)).isEqualTo(ready);
      assertThat(ids(shown, JobState.DEAD)).isEqualTo(dead);
    }
  }

  private static void change(QueueValue queue, Random random) {
    switch (random.nextInt(60)) {
      case 0 -> queue.purge(JobState.values()[random.nextInt(4)], null, job -> {});
      case 6 -> queue.purge(JobState.READY, Slice.of("group1"), job -> {});
      case 7 -> queue.resumeGroup(Slice.of("group" + random.nextInt(4)));
      case 8 -> queue.pauseGroup(Slice.of("group" + random.nextInt(4)), 0);
      case 1 -> queue.repeats().forEach(r -> queue.repeats().next(r, NOW + 5, null, NOW + 5, NOW));
      case 2 ->
          queue
              .repeats()
              .forEach(r -> queue.repeats().next(r, r.at(), queue.first(), NOW + 5, NOW));
      case 3 -> queue.repeats().put(Slice.of("r"), Slice.of("new"), QueueSamples.EVERY);
      case 4 -> queue.forEach(JobState.DEAD, 0, 1, job -> queue.retry(job, NOW));
      case 5 -> queue.turn(NOW + random.nextInt(500), 100);
      default -> QueueSamples.change(queue, "new" + random.nextLong(), random, NOW);
    }
  }

  /** A job keeps its place if it is taken and released before the iterator reaches it. */
  @Test
  void showsReleasedJobsInTheirInitialOrder() {
    QueueValue queue = new QueueValue(QueueOptions.DEFAULT);
    for (int i = 0; i < 50; i++) {
      queue.put(null, Slice.of("p" + i), 0, 0, NOW, NOW);
    }
    QueueJob first = queue.next();
    queue.lease(first, queue.nextDelivery(NOW), NOW + 9, NOW);
    queue.release(first);
    List<String> before = QueueText.of(queue);
    QueueBuilder image = new QueueBuilder();
    SnapshotIterator steps = queue.image().walk(image);
    while (!steps.advance(1)) {
      queue.take(queue.next());
    }
    assertThat(QueueText.of(image.build())).isEqualTo(before);
  }
}
