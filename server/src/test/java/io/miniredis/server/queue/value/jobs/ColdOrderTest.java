package io.miniredis.server.queue.value.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.value.cache.DiskCache;
import io.miniredis.server.value.cache.IndexKey;
import io.miniredis.server.value.cache.SortedIndex;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ColdOrderTest {
  private final SortedIndex index = new DiskCache(() -> 1 << 20).open().index();
  private final ColdOrder order = new ColdOrder(() -> index, 0);

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void allButTheFirstFewEntriesAreAnnouncedOnceBeforeTheyAreTaken(boolean forwards) {
    for (int i = 0; i < 500; i++) {
      order.change(i, 0, i * 7919 % 500, 1);
    }
    List<Long> announced = new ArrayList<>();
    List<Long> taken = new ArrayList<>();

    while (order.size() > 0) {
      IndexKey end = forwards ? order.first() : order.last();
      order.lookAhead(end, forwards, 16, announced::add);
      assertThat(announced.contains(end.location())).isEqualTo(taken.size() > 16);
      assertThat(announced.size() - taken.size()).isLessThanOrEqualTo(16);
      taken.add(end.location());
      order.change(end.major(), end.minor(), end.location(), -1);
    }

    assertThat(announced).isEqualTo(taken.subList(17, 500));
  }
}
