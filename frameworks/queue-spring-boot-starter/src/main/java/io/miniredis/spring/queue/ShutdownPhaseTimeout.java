package io.miniredis.spring.queue;

import org.springframework.context.SmartLifecycle;

/**
 * Ends the grace period of the workers when Spring has given up waiting for them.
 *
 * <p>Spring does not tell a bean that its shutdown phase has timed out, but goes on to the next
 * phase, which is this bean's. Listeners that ran on would fail on stopped or destroyed beans, and
 * use an attempt.
 */
final class ShutdownPhaseTimeout implements SmartLifecycle {
  private final QueueWorkers workers;

  ShutdownPhaseTimeout(QueueWorkers workers) {
    this.workers = workers;
  }

  @Override
  public int getPhase() {
    return workers.getPhase() - 1;
  }

  @Override
  public void start() {
    // It runs whenever the workers do.
  }

  @Override
  public boolean isRunning() {
    return workers.isRunning();
  }

  @Override
  public void stop() {
    workers.destroy();
  }
}
