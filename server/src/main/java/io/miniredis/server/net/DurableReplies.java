package io.miniredis.server.net;

import io.miniredis.server.engine.blocking.BlockedClients;
import io.miniredis.server.engine.changelog.Durability;
import io.miniredis.server.engine.client.CommitBarrier;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.client.SessionRegistry;
import io.netty.channel.Channel;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays replies until the changes before them are fsynced (appendfsync always), or committed in a
 * cluster. Replies written during a delay may depend on later changes, so they wait for their own
 * fsync. Used on the connection's event loop only.
 */
final class DurableReplies {
  private static final Logger LOG = LoggerFactory.getLogger(DurableReplies.class);

  private final Channel channel;
  private final SessionRegistry sessionRegistry;
  private final BlockedClients blockedClients;
  private final Session session;
  private final Durability durability;
  private final ConnectionOutput output;
  private final Runnable beforeRelease;
  private final Runnable onRelease;
  volatile boolean holding; // any thread may read it

  /**
   * @param beforeRelease runs at the end of a delay, while the replies are still held
   * @param onRelease runs after delayed replies have been sent, and flushes the later ones
   */
  DurableReplies(
      Channel channel,
      SessionRegistry sessionRegistry,
      BlockedClients blockedClients,
      Durability durability,
      Session session,
      ConnectionOutput output,
      Runnable beforeRelease,
      Runnable onRelease) {
    this.channel = channel;
    this.sessionRegistry = sessionRegistry;
    this.blockedClients = blockedClients;
    this.session = session;
    this.durability = durability;
    this.output = output;
    this.beforeRelease = beforeRelease;
    this.onRelease = onRelease;
  }

  /** Whether replies wait for an fsync; no command is executed until they are sent. */
  boolean isHolding() {
    return holding;
  }

  /** Flushes the writes; false if they have to wait for an fsync. */
  boolean flush() {
    if (holding) {
      return false;
    }
    CommitBarrier barrier = session.cluster().barrier();
    if (barrier != null && output.isUnflushed() && channel.isActive()) {
      awaitCommit(barrier);
      return false;
    }
    if (!durability.isUsed
        || !output.isUnflushed()
        || durability.prepareReplies()
        || !channel.isActive()) {
      output.flush();
      return true;
    }
    holding = true;
    output.separate();
    durability.onDurable(() -> execute(this::onDurable));
    return false;
  }

  /** Without a commit the connection is closed: the outcome of its commands is unknown. */
  private void awaitCommit(CommitBarrier barrier) {
    holding = true;
    output.separate();
    if (!session.isBlocked()) {
      session.cluster().barrier(null);
    }
    barrier.await(
        this::execute,
        committed -> execute(committed ? this::onDurable : () -> sessionRegistry.kill(session)));
  }

  /** Must be called before the reply of a blocked command is written. */
  void beforeAnswer() {
    if (durability.isUsed || session.cluster().barrier() != null) {
      blockedClients.awaitLogged(session);
    }
  }

  /** Closes the connection after all writes. */
  void close() {
    output.writeEnd();
    flush();
  }

  /** Discards delayed replies, since the peer has disconnected; returns whether there were any. */
  boolean end() {
    boolean held = holding;
    holding = false;
    output.drop();
    return held;
  }

  private void onDurable() {
    if (holding) {
      beforeRelease.run();
      holding = false;
      output.flush();
      output.join();
      onRelease.run();
    }
  }

  /** Called by the thread that fsyncs; the event loop may have ended. */
  private void execute(Runnable task) {
    try {
      channel.eventLoop().execute(task);
    } catch (RejectedExecutionException e) {
      LOG.debug("Dropping replies: the event loop has shut down", e);
    }
  }
}
