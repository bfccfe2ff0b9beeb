package io.miniredis.server.queue.value;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.queue.value.jobs.JobLine;
import io.miniredis.server.queue.value.jobs.JobPager;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.jobs.TimerWheel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every page of the delayed or leased jobs is that part of their list, sorted by time. */
class TimedJobPagesTest {
  private static List<QueueJob> page(TimerWheel wheel, int start, int count) {
    List<QueueJob> page = new ArrayList<>();
    wheel.forEach(new JobPager(JobState.LEASED, start, count, page::add));
    return page;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 20, 5000, 1_000_000})
  void pagesFollowChangesAndDoNotAffectTheOrderOfFiring(int spread) {
    Random random = new Random(Long.getLong("seed", 1));
    TimerWheel wheel = new TimerWheel(0);
    List<QueueJob> model = new ArrayList<>();
    long now = 0;
    for (int step = 0; step < 3000; step++) {
      QueueJob job = new QueueJob(new byte[0]);
      if (!model.isEmpty() && random.nextInt(3) == 0) {
        job = model.remove(random.nextInt(model.size()));
        job.leave();
      }
      job.state = random.nextInt(4) == 0 ? JobState.DELAYED : JobState.LEASED;
      job.due = now + 5000 + (random.nextInt(4) == 0 ? random.nextInt(spread) : spread);
      wheel.add(job, now);
      model.add(job);
      model.sort(Comparator.comparingLong(each -> each.due));

      if (random.nextInt(4) == 0) {
        int start = random.nextInt(random.nextBoolean() ? 3 : model.size());
        Stream<QueueJob> leased = model.stream().filter(each -> each.state == JobState.LEASED);
        assertThat(page(wheel, start, 5)).isEqualTo(leased.skip(start).limit(5).toList());
      }
      if (random.nextInt(20) == 0) {
        now += random.nextInt(400);
        wheel.turn(now, Integer.MAX_VALUE);
        while (!model.isEmpty() && model.get(0).due <= now) {
          assertThat(wheel.poll()).isSameAs(model.remove(0));
        }
        assertThat(wheel.poll()).isNull();
      }
    }
  }

  @Test
  void aPageLeavesOverdueJobsInTheOrderOfTheirArrival() {
    TimerWheel wheel = new TimerWheel(100);
    List<QueueJob> jobs = new ArrayList<>();
    for (long due : new long[] {50, 20}) {
      QueueJob job = new QueueJob(new byte[0]);
      job.state = JobState.LEASED;
      job.due = due;
      wheel.add(job, 100);
      jobs.add(job);
    }

    assertThat(page(wheel, 0, 10)).containsExactly(jobs.get(1), jobs.get(0));
    assertThat(wheel.poll()).isSameAs(jobs.get(0));
  }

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
        assertThat(page(wheel, start, count))
            .as("%d from %d", count, start)
            .isEqualTo(leased.stream().skip(start).limit(count).toList());
      }
    }
  }
}
