package io.miniredis.server.engine.memory;

import io.miniredis.server.engine.client.MemoryRetries;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.spec.CommandError;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether a write that was refused for lack of memory runs again, after an eviction or a
 * short wait. It knows the shortfall of the event loop's last refusal; the {@link Session} counts
 * the attempts. See {@link MemoryLimiter}.
 */
public final class MemoryRetryPolicy {
  private static final int MAX_EVICTIONS = 4; // for one command
  private static final int MAX_RETRIES = 24; // of one command; most of them wait for a tick
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2); // whatever hz is
  private static final long MARGIN = 64 * 1024; // for what others write before the next attempt

  private final MemoryBudget budget;
  private final MemoryCredit credit;
  private final KeyEviction eviction;
  private long dataShortfall; // of the last refusal: beyond the limit of its use
  private long hardShortfall; // and beyond the hard limit
  private boolean retries; // the refused command is to run again

  MemoryRetryPolicy(MemoryBudget budget, MemoryCredit credit, KeyEviction eviction) {
    this.budget = budget;
    this.credit = credit;
    this.eviction = eviction;
  }

  /** Records the bytes that a command lacks, and returns the error that refuses it. */
  CommandError refusal(long data, long hard) {
    dataShortfall = data;
    hardShortfall = hard;
    return CommandError.OUT_OF_HEAP;
  }

  /**
   * Decides whether a write that was refused, and has changed nothing, runs again: if eviction or a
   * wait may remove its shortfall. Then {@link #takeRetry} is true.
   */
  public boolean shouldRetry(Session session) {
    session.countMemoryRefusal();
    retries =
        session.memoryRetries().refusals() <= MAX_RETRIES
            && (isWorthWaiting(session) || mayEvictFor(session));
    return retries;
  }

  /** Whether the last command is to run again, after {@link #evictShortfall} or a wait. */
  public boolean takeRetry() {
    boolean yes = retries;
    retries = false;
    return yes;
  }

  private boolean mayEvictFor(Session session) {
    return session.memoryRetries().evictions() < MAX_EVICTIONS
        && Math.max(dataShortfall, hardShortfall) > 0
        && eviction.isOn();
  }

  /**
   * Whether the data would fit, and others hold the working memory that the command lacks. A cache
   * first evicts what it can spare.
   */
  public boolean isWorthWaiting(Session session) {
    MemoryRetries attempts = session.memoryRetries();
    long others =
        budget.heldByOthers(session.buffers().total()) - budget.inputQueue().waitingBytes();
    return dataShortfall <= 0
        && hardShortfall > 0
        && others >= hardShortfall
        && (attempts.evictions() > 0 || eviction.spare() < hardShortfall + MARGIN)
        && session.canWait()
        && attempts.refusals() <= MAX_RETRIES - MAX_EVICTIONS
        && attempts.nanosSinceRefusal() < MAX_WAIT_NANOS;
  }

  /**
   * Evicts the shortfall. If that fails, the next refusal is final, unless another loop may just
   * have taken the spare keys. No shard may be locked.
   */
  public void evictShortfall(Session session) {
    MemoryRetries attempts = session.memoryRetries();
    attempts.countEviction();
    if (dataShortfall > 0) {
      if (!eviction.free(dataShortfall + MemoryBudget.LARGE)) {
        attempts.end();
      }
    } else if (eviction.freeWorking(hardShortfall + MARGIN, session.buffers().total())) {
      eviction.freeSpare(MemoryBudget.LARGE);
    } else if (attempts.evictions() > 1) {
      attempts.end();
    }
    credit.renew();
  }
}
