package io.miniredis.server.net;

import io.miniredis.server.engine.blocking.BlockedClients;
import io.miniredis.server.engine.changelog.Durability;
import io.miniredis.server.engine.client.CommitBarrier;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.client.SessionRegistry;
import io.miniredis.server.engine.spec.CommandSpec;
import io.netty.channel.Channel;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays replies until the append-only file has the changes before them (see {@link Durability}),
 * or a cluster has committed them. Used on the connection's event loop only.
 *
 * <p>Commands go on during a delay, within the {@link CommitWindow}. Their replies may depend on
 * later changes, so each flush makes a batch that waits for its own commit. Batches leave in order.
 * The first one of a delay waits in the channel, unflushed; the others are {@linkplain
 * ConnectionOutput#holdUntilCommit held} behind it.
 */
final class DurableReplies {
  private static final Logger LOG = LoggerFactory.getLogger(DurableReplies.class);

  /**
   * The maximum number of reply batches that wait for a commit at once. Further replies accumulate
   * until a batch has been sent.
   */
  private static final int MAX_BATCHES = 64;

  private final class Batch implements DurabilityQueue.Replies {
    int heldWrites;
    long commandBytes;
    long position;
    boolean isDurable;
    @Nullable Batch next;

    @Override
    public long position() {
      return position;
    }

    @Override
    public void send() {
      onDurable(this);
    }

    @Override
    public void fail() {
      if (holding) {
        LOG.debug("Closing client {}: the append-only file lacks its write", session.id());
        sessionRegistry.kill(session);
      }
    }
  }

  private final Channel channel;
  private final LoopBinding loop;
  private final SessionRegistry sessionRegistry;
  private final BlockedClients blockedClients;
  private final Session session;
  private final Durability durability;
  private final ConnectionOutput output;
  private final Runnable beforeRelease;
  private final Runnable onRelease;
  volatile boolean holding; // any thread may read it
  boolean windowClosed; // no command runs until a batch has left

  private @Nullable Batch oldest;
  private @Nullable Batch newest;
  private @Nullable Batch spare; // has been sent
  private Durability.Need need = Durability.Need.NONE; // of the replies since the last batch
  private @Nullable CommitBarrier lastBarrier; // of the batches that wait
  private int batches;
  private int batchedWrites; // the held writes that belong to a batch
  private long batchedCommandBytes;
  private long newCommandBytes; // since the last flush

  /**
   * Creates the holder of one connection's delayed replies.
   *
   * @param beforeRelease runs before delayed replies are sent
   * @param onRelease runs after delayed replies have been sent, and flushes the later ones
   */
  DurableReplies(
      Channel channel,
      LoopBinding loop,
      SessionRegistry sessionRegistry,
      BlockedClients blockedClients,
      Durability durability,
      Session session,
      ConnectionOutput output,
      Runnable beforeRelease,
      Runnable onRelease) {
    this.channel = channel;
    this.loop = loop;
    this.sessionRegistry = sessionRegistry;
    this.blockedClients = blockedClients;
    this.session = session;
    this.durability = durability;
    this.output = output;
    this.beforeRelease = beforeRelease;
    this.onRelease = onRelease;
  }

  /** Whether replies wait for an fsync or a commit. */
  boolean isHolding() {
    return holding;
  }

  /** Makes the replies that are written next wait for the append-only file. */
  void require(Durability.Need more) {
    need = need.and(more);
  }

  /**
   * Adds the size of executed requests to {@link #windowBytes}, which limits how far a client may
   * run ahead of its commits.
   */
  void countCommands(int bytes) {
    newCommandBytes += bytes;
  }

  /**
   * The bytes that count against the client's {@code CommitWindow}: its unsent replies, plus the
   * requests whose replies await a commit or an fsync.
   */
  long windowBytes() {
    return batchedCommandBytes + newCommandBytes + output.pending() + output.heapBytes();
  }

  /**
   * Whether the client's earlier commands may have been lost in a change of leader. No later
   * command may run until their outcome is known.
   */
  boolean isInDoubt() {
    return lastBarrier != null && lastBarrier.hasEnded();
  }

  /** Flushes the writes; false if they have to wait for an fsync or a commit. */
  boolean flush() {
    if (holding && !mayAddBatch()) {
      return false;
    }
    boolean hasReplies = holding || output.isUnflushed();
    CommitBarrier barrier = session.cluster().barrier();
    if (barrier != null && hasReplies && channel.isActive()) {
      awaitCommit(barrier, addBatch());
    } else if (hasReplies && channel.isActive() && awaitsLog()) {
      return false;
    } else if (holding) {
      addBatch().isDurable = true; // it only waits for its turn
    } else {
      newCommandBytes = 0;
      output.flush();
      return true;
    }
    return false;
  }

  /** Makes the new replies a batch that waits for the append-only file, if they have to. */
  private boolean awaitsLog() {
    Durability.Need needed = need;
    need = Durability.Need.NONE;
    if (!durability.appliesTo(needed)) {
      return false;
    }
    long position = durability.position();
    if (durability.tryToReach(needed, position)) {
      return false;
    }
    Batch batch = addBatch();
    batch.position = position;
    loop.context().durabilityQueue(durability, needed, channel.eventLoop()).add(batch);
    return true;
  }

  /**
   * Whether the newest held-back replies may form another batch that awaits its own commit. False
   * while the commit window is closed: a steady stream of pushed messages could otherwise block the
   * client's commands forever.
   */
  private boolean mayAddBatch() {
    return output.heldWrites() > batchedWrites
        && batches < MAX_BATCHES
        && !windowClosed
        && channel.isActive();
  }

  private Batch addBatch() {
    Batch batch = spare == null ? new Batch() : spare;
    spare = null;
    batch.isDurable = false;
    batch.next = null;
    batch.heldWrites = output.heldWrites() - batchedWrites;
    batch.commandBytes = newCommandBytes;
    newCommandBytes = 0;
    count(batch, 1);
    if (newest == null) {
      oldest = batch;
    } else {
      newest.next = batch;
    }
    newest = batch;
    holding = true;
    output.holdUntilCommit();
    return batch;
  }

  private void count(Batch batch, int sign) {
    batches += sign;
    batchedWrites += sign * batch.heldWrites;
    batchedCommandBytes += sign * batch.commandBytes;
  }

  /**
   * Releases a batch of replies once the Raft log has committed its writes. If the commit fails,
   * their outcome is unknown, so the connection is closed.
   */
  private void awaitCommit(CommitBarrier barrier, Batch batch) {
    lastBarrier = barrier;
    if (!session.isBlocked()) {
      session.cluster().barrier(null);
    }
    barrier.await(
        this::execute,
        committed ->
            execute(committed ? () -> onDurable(batch) : () -> sessionRegistry.kill(session)));
  }

  /**
   * Waits until the changes of a command that was just unblocked are logged, so that its reply can
   * wait for their fsync or commit. Call it before writing that reply.
   */
  void beforeAnswer() {
    if (durability.isUsed() || session.cluster().barrier() != null) {
      CommandSpec write = blockedClients.awaitLogged(session);
      if (write != null) {
        require(Durability.Need.ofWrite(write));
      }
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
    endDelay();
    output.discardHeld();
    return held;
  }

  private void endDelay() {
    oldest = null;
    newest = null;
    lastBarrier = null;
    windowClosed = false;
    holding = false;
  }

  private void onDurable(Batch durable) {
    durable.isDurable = true;
    if (durable != oldest) {
      return;
    }
    beforeRelease.run();
    for (Batch batch = durable; batch != null && batch.isDurable; batch = batch.next) {
      output.releaseCommitted(batch.heldWrites);
      count(batch, -1);
      oldest = batch.next;
    }
    spare = durable;
    if (oldest == null) {
      endDelay();
      output.flush();
      output.stopHolding();
    } else {
      windowClosed = false;
      output.flush();
    }
    onRelease.run();
  }

  /**
   * Hands a task from another thread to the connection's event loop. Drops the task if that loop
   * has shut down.
   */
  private void execute(Runnable task) {
    try {
      channel.eventLoop().execute(task);
    } catch (RejectedExecutionException e) {
      LOG.debug("Dropping replies: the event loop has shut down", e);
    }
  }
}
