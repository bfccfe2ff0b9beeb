package io.miniredis.server.queue.value.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.SeededRandom;
import io.miniredis.server.value.bytes.Slice;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GroupsBySizeTest {
  @Test
  void theLargestAreThoseOfASortAndItsMemoryReturns() {
    Random random = SeededRandom.random("groups by size");
    GroupsBySize ranking = new GroupsBySize();
    long empty = ranking.bytes();
    List<JobGroup> groups =
        IntStream.range(0, 100).mapToObj(i -> new JobGroup(Slice.of("g" + i))).toList();

    for (int step = 0; step < 5000; step++) {
      JobGroup group = groups.get(random.nextInt(1 + random.nextInt(groups.size())));
      if (group.members > 0 && random.nextInt(5) < 2) {
        ranking.shrink(group);
      } else {
        ranking.grow(group);
      }
      assertThat(sizes(ranking.largest(5)))
          .isEqualTo(sizes(groups).stream().sorted(Comparator.reverseOrder()).limit(5).toList());
    }

    groups.forEach(group -> IntStream.range(0, group.members).forEach(i -> ranking.shrink(group)));
    assertThat(ranking.largest(5)).isEmpty();
    assertThat(ranking.bytes()).isEqualTo(empty);
  }

  private static List<Integer> sizes(List<JobGroup> groups) {
    return groups.stream().map(group -> group.members).filter(size -> size > 0).toList();
  }
}
