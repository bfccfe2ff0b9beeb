package io.miniredis.server.command.generic;

import static io.miniredis.server.engine.spec.KeySpec.Use.ACCESS;
import static io.miniredis.server.engine.spec.KeySpec.Use.UPDATE;
import static io.miniredis.server.engine.spec.KeySpec.overwrite;
import static io.miniredis.server.engine.spec.KeySpec.readOnly;

import io.miniredis.server.command.shared.StoredResult;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.memory.MemoryNeed;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.engine.spec.OptionReader;

/**
 * Copies a key with its expiry, also to another database. Replies 1, or 0 if the source is absent
 * or the destination exists and REPLACE is not given.
 *
 * <p>Checked in this order: the options one by one with their database's number, that source and
 * destination differ, that the source exists, that the destination does not.
 */
final class Copy implements Command {
  private static final KeyspaceEvent COPIED = KeyspaceEvent.generic("copy_to");

  static final CommandSpec COPY =
      CommandSpec.generic("COPY", -3, "source destination [DB destination-db] [REPLACE]")
          .flags(CommandFlag.DENYOOM, CommandFlag.WRITE)
          .keys(readOnly(1, ACCESS), overwrite(2, UPDATE))
          .docs(
              "6.2.0",
              "O(N) for N elements of a collection, O(1) for strings",
              "Copies the value of a key to another key.");

  @Override
  public void execute(Call call) {
    int here = call.database();
    int there = here;
    boolean replace = false;
    OptionReader options = call.options(3);
    while (options.hasNext()) {
      if (options.accept("REPLACE")) {
        replace = true;
      } else if (options.option("DB")) {
        there = call.databaseArg(options.value());
      } else {
        throw CommandError.SYNTAX;
      }
    }
    if (here == there && call.arg(1).contentEquals(call.arg(2))) {
      throw CommandError.SAME_OBJECT;
    }
    call.reply().integer(copy(call, there, replace) ? 1 : 0);
  }

  private static boolean copy(Call call, int there, boolean replace) {
    int here = call.database();
    if (!call.exists(1)) {
      return false;
    }
    call.useDatabase(there);
    boolean taken = !replace && call.has(2);
    String replaced = call.typeToNotify(2);
    call.useDatabase(here);
    if (taken) {
      return false;
    }
    call.memory().admitWhole(call.peek(1));
    long bytes = call.metadata().heapBytes(1);
    call.useDatabase(there);
    MemoryNeed need = StoredResult.need(call, 2, bytes, 0, 0);
    call.useDatabase(here);
    call.memory().reserve(need);
    call.copy(1, 2, there);
    call.useDatabase(there);
    call.changed(2, COPIED);
    call.notifyOverwritten(2, replaced);
    return true;
  }
}
