package io.miniredis.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PendingEntriesTest {
  private final PendingEntries entries = new PendingEntries(1000);

  @Test
  void aFollowerBeyondItsLimitTakesOnlyHeartbeatsUntilItHasApplied() {
    assertThat(entries.admit(1, 1, 400, 0, 0)).isTrue();
    assertThat(entries.admit(2, 1, 400, 0, 1)).isTrue();

    assertThat(entries.admit(3, 1, 400, 0, 2)).isFalse();
    assertThat(entries.admit(2, 0, 0, 0, 2)).isTrue();
    assertThat(entries.bytes()).isEqualTo(1200);

    assertThat(entries.admit(3, 1, 400, 1, 2)).isTrue();
    assertThat(entries.bytes()).isEqualTo(1200);
  }

  @Test
  void aFollowerWithNothingToApplyTakesEntriesAndCountsRepeatedOnesOnce() {
    assertThat(entries.admit(1, 1, 1800, 0, 0)).isTrue();
    assertThat(entries.admit(1, 1, 1800, 0, 0)).isTrue();

    assertThat(entries.bytes()).isEqualTo(2000);
  }

  @Test
  void smallEntriesCountWithTheObjectsAroundThem() {
    assertThat(entries.admit(5, 5, 5, 0, 1)).isTrue();

    assertThat(entries.admit(6, 1, 1, 0, 5)).isFalse();
  }

  @Test
  void theBytesOfEntriesAreCountedUntilTheyAreDropped() {
    entries.add(1, 200);
    entries.add(2, 30);

    entries.dropThrough(1);

    assertThat(entries.bytes()).isEqualTo(30);
  }
}
