package io.miniredis.server.command.hash;

import io.miniredis.server.command.shared.StatePropagation;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.bytes.LongDouble;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.hash.HashValue;
import java.nio.charset.StandardCharsets;

/** Commands that change a single field of a hash. */
final class HashWrites {
  static final CommandSpec HSETNX =
      CommandSpec.hash("HSETNX", 4, "key field value")
          .flags(CommandFlag.DENYOOM, CommandFlag.FAST)
          .insertsInto(1)
          .element(2)
          .docs("2.0.0", "O(1)", "Sets a field of a hash unless it exists.");
  static final CommandSpec HINCRBY =
      CommandSpec.hash("HINCRBY", 4, "key field increment")
          .flags(CommandFlag.DENYOOM, CommandFlag.FAST)
          .readsAndUpdates(1)
          .element(2)
          .docs("2.0.0", "O(1)", "Increments the integer value of a field of a hash.");
  static final CommandSpec HINCRBYFLOAT =
      CommandSpec.hash("HINCRBYFLOAT", 4, "key field increment")
          .flags(CommandFlag.DENYOOM, CommandFlag.FAST)
          .readsAndUpdates(1)
          .element(2)
          .docs("2.6.0", "O(1)", "Increments the floating-point value of a field of a hash.");

  private static final KeyspaceEvent EVENT = KeyspaceEvent.hash("hincrby");
  private static final CommandError NOT_INTEGER =
      CommandError.of("ERR hash value is not an integer");
  private static final KeyspaceEvent HINCRBYFLOAT_EVENT = KeyspaceEvent.hash("hincrbyfloat");
  private static final CommandError NOT_FLOAT = CommandError.of("ERR hash value is not a float");
  private static final CommandError NOT_FINITE = CommandError.of("ERR value is NaN or Infinity");
  private static final CommandError SUM_NOT_FINITE =
      CommandError.of("ERR increment would produce NaN or Infinity");

  private HashWrites() {}

  /** Sets a field if it is absent; replies 1, or 0 if it exists. */
  static void setIfAbsent(Call call) {
    call.expireElements(1, false);
    HashValue hash = call.findOrCreate(1, HashValue.TYPE);
    if (hash.contains(call.arg(2), call.now())) {
      call.reply().integer(0);
      return;
    }
    hash.set(call.arg(2), call.arg(3), call.now());
    call.changed(1, HashFieldWriter.EVENT, call.subkeys().add(call.arg(2)));
    call.reply().integer(1);
  }

  /**
   * Increments the integer value of a field (0 if absent) and replies with the sum. The expiry of
   * the field stays.
   *
   * <p>Checked in this order: the increment, the key's type, that the value is an integer, that the
   * sum fits 64 bits.
   */
  static void increment(Call call) {
    long delta = call.longArg(3);
    call.expireElements(1, false);
    HashValue hash = call.findOrCreate(1, HashValue.TYPE);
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

  /**
   * Increments the value of a field (0 if absent) and replies with the sum, in long double
   * precision. The expiry of the field stays.
   *
   * <p>Checked in this order: the increment, that it is finite, the key's type, that the value is a
   * number, that the sum is finite.
   */
  static void incrementByFloat(Call call) {
    LongDouble delta = LongDouble.parse(call.arg(3));
    if (delta == null) {
      throw CommandError.NOT_FLOAT;
    }
    if (!delta.isFinite()) {
      throw NOT_FINITE;
    }
    call.expireElements(1, false);
    HashValue hash = call.findOrCreate(1, HashValue.TYPE);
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
