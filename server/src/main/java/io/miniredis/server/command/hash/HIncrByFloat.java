package io.miniredis.server.command.hash;

import io.miniredis.server.command.shared.StatePropagation;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.bytes.LongDouble;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.hash.HashValue;
import java.nio.charset.StandardCharsets;

/**
 * Increments the value of a field (0 if absent) and replies with the sum, in long double precision.
 * The expiry of the field stays.
 *
 * <p>Checked in this order: the increment, that it is finite, the key's type, that the value is a
 * number, that the sum is finite.
 */
final class HIncrByFloat implements Command {
  private static final KeyspaceEvent HINCRBYFLOAT_EVENT = KeyspaceEvent.hash("hincrbyfloat");
  private static final CommandError NOT_FLOAT = CommandError.of("ERR hash value is not a float");
  private static final CommandError NOT_FINITE = CommandError.of("ERR value is NaN or Infinity");
  private static final CommandError SUM_NOT_FINITE =
      CommandError.of("ERR increment would produce NaN or Infinity");

  static final CommandSpec HINCRBYFLOAT =
      CommandSpec.hash("HINCRBYFLOAT", 4, "key field increment")
          .flags(CommandFlag.DENYOOM, CommandFlag.FAST)
          .readsAndUpdates(1)
          .element(2)
          .docs("2.6.0", "O(1)", "Increments the floating-point value of a field of a hash.");

  @Override
  public void execute(Call call) {
    LongDouble delta = LongDouble.parse(call.arg(3));
    if (delta == null) {
      throw CommandError.NOT_FLOAT;
    }
    if (!delta.isFinite()) {
      throw NOT_FINITE;
    }
    HashValue hash = FieldLookup.findOrCreate(call);
    Slice text = call.scratch();
    LongDouble sum = delta;
    if (hash.get(call.arg(2), call.now(), text)) {
      LongDouble value = LongDouble.parse(text);
      if (value == null) {
        throw NOT_FLOAT;
      }
      sum = value.plus(delta);
    }
    if (!sum.isFinite()) {
      throw SUM_NOT_FINITE;
    }
    byte[] result = sum.toString().getBytes(StandardCharsets.US_ASCII);
    hash.update(call.arg(2), text.wrap(result, 0, result.length), call.now());
    call.changed(1, HINCRBYFLOAT_EVENT, call.subkeys().add(call.arg(2)));
    StatePropagation.ofField(call, 1, 2);
    call.reply().bulk(result);
  }
}
