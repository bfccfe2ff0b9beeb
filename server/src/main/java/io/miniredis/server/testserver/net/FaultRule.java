package io.miniredis.server.testserver.net;

import io.miniredis.server.faults.Fault;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** A fault with its conditions and counters. Thread-safe. */
final class FaultRule implements Fault {
  private final FaultInjector injector;
  private final CommandFaultScope scope;
  private final FaultAction action;
  private final AtomicLong seen = new AtomicLong();
  private final AtomicLong hits = new AtomicLong();
  private final FaultTracker.Expectation firing;
  private volatile boolean closed;

  FaultRule(
      FaultInjector injector,
      CommandFaultScope scope,
      FaultAction action,
      FaultTracker.Expectation firing) {
    this.firing = firing;
    this.injector = injector;
    this.scope = scope;
    this.action = action;
  }

  FaultAction action() {
    return action;
  }

  /** Whether the fault applies to this command; counts it. */
  boolean hits(FaultContext command) {
    if (!scope.filter.test(command)) {
      return false;
    }
    if (ScriptLoading.isFallback(command, action)) {
      if (hits.get() == 0 && !scope.chance.test(seen.get())) {
        seen.incrementAndGet(); // the miss was real, so this call has not been counted yet
      }
      return false;
    }
    if (ScriptLoading.isPreparation(command, scope.namesCommands())) {
      // One call of a script counts once: now if the fault prevents it, otherwise when it runs.
      return action.preventsCommand() && scope.chance.test(seen.get()) && counts();
    }
    return counts();
  }

  /** Whether the fault applies to a new connection; counts it. */
  boolean hitsConnection() {
    return action instanceof FaultAction.Reset && counts();
  }

  private boolean counts() {
    if (!scope.chance.test(seen.getAndIncrement())) {
      return false;
    }
    firing.settle();
    long before = hits.getAndUpdate(n -> Math.min(n + 1, scope.times));
    if (before + 1 == scope.times) {
      injector.update();
    }
    return before < scope.times;
  }

  void markClosed() {
    closed = true;
    firing.abandon();
  }

  /** Whether it has reached its number of times. */
  boolean isOver() {
    return hits.get() == scope.times;
  }

  @Override
  public long hits() {
    firing.settle(); // the test checks the number itself
    return hits.get();
  }

  @Override
  public boolean isClosed() {
    return closed;
  }

  @Override
  public void close() {
    injector.close(List.of(this));
  }

  @Override
  public String toString() {
    return scope + ", " + action + ", hits " + hits.get();
  }
}
