package io.miniredis.server.cluster.slots;

import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.gossip.ClusterView;
import io.miniredis.server.cluster.gossip.Heartbeats;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.rpc.WireWriter;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.state.GroupStateEditor;
import io.miniredis.server.cluster.topology.ClusterMetadata;
import io.miniredis.server.cluster.topology.GroupInfo;
import io.miniredis.server.cluster.topology.GroupState;
import io.miniredis.server.cluster.topology.SlotSet;
import io.miniredis.server.engine.spec.CommandError;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes another shard from the cluster. It runs on the control loop, and failures are {@link
 * CommandError}s.
 *
 * <p>Heartbeats cannot show that a shard is empty, because slots may be migrating to it. So the
 * shard decides itself: its leader checks under all locks, and commits the removal to its own log,
 * after which it accepts no slots or keys. Only a shard that has failed is removed without its
 * consent.
 */
public final class ShardRemoval {
  private static final Logger LOG = LoggerFactory.getLogger(ShardRemoval.class);
  private static final String FIX =
      " Run redis-cli --cluster fix, or empty the shard with mini-redis drain";

  private final ClusterView view;
  private final GroupMember member;
  private final GroupStateEditor editor;
  private final Heartbeats heartbeats;
  private final ClusterRpc rpc;
  private final Migrations migrations;
  private final SlotKeys keys;

  public ShardRemoval(
      ClusterView view,
      GroupMember member,
      GroupStateEditor editor,
      Heartbeats heartbeats,
      ClusterRpc rpc,
      Migrations migrations,
      SlotKeys keys) {
    this.view = view;
    this.member = member;
    this.editor = editor;
    this.heartbeats = heartbeats;
    this.rpc = rpc;
    this.migrations = migrations;
    this.keys = keys;
    rpc.handle(
        ClusterRpc.Request.SHARED_SLOTS,
        (in, out) -> view.state().slotsSharedWith(in.text()).write(out));
    rpc.handleAsync(
        ClusterRpc.Request.RETIRE, (in, out) -> member.commit(() -> retire(in.text(), out)));
  }

  /** Whether no member of a shard has answered for {@code cluster-node-timeout}. */
  public boolean hasFailed(GroupInfo shard) {
    return shard.members().stream().allMatch(view.topology()::hasFailed);
  }

  /** Removes a shard that owns no slots, is not importing or migrating any, and has no keys. */
  public CompletableFuture<Void> forget(GroupInfo shard) {
    if (shard.members().contains(view.self())) {
      throw refusal(shard, "this node belongs to it. Send the command to another shard");
    }
    return sharedSlots(shard)
        .thenCompose(shared -> {
          if (hasFailed(shard)) {
            throw refusal(
                shard,
                "all its nodes have failed, and it may hold keys. Start them. If they are lost for good, "
                    + howToAbandon(shard, shared));
          } else if (!shared.isEmpty()) {
            throw refusal(
                shard, "the slots " + shared + " are open between it and another shard." + FIX);
          }
          return askToRetire(shard);
        })
        .thenAccept(in -> {
          if (!in.flag()) {
            throw refusal(shard, in.text());
          }
          LOG.info("Forgetting the shard of {}", shard.members());
          heartbeats.announce(ClusterMetadata.read(in));
        });
  }

  private CompletableFuture<WireReader> askToRetire(GroupInfo shard) {
    return Futures.recover(
        () -> rpc.call(shard.leader(), ClusterRpc.Request.RETIRE, out -> out.text(shard.id())),
        error -> {
          throw CommandError.of(
              "TRYAGAIN The shard of "
                  + shard.leader().endpoint()
                  + " has not confirmed its removal ("
                  + error.line()
                  + "). Repeat the command when it has a leader. If it is lost, see CLUSTER ABANDON");
        });
  }

