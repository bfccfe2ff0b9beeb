package io.miniredis.server.cluster.pubsub;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.gossip.ClusterView;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.rpc.WireWriter;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.Topology;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.client.SessionRegistry;
import io.miniredis.server.pubsub.ChannelKind;
import io.miniredis.server.pubsub.MessageGate;
import io.miniredis.server.pubsub.PubSub;
import io.miniredis.server.pubsub.Subscriptions;
import io.miniredis.server.value.bytes.HashSlot;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** Forwards published messages to other nodes: in order and at most once, as Redis Cluster does. */
public final class ClusterPubSub {
  private static final int BATCH_BYTES = 1 << 20;
  private static final long MAX_QUEUED_BYTES = 64L << 20;
  private static final int MESSAGE_OVERHEAD = 32;
  private static final long RETRY_MILLIS = 1;

  private final ClusterView view;
  private final ClusterRpc rpc;
  private final ControlLoop loop;
  private final Executor thread;
  private final PubSub pubsub;
  private final SessionRegistry sessions;
  private final Map<NodeAddress, Outbox> outboxes = new ConcurrentHashMap<>();

  private final LongAdder dropped = new LongAdder();

  /**
   * Registers the handler for messages from other nodes.
   *
   * @param thread encodes the outgoing batches
   */
  public ClusterPubSub(
      ClusterView view,
      ClusterRpc rpc,
      ControlLoop loop,
      Executor thread,
      PubSub pubsub,
      SessionRegistry sessions) {
    this.view = view;
    this.rpc = rpc;
    this.loop = loop;
    this.thread = thread;
    this.pubsub = pubsub;
    this.sessions = sessions;
    rpc.handleOnDataPath(
        ClusterRpc.Request.PUBLISH,
        (in, out) -> {
          if (pubsub.isOverloaded()) {
            // Refuse the batch. The sender will send it again.
            out.flag(false);
          } else {
            in.list(in::bytes).forEach(message -> deliver(new WireReader(message)));
            out.flag(true);
          }
          return Futures.done();
        });
  }

  /** Sends a message to all other nodes, or to those of this group if it is sharded. */
  public void forward(boolean sharded, Slice channel, Slice payload, MessageGate gate) {
    byte[] message =
        new WireWriter().flag(sharded).bytes(channel.toBytes()).bytes(payload.toBytes()).toBytes();
    gate.pass(() -> forward(sharded, message), (long) message.length + MESSAGE_OVERHEAD);
  }

  private void forward(boolean sharded, byte[] message) {
    Topology topology = view.topology();
    for (NodeAddress other : sharded ? topology.own().members() : topology.nodes()) {
      if (!other.equals(view.self()) && !topology.hasFailed(other)) {
        outboxes.computeIfAbsent(other, Outbox::new).add(message);
      }
    }
  }

  private void deliver(WireReader message) {
    if (message.flag()) {
      pubsub.publishToShard(Slice.of(message.bytes()), Slice.of(message.bytes()), MessageGate.OPEN);
    } else {
      pubsub.publish(Slice.of(message.bytes()), Slice.of(message.bytes()), MessageGate.OPEN);
    }
  }

  /** Returns the bytes of Pub/Sub messages that wait to be sent to a node. */
  public long queuedBytes(NodeAddress other) {
    Outbox outbox = outboxes.get(other);
    return outbox == null ? 0 : outbox.bytes.get();
  }

  /** Returns the number of messages that were dropped instead of reaching another node. */
  public long dropped() {
    return dropped.sum();
  }

  /** Ends the subscriptions to shard channels whose slots have moved to another shard. */
  public void unsubscribeMoved() {
    for (Session session : sessions.all()) {
      session.clientConnection().execute(() -> unsubscribeMoved(session));
    }
  }

  private void unsubscribeMoved(Session session) {
    Subscriptions subscriptions = session.subscriptions();
    if (subscriptions == null) {
      return;
    }
    for (Slice channel : subscriptions.names(ChannelKind.SHARD)) {
      if (!view.topology().own().slots().contains(HashSlot.of(channel))) {
        subscriptions.remove(ChannelKind.SHARD, channel);
        ReplyWriter out = new ReplyWriter();
        out.protocol(session.protocol());
        out.push(3);
        out.bulk(ChannelKind.SHARD.unsubscribed());
        out.bulk(channel.toBytes());
        out.integer(subscriptions.count(ChannelKind.SHARD));
        session.push(out.toBytes());
      }
    }
  }

  /**
   * The queue of Pub/Sub messages for one node. Only one batch is in flight at a time, which
   * preserves their order.
   */
  private final class Outbox {
    final AtomicLong bytes = new AtomicLong();
    private final Queue<byte[]> messages = new ConcurrentLinkedDeque<>();
    private final NodeAddress receiver;
    private final Runnable sender = Futures.coalescing(thread, this::sendBatch);

    Outbox(NodeAddress receiver) {
      this.receiver = receiver;
    }

    void add(byte[] message) {
      if (bytes.get() > MAX_QUEUED_BYTES) {
        dropped.increment();
        return;
      }
      bytes.addAndGet((long) message.length + MESSAGE_OVERHEAD);
      messages.add(message);
      sender.run();
    }

    private CompletableFuture<?> sendBatch() {
      List<byte[]> batch = new ArrayList<>();
      long size = 0;
      while (size < BATCH_BYTES && !messages.isEmpty()) {
        batch.add(messages.remove());
        size += batch.getLast().length + MESSAGE_OVERHEAD;
      }
      bytes.addAndGet(-size);
      if (!messages.isEmpty()) {
        sender.run();
      }
      return batch.isEmpty() ? Futures.done() : Futures.repeat(() -> offer(batch));
    }

    /**
     * Sends a batch of Pub/Sub messages, and completes with true if the receiver is overloaded and
     * the batch must be sent again.
     */
    private CompletableFuture<Boolean> offer(List<byte[]> batch) {
      return rpc.send(receiver, ClusterRpc.Request.PUBLISH, out -> out.list(batch, out::bytes))
          .handle((in, failure) -> {
            dropped.add(failure == null ? 0 : batch.size());
            return failure != null || in.flag();
          })
          .thenCompose(isDone ->
              isDone
                  ? CompletableFuture.completedFuture(false)
                  : loop.delay(RETRY_MILLIS).thenApplyAsync(later -> true, thread));
    }
  }
}
