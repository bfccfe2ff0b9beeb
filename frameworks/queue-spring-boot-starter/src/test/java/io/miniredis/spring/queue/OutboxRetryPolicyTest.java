package io.miniredis.spring.queue;

import static io.miniredis.spring.queue.OutboxRetryPolicy.MAX_PAGE_ROWS;
import static io.miniredis.spring.queue.OutboxRetryPolicy.USUAL_PAGE_ROWS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class OutboxRetryPolicyTest {
  private final OutboxRetryPolicy policy = new OutboxRetryPolicy();

  private static List<Long> millis(int attempts, LongSupplier pause) {
    return LongStream.generate(pause).limit(attempts).map(NANOSECONDS::toMillis).boxed().toList();
  }

  private long pauseAfterRead(long millis, int rows) {
    policy.recordRead(MILLISECONDS.toNanos(millis));
    return NANOSECONDS.toMillis(policy.afterPage(rows, false));
  }

  @Test
  void aFullQueueIsRetriedWithOneRowAndExponentialBackoff() {
    assertThat(millis(11, () -> policy.afterFullQueue(0)))
        .containsExactly(2L, 4L, 8L, 16L, 32L, 64L, 128L, 256L, 512L, 1000L, 1000L);
    assertThat(policy.pageRows()).isOne();
    assertThat(policy.isQueueFull()).isTrue();
  }

  @Test
  void whileAFullQueueMovesThePageFollowsItsFreeCapacity() {
    millis(5, () -> policy.afterFullQueue(0));
    assertThat(millis(2, () -> policy.afterFullQueue(7))).containsExactly(2L, 2L);
    assertThat(policy.pageRows()).isEqualTo(8);

    assertThat(policy.afterPage(8, false)).isZero();
    assertThat(policy.pageRows()).isEqualTo(16);
    assertThat(policy.isQueueFull()).isFalse();
  }

  @Test
  void aPageOfLargeRowsShortensTheNextOneUntilTheLaneIsEmpty() {
    policy.afterPage(3, true);
    assertThat(policy.pageRows()).isEqualTo(6);
    policy.afterPage(0, false);
    assertThat(policy.pageRows()).isEqualTo(USUAL_PAGE_ROWS);
  }

  @Test
  void pagesGrowWithABacklogAndShrinkWithIt() {
    List<Integer> sizes = new ArrayList<>();
    for (int waiting : new int[] {5, 9999, 9999, 700, 9999, 9999, 9999, 20_000, 5}) {
      policy.afterPage(Math.min(waiting, policy.pageRows()), false);
      sizes.add(policy.pageRows());
    }
    assertThat(sizes)
        .containsExactly(200, 400, 800, 1400, 2800, 5600, MAX_PAGE_ROWS, MAX_PAGE_ROWS, 200);
  }

  @Test
  void aRowIsBlamedForTheSilenceOnlyAfterItWasSentAloneTwice() {
    policy.afterSilence();
    assertThat(policy.pageRows()).isOne();
    assertThat(policy.blamesRowForSilence()).isFalse();
    policy.afterSilence();
    assertThat(policy.blamesRowForSilence()).isTrue();

    policy.afterPage(1, false);
    assertThat(policy.blamesRowForSilence()).isFalse();
  }

  @Test
  void aLockCountsAsLastingAfterAboutASecond() {
    assertThat(millis(9, policy::afterObstacle)).endsWith(512L);
    assertThat(policy.hasBackedOffFully()).isFalse();
    policy.afterObstacle();
    assertThat(policy.hasBackedOffFully()).isTrue();

    policy.afterPage(1, false);
    assertThat(policy.hasBackedOffFully()).isFalse();
  }

  @Test
  void readsThatStaySlowTakeAQuarterOfTheTimeUnlessThereIsABacklog() {
    assertThat(pauseAfterRead(900, 1)).isZero();
    assertThat(pauseAfterRead(70, 1)).isZero();
    assertThat(pauseAfterRead(70, 1)).isEqualTo(210);
    assertThat(pauseAfterRead(900, 1)).isEqualTo(210);
    assertThat(pauseAfterRead(70, USUAL_PAGE_ROWS)).isZero();
    assertThat(pauseAfterRead(1, 1)).isZero();
  }

  @Test
  void aPollPausesTenTimesAsLongAsItTookWithinItsBounds() {
    assertThat(LongStream.of(1, 400, 5000).map(MILLISECONDS::toNanos).boxed())
        .map(nanos -> NANOSECONDS.toMillis(OutboxRetryPolicy.pollPause(nanos)))
        .containsExactly(1000L, 4000L, 30_000L);
  }
}
