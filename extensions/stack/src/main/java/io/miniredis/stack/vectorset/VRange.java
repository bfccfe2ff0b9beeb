package io.miniredis.stack.vectorset;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandGroup;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.stack.vectorset.value.VectorSetValue;
import java.util.Arrays;

/**
 * Replies with the names in a lexicographical range; a negative count means no limit.
 *
 * <p>Checked in this order: number of arguments, count, start, end, the key's type.
 */
final class VRange {
  private static final CommandError INVALID_COUNT = CommandError.of("ERR invalid COUNT value");

  private VRange() {}

  static final CommandSpec VRANGE =
      CommandSpec.command(CommandGroup.VECTORSET, "VRANGE", -4, "key start end [count]")
          .reads(1)
          .docs("8.4.0", "O(log(N)+M) for M elements", "Returns a range of a vector set's names.");

  static void execute(Call call) {
    if (call.argc() > 5) {
      throw CommandError.arity(VRANGE);
    }
    long limit = call.argc() == 5 ? call.longArg(4, INVALID_COUNT) : -1;
    Bound start = Bound.parse(call.arg(2), "start");
    Bound end = Bound.parse(call.arg(3), "end");
    if (start.kind == '+' || end.kind == '-') {
      throw CommandError.of("ERR '-' can only be used as first argument, '+' only as second");
    }
    VectorSetValue set = call.find(1, VectorSetValue.TYPE);
    if (set == null) {
      call.reply().array(0);
      return;
    }
    long array = call.reply().beginArray();
    long count = 0;
    for (byte[] name : set.namesFrom(start.name, start.kind != '(')) {
      if (count == limit || end.endsBefore(name)) {
        break;
      }
      call.reply().bulk(name);
      count++;
    }
    call.reply().endArray(array, count);
  }

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Bound(int kind, byte[] name) {
    static Bound parse(Slice text, String role) {
      String kinds = text.length() == 1 ? "-+" : "[(";
      if (text.isEmpty() || kinds.indexOf(text.byteAt(0)) < 0) {
        throw CommandError.of("ERR invalid " + role + " range format");
      }
      return new Bound(text.byteAt(0), Arrays.copyOfRange(text.toBytes(), 1, text.length()));
    }

    boolean endsBefore(byte[] other) {
      return kind != '+' && Arrays.compareUnsigned(other, name) >= (kind == '(' ? 0 : 1);
    }
  }
}
