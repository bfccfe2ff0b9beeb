package io.miniredis.server.cluster.command;

import io.miniredis.server.cluster.ClusterNode;
import io.miniredis.server.cluster.slots.MigrationTask;
import io.miniredis.server.cluster.topology.SlotSet;
import io.miniredis.server.command.shared.ReplyMap;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import java.util.List;
import java.util.Map;

/** CLUSTER MIGRATION: starts to import slots, and lists or cancels this node's migration tasks. */
final class ClusterMigration {
  private static final CommandError UNKNOWN = CommandError.of("ERR unknown argument");

  private ClusterMigration() {}

  static final CommandSpec CLUSTER_MIGRATION =
      ClusterCommands.change(
              "CLUSTER MIGRATION",
              -4,
              "<IMPORT start-slot end-slot [start-slot end-slot ...] | CANCEL <ID task-id | ALL> | STATUS <ID task-id | ALL> | MEASURE cursor [start-slot end-slot ...]>")
          .locksAll()
          .docs("8.4.0", "O(N) for N slots", "Moves hash slots to this node.");

  static void execute(Call call, ClusterNode node) {
    if (call.argIs(2, "IMPORT")) {
      SlotSet slots = SlotArguments.ranges(call, 3);
      call.reply()
          .bulk(ClusterChanges.offload(call, node, () -> node.importer().start(slots)).id());
    } else if (call.argIs(2, "STATUS")) {
      List<MigrationTask> tasks = selected(call, node);
      call.reply().array(tasks.size());
      tasks.forEach(task -> describe(task.describe(), new ReplyMap(call.reply())));
    } else if (call.argIs(2, "CANCEL")) {
      call.reply().integer(selected(call, node).stream().filter(MigrationTask::cancel).count());
    } else if (call.argIs(2, "MEASURE")) {
      long cursor = call.longArg(3);
      SlotSet slots = SlotArguments.ranges(call, 4);
      describe(
          ClusterChanges.offload(call, node, () -> node.exporter().measure(cursor, slots)),
          new ReplyMap(call.reply()));
    } else {
      throw UNKNOWN;
    }
  }

  private static List<MigrationTask> selected(Call call, ClusterNode node) {
    boolean all = call.argIs(3, "ALL");
    if (!all && !call.argIs(3, "ID")) {
      throw UNKNOWN;
    }
    if (call.argc() != (all ? 4 : 5)) {
      throw CommandError.arity(call.spec());
    }
    return node.migrations().stream()
        .filter(task -> all || task.id().equals(call.arg(4).toString()))
        .toList();
  }

  private static void describe(Map<String, Object> fields, ReplyMap map) {
    fields.forEach((name, value) -> {
      if (value instanceof Long number) {
        map.key(name).integer(number);
      } else {
        map.put(name, value.toString());
      }
    });
    map.end();
  }
}
