package io.miniredis.server.cluster.group;

import static java.util.Objects.requireNonNull;

import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.engine.client.CommitBarrier;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.pubsub.MessageGate;
import io.miniredis.server.pubsub.Outbox;
import io.miniredis.server.pubsub.PubSub;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds back a leader's pub/sub messages until the writes of their commands are committed. The
 * messages of a leadership that fails are dropped, so no subscriber hears of a write that is lost.
 *
 * <p>A transaction or script publishes before it passes its effects to the log, but while it holds
 * the locks of its shards. So a dedicated thread takes each batch of messages under the locks of
 * all shards, and then waits for the commit of everything so far. Several batches may wait at once;
 * they are delivered in order.
 */
public final class UncommittedMessages implements MessageGate {
  private static final Logger LOG = LoggerFactory.getLogger(UncommittedMessages.class);

  /**
   * The maximum number of batches of pub/sub messages that wait for a commit. Each batch takes all
   * keyspace shard locks once, so under load batches should get larger, not more frequent.
   */
  private static final int MAX_BATCHES_IN_FLIGHT = 4;

  /**
   * A pub/sub message that is held back until the writes before it are committed.
   *
   * @param posted completes with whether the message has reached its subscribers' outgoing queues
   */
  private record Message(
      Leadership leadership, Runnable delivery, long bytes, CompletableFuture<Boolean> posted) {}

  /**
   * Holds a publisher's reply until its commit is done and its message has been delivered, and with
   * it all earlier messages.
   */
  private record DeliveryBarrier(Leadership leadership, CompletableFuture<Boolean> posted)
      implements CommitBarrier {
    @Override
    public void await(Executor batching, Consumer<Boolean> result) {
      leadership.await(
          batching,
          isCommitted -> {
            if (isCommitted) {
              var unused = posted.thenAccept(result);
            } else {
              result.accept(false);
            }
          });
    }

    @Override
    public boolean isSealed() {
      return leadership.isSealed();
    }

    @Override
    public boolean hasEnded() {
      return leadership.hasEnded();
    }
  }

  private final GroupMember member;
  private final PubSub pubsub;
  private final MemoryBudget memory;
  private final long congestionBytes;
  private final Executor thread;
  private final Runnable release;
  private final BlockingQueue<Message> queue = new LinkedBlockingQueue<>();
  // The heap bytes of all pub/sub messages that are held back until a commit.
  private final AtomicLong heapBytes = new AtomicLong();
  // The batches of pub/sub messages that wait for a commit. Only the delivery thread uses this
  // queue.
  private final Deque<CompletableFuture<?>> inFlight = new ArrayDeque<>();
  private final AtomicBoolean congested = new AtomicBoolean();
  // Of the message that was queued last, until it is delivered.
  private final AtomicReference<@Nullable DeliveryBarrier> newest = new AtomicReference<>();
  private final AtomicLong dropped = new AtomicLong();

  /**
   * Creates the gate that holds pub/sub messages back until earlier writes are committed.
   * Publishers pause when the held messages reach their share of memory. A script cannot pause, so
   * its messages are dropped if the heap is full.
   *
   * @param thread delivers the messages, and may wait for the locks of the shards
   */
  public UncommittedMessages(
      GroupMember member, PubSub pubsub, Executor thread, MemoryBudget memory) {
    this.member = member;
    this.pubsub = pubsub;
    this.memory = memory;
    memory.includeWorking(heapBytes::get);
    congestionBytes = Math.min(4 << 20, memory.share(MemoryPurpose.UNCOMMITTED_MESSAGES));
    this.thread = thread;
    release = Futures.coalescing(thread, this::releaseBatch);
  }

  /**
   * Whether no write and no message is waiting for a commit. A message outside a transaction can
   * then be delivered at once.
   */
  public boolean isIdle() {
    Leadership own = member.committing();
    return own == null || (heapBytes.get() == 0 && !own.hasUncommittedChanges());
  }

