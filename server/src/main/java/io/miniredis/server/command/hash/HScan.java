package io.miniredis.server.command.hash;

import io.miniredis.server.command.shared.ScanArguments;
import io.miniredis.server.command.shared.ScanReply;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.hash.HashValue;

/**
 * Walks through the fields of a hash in steps: replies with the cursor of the next step, and an
 * array of fields and values in turn, or of fields alone. A small hash is one step.
 *
 * <p>Checked in this order: the cursor, the key's type, the options; nothing of a key that does not
 * exist.
 */
final class HScan implements Command {
  static final CommandSpec HSCAN =
      CommandSpec.hash("HSCAN", -3, "key cursor [MATCH pattern] [COUNT count] [NOVALUES]")
          .reads(1)
          .tips("nondeterministic_output")
          .docs(
              "2.8.0",
              "O(1) for a step, O(N) for all of N fields",
              "Iterates over the fields of a hash.");

  @Override
  public void execute(Call call) {
    long cursor = ScanArguments.cursor(call, 2);
    HashValue hash = call.find(1, HashValue.TYPE);
    if (hash == null) {
      ScanReply.empty(call.reply());
      return;
    }
    ScanArguments arguments = ScanArguments.parse(call, 3);
    ScanReply page = new ScanReply(call.reply(), arguments);
    page.write(
        cursor,
        from ->
            hash.scan(
                from,
                call.now(),
                (field, value) -> {
                  if (page.visit(field) && !arguments.noValues()) {
                    page.add(value);
                  }
                }));
  }
}
