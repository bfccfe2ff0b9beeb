package io.miniredis.server.command.hash;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.bytes.Slice;

/** Replies with the length of a field's value in bytes; 0 if there is no such field. */
final class HStrLen implements Command {
  static final CommandSpec HSTRLEN =
      CommandSpec.hash("HSTRLEN", 3, "key field")
          .fast()
          .inspects(1)
          .element(2)
          .docs("3.2.0", "O(1)", "Returns the length of the value of a field of a hash.");

  @Override
  public void execute(Call call) {
    Slice value = FieldLookup.value(call, FieldLookup.find(call, 3), 2);
    call.reply().integer(value == null ? 0 : value.length());
  }
}
