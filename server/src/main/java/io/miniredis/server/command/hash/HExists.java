package io.miniredis.server.command.hash;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.hash.HashValue;

/** Replies with 1 if a hash has a field, else 0. */
final class HExists implements Command {
  static final CommandSpec HEXISTS =
      CommandSpec.hash("HEXISTS", 3, "key field")
          .fast()
          .inspects(1)
          .element(2)
          .docs("2.0.0", "O(1)", "Checks whether a hash has a field.");

  @Override
  public void execute(Call call) {
    HashValue hash = FieldLookup.find(call, 3);
    call.reply().integer(FieldLookup.value(call, hash, 2) == null ? 0 : 1);
  }
}
