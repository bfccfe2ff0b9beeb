package io.miniredis.server.engine.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeapSizerTest implements HeapSizer.Collector {
  private static final long MB = 1 << 20;

  private final List<String> actions = new ArrayList<>();
  private final HeapSizer sizer = new HeapSizer(this);
  private long occupied;

  @Test
  void aSmallServerLeavesTheCollectorAlone() {
    sizer.update(60 * MB, 59 * MB);
    sizer.update(MB, 0);
    assertThat(actions).isEmpty();
  }

  @Test
  void onlyObjectsGetFreeRoom() {
    sizer.update(4000 * MB, 4000 * MB);
    sizer.update(4000 * MB, 2000 * MB);
    sizer.update(4000 * MB, 0);
    assertThat(actions).containsExactly("1 to 16 % free", "20 to 35 % free", "40 to 55 % free");
  }

  @Test
  void aSmallHeapOfObjectsGetsMoreRoomUntilTheyHaveBeenGoneForTenSeconds() {
    sizer.update(60 * MB, 0);
    for (int i = 0; i < 99; i++) {
      sizer.update(MB, 0);
    }
    assertThat(actions).containsExactly("60 to 75 % free");
    sizer.update(MB, 0);
    assertThat(actions).containsExactly("60 to 75 % free", "40 to 55 % free", "collect");
  }

  @Test
  void garbageCountsAsFreeRoom() {
    for (long megabytes : new long[] {60, 80, 100, 60}) {
      occupied = megabytes * MB;
      sizer.update(32 * MB, 31 * MB);
    }
    assertThat(actions).containsExactly("25 to 34 % free", "10 to 13 % free");
    for (int i = 0; i < 40; i++) {
      sizer.update(32 * MB, 31 * MB);
    }
    assertThat(actions).endsWith("40 to 55 % free");
  }

  @Test
  void garbageCannotMakeTheCollectorMarkManyObjectsAllTheTime() {
    occupied = 8000 * MB;
    sizer.update(4000 * MB, 0);
    assertThat(actions).isEmpty();
  }

  @Test
  void growingObjectsGetMuchRoomUntilGarbageWouldFillIt() {
    for (long megabytes = 1000; megabytes <= 1030; megabytes += 10) {
      occupied = megabytes * MB;
      sizer.update(occupied, 0);
    }
    occupied = 1400 * MB;
    sizer.update(1030 * MB, 0);
    assertThat(actions).containsExactly("80 to 95 % free");

    occupied = 1600 * MB;
    for (long megabytes = 1030; megabytes <= 1080; megabytes += 10) {
      sizer.update(megabytes * MB, 0);
    }
    assertThat(actions).containsExactly("80 to 95 % free", "40 to 55 % free", "collect");
  }

  @Test
  void deletingAFifthStartsOneCollection() {
    sizer.update(1000 * MB, 0);
    sizer.update(801 * MB, 0);
    assertThat(actions).isEmpty();
    sizer.update(800 * MB, 0);
    sizer.update(790 * MB, 0);
    assertThat(actions).containsExactly("collect");
  }

  @Test
  void aPurgeCollectsWithoutDeletions() {
    sizer.purge();

    assertThat(actions).containsExactly("collect");
  }

  @Override
  public long occupied() {
    return occupied;
  }

  @Override
  public void keepFree(int minPercent, int maxPercent) {
    actions.add(minPercent + " to " + maxPercent + " % free");
  }

  @Override
  public void collect() {
    actions.add("collect");
  }
}
