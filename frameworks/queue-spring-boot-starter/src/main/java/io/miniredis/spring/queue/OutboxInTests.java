package io.miniredis.spring.queue;

import io.miniredis.server.Deployment;
import io.miniredis.server.PendingWork;
import java.sql.SQLException;
import java.util.List;
import org.springframework.beans.factory.BeanFactory;

/**
 * Makes the clock and the resets of an embedded server wait for the relay, by restarting it: a
 * relay that stops first sends what it can. This class is loaded only if the server is on the class
 * path.
 */
final class OutboxInTests implements PendingWork {
  private final OutboxRelay relay;
  private long flushedCommit;
  private boolean hasTimedOut;

  private OutboxInTests(OutboxRelay relay) {
    this.relay = relay;
  }

  /** Attaches the relay to the servers that are beans, and returns what detaches it. */
  static Runnable attach(BeanFactory beans, OutboxRelay relay) {
    List<Runnable> attachments =
        beans.getBeanProvider(Deployment.class).stream()
            .map(server -> server.attach(new OutboxInTests(relay)))
            .toList();
    return () -> attachments.forEach(Runnable::run);
  }

  /** While the server is down, only the first call after a commit waits for it. */
  @Override
  public void flush() {
    synchronized (relay) {
      boolean hasWork =
          relay.lastCommit() != flushedCommit || (!hasTimedOut && relay.status().rows() > 0);
      if (hasWork && relay.isRunning()) {
        flushedCommit = relay.lastCommit();
        hasTimedOut = !relay.stop();
        relay.start();
      }
    }
  }

  @Override
  public void discard() {
    synchronized (relay) {
      if (relay.isRunning() && (hasTimedOut || relay.status().rows() > 0)) {
        relay.stop();
        try {
          relay.discard();
          hasTimedOut = false;
        } catch (SQLException e) {
          throw new IllegalStateException(
              "cannot empty the outbox for the reset: " + e.getMessage(), e);
        } finally {
          relay.start();
        }
      }
    }
  }
}
