package io.miniredis.server.cluster.slots;

import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.group.Leadership;
import io.miniredis.server.cluster.group.ReplicatedKeyspace;
import io.miniredis.server.cluster.state.GroupStateEditor;
import io.miniredis.server.cluster.topology.SlotSet;
import io.miniredis.server.engine.spec.CommandError;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Deletes the keys of slots that have moved away or whose import has failed, in short steps. */
public final class SlotTrimmer {
  private final GroupMember member;
  private final GroupStateEditor editor;
  private final Migrations migrations;
  private final SlotKeys keys;
  private final ReplicatedKeyspace keyspace;
  private final ControlLoop loop;
  private final Runnable trigger;

  public SlotTrimmer(
      GroupMember member,
      GroupStateEditor editor,
      Migrations migrations,
      SlotKeys keys,
      ReplicatedKeyspace keyspace,
      ControlLoop loop) {
    this.member = member;
    this.editor = editor;
    this.migrations = migrations;
    this.keys = keys;
    this.keyspace = keyspace;
    this.loop = loop;
    trigger = loop.coalescing(this::trim);
  }

  /** Schedules the deletion of the keys of other shards' slots, if there are any. */
  public void schedule() {
    if (migrations.hasHiddenSlots()) {
      trigger.run();
    }
  }

  private CompletableFuture<Void> trim() {
    Leadership leadership = member.serving();
    SlotSet slots = migrations.garbage();
    if (leadership == null || slots.isEmpty()) {
      return Futures.done();
    }
    List<MigrationTask> before = migrations.all();
    Function<Runnable, CompletableFuture<Void>> step =
        work ->
            member.commit(
                leadership,
                () -> {
                  // Start over if a migration has begun since the scan for keys to delete did. An
                  // import may add keys in the middle of the scan, or make the slots this group's
                  // again.
                  if (!slots.minus(migrations.garbage()).isEmpty()
                      || !migrations.all().equals(before)) {
                    throw CommandError.of(
                        "ERR the slots to trim have changed; the next run starts over");
                  }
                  work.run();
                });
    return deleteKeys(slots, step)
        .thenCompose(deleted ->
            step.apply(() -> editor.update(state -> state.garbage = state.garbage.minus(slots))));
  }

  /**
   * Deletes all keys of these slots, in batches.
   *
   * @param step runs work under the locks of all shards, and commits it
   */
  CompletableFuture<Void> deleteKeys(
      SlotSet slots, Function<Runnable, CompletableFuture<Void>> step) {
    SlotScan scan = new SlotScan(keys, slots, loop, 0);
    Runnable deleteFound =
        () -> {
          KeyBatch batch = new KeyBatch();
          scan.found.forEach(batch::delete);
          scan.found.clear();
          keyspace.execute(batch.toBytes());
        };
    return Futures.withoutResult(
        Futures.repeat(() ->
            scan.findBatch()
                .thenCompose(found -> step.apply(deleteFound))
                .thenApply(deleted -> !scan.isComplete())));
  }
}
