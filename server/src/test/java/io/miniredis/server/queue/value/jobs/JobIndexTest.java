package io.miniredis.server.queue.value.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.Recycler;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JobIndexTest {
  private final JobIndex index = new JobIndex();

  private QueueJob add(String id) {
    QueueJob job =
        new QueueJob(QueueJob.record(Slice.of(id), Slice.of("payload"), 0, Recycler.NONE));
    index.insert(job);
    return job;
  }

  @Test
  void idsThatLookAlikeAreDifferentJobs() {
    List<QueueJob> jobs =
        Stream.of("0", "7", "07", "+7", "-7", "39", "9223372036854775807").map(this::add).toList();
    for (QueueJob job : jobs) {
      Slice id = job.id(new Slice());
      assertThat(index.find(id)).isSameAs(job);
      index.remove(job);
      assertThat(index.find(id)).isNull();
    }
  }

  @Test
  void jobsThatPassLeaveNothingBehind() {
    index.remove(add("1"));
    long empty = index.bytes();
    for (int id = 2; id < 1000; id += 2) {
      QueueJob first = add("" + id);
      index.remove(add("" + (id + 1)));
      index.remove(first);
    }
    assertThat(index.bytes()).isEqualTo(empty);
  }

  @Test
  void aDeadLetterComesBackToAPageThatWasDropped() {
    QueueJob letter = add("1");
    add("100");
    index.remove(letter);
    index.insert(letter);
    add("200");
    assertThat(index.find(Slice.of("100"))).isNotNull();
    assertThat(index.find(Slice.of("1"))).isSameAs(letter);
  }
}
