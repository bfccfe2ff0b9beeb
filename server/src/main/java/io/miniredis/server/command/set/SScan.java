package io.miniredis.server.command.set;

import io.miniredis.server.command.shared.ScanArguments;
import io.miniredis.server.command.shared.ScanReply;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.set.SetValue;

/**
 * Walks through the members of a set in steps: replies with the cursor of the next step, and an
 * array of members. A small set is one step.
 *
 * <p>Checked in this order: the cursor, the key's type, the options; nothing of a key that does not
 * exist.
 */
final class SScan implements Command {
  static final CommandSpec SSCAN =
      CommandSpec.set("SSCAN", -3, "key cursor [MATCH pattern] [COUNT count]")
          .reads(1)
          .tips("nondeterministic_output")
          .docs(
              "2.8.0",
              "O(1) for a step, O(N) for all of N members",
              "Iterates over the members of a set.");

  @Override
  public void execute(Call call) {
    long cursor = ScanArguments.cursor(call, 2);
    SetValue set = call.find(1, SetValue.TYPE);
    if (set == null) {
      ScanReply.empty(call.reply());
      return;
    }
    ScanReply page = new ScanReply(call.reply(), ScanArguments.parse(call, 3));
    page.write(cursor, from -> set.scan(from, call.now(), page::visit));
  }
}
