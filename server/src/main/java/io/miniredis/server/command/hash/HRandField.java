package io.miniredis.server.command.hash;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.command.shared.ElementPicks;
import io.miniredis.server.command.shared.RandMemberCount;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.hash.HashValue;
import java.util.function.IntSupplier;

/**
 * Replies with a random field, nil if the key does not exist. With a count, replies with an array
 * of distinct fields; with a negative count, fields may repeat. Under RESP3 fields with values are
 * pairs.
 *
 * <p>Checked in this order: the count's number and range, the option's syntax, the count's range
 * with values, the key's type.
 */
final class HRandField implements Command {
  static final CommandSpec HRANDFIELD =
      CommandSpec.hash("HRANDFIELD", -2, "key [count [WITHVALUES]]")
          .reads(1)
          .tips("nondeterministic_output")
          .docs("6.2.0", "O(N) for N fields picked", "Returns random fields of a hash.");

  @Override
  public void execute(Call call) {
    if (call.argc() == 2) {
      one(call);
      return;
    }
    long count = RandMemberCount.parse(call, 2);
    boolean withValues = call.argc() == 4 && call.argIs(3, "WITHVALUES");
    if (call.argc() > 3 && !withValues) {
      throw CommandError.SYNTAX;
    }
    if (withValues && Math.abs(count) > Long.MAX_VALUE / 2) {
      throw CommandError.OUT_OF_RANGE;
    }
    HashValue hash = FieldLookup.findWhole(call);
    int size = hash == null ? 0 : hash.size(call.now());
    if (hash == null || size == 0 || count == 0) {
      call.reply().array(0);
    } else if (count < 0) {
      repeated(call, hash, -count, withValues);
    } else {
      different(call, hash, (int) Math.min(count, size), size, withValues);
    }
  }

  private static void one(Call call) {
    HashValue hash = FieldLookup.findWhole(call);
    int p = hash == null ? HashValue.NONE : ElementPicks.one(call, hash);
    if (hash == null || p == HashValue.NONE) {
      call.reply().nil();
    } else {
      HashReply.write(call.reply(), hash.field(p, call.scratch()));
    }
  }

  private static void repeated(Call call, HashValue hash, long count, boolean withValues) {
    RandMemberCount.checkRepeated(count);
    begin(call.reply(), count, withValues);
    Slice view = call.scratch();
    IntSupplier picks = ElementPicks.repeating(call, hash);
    for (long i = 0; i < count; i++) {
      int p = picks.getAsInt();
      write(call.reply(), hash, p, withValues, view);
      RandMemberCount.checkReply(call);
    }
  }

  private static void different(
      Call call, HashValue hash, int count, int size, boolean withValues) {
    begin(call.reply(), count, withValues);
    Slice view = call.scratch();
    if (count == size && !call.randomness().isSeeded()) {
      int p = hash.next(HashValue.NONE, call.now());
      while (p != HashValue.NONE) {
        write(call.reply(), hash, p, withValues, view);
        p = hash.next(p, call.now());
      }
      return;
    }
    for (int p : ElementPicks.distinct(call, hash, count)) {
      write(call.reply(), hash, p, withValues, view);
    }
  }

  private static void begin(ReplyWriter reply, long count, boolean withValues) {
    reply.array(withValues && reply.protocol() == 2 ? 2 * count : count);
  }

  private static void write(
      ReplyWriter reply, HashValue hash, int position, boolean withValue, Slice view) {
    if (withValue && reply.protocol() == 3) {
      reply.array(2);
    }
    HashReply.write(reply, hash.field(position, view));
    if (withValue) {
      HashReply.write(reply, hash.value(position, view));
    }
  }
}
