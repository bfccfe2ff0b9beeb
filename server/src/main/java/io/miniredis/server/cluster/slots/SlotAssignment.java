package io.miniredis.server.cluster.slots;

import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.gossip.ClusterView;
import io.miniredis.server.cluster.gossip.Heartbeats;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.group.ReplicatedKeyspace;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.state.GroupStateEditor;
import io.miniredis.server.cluster.topology.ClusterLayout;
import io.miniredis.server.cluster.topology.GroupInfo;
import io.miniredis.server.cluster.topology.GroupState;
import io.miniredis.server.cluster.topology.SlotSet;
import io.miniredis.server.cluster.topology.Topology;
import io.miniredis.server.engine.spec.CommandError;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the slots of this group by hand: CLUSTER ADDSLOTS, DELSLOTS, SETSLOT. For the control
 * loop. The results complete with the commit, or fail with a {@link CommandError}.
 */
public final class SlotAssignment {
  private static final Logger LOG = LoggerFactory.getLogger(SlotAssignment.class);

  private final ClusterLayout layout;
  private final ClusterView view;
  private final GroupMember member;
  private final GroupStateEditor editor;
  private final Heartbeats heartbeats;
  private final ClusterRpc rpc;
  private final ControlLoop loop;
  private final Migrations migrations;
  private final SlotImporter importer;
  private final ReplicatedKeyspace keyspace;

  public SlotAssignment(
      ClusterLayout layout,
      ClusterView view,
      GroupMember member,
      GroupStateEditor editor,
      Heartbeats heartbeats,
      ClusterRpc rpc,
      ControlLoop loop,
      Migrations migrations,
      SlotImporter importer,
      ReplicatedKeyspace keyspace) {
    this.layout = layout;
    this.view = view;
    this.member = member;
    this.editor = editor;
    this.heartbeats = heartbeats;
    this.rpc = rpc;
    this.loop = loop;
    this.migrations = migrations;
    this.importer = importer;
    this.keyspace = keyspace;
    rpc.handleAsync(ClusterRpc.Request.ADOPT_SLOT, (in, out) -> adopt(SlotSet.readSlot(in)));
  }

  public CompletableFuture<Void> add(SlotSet slots) {
    return change(
        state -> {
          refuse(slots.intersection(view.topology().assigned()), "ERR Slot %s is already busy");
          requireTrimmed(state, slots);
          state.addSlots(slots, view.topology().epoch() + 1);
        });
  }

  /**
   * Takes the share that {@code cluster-nodes} gives a new group, once the other groups are known.
   * Slots that have an owner stay there: their keys would be lost.
   */
  public CompletableFuture<Void> takeInitialShare() {
    if (!editor.awaitsInitialShare() || !layout.otherShards().stream().allMatch(this::isKnown)) {
      return Futures.done();
    }
    return change(
        state -> {
          SlotSet busy = layout.slots().intersection(view.topology().assigned());
          if (editor.awaitsInitialShare()) {
            state.addSlots(layout.slots().minus(busy), layout.epoch());
            state.garbage = state.garbage.plus(busy); // of the initial data
            if (!busy.isEmpty()) {
              LOG.warn(
                  "cluster-nodes assigns the slots {} to this shard, but another"
                      + " shard already owns them. Use CLUSTER MIGRATION IMPORT to move them",
                  busy);
            }
          }
        });
  }

  private boolean isKnown(List<NodeAddress> members) {
    return members.stream().anyMatch(each -> view.topology().groupOfNode(each.id()) != null);
  }

  /** Releases slots. Their keys stay. */
  public CompletableFuture<Void> remove(SlotSet slots) {
    return change(
        state -> {
          refuse(slots.minus(view.topology().assigned()), "ERR Slot %s is already unassigned");
          refuse(slots.minus(state.group.slots()), "ERR I'm not the owner of hash slot %s");
          state.removeSlots(slots);
        });
  }

  public CompletableFuture<Void> removeAll() {
    return change(
        state -> {
          if (!keyspace.isEmpty()) {
            throw CommandError.of("ERR DB must be empty to perform CLUSTER FLUSHSLOTS.");
          }
          state.removeSlots(SlotSet.ALL);
        });
  }

