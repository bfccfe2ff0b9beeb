package io.miniredis.server.command.hash;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.hash.HashValue;

/** Sets a field if it is absent; replies 1, or 0 if it exists. */
final class HSetNx implements Command {
  static final CommandSpec HSETNX =
      CommandSpec.hash("HSETNX", 4, "key field value")
          .flags(CommandFlag.DENYOOM, CommandFlag.FAST)
          .insertsInto(1)
          .element(2)
          .docs("2.0.0", "O(1)", "Sets a field of a hash unless it exists.");

  @Override
  public void execute(Call call) {
    HashValue hash = FieldLookup.findOrCreate(call);
    if (hash.contains(call.arg(2), call.now())) {
      call.reply().integer(0);
      return;
    }
    hash.set(call.arg(2), call.arg(3), call.now());
    call.changed(1, HashFieldWriter.EVENT, call.subkeys().add(call.arg(2)));
    call.reply().integer(1);
  }
}
