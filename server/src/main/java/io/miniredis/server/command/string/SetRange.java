package io.miniredis.server.command.string;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.string.StringValue;

/**
 * Overwrites a part of a string from an offset on, padded with zeros if it is shorter, and replies
 * with its length. An empty value changes nothing.
 *
 * <p>Checked in this order: that the offset is a number, and not negative, the type, the length
 * against proto-max-bulk-len.
 */
final class SetRange implements Command {
  private static final KeyspaceEvent SETRANGE_EVENT = KeyspaceEvent.string("setrange");
  private static final CommandError OFFSET = CommandError.of("ERR offset is out of range");

  static final CommandSpec SETRANGE =
      CommandSpec.string("SETRANGE", 4, "key offset value")
          .denyOom()
          .updates(1)
          .reservesMore()
          .docs(
              "2.2.0",
              "O(N) for N bytes written",
              "Overwrites a part of a string, which is created if absent.");

  @Override
  public void execute(Call call) {
    long offset = call.longArg(2);
    if (offset < 0) {
      throw OFFSET;
    }
    Slice range = call.arg(3);
    Slice old = call.findString(1);
    if (range.isEmpty()) {
      call.reply().integer(old == null ? 0 : old.length());
      return;
    }
    StringLength.check(call, offset, range.length());
    StringValue value = call.findOrCreateGrowing(1, offset + range.length());
    value.setRange(offset, range);
    call.reply().integer(value.length());
    call.changed(1, SETRANGE_EVENT);
  }
}
