package io.miniredis.client.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Generated job IDs are UUIDv7, and their first 18 characters increase. */
class JobIdsTest {
  private Instant now = Instant.parse("2022-02-22T19:22:22Z"); // of the example in RFC 9562
  private final JobIds ids = new JobIds(() -> now);

  private String nextPrefix() {
    return ids.generate().substring(0, 18);
  }

  @Test
  void anIdHasTheTimeTheVersionAndTheVariant() {
    now = now.plusNanos(500_000);

    assertThat(ids.generate()).matches("017f22e2-79b0-7800-[89ab][0-9a-f]{3}-[0-9a-f]{12}");
  }

  @Test
  void idsIncreaseWhileTheClockStandsStillOrGoesBack() {
    List<String> prefixes = new ArrayList<>();
    for (int i = 0; i < 5000; i++) {
      prefixes.add(nextPrefix());
    }
    now = now.minusSeconds(60);
    prefixes.add(nextPrefix());

    assertThat(prefixes).isSorted().doesNotHaveDuplicates().endsWith("017f22e2-79b1-7388");
  }

  @Test
  void threadsNeverShareATimestamp() {
    assertThat(IntStream.range(0, 5000).parallel().mapToObj(_ -> nextPrefix()).toList())
        .doesNotHaveDuplicates();
  }

  @Test
  void processesWithTheSameClockGetDifferentIds() {
    assertThat(ids.generate()).isNotEqualTo(new JobIds(() -> now).generate());
  }
}
