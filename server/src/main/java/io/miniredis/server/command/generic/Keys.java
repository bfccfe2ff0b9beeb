package io.miniredis.server.command.generic;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.command.shared.CurrentMode;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.AclCategory;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.bytes.GlobPattern;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Replies with every key of the database that matches a pattern, in no defined order. */
final class Keys implements Command {
  private final CurrentMode cluster;

  Keys(CurrentMode cluster) {
    this.cluster = cluster;
  }

  static final CommandSpec KEYS =
      CommandSpec.generic("KEYS", 2, "pattern")
          .flags(CommandFlag.READONLY)
          .acl(AclCategory.DANGEROUS, AclCategory.KEYSPACE)
          .locksAll()
          .tips("request_policy:all_shards", "nondeterministic_output_order")
          .docs(
              "1.0.0",
              "O(N) for N keys in the database",
              "Lists all keys that match a pattern; SCAN does so without blocking other clients.");

  @Override
  public void execute(Call call) {
    ReplyWriter reply = call.reply();
    if (call.randomness().isSeeded()) {
      List<byte[]> keys = sorted(call, call.arg(1));
      reply.array(keys.size());
      keys.forEach(reply::bulk);
      return;
    }
    long start = reply.beginArray();
    long[] count = {0};
    forEachMatch(
        call,
        call.arg(1),
        key -> {
          reply.bulk(key.array(), key.offset(), key.length());
          count[0]++;
        });
    reply.endArray(start, count[0]);
  }

  /** The keys that match a pattern, in the order of their bytes. */
  List<byte[]> sorted(Call call, Slice pattern) {
    List<byte[]> keys = new ArrayList<>();
    forEachMatch(call, pattern, key -> keys.add(key.toBytes()));
    keys.sort(Arrays::compareUnsigned);
    return keys;
  }

  private void forEachMatch(Call call, Slice pattern, Consumer<Slice> action) {
    Predicate<Slice> visible = cluster.get().visibleKeys();
    call.databases()
        .forEach(
            call.database(),
            call.now(),
            key -> {
              if (GlobPattern.matches(pattern, key) && visible.test(key)) {
                action.accept(key);
              }
            });
  }
}