  /** Deletes the keys of slots that this group does not serve. */
  public CompletableFuture<Void> trim(SlotSet slots) {
    return change(
        state -> {
          refuse(slots.intersection(state.group.slots()), "ERR the slot %s is served by this node");
          if (state.isAnyOpen(slots)) {
            throw CommandError.of("ERR a slot is being imported");
          }
          state.garbage = state.garbage.plus(slots);
        });
  }

  /** Makes the epoch of this group the highest; false if it is that already. */
  public CompletableFuture<Boolean> bumpEpoch() {
    Topology topology = view.topology();
    if (topology.epoch() > 0 && topology.own().epoch() == topology.epoch()) {
      return CompletableFuture.completedFuture(false);
    }
    return change(
            state -> {
              editor.requireInitialShare();
              state.addSlots(SlotSet.EMPTY, view.topology().epoch() + 1);
            })
        .thenApply(done -> true);
  }

  public CompletableFuture<Void> setMigrating(int slot, String target) {
    return change(
        state -> {
          refuse(
              SlotSet.range(slot, slot).minus(state.group.slots()),
              "ERR I'm not the owner of hash slot %s");
          state.migrating.put(slot, otherMaster(target).id());
        });
  }

  public CompletableFuture<Void> setImporting(int slot, String source) {
    SlotSet one = SlotSet.range(slot, slot);
    return change(
        state -> {
          refuse(
              one.intersection(state.group.slots()), "ERR I'm already the owner of hash slot %s");
          requireTrimmed(state, one);
          state.importing.put(slot, otherMaster(source).id());
        });
  }

  public CompletableFuture<Void> setStable(int slot) {
    return change(
        state -> {
          state.migrating.remove(slot);
          state.importing.remove(slot);
        });
  }

  /** Makes all slots stable. */
  public CompletableFuture<Void> closeAll() {
    if (view.state().isAnyOpen(SlotSet.ALL)) {
      return change(
          state -> {
            state.migrating.clear();
            state.importing.clear();
          });
    }
    return Futures.done();
  }

  /** Gives a slot to a master. The previous owner must agree, and have no key of it. */
  public CompletableFuture<Void> setOwner(int slot, String id) {
    GroupInfo target = master(id, "ERR Unknown node ");
    if (target.leader().equals(view.self())) {
      return adopt(slot);
    } else if (!target.slots().contains(slot)) {
      return rpc.call(target.leader(), ClusterRpc.Request.ADOPT_SLOT, out -> out.number(slot))
          .thenCompose(adopted -> heartbeats.exchange(target.leader()));
    }
    return Futures.done();
  }

  private CompletableFuture<Void> adopt(int slot) {
    Topology topology = view.topology();
    SlotSet one = SlotSet.range(slot, slot);
    if (!topology.assigned().contains(slot)) {
      return add(one);
    } else if (!topology.own().slots().contains(slot)) {
      return importer.start(one, false).thenCompose(task -> loop.adopt(task.completion()));
    } else if (view.state().isAnyOpen(one)) {
      return setStable(slot);
    }
    return Futures.done();
  }

  private GroupInfo otherMaster(String id) {
    if (id.equals(view.self().id())) {
      throw CommandError.of("ERR Target node is myself");
    }
    return master(id, "ERR I don't know about node ");
  }

  private GroupInfo master(String id, String unknown) {
    GroupInfo group = view.topology().groupOfNode(id);
    if (group == null) {
      throw CommandError.of(unknown + id);
    }
    if (!group.leader().id().equals(id)) {
      throw CommandError.of("ERR Target node is not a master");
    }
    return group;
  }

  private static void requireTrimmed(GroupState state, SlotSet slots) {
    refuse(
        slots.intersection(state.garbage), "TRYAGAIN Old keys of slot %s are still being deleted");
  }

  private static void refuse(SlotSet offending, String error) {
    if (!offending.isEmpty()) {
      throw CommandError.of(error.replace("%s", Integer.toString(offending.first())));
    }
  }

  private CompletableFuture<Void> change(Consumer<GroupState> edit) {
    return member
        .whenElected()
        .thenCompose(
            elected ->
                member.commit(
                    () -> {
                      migrations.requireNone();
                      editor.update(edit);
                    }));
  }
}
