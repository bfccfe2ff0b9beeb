package io.miniredis.server.command.set;

import static io.miniredis.server.engine.spec.KeySpec.Use.ACCESS;
import static io.miniredis.server.engine.spec.KeySpec.readOnly;

import io.miniredis.server.command.set.SetCombination.Type;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.value.HeapMeter;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.set.SetOperationIterator;
import io.miniredis.server.value.set.SetValue;
import org.jspecify.annotations.Nullable;

/**
 * SINTERCARD, SUNIONCARD and SDIFFCARD: reply with the size of the intersection, union or
 * difference of sets, counted up to a limit; 0 means no limit. APPROX estimates the size of a union
 * with a HyperLogLog, which needs less memory than the members.
 *
 * <p>Checked in this order: the number of keys, the options in turn, the types of all keys.
 */
final class SetCardinality {
  private static final CommandError NO_KEYS =
      CommandError.of("ERR numkeys should be greater than 0");
  private static final CommandError TOO_MANY_KEYS =
      CommandError.of("ERR Number of keys can't be greater than number of args");
  private static final CommandError NEGATIVE_LIMIT = CommandError.of("ERR LIMIT can't be negative");

  private SetCardinality() {}

  static final CommandSpec SINTERCARD =
      spec("SINTERCARD", "numkeys key [key ...] [LIMIT limit]")
          .docs(
              "7.0.0",
              "O(N*M) for N members of the smallest of M sets",
              "Counts the members of the intersection of sets.");

  static void sintercard(Call call) {
    replyCardinality(call, Type.INTERSECTION);
  }

  static final CommandSpec SUNIONCARD =
      spec("SUNIONCARD", "numkeys key [key ...] [APPROX] [LIMIT limit]")
          .gathers()
          .docs(
              "8.10.0", "O(N) for N members of all sets", "Counts the members of a union of sets.");

  static void sunioncard(Call call) {
    replyCardinality(call, Type.UNION);
  }

  static final CommandSpec SDIFFCARD =
      spec("SDIFFCARD", "numkeys key [key ...] [LIMIT limit]")
          .docs(
              "8.10.0",
              "O(N) for N members of all sets",
              "Counts the members of the difference of sets.");

  static void sdiffcard(Call call) {
    replyCardinality(call, Type.DIFFERENCE);
  }

  private static void replyCardinality(Call call, Type type) {
    long keys = call.longArg(1, 1, Long.MAX_VALUE, NO_KEYS);
    if (keys > call.argc() - 2) {
      throw TOO_MANY_KEYS;
    }
    long limit = 0;
    boolean approximate = false;
    OptionReader options = call.options((int) keys + 2);
    while (options.hasNext()) {
      if (type == Type.UNION && options.accept("APPROX")) {
        approximate = true;
      } else if (options.option("LIMIT")) {
        limit = call.longArg(options.value(), 0, Long.MAX_VALUE, NEGATIVE_LIMIT);
      } else {
        throw CommandError.SYNTAX;
      }
    }
    @Nullable SetValue[] sets = SetOperations.find(call, 2, (int) keys);
    long most = limit == 0 ? Long.MAX_VALUE : limit;
    long size =
        switch (type) {
          case UNION ->
              approximate
                  ? SetOperations.estimateUnion(call, sets).size()
                  : countUnion(call, sets, most);
          case INTERSECTION -> count(SetOperations.intersection(call, sets), most);
          case DIFFERENCE -> count(SetOperations.difference(call, sets), most);
        };
    call.reply().integer(Math.min(size, most));
  }

  private static CommandSpec.Builder spec(String name, String usage) {
    return CommandSpec.set(name, -3, usage)
        .flags(CommandFlag.READONLY)
        .keys(readOnly(1, ACCESS).keynum(0, 1, 1));
  }

  private static long count(@Nullable SetOperationIterator members, long most) {
    long n = 0;
    while (members != null && n < most && members.next()) {
      n++;
    }
    return n;
  }

  private static long countUnion(Call call, @Nullable SetValue[] sets, long most) {
    SetValue union = new SetValue(call.limits());
    HeapMeter heap = call.memory().newMeter(null);
    Slice member = call.scratch();
    for (SetValue set : sets) {
      int p = set == null ? SetValue.NONE : set.next(SetValue.NONE, call.now());
      while (set != null && p != SetValue.NONE && union.size() < most) {
        heap.resize(union.bytes() + set.member(p, member).length());
        union.add(member);
        p = set.next(p, call.now());
      }
    }
    return union.size();
  }
}
