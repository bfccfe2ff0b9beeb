package io.miniredis.server.engine.blocking;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.engine.client.QueuedCommand;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.clock.TimerQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A client that a blocking command has blocked on keys. A changed key, its timeout, CLIENT UNBLOCK
 * or the end of its connection completes the wait. The completing thread holds the locks of {@link
 * #shards} and has won {@link #tryComplete}, so the client gets one reply at most.
 */
public final class BlockedClient implements Session.BlockingState {
  /** The estimated heap bytes for each key that a client is blocked on. */
  public static final long KEY_BYTES = 300;

  public final Session session;
  public final QueuedCommand command;
  public final int database;

  /** Whether the client also wakes when one of its keys is deleted or changes type. */
  public final boolean wakeOnDelete;

  /** Selects the changes of its keys after which its command runs again. */
  public final WakeFilter filter;

  /** Whether later clients must wait until this one has been served. */
  public final boolean strictFifo;

  /** Whether its command runs once more at the timeout, to write the reply. */
  final boolean runsAtTimeout;

  /** Whether the wait has ended, and that last run is still to come. */
  public volatile boolean awaitsLastRun;

  /** Its place in the line: clients of a lower rank are served first. */
  final long rank;

  /** Whether the client also wakes when the value of one of its keys is deleted or replaced. */
  final boolean wakeOnValueLoss;

  /** Whether the value of an awaited key was deleted or replaced. */
  public boolean lost;

  /** The client that was next in line when this one gave up its wait. It may be servable now. */
  @Nullable BlockedClient next;

  /** Whether its reply acknowledges a write, unlike that of a timeout or a refusal. */
  public boolean hasWritten;

  public TimeoutReply onTimeout; // of the command's last run

  /** The shards of all keys of the command: those it waits for, and others. */
  public final long shards;

  /**
   * Whether the wait has a timeout. It is set before the timer is created, since that may fire at
   * once.
   */
  final boolean hasTimeout;

  /** What it waits for, and in which part of the value. Its command may ask for another later. */
  public int kind;

  byte @Nullable [] part;

  final List<WaitQueue.Node> places = new ArrayList<>(1);
  TimerQueue.@Nullable TimerHandle deadline; // null if it waits forever
  TimerQueue.@Nullable TimerHandle again; // when its command runs again without a change
  volatile Runnable cancelExternalEvent = () -> {};
  private final AtomicBoolean settled = new AtomicBoolean();

  BlockedClient(Session session, QueuedCommand command, long shards, BlockRequest blockRequest) {
    this.session = session;
    this.command = command;
    this.shards = shards;
    this.database = session.database();
    this.wakeOnDelete = blockRequest.wakeOnDelete;
    this.filter = blockRequest.filter;
    this.strictFifo = blockRequest.strictFifo;
    this.runsAtTimeout = blockRequest.runsAtTimeout;
    this.rank = blockRequest.rank;
    this.wakeOnValueLoss = blockRequest.wakeOnValueLoss;
    this.hasTimeout = blockRequest.timeoutMillis > 0;
    this.onTimeout = blockRequest.onTimeout;
    this.kind = blockRequest.kind;
    this.part = blockRequest.part;
  }

  @Override
  public long heapBytes() {
    return command.heapBytes() + KEY_BYTES * places.size();
  }

  /** The next client in line, or null. Only for a client that waits for a single key. */
  @Nullable BlockedClient after() {
    WaitQueue.Node after = places.isEmpty() ? null : places.get(places.size() - 1).after;
    return after == null ? null : after.waiter;
  }

  /** Whether it still has this place: it has neither been served, nor moved to another line. */
  public boolean waitsAt(WaitQueue.Node place) {
    return !isCompleted() && places.contains(place);
  }

  boolean needsSeveralShards() {
    return (shards & (shards - 1)) != 0;
  }

  public boolean isCompleted() {
    return settled.get();
  }

  /** Completes the wait; false if that happened before. */
  public boolean tryComplete() {
    return settled.compareAndSet(false, true);
  }

  /** Encodes the reply that the client receives if its wait times out. */
  byte[] timeoutReply() {
    ReplyWriter reply = new ReplyWriter();
    reply.protocol(session.protocol());
    onTimeout.reply(reply);
    return reply.toBytes();
  }
}
