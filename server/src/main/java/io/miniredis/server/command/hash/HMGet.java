package io.miniredis.server.command.hash;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.hash.HashValue;

/** Replies with an array of the values of fields, nil for each absent one. */
final class HMGet implements Command {
  static final CommandSpec HMGET =
      CommandSpec.hash("HMGET", -3, "key field [field ...]")
          .fast()
          .reads(1)
          .element(2)
          .docs("2.0.0", "O(N) for N fields", "Returns the values of fields of a hash.");

  @Override
  public void execute(Call call) {
    HashValue hash = FieldLookup.find(call, call.argc());
    call.reply().array(call.argc() - 2L);
    for (int i = 2; i < call.argc(); i++) {
      call.reply(FieldLookup.value(call, hash, i));
    }
  }
}
