package io.miniredis.server.cluster.slots;

import io.miniredis.server.cluster.gossip.GroupStateEditor;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.group.Leadership;
import io.miniredis.server.cluster.group.ReplicatedKeyspace;
import io.miniredis.server.cluster.topology.SlotSet;
import io.miniredis.server.engine.spec.CommandError;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Deletes the keys of slots that have moved away or whose import has failed, in short steps. */
public final class SlotTrimmer {
  private final GroupMember member;
  private final GroupStateEditor editor;
  private final Migrations migrations;
  private final SlotKeys keys;
  private final ReplicatedKeyspace keyspace;

  public SlotTrimmer(
      GroupMember member,
      GroupStateEditor editor,
      Migrations migrations,
      SlotKeys keys,
      ReplicatedKeyspace keyspace) {
    this.member = member;
    this.editor = editor;
    this.migrations = migrations;
    this.keys = keys;
    this.keyspace = keyspace;
  }

  /** Deletes all garbage, if this node leads. */
  public void trim() {
    Leadership leadership = member.serving();
    SlotSet slots = migrations.garbage();
    if (leadership == null || slots.isEmpty()) {
      return;
    }
    List<MigrationTask> before = migrations.all();
    Consumer<Runnable> step =
        work ->
            member.commit(
                leadership,
                () -> {
                  // an import may add keys after the cursor, or make the slots this group's again
                  if (!slots.minus(migrations.garbage()).isEmpty()
                      || !migrations.all().equals(before)) {
                    throw CommandError.of(
                        "ERR the slots to trim have changed; the next run starts over");
                  }
                  work.run();
                });
    deleteKeys(slots, step);
    step.accept(() -> editor.update(state -> state.garbage = state.garbage.minus(slots)));
  }

  /**
   * @param step runs work under the locks of all shards, and commits it
   */
  void deleteKeys(SlotSet slots, Consumer<Runnable> step) {
    AtomicLong cursor = new AtomicLong();
    do {
      step.accept(
          () -> {
            List<String> names = new ArrayList<>();
            cursor.set(keys.scan(cursor.get(), slots, names));
            KeyBatch batch = new KeyBatch();
            names.forEach(batch::delete);
            keyspace.execute(batch.toBytes());
          });
    } while (cursor.get() != 0);
  }
}
