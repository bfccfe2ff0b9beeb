package io.miniredis.server.cluster.slots;

import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.gossip.ClusterView;
import io.miniredis.server.cluster.gossip.Heartbeats;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.group.ReplicatedKeyspace;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.slots.SlotImporter.Transfer;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.state.GroupStateEditor;
import io.miniredis.server.cluster.topology.ClusterLayout;
import io.miniredis.server.cluster.topology.GroupInfo;
import io.miniredis.server.cluster.topology.GroupState;
import io.miniredis.server.cluster.topology.SlotSet;
import io.miniredis.server.cluster.topology.Topology;
import io.miniredis.server.engine.client.CommitBarrier;
import io.miniredis.server.engine.spec.CommandError;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes this shard's slots manually: CLUSTER ADDSLOTS, DELSLOTS and SETSLOT. It runs on the
 * control loop. The results complete on commit, or fail with a {@link CommandError}.
 *
 * <p>A slot in the state MIGRATING or IMPORTING is <em>open</em>, and making it stable
 * <em>closes</em> it. Only those states lead clients to the keys that MIGRATE has moved. So a slot
 * is never closed while its keys are on two shards: they are first gathered on one.
 */
public final class SlotAssignment {
  private static final Logger LOG = LoggerFactory.getLogger(SlotAssignment.class);

