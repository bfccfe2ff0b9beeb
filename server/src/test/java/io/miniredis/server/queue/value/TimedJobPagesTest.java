package io.miniredis.server.queue.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every page of the delayed or leased jobs is that part of their list, sorted by time. */
class TimedJobPagesTest {
  @ParameterizedTest
  @CsvSource({"1, 0", "1, 3", "50, 1", "100000, 0", "100000000, 0"})
  void aPageIsAPartOfTheSortedJobs(int spread, int step) {
    Random random = new Random(spread);
    TimerWheel wheel = new TimerWheel(0);
    List<QueueJob> leased = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      QueueJob job = new QueueJob(new byte[0]);
      job.state = random.nextInt(3) == 0 ? JobState.DELAYED : JobState.LEASED;
      job.due = 4000 + i * (long) step + random.nextInt(spread);
      wheel.add(job, 0);
      if (job.state == JobState.LEASED) {
        leased.add(job);
      }
    }
    wheel.add(new JobLine(), 0); // a timer that is no job
    leased.sort(Comparator.comparingLong(job -> job.due));

    for (int start = 0; start < leased.size() + 2; start++) {
      for (int count : new int[] {0, 1, 10, Integer.MAX_VALUE}) {
        List<QueueJob> page = new ArrayList<>();
        wheel.forEach(new JobPager(JobState.LEASED, start, count, page::add));
        assertThat(page)
            .as("%d from %d", count, start)
            .isEqualTo(leased.stream().skip(start).limit(count).toList());
      }
    }
  }
}
