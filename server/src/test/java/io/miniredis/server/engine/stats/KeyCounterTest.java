package io.miniredis.server.engine.stats;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.value.bytes.Slice;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class KeyCounterTest {
  private final KeyCounter counter = new KeyCounter();

  @Test
  void theGreatestTotalsComeFirst() {
    counter.add(Slice.of("a"), 5);
    counter.add(Slice.of("b"), 20);
    counter.add(Slice.of("a"), 25);
    counter.add(Slice.of("c"), 9);
    assertThat(counter.greatest(3, 10))
        .containsExactly(new KeyCounter.Entry("a", 3), new KeyCounter.Entry("b", 2));
    assertThat(counter.greatest(1, 1)).containsExactly(new KeyCounter.Entry("a", 30));
  }

  @Test
  @Tag("slow")
  void aHotKeyIsFoundAmongManyOthers() {
    for (int i = 0; i < 200_000; i++) {
      counter.add(Slice.of("key " + i), 1);
      if (i % 100 == 0) {
        counter.add(Slice.of("hot"), 10);
      }
    }
    assertThat(counter.greatest(1, 1)).containsExactly(new KeyCounter.Entry("hot", 20_000));
  }
}
