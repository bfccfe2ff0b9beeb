package io.miniredis.server.command.hash;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.command.shared.ElementPicks;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.hash.HashValue;
import org.jspecify.annotations.Nullable;

/**
 * HGETALL, HKEYS and HVALS: reply with the fields of a hash, with the values, or with a map of
 * both; empty if the key does not exist.
 */
final class HashReply {
  private HashReply() {}

  static final CommandSpec HGETALL = spec("HGETALL", "Returns all fields and values of a hash.");

  static void hgetall(Call call) {
    reply(call, /* fields= */ true, /* values= */ true);
  }

  static final CommandSpec HKEYS = spec("HKEYS", "Returns all fields of a hash.");

  static void hkeys(Call call) {
    reply(call, /* fields= */ true, /* values= */ false);
  }

  static final CommandSpec HVALS = spec("HVALS", "Returns all values of a hash.");

  static void hvals(Call call) {
    reply(call, /* fields= */ false, /* values= */ true);
  }

  private static void reply(Call call, boolean fields, boolean values) {
    ReplyWriter reply = call.reply();
    HashValue hash = call.find(1, HashValue.TYPE);
    int size = hash == null ? 0 : hash.size(call.now());
    if (fields && values) {
      reply.map(size);
    } else {
      reply.array(size);
    }
    if (hash == null) {
      return;
    }
    int[] order = ElementPicks.seededOrder(call, hash);
    if (order != null) {
      for (int p : order) {
        writeElement(call, hash, p, fields, values);
      }
      return;
    }
    long now = call.now();
    for (int p = hash.next(HashValue.NONE, now); p != HashValue.NONE; p = hash.next(p, now)) {
      writeElement(call, hash, p, fields, values);
    }
  }

  private static void writeElement(
      Call call, HashValue hash, int position, boolean fields, boolean values) {
    if (fields) {
      write(call.reply(), hash.field(position, call.scratch()));
    }
    if (values) {
      write(call.reply(), hash.value(position, call.scratch()));
    }
  }

  private static CommandSpec spec(String name, String summary) {
    return CommandSpec.hash(name, 2, "key")
        .reads(1)
        .tips("nondeterministic_output_order")
        .docs("2.0.0", "O(N) for N fields", summary);
  }

  static void write(ReplyWriter reply, Slice slice) {
    reply.element(slice.array(), slice.offset(), slice.length());
  }

  /**
   * Refuses a write before its first change if the values of the named fields would not fit its
   * reply. A single value always fits.
   */
  static void requireRoom(Call call, @Nullable HashValue hash, int first, int end) {
    if (hash == null || end - first <= 1) {
      return;
    }
    Slice value = call.scratch();
    long bytes = 0;
    for (int i = first; i < end; i++) {
      bytes += hash.get(call.arg(i), call.now(), value) ? value.length() : 0;
    }
    if (!call.memory().mayDeliver(bytes, 0)) {
      throw call.memory().tooLarge();
    }
  }
}
