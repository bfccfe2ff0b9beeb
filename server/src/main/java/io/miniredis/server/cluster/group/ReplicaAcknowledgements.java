package io.miniredis.server.cluster.group;

import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.engine.blocking.ExternalEvent;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Counts the replicas that have all writes so far, for WAIT. A majority always has them before any
 * reply is sent; the other replicas are asked for their offsets.
 */
public final class ReplicaAcknowledgements implements ExternalEvent {
  private static final long RETRY_MILLIS = 100;
  private static final long RESPONSE_MILLIS = 1000;

  private final GroupMember member;
  private final ClusterRpc rpc;
  private final ControlLoop loop;
  private final Supplier<List<NodeAddress>> connectedReplicas;
  private final long wanted;
  private final int implied;
  private final Set<NodeAddress> confirmed = ConcurrentHashMap.newKeySet();
  private final Set<NodeAddress> asked = new HashSet<>();
  private volatile boolean cancelled;

  public ReplicaAcknowledgements(
      GroupMember member,
      ClusterRpc rpc,
      ControlLoop loop,
      Supplier<List<NodeAddress>> connectedReplicas,
      long wanted) {
    this.member = member;
    this.rpc = rpc;
    this.loop = loop;
    this.connectedReplicas = connectedReplicas;
    this.wanted = wanted;
    implied = Math.min(member.members().size() / 2, connectedReplicas.get().size());
  }

  /**
   * Registers the handler with which a member tells its leader whether it has reached an offset.
   */
  public static void respond(GroupMember member, ClusterRpc rpc, ControlLoop loop) {
    rpc.handleAsync(
        ClusterRpc.Request.OFFSET,
        (in, out) -> {
          long wanted = in.number();
          return loop.when(() -> member.offset() >= wanted, RESPONSE_MILLIS).thenAccept(out::flag);
        });
  }

  public int count() {
    return Math.max(implied, confirmed.size());
  }

  /**
   * Runs {@code enough} once the number of replicas that WAIT asks for have all writes so far, or
   * the leadership has ended. It runs in the background, because it may wait for locks.
   */
  @Override
  public Runnable onEvent(Runnable enough) {
    Leadership leadership = member.serving();
    if (leadership == null) {
      loop.execute(() -> Futures.start(() -> loop.run(enough)));
    } else {
      leadership.await(
          Runnable::run,
          committed ->
              loop.execute(() ->
                  Futures.start(() ->
                      count(leadership, member.offset())
                          .thenCompose(done -> cancelled ? Futures.done() : loop.run(enough)))));
    }
    return () -> cancelled = true;
  }

  /**
   * Completes when enough replicas have reached an offset, the leadership has ended, or the wait is
   * cancelled.
   */
  private CompletableFuture<Boolean> count(Leadership leadership, long offset) {
    BooleanSupplier isSettled = () -> count() >= wanted || leadership.hasEnded() || cancelled;
    return Futures.repeat(() -> {
      connectedReplicas.get().forEach(replica -> ask(replica, offset));
      return loop.when(isSettled, RETRY_MILLIS).thenApply(settled -> !settled);
    });
  }

  private void ask(NodeAddress replica, long offset) {
    if (asked.add(replica)) {
      var unused =
          rpc.call(replica, ClusterRpc.Request.OFFSET, out -> out.number(offset))
              .handle((in, failure) ->
                  failure == null && in.flag() ? confirmed.add(replica) : asked.remove(replica));
    }
  }
}