  private static final long RESPONSE_MILLIS = 2000;
  private static final long SETTLE_MILLIS = 10_000;
  private static final long TRIM_MILLIS = 60_000;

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
  private final SlotKeys keys;
  // The pending operations that end a slot's IMPORTING state at the source shard's request, by
  // slot.
  private final Map<Integer, CompletableFuture<Void>> closing = new HashMap<>();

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
      ReplicatedKeyspace keyspace,
      SlotKeys keys) {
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
    this.keys = keys;
    rpc.handleAsync(ClusterRpc.Request.ADOPT_SLOT, (in, out) -> adopt(SlotSet.readSlot(in)));
    rpc.handleAsync(
        ClusterRpc.Request.CLOSE_IMPORT,
        (in, out) -> closeForSource(SlotSet.readSlot(in)).thenAccept(out::flag));
  }

  public CompletableFuture<Void> add(SlotSet slots) {
    return change(state -> add(state, slots));
  }

  private void add(GroupState state, SlotSet slots) {
    refuse(slots.intersection(view.topology().assigned()), "ERR Slot %s is already busy");
    requireTrimmed(state, slots);
    state.addSlots(slots, view.topology().epoch() + 1);
  }

  /**
   * Adds those of the slots that this shard does not have yet, for a caller that has locked all
   * shards and cannot wait.
   *
   * @return the commit for which the reply must wait
   */
  public CommitBarrier claim(SlotSet slots) {
    CommitBarrier barrier = member.requireServing();
    SlotSet lacking = slots.minus(view.state().servedSlots());
    if (!lacking.isEmpty()) {
      update(state -> add(state, lacking));
    }
    return barrier;
  }

  /**
   * Claims the slots that {@code cluster-nodes} assigns to this new shard, once the other shards
   * are known. Slots that already have an owner stay there, because their keys would be lost.
   */
  public CompletableFuture<Void> takeInitialShare() {
    if (!editor.awaitsInitialShare() || !layout.otherShards().stream().allMatch(this::isKnown)) {
      return Futures.done();
    }
    return change(state -> {
      SlotSet busy = layout.slots().intersection(view.topology().assigned());
      if (editor.awaitsInitialShare()) {
        state.addSlots(layout.slots().minus(busy), layout.epoch());
        // Delete any keys of the other shards' slots that this shard has loaded from its RDB or
        // AOF file.
        state.garbage = state.garbage.plus(busy);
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

  /** Unassigns slots from this shard, without deleting their keys. */
  public CompletableFuture<Void> remove(SlotSet slots) {
    return change(state -> {
      refuse(slots.minus(view.topology().assigned()), "ERR Slot %s is already unassigned");
      if (!isReleasing(slots)) {
        refuse(slots.minus(state.group.slots()), "ERR I'm not the owner of hash slot %s");
      }
      state.removeSlots(slots);
    });
  }

  /**
   * Whether this DELSLOTS looks like one from {@code redis-cli --cluster fix}, which sends it to
   * every master on which it has seen keys of the slot, even if that is not the owner.
   */
  private boolean isReleasing(SlotSet slots) {
    return slots.size() == 1
        && (view.state().isAnyOpen(slots)
            || migrations.all().stream().anyMatch(task -> task.slots.equals(slots))
            || keys.hasAny(slots.first()));
  }

  public CompletableFuture<Void> removeAll() {
    return change(state -> {
      if (!keyspace.isEmpty()) {
        throw CommandError.of("ERR DB must be empty to perform CLUSTER FLUSHSLOTS.");
      }
      state.removeSlots(SlotSet.ALL);
    });
  }

  /** Deletes the keys of slots that this group does not serve. */
  public CompletableFuture<Void> trim(SlotSet slots) {
    return change(state -> {
      refuse(slots.intersection(state.group.slots()), "ERR the slot %s is served by this node");
      if (state.isAnyOpen(slots)) {
        throw CommandError.of("ERR a slot is being imported");
      }
      state.garbage = state.garbage.plus(slots);
    });
  }

  /**
   * Makes this shard's configuration epoch the highest in the cluster. Completes with false if it
   * already was.
   */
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
    return change(state -> {
      refuse(
          SlotSet.range(slot, slot).minus(state.group.slots()),
          "ERR I'm not the owner of hash slot %s");
      String next = otherMaster(target).id();
      String before = state.migrating.put(slot, next);
      if (before != null && !before.equals(next)) {
        throw CommandError.of(
            "ERR The slot is migrating to another node. Close it first, by CLUSTER SETSLOT "
                + slot
                + " STABLE");
      }
    });
  }

  public CompletableFuture<Void> setImporting(int slot, String source) {
    SlotSet one = SlotSet.range(slot, slot);
    return loop.when(() -> !migrations.garbage().contains(slot), TRIM_MILLIS)
        .thenCompose(trimmed ->
            change(state -> {
              refuse(
                  one.intersection(state.group.slots()),
                  "ERR I'm already the owner of hash slot %s");
              requireTrimmed(state, one);
              state.importing.put(slot, otherMaster(source).id());
            }));
  }

  /**
   * Runs SETSLOT STABLE. If keys of the slot have already moved, this shard ends up with the slot
   * and all its keys: a source rolls the migration back, and a target completes it.
   */
  public CompletableFuture<Void> setStable(int slot) {
    return whenIdle()
        .thenCompose(idle -> {
          String id = view.state().migrating.get(slot);
          GroupInfo target = id == null ? null : view.topology().group(id);
          return target == null ? close(slot) : rollBack(slot, target.leader());
        });
  }

  private CompletableFuture<Boolean> whenIdle() {
    return loop.when(() -> !migrations.isActive(), SETTLE_MILLIS);
  }

  /**
   * Undoes a slot migration that was begun with CLUSTER SETSLOT. If the target already has keys of
   * the slot, it first completes the migration, and an atomic migration (as by CLUSTER MIGRATION
   * IMPORT) then brings the slot back.
   */
  private CompletableFuture<Void> rollBack(int slot, NodeAddress target) {
    return Futures.recover(
            () ->
                Futures.repeat(() ->
                    rpc.call(target, ClusterRpc.Request.CLOSE_IMPORT, out -> out.number(slot))
                        .thenApply(in -> !in.flag())),
            error -> {
              throw CommandError.of(
                  error.line()
                      + " (the target of the slot, "
                      + target.endpoint()
                      + ", must close it first)");
            })
        .thenCompose(closed -> whenIdle())
        .thenCompose(idle ->
            view.state().group.slots().contains(slot) ? close(slot) : take(slot, Transfer.ALL));
  }

  /**
   * Ends a slot's IMPORTING state at the source shard's request, and completes with whether that is
   * done. If not, the source asks again, because a request on the bus cannot wait long.
   */
  private CompletableFuture<Boolean> closeForSource(int slot) {
    CompletableFuture<Void> result =
        closing.compute(
            slot,
            (same, last) ->
                last == null || (last.isDone() && !last.isCompletedExceptionally())
                    ? close(slot)
                    : last);
    return loop.when(result::isDone, RESPONSE_MILLIS)
        .thenCompose(isDone -> {
          if (!isDone) {
            return CompletableFuture.completedFuture(false);
          }
          closing.remove(slot, result);
          return result.thenApply(closed -> true);
        });
  }

  private CompletableFuture<Void> close(int slot) {
    return change(
            state -> {
              state.migrating.remove(slot);
              closeImport(state, slot);
            })
        .thenCompose(done -> view.state().isImporting(slot) ? takeRest(slot) : Futures.done());
  }

  /** Ends the IMPORTING state of a slot, unless the slot has keys here and an owner elsewhere. */
  private void closeImport(GroupState state, int slot) {
    GroupInfo owner = view.topology().owner(slot);
    if (!state.isImporting(slot) || !keys.hasAny(slot)) {
      state.importing.remove(slot);
    } else if (owner == null) {
      add(state, SlotSet.range(slot, slot));
    } else {
      state.importing.put(slot, owner.id());
    }
  }

  private CompletableFuture<Void> takeRest(int slot) {
    return Futures.recoverWith(
        () -> take(slot, Transfer.REST),
        error -> {
          throw CommandError.of(
              error.line()
                  + ". The slot "
                  + slot
                  + " may still have keys on two shards: repeat the command, or first MIGRATE them to one");
        });
  }

  private CompletableFuture<Void> take(int slot, Transfer transfer) {
    return importer
        .start(SlotSet.range(slot, slot), transfer)
        .thenCompose(task -> loop.adopt(task.completion()));
  }

  /**
   * Ends the MIGRATING and IMPORTING states that refer to a shard which is no longer in the
   * cluster.
   */
  public CompletableFuture<Void> closeOrphans() {
    GroupState known = view.state();
    if ((orphans(known.migrating).isEmpty() && orphans(known.importing).isEmpty())
        || known.isRetired()
        || migrations.isActive()) {
      return Futures.done();
    }
    return change(state -> {
      orphans(state.migrating).forEach(state.migrating::remove);
      orphans(state.importing).forEach(slot -> closeImport(state, slot));
    });
  }

  private List<Integer> orphans(Map<Integer, String> open) {
    return open.isEmpty()
        ? List.of()
        : open.entrySet().stream()
            .filter(entry -> view.topology().group(entry.getValue()) == null)
            .map(Map.Entry::getKey)
            .toList();
  }

  /**
   * Clears the MIGRATING and IMPORTING states of all slots, for a caller that then replaces all
   * keys.
   */
  public CompletableFuture<Void> closeAll() {
    if (view.state().isAnyOpen(SlotSet.ALL)) {
      return change(state -> {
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
      return take(slot, Transfer.NONE);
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
    return member.whenElected().thenCompose(elected -> member.commit(() -> update(edit)));
  }

  private void update(Consumer<GroupState> edit) {
    migrations.requireNone();
    editor.requireNotRetired();
    editor.update(edit);
  }
}
