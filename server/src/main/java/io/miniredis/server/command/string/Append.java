package io.miniredis.server.command.string;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.string.StringValue;

/**
 * Appends to a string, created if absent, and replies with its length.
 *
 * <p>Checked in this order: the type, the length against proto-max-bulk-len.
 */
final class Append implements Command {
  private static final KeyspaceEvent APPEND_EVENT = KeyspaceEvent.string("append");

  static final CommandSpec APPEND =
      CommandSpec.string("APPEND", 3, "key value")
          .flags(CommandFlag.DENYOOM, CommandFlag.FAST)
          .insertsInto(1)
          .reservesMore()
          .docs(
              "2.0.0",
              "O(1) for each byte appended",
              "Appends to a string, which is created if absent.");

  @Override
  public void execute(Call call) {
    Slice tail = call.arg(2);
    Slice old = call.findString(1);
    if (old == null) {
      call.memory().reserve(0); // no more than its arguments
      call.setString(1, tail);
      call.reply().integer(tail.length());
    } else {
      StringLength.check(call, old.length(), tail.length());
      StringValue value = call.findOrCreateGrowing(1, (long) old.length() + tail.length());
      value.append(tail);
      call.reply().integer(value.length());
    }
    call.changed(1, APPEND_EVENT);
  }
}