  /**
   * Removes a shard that has failed, and accepts the loss of its keys.
   *
   * @param givenUp must be exactly its slots plus those that are migrating to or from it
   */
  public CompletableFuture<Void> abandon(GroupInfo shard, SlotSet givenUp) {
    return sharedSlots(shard)
        .thenAccept(shared -> {
          if (!hasFailed(shard)) {
            throw CommandError.of(
                "ERR Not all nodes of that shard have failed. Empty it with mini-redis drain, and use CLUSTER FORGET");
          } else if (member.leader() == null) {
            throw CommandError.of(
                "CLUSTERDOWN This node has no leader, so it may be the one that is cut off. Send CLUSTER ABANDON to a node of a working shard");
          } else if (!givenUp.equals(shard.slots().plus(shared))) {
            throw CommandError.of(
                "ERR The slots must name what is lost: " + howToAbandon(shard, shared));
          }
          LOG.warn(
              "Abandoning the shard of {}, with its keys of the slots [{}]",
              shard.members(),
              givenUp);
          heartbeats.announce(removalOf(shard));
        });
  }

  private static String howToAbandon(GroupInfo shard, SlotSet shared) {
    SlotSet lost = shard.slots().plus(shared);
    String command = "CLUSTER ABANDON " + shard.leader().endpoint();
    return lost.isEmpty()
        ? "give up the shard, which has no known slots, by " + command
        : "give up its keys of the slots "
            + lost
            + " by "
            + command
            + " "
            + lost.toString().replace('-', ' ');
  }

  /**
   * Asks the other shards which slots they are migrating to or from this shard. A shard that does
   * not answer is skipped: it later ends its migrations with a removed shard by itself.
   */
  private CompletableFuture<SlotSet> sharedSlots(GroupInfo shard) {
    return Futures.all(
            view.topology().groups().stream()
                .filter(other -> !other.id().equals(shard.id()))
                .map(other ->
                    Futures.recover(
                        () -> sharedSlots(shard, other.leader()), silent -> SlotSet.EMPTY))
                .toList())
        .thenApply(all -> all.stream().reduce(SlotSet.EMPTY, SlotSet::plus));
  }

  private CompletableFuture<SlotSet> sharedSlots(GroupInfo shard, NodeAddress asked) {
    return asked.equals(view.self())
        ? CompletableFuture.completedFuture(view.state().slotsSharedWith(shard.id()))
        : rpc.call(asked, ClusterRpc.Request.SHARED_SLOTS, out -> out.text(shard.id()))
            .thenApply(SlotSet::read);
  }

  private static ClusterMetadata removalOf(GroupInfo shard) {
    Set<String> ids = new HashSet<>(Set.of(shard.id()));
    shard.members().forEach(each -> ids.add(each.id()));
    return ClusterMetadata.ofForgotten(ids);
  }

  private static CommandError refusal(GroupInfo shard, String reason) {
    return CommandError.of(
        "ERR Can't forget the shard of " + shard.leader().endpoint() + ": " + reason);
  }

  // ---- on the leader of the shard that leaves, with all shards locked

  private void retire(String id, WireWriter out) {
    if (!id.equals(view.state().group.id())) {
      throw CommandError.of("ERR This node belongs to another shard");
    }
    editor.requireInitialShare();
    String obstacle = obstacle(view.state());
    if (obstacle == null) {
      editor.update(state -> state.metadata = state.metadata.merge(removalOf(state.group)));
      view.state().metadata.write(out.flag(true));
    } else {
      out.flag(false).text(obstacle);
    }
  }

  private @Nullable String obstacle(GroupState state) {
    if (migrations.isActive()) {
      return "it is moving slots. Wait for CLUSTER MIGRATION STATUS, or cancel the task";
    } else if (!state.group.slots().isEmpty()) {
      return "it has the slots " + state.group.slots() + ". Empty it with mini-redis drain";
    } else if (!state.importing.isEmpty()) {
      return "it is importing the slot " + Collections.min(state.importing.keySet()) + "." + FIX;
    }
    long[] counts = keys.counts();
    BitSet stray = new BitSet();
    SlotSet.ALL.minus(state.garbage).stream().filter(slot -> counts[slot] > 0).forEach(stray::set);
    return stray.isEmpty()
        ? null
        : "it holds keys of the slots "
            + SlotSet.of(stray)
            + ". To keep them, send it CLUSTER ADDSLOTS, or CLUSTER SETSLOT IMPORTING for a slot"
            + " that has an owner, and run mini-redis drain. To delete them, send it TRIMSLOTS";
  }
}
