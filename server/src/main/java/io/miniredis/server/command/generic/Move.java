package io.miniredis.server.command.generic;

import io.miniredis.server.command.shared.CurrentMode;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;

/**
 * Moves a key with its expiry to another database. Replies 1, or 0 if the key does not exist or the
 * other database already has it.
 *
 * <p>Checked in this order: the database's number, that it differs from the current one, both keys.
 */
final class Move implements Command {
  private static final KeyspaceEvent FROM = KeyspaceEvent.generic("move_from");
  private static final KeyspaceEvent TO = KeyspaceEvent.generic("move_to");

  private final CurrentMode cluster;

  Move(CurrentMode cluster) {
    this.cluster = cluster;
  }

  static final CommandSpec MOVE =
      CommandSpec.generic("MOVE", 3, "key db")
          .fast()
          .readsAndUpdates(1)
          .docs("1.0.0", "O(1)", "Moves a key to another database.");

  @Override
  public void execute(Call call) {
    cluster.get().refuseWithSlots("ERR MOVE is not allowed in cluster mode");
    int here = call.database();
    int there = call.databaseArg(2);
    if (here == there) {
      throw CommandError.SAME_OBJECT;
    }
    call.reply().integer(move(call, here, there) ? 1 : 0);
  }

  private static boolean move(Call call, int here, int there) {
    if (!call.exists(1)) {
      return false;
    }
    call.useDatabase(there);
    boolean taken = call.exists(1);
    call.useDatabase(here);
    if (taken) {
      return false;
    }
    call.permissions().requireLinks(1, call.peek(1));
    call.move(1, there);
    call.changed(1, FROM);
    call.useDatabase(there);
    call.changed(1, TO);
    return true;
  }
}
