package io.miniredis.server.command.generic;

import io.miniredis.server.command.shared.CurrentMode;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.bytes.Slice;
import java.util.List;
import java.util.random.RandomGenerator;

/** Replies with a random key, or nil if the database is empty. */
final class RandomKey implements Command {
  private final CurrentMode cluster;

  RandomKey(CurrentMode cluster) {
    this.cluster = cluster;
  }

  static final CommandSpec RANDOMKEY =
      CommandSpec.generic("RANDOMKEY", 1, "")
          .flags(CommandFlag.READONLY)
          .locksAll()
          .tips("request_policy:all_shards", "response_policy:special", "nondeterministic_output")
          .docs("1.0.0", "O(1)", "Returns a random key of the database.");

  @Override
  public void execute(Call call) {
    RandomGenerator random = call.randomness().generator();
    byte[] key;
    if (call.randomness().isSeeded()) {
      List<byte[]> keys = new Keys(cluster).sorted(call, Slice.of("*"));
      key = keys.isEmpty() ? null : keys.get(random.nextInt(keys.size()));
    } else {
      key =
          call.databases()
              .randomKey(call.database(), call.now(), random, cluster.get().visibleKeys());
    }
    if (key == null) {
      call.reply().nil();
    } else {
      call.reply().bulk(key);
    }
  }
}
