package io.miniredis.cluster.raft;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Lets a majority's confirmation of the leader stand for a short time.
 *
 * <p>The lease counts from the moment of the question, which is before any successor's election,
 * and every new leader waits longer than a lease. That holds however an election comes about.
 * SOFAJRaft's own lease relies on followers that refuse to vote for an election timeout, which a
 * restart, a hand-over and {@link FastFailover} all break.
 *
 * <p>A planned handover needs no wait: the leader surrenders the leases of its term before it asks
 * its successor to campaign.
 */
final class LeaderLease {
  static final long DURATION_NANOS = MILLISECONDS.toNanos(40);

  /** Asks a majority whether this node leads in a term. */
  interface Quorum {
    void confirm(long term, Consumer<Boolean> result);
  }

  private record Grant(long term, long askedAt) {}

  private final Quorum quorum;
  private final LongSupplier nanoTime;
  private final AtomicBoolean renewing = new AtomicBoolean();
  private volatile Grant grant = new Grant(-1, 0);
  private volatile long begunTerm; // no lease of an earlier term is left
  private volatile long surrenderedTerm;
  private volatile long inheritedTerm;

  LeaderLease(Quorum quorum, LongSupplier nanoTime) {
    this.quorum = quorum;
    this.nanoTime = nanoTime;
  }

  /** Waits out the lease of a predecessor, and a tenth more for the drift of clocks. */
  void begin(long term) {
    if (term != inheritedTerm) {
      long end = nanoTime.getAsLong() + DURATION_NANOS + DURATION_NANOS / 10;
      while (end - nanoTime.getAsLong() > 0) {
        LockSupport.parkNanos(end - nanoTime.getAsLong());
      }
    }
    begunTerm = term;
  }

  /**
   * Ends the leases of a term permanently. Returns whether those of earlier terms have ended too.
   */
  synchronized boolean surrender(long term) {
    surrenderedTerm = Math.max(surrenderedTerm, term);
    return begunTerm == term;
  }

  /** Notes that the leader of a term has surrendered it to this node. */
  void inherit(long term) {
    inheritedTerm = term + 1;
  }

  void confirm(long term, Consumer<Boolean> result) {
    Grant current = grant;
    long age = nanoTime.getAsLong() - current.askedAt;
    if (current.term != term || age >= DURATION_NANOS || term <= surrenderedTerm) {
      renew(term, result);
      return;
    }
    if (age >= DURATION_NANOS / 2 && renewing.compareAndSet(false, true)) {
      renew(term, confirmed -> renewing.set(false));
    }
    result.accept(true);
  }

  private void renew(long term, Consumer<Boolean> result) {
    Grant next = new Grant(term, nanoTime.getAsLong());
    quorum.confirm(
        term,
        confirmed -> {
          if (confirmed) {
            grant = next;
          }
          result.accept(confirmed);
        });
  }
}
