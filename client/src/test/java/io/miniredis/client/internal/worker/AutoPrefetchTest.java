package io.miniredis.client.internal.worker;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AutoPrefetchTest {
  private static void end(AutoPrefetch prefetch, int jobs, int handlerMillis) {
    for (int i = 0; i < jobs; i++) {
      prefetch.onJobEnded(MILLISECONDS.toNanos(handlerMillis), 0);
    }
  }

  private static void fetch(AutoPrefetch prefetch, int endingJobs, int handlerMillis) {
    prefetch.onFetchSent();
    end(prefetch, endingJobs, handlerMillis);
    prefetch.onFetchAnswered(0, 0);
  }

  private static AutoPrefetch atDistance(int concurrency, int roundTripMillis) {
    AutoPrefetch prefetch = new AutoPrefetch(concurrency);
    for (int i = 0; i < 20; i++) {
      prefetch.onRoundTrip(MILLISECONDS.toNanos(roundTripMillis));
    }
    return prefetch;
  }

  private static AutoPrefetch afterManyEmptyJobs() {
    AutoPrefetch prefetch = atDistance(10, 1);
    fetch(prefetch, 2000, 0);
    return prefetch;
  }

  @ParameterizedTest
  @CsvSource({
    "10, 1, 2, 5, 15",
    "10, 1, 10, 1, 10",
    "1, 1, 10, 0, 1",
    "10, 1, 0, 100, 250",
    "1000, 1, 31, 30, 0",
    "10, 30, 10, 30, 90",
    "10, 30, 100, 3, 10",
    "10, 30, 151, 2, 0"
  })
  void itIsThreeTimesTheJobsThatEndDuringAFetchAndAtLeastTheConcurrencyUnlessTheyAreSlow(
      int concurrency, int roundTripMillis, int handlerMillis, int endingJobs, int wanted) {
    AutoPrefetch prefetch = atDistance(concurrency, roundTripMillis);
    end(prefetch, 2000, handlerMillis);
    fetch(prefetch, endingJobs, handlerMillis);
    assertThat(prefetch.wanted(0)).isEqualTo(wanted);
  }

  @Test
  void aLongFetchCountsForAWhileAndIsThenForgotten() {
    AutoPrefetch prefetch = atDistance(10, 1);
    end(prefetch, 2000, 2);
    fetch(prefetch, 16, 2);
    fetch(prefetch, 1, 2);
    assertThat(prefetch.wanted(0)).isEqualTo(42);
    for (int i = 0; i < 10; i++) {
      fetch(prefetch, 1, 2);
    }
    assertThat(prefetch.wanted(0)).isEqualTo(10);
  }

  @ParameterizedTest
  @CsvSource({"0, 100", "6, 100", "30, 500"})
  void jobsMayWaitLongerFarFromTheServer(int roundTripMillis, int waitMillis) {
    assertThat(atDistance(10, roundTripMillis).maxWaitNanos())
        .isEqualTo(MILLISECONDS.toNanos(waitMillis));
  }

  @Test
  void aFewQuickJobsAmongSlowOnesCauseNone() {
    AutoPrefetch prefetch = afterManyEmptyJobs();
    prefetch.onJobEnded(SECONDS.toNanos(1), 0);
    for (int i = 0; i < 4; i++) {
      assertThat(prefetch.wanted(0)).isZero();
      prefetch.onJobEnded(1000, 0);
    }
    assertThat(prefetch.wanted(0)).isOne();
  }

  @Test
  void oneLongFetchDoesNotMakeSlowHandlersLookQuick() {
    AutoPrefetch prefetch = atDistance(10, 1);
    prefetch.onRoundTrip(SECONDS.toNanos(5));
    end(prefetch, 100, 70);
    assertThat(prefetch.wanted(0)).isZero();
  }

  @Test
  void itStartsOverWhenTheServerHasNoJobToPrefetch() {
    AutoPrefetch prefetch = afterManyEmptyJobs();
    prefetch.onFetchAnswered(250, 0);
    assertThat(prefetch.wanted(0)).isZero();
  }

  @Test
  void itRefillsOnceHalfHaveStartedAndNoneOfAnEarlierReplyWaits() {
    AutoPrefetch prefetch = afterManyEmptyJobs();
    prefetch.onFetchAnswered(250, 250);
    assertThat(prefetch.wanted(126)).isZero();
    assertThat(prefetch.wanted(125)).isEqualTo(125);
    prefetch.onFetchAnswered(125, 3); // large jobs
    assertThat(prefetch.wanted(4)).isZero();
    assertThat(prefetch.wanted(3)).isPositive();
  }

  @Test
  void largeResultsLimitIt() {
    AutoPrefetch prefetch = afterManyEmptyJobs();
    prefetch.onJobEnded(1000, 1 << 20);
    assertThat(prefetch.wanted(0)).isEqualTo(2);
  }
}