  /**
   * Returns a gate that holds a pub/sub message until earlier writes are committed, and also delays
   * the publisher's reply until the message is queued for the subscribers. A subscriber that the
   * reply counts therefore gets the message before the reply to any later command.
   */
  public MessageGate delayingReplyTo(Session publisher) {
    return (delivery, bytes) -> hold(delivery, bytes, publisher);
  }

  @Override
  public void pass(Runnable delivery, long bytes) {
    hold(delivery, bytes, null);
  }

  private void hold(Runnable delivery, long bytes, @Nullable Session publisher) {
    Leadership own = member.committing();
    // A replica can deliver at once, because it replays only writes that are already committed.
    if (own == null) {
      delivery.run();
      return;
    }
    if (memory.surplus(MemoryPurpose.UNCOMMITTED_MESSAGES, heapBytes.get()) > 0) {
      dropped.incrementAndGet();
    } else {
      if (heapBytes.addAndGet(bytes) > congestionBytes && congested.compareAndSet(false, true)) {
        pubsub.gateCongested(true);
      }
      DeliveryBarrier barrier =
          enqueue(new Message(own, delivery, bytes, new CompletableFuture<>()));
      if (publisher != null) {
        publisher.cluster().extendBarrier(barrier);
      }
    }
    release.run();
  }

  /** Synchronized, so that {@link #newest} follows the order of the queue. */
  private synchronized DeliveryBarrier enqueue(Message message) {
    DeliveryBarrier barrier = new DeliveryBarrier(message.leadership, message.posted);
    newest.set(barrier);
    var unused = message.posted.thenRun(() -> newest.compareAndSet(barrier, null));
    queue.add(message);
    return barrier;
  }

  /**
   * Returns a barrier that also waits for the delivery of all messages so far, or null if the
   * current leadership holds none. Each further message brings another instance.
   */
  public @Nullable CommitBarrier deliveryBarrier() {
    DeliveryBarrier barrier = newest.get();
    return barrier != null && barrier.leadership == member.committing() ? barrier : null;
  }

  /**
   * Takes the queued pub/sub messages as one batch, and delivers them once the writes before them
   * are committed. The result completes when the next batch may start.
   */
  private CompletableFuture<?> releaseBatch() {
    List<Message> batch = new ArrayList<>();
    if (!queue.isEmpty()) {
      member.exclusively(() -> queue.drainTo(batch));
    }
    Map<Leadership, CompletableFuture<Boolean>> outcomes = new LinkedHashMap<>();
    batch.forEach(
        message -> outcomes.computeIfAbsent(message.leadership, Leadership::commitChanges));
    inFlight.removeIf(CompletableFuture::isDone);
    CompletableFuture<?> previous = inFlight.isEmpty() ? Futures.done() : inFlight.getLast();
    CompletableFuture<?> delivered =
        Futures.all(List.copyOf(outcomes.values()))
            .runAfterBothAsync(previous, () -> deliver(batch, outcomes), thread)
            .exceptionally(failure -> {
              LOG.error("Committed messages were not delivered", failure);
              batch.forEach(message -> message.posted.complete(false));
              return null;
            });
    inFlight.add(delivered);
    return inFlight.size() < MAX_BATCHES_IN_FLIGHT ? Futures.done() : inFlight.getFirst();
  }

  private void deliver(List<Message> batch, Map<Leadership, CompletableFuture<Boolean>> outcomes) {
    Outbox outbox = new Outbox();
    try {
      outbox.open();
      for (Message message : batch) {
        if (requireNonNull(outcomes.get(message.leadership)).join()) {
          message.delivery.run();
        }
      }
    } finally {
      outbox.close();
      long left = heapBytes.addAndGet(-batch.stream().mapToLong(Message::bytes).sum());
      if (left <= congestionBytes && congested.compareAndSet(true, false)) {
        pubsub.gateCongested(false);
      }
    }
    for (Message message : batch) {
      message.posted.complete(requireNonNull(outcomes.get(message.leadership)).join());
    }
    long lost = dropped.getAndSet(0);
    if (lost > 0) {
      LOG.warn(
          "Dropped {} messages, since the heap was full while they waited for a commit; raise {}",
          lost,
          memory.setting());
    }
  }
}
