package io.miniredis.server.engine.clock;

/**
 * The most recent period in which the server could not serve clients: it was down or suspended, or
 * a script ran long. Afterwards, workers get a grace period to renew their leases. So they do after
 * a stall of the change log, during which the server runs but cannot confirm a renewal.
 */
public final class Downtime {
  private static final long MAX_MILLIS = 5000;

  private record Last(long end, long millis) {}

  private static final Last NONE = new Last(Long.MIN_VALUE, 0);

  private final MonotonicMillis monotonicMillis;
  private volatile Last last = NONE;
  private volatile Last lastStall = NONE;

  public Downtime(MonotonicMillis monotonicMillis) {
    this.monotonicMillis = monotonicMillis;
  }

  /** Records that a downtime of unknown length has ended. */
  public void ended() {
    ended(MAX_MILLIS);
  }

  /** Records the end of a downtime, with its length in milliseconds. */
  public void ended(long millis) {
    last = new Last(monotonicMillis.now(), Math.min(millis, MAX_MILLIS));
  }

  /**
   * Returns the earliest time at which a job's lease may expire, so that its worker can renew it
   * after a downtime. Returns Long.MIN_VALUE if the lease began after the last downtime.
   *
   * @param begin the time at which the lease began
   * @param millis the length of the lease, which caps the grace period
   */
  public long earliestEnd(long begin, long millis) {
    Last l = last;
    return begin < l.end ? l.end + Math.min(l.millis, millis) : Long.MIN_VALUE;
  }

  /** Records a stall of the change log between two ticks. It shortens no earlier grace period. */
  public void logStalled(long begin, long end) {
    Last stall = new Last(end, Math.min(end - begin, MAX_MILLIS));
    if (stall.end + stall.millis > lastStall.end + lastStall.millis) {
      lastStall = stall;
    }
  }

  /**
   * Returns the end of the grace period after the last stall of the change log; Long.MIN_VALUE for
   * a lease that began after that stall.
   */
  public long earliestEndAfterStall(long begin) {
    Last stall = lastStall;
    return begin <= stall.end ? stall.end + stall.millis : Long.MIN_VALUE;
  }

  /** Forgets the last downtime, which would be in the future if the clock was set back. */
  public void forget() {
    last = NONE;
    lastStall = NONE;
  }
}
