package io.miniredis.client.internal.worker;

import java.util.concurrent.TimeUnit;

/**
 * Decides how many jobs a worker without a {@code prefetch} setting fetches ahead: three times as
 * many as have ended during a recent fetch, and at least one for each slot, since all running jobs
 * may end together. The next fetch is sent when half of them have started, so the other half keeps
 * the handlers busy even if that fetch takes somewhat longer.
 *
 * <p>A prefetched job is kept from other workers, and the next jobs may be slower than the last
 * ones. So the number grows gradually, as in TCP's slow start: it is at most a quarter of the quick
 * jobs that have ended in a row. It starts over after a slow job, when prefetched jobs have waited
 * in vain, and when the server has none to prefetch.
 *
 * <p>The server decides which jobs may wait, since only it knows their attempts and limits, and it
 * limits the bytes of a reply. See the option PREFETCH of Q.GET.
 *
 * <p>It is a part of {@link WorkerState}.
 */
final class AutoPrefetch {
  static final int MAX_JOBS = 250;

  private static final int FETCHES_AHEAD = 3;

  /** A job is slow, and has little to gain, if it takes longer than both of these limits. */
  private static final long MIN_SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(30);

  private static final int SLOW_ROUND_TRIPS = 5;

  private static final int QUICK_JOBS_PER_PREFETCHED = 4;

  /** Handlers do not wait until their results are stored, so prefetching multiplies those too. */
  private static final int MAX_RESULT_BYTES = 2 << 20;

  private final int concurrency;
  private long slowNanos = MIN_SLOW_NANOS;
  private long endedSinceFetch;
  private long endedPerFetch; // the peak of recent fetches, which decays by an eighth with each
  private long quickJobs;
  private int largestResult; // of those jobs
  private int lastPrefetched;

  AutoPrefetch(int concurrency) {
    this.concurrency = concurrency;
  }

  /** Records a job that has held its slot for {@code nanos}. */
  void onJobEnded(long nanos, int resultBytes) {
    if (nanos > slowNanos) {
      startOver();
    } else {
      quickJobs++;
      endedSinceFetch++;
      largestResult = Math.max(largestResult, resultBytes);
    }
  }

  /**
   * Adapts the limit for slow jobs to a distant server. It at most doubles, so that a cold start or
   * a failover does not make slow handlers look quick.
   */
  void onRoundTrip(long nanos) {
    slowNanos = Math.max(MIN_SLOW_NANOS, Math.min(SLOW_ROUND_TRIPS * nanos, 2 * slowNanos));
  }

  void onFetchSent() {
    endedSinceFetch = 0;
  }

  /** Records how many jobs a fetch has asked to prefetch, and how many of them it has got. */
  void onFetchAnswered(int asked, int got) {
    endedPerFetch = Math.max(endedSinceFetch, endedPerFetch * 7 / 8);
    lastPrefetched = got;
    if (asked > 0 && got == 0) {
      startOver();
    }
  }

  void startOver() {
    quickJobs = 0;
    largestResult = 0;
  }

  /**
   * Returns how many jobs the next fetch should prefetch. It is 0 while over half of the jobs still
   * wait, or more than the last reply has brought, so that a worker holds at most two replies.
   *
   * @param waiting the jobs that wait for a slot
   */
  int wanted(int waiting) {
    if (waiting > Math.min(lastPrefetched, MAX_JOBS / 2)) {
      return 0;
    }
    long target =
        Math.min(
            Math.min(MAX_JOBS, MAX_RESULT_BYTES / Math.max(1, largestResult)),
            Math.min(
                quickJobs / QUICK_JOBS_PER_PREFETCHED,
                Math.max(concurrency, FETCHES_AHEAD * endedPerFetch)));
    return waiting > target / 2 ? 0 : (int) target - waiting;
  }

  /**
   * How long a prefetched job may wait for a slot before the handlers count as slow: 100 ms near
   * the server. That outlasts three rounds of the longest quick jobs.
   */
  long maxWaitNanos() {
    return slowNanos * 10 / 3;
  }
}
