package io.miniredis.client.internal.connection;

import io.lettuce.core.cluster.SlotHash;
import io.lettuce.core.protocol.CommandArgs;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the node for each command. The choice may be out of date: a node that is not the master
 * refuses the command, which then is sent again.
 *
 * <p>The masters are looked up after a retryable error or a lost connection. That also happens
 * periodically, because a master that hangs neither refuses a command nor closes its connections.
 */
final class Topology {
  private static final Logger LOG = LoggerFactory.getLogger(Topology.class);
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long MAX_LOOKUP_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long MASTER_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final long FORMER_MASTER_GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int MAX_MEMBERS_ASKED = 3;
  private static final int ERRORS_BEFORE_WARNING = 12;

  private final Connector connector;
  private final Seeds seeds;
  private final Discovery discovery;
  private final AtomicBoolean lookingUp = new AtomicBoolean();
  private final Set<Node> members = new HashSet<>();
  private volatile Node master;
  private volatile boolean answered;

  /** The master of each slot; null outside a cluster. The array is replaced, never changed. */
  private volatile @Nullable Node @Nullable [] owners;

  Topology(Connector connector, Seeds seeds) {
    this.connector = connector;
    this.seeds = seeds;
    this.discovery = new Discovery(connector, seeds);
    this.master = seeds.masterName() == null ? seeds.nodes().iterator().next() : Node.UNKNOWN;
  }

  /** Completes when a seed has answered, or fails with the reason. */
  CompletableFuture<Void> open() {
    schedule();
    return discovery.ask(seeds.nodes()).thenAccept(this::adopt);
  }

  /** Whether a server has ever answered. */
  boolean hasConnected() {
    return answered || connector.hasConnected();
  }

  private void schedule() {
    connector
        .delayedExecutor()
        .after(
            PERIOD_NANOS,
            () -> {
              schedule();
              lookUpIfReplicated();
            });
  }

  Node nodeOf(Request<?> request) {
    Node chosen = request.node;
    return chosen == null ? nodeOf(request.arguments) : chosen;
  }

  /** Returns the master of the first key. */
  Node nodeOf(CommandArgs<byte[], byte[]> arguments) {
    @Nullable Node[] slots = owners;
    ByteBuffer key = slots == null ? null : arguments.getFirstEncodedKey();
    Node owner = slots == null || key == null ? null : slots[SlotHash.getSlot(key)];
    return owner == null ? master : owner;
  }

  /**
   * Updates the routing after a node has refused a request. Follows ASK and MOVED, and looks the
   * masters up again if they may have changed. Does not resend the request.
   */
  void onRetryableError(Node node, Request<?> request, RetryableError error) {
    if (request.retryableErrors == ERRORS_BEFORE_WARNING && request.command.logsRefusals()) {
      LOG.warn("{} refuses {}, retrying: {}", node, request.command, error.message());
    }
    if (error.suggestsAnotherServer()) {
      connector.avoidAddress(node);
    }
    switch (error.code()) {
      case "ASK" -> request.ask(error.target(node));
      case "MOVED" -> {
        onMoved(error.slot(), error.target(node));
        lookUp();
      }
      case "READONLY" -> lookUp();
      default -> lookUpIfReplicated();
    }
  }

  private synchronized void onMoved(int slot, Node owner) {
    @Nullable Node[] known = owners;
    if (known == null || !owner.equals(known[slot])) {
      @Nullable Node[] slots = known == null ? new Node[SlotHash.SLOT_COUNT] : known.clone();
      slots[slot] = owner;
      owners = slots;
      members.add(owner);
    }
  }

  /** Forgets the slots of a node that accepts no connection; MOVED names their next master. */
  synchronized void onUnreachable(Node node) {
    @Nullable Node[] known = owners;
    if (known != null) {
      @Nullable Node[] slots = known.clone();
      for (int slot = 0; slot < slots.length; slot++) {
        slots[slot] = node.equals(slots[slot]) ? null : slots[slot];
      }
      owners = slots;
    }
    lookUpIfReplicated();
  }

  /** Looks the masters up, unless the client knows only one server. */
  void lookUpIfReplicated() {
    if (seeds.masterName() != null || candidates().size() > 1) {
      lookUp();
    }
  }

  private void lookUp() {
    if (connector.isClosing() || !lookingUp.compareAndSet(false, true)) {
      return;
    }
    DelayedExecutor timer = connector.delayedExecutor();
    timer.after(
        0,
        () -> {
          CompletableFuture<Void> done = ask().thenAccept(this::adopt);
          timer
              .orTimeout(done.copy(), MAX_LOOKUP_NANOS)
              .whenComplete(
                  (nothing, problem) -> timer.after(MIN_PAUSE_NANOS, () -> lookingUp.set(false)));
        });
  }

  /**
   * Looks up the current masters. It asks the known master first, since other nodes may report it
   * under another name, which would look like a failover.
   */
  private CompletableFuture<Discovery.Answer> ask() {
    if (owners != null || seeds.masterName() != null) {
      return discovery.ask(candidates());
    }
    return connector
        .delayedExecutor()
        .orTimeout(discovery.ask(Set.of(master)), MASTER_TIMEOUT_NANOS)
        .handle((answer, problem) ->
            problem == null && answer.confirmed()
                ? CompletableFuture.completedFuture(answer)
                : discovery.ask(candidates()))
        .thenCompose(answer -> answer);
  }

  private synchronized Set<Node> candidates() {
    List<Node> others = new ArrayList<>(members);
    others.removeAll(seeds.nodes());
    Collections.shuffle(others);
    Set<Node> candidates = new HashSet<>(seeds.nodes());
    candidates.addAll(others.subList(0, Math.min(others.size(), MAX_MEMBERS_ASKED)));
    return candidates;
  }

  private synchronized void adopt(Discovery.Answer answer) {
    Set<Node> former = masters();
    master = answer.master();
    answered = true;
    if (answer.owners() != null && answer.confirmed()) {
      owners = answer.owners();
      members.clear();
      members.addAll(answer.members());
    } else if (seeds.masterName() == null) {
      members.add(master);
    }
    former.removeAll(masters());
    for (Node node : former) {
      connector.delayedExecutor().after(FORMER_MASTER_GRACE_NANOS, () -> leave(node));
    }
  }

  /**
   * Closes the connections to a former master, so that commands that still wait there are rerouted.
   */
  private void leave(Node node) {
    if (!masters().contains(node)) {
      connector.closeAll(node);
    }
  }

  private Set<Node> masters() {
    @Nullable Node[] slots = owners;
    if (slots == null) {
      return new HashSet<>(Set.of(master));
    }
    Set<Node> masters = new HashSet<>();
    for (Node entry : slots) {
      masters.add(entry == null ? master : entry);
    }
    return masters;
  }
}
