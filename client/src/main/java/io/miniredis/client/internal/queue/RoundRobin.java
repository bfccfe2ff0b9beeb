package io.miniredis.client.internal.queue;

import io.miniredis.client.internal.connection.DelayedExecutor;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Runs periodic checks at a bounded cost: at most fifty in each period, which take turns. They run
 * together, so that their commands share writes.
 */
public final class RoundRobin {
  private static final int MAX_CHECKS_PER_PERIOD = 50;

  private final DelayedExecutor timer;
  private final long periodNanos;
  private final Set<Runnable> checks = new LinkedHashSet<>();

  RoundRobin(DelayedExecutor timer, long periodNanos) {
    this.timer = timer;
    this.periodNanos = periodNanos;
    timer.after(periodNanos, this::run);
  }

  /**
   * Adds a check, which must not block.
   *
   * @return an action that removes the check
   */
  public synchronized Runnable add(Runnable check) {
    checks.add(check);
    return () -> remove(check);
  }

  private synchronized void remove(Runnable check) {
    checks.remove(check);
  }

  private void run() {
    timer.after(periodNanos, this::run);
    takeDue().forEach(Runnable::run);
  }

  private synchronized List<Runnable> takeDue() {
    List<Runnable> due = checks.stream().limit(MAX_CHECKS_PER_PERIOD).toList();
    due.forEach(checks::remove);
    checks.addAll(due);
    return due;
  }
}
