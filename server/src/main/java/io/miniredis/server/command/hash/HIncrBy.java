package io.miniredis.server.command.hash;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.hash.HashValue;

/**
 * Increments the integer value of a field (0 if absent) and replies with the sum. The expiry of the
 * field stays.
 *
 * <p>Checked in this order: the increment, the key's type, that the value is an integer, that the
 * sum fits 64 bits.
 */
final class HIncrBy implements Command {
  private static final KeyspaceEvent EVENT = KeyspaceEvent.hash("hincrby");
  private static final CommandError NOT_INTEGER =
      CommandError.of("ERR hash value is not an integer");

  static final CommandSpec HINCRBY =
      CommandSpec.hash("HINCRBY", 4, "key field increment")
          .flags(CommandFlag.DENYOOM, CommandFlag.FAST)
          .readsAndUpdates(1)
          .element(2)
          .docs("2.0.0", "O(1)", "Increments the integer value of a field of a hash.");

  @Override
  public void execute(Call call) {
    long delta = call.longArg(3);
    HashValue hash = FieldLookup.findOrCreate(call);
    Slice text = call.scratch();
    long value = 0;
    if (hash.get(call.arg(2), call.now(), text)) {
      if (!text.isLong()) {
        throw NOT_INTEGER;
      }
      value = text.asLong();
    }
    long sum = value + delta;
    if (((value ^ sum) & (delta ^ sum)) < 0) {
      throw CommandError.OVERFLOW;
    }
    hash.update(call.arg(2), text.number(sum), call.now());
    call.changed(1, EVENT, call.subkeys().add(call.arg(2)));
    call.reply().integer(sum);
  }
}
