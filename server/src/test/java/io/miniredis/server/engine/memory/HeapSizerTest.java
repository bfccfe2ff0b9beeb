package io.miniredis.server.engine.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeapSizerTest implements HeapSizer.Collector {
  private static final long MB = 1 << 20;

  private final List<String> actions = new ArrayList<>();
  private final HeapSizer sizer = new HeapSizer(this);

  @Test
  void aSmallServerLeavesTheCollectorAlone() {
    sizer.update(60 * MB, 59 * MB, 0);
    sizer.update(MB, 0, 0);
    assertThat(actions).isEmpty();
  }

  @Test
  void onlyObjectsGetFreeRoom() {
    sizer.update(4000 * MB, 4000 * MB, 0);
    sizer.update(4000 * MB, 2000 * MB, 0);
    sizer.update(4000 * MB, 0, 0);
    assertThat(actions).containsExactly("1 % free", "20 % free", "40 % free");
  }

  @Test
  void aSmallHeapOfObjectsGetsMoreRoomUntilTheyHaveBeenGoneForTenSeconds() {
    sizer.update(60 * MB, 0, 0);
    for (int i = 0; i < 99; i++) {
      sizer.update(MB, 0, 0);
    }
    assertThat(actions).containsExactly("60 % free");
    sizer.update(MB, 0, 0);
    assertThat(actions).containsExactly("60 % free", "40 % free");
  }

  @Test
  void aFloodOfConnectionsGetsLittleRoomUntilItHasBeenGoneForTenSeconds() {
    sizer.update(60 * MB, 59 * MB, 2000);
    for (int i = 0; i < 99; i++) {
      sizer.update(60 * MB, 59 * MB, 10);
    }
    assertThat(actions).containsExactly("10 % free");
    sizer.update(60 * MB, 59 * MB, 10);
    assertThat(actions).containsExactly("10 % free", "40 % free");
  }

  @Test
  void aFloodCannotMakeTheCollectorMarkManyObjectsAllTheTime() {
    sizer.update(4000 * MB, 0, 2000);
    assertThat(actions).isEmpty();
  }

  @Test
  void deletingAFifthStartsOneCollection() {
    sizer.update(1000 * MB, 0, 0);
    sizer.update(801 * MB, 0, 0);
    assertThat(actions).isEmpty();
    sizer.update(800 * MB, 0, 0);
    sizer.update(790 * MB, 0, 0);
    assertThat(actions).containsExactly("collect");
  }

  @Test
  void aPurgeCollectsWithoutDeletions() {
    sizer.purge();

    assertThat(actions).containsExactly("collect");
  }

  @Override
  public void keepFree(int percent) {
    actions.add(percent + " % free");
  }

  @Override
  public void collect() {
    actions.add("collect");
  }
}
