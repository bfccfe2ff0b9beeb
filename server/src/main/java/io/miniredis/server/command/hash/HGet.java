package io.miniredis.server.command.hash;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.hash.HashValue;

/** Replies with the value of a field; nil if there is no such field or key. */
final class HGet implements Command {
  static final CommandSpec HGET =
      CommandSpec.hash("HGET", 3, "key field")
          .fast()
          .reads(1)
          .element(2)
          .docs("2.0.0", "O(1)", "Returns the value of a field of a hash.");

  @Override
  public void execute(Call call) {
    HashValue hash = FieldLookup.find(call, 3);
    call.reply(FieldLookup.value(call, hash, 2));
  }
}
