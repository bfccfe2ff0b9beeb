package io.miniredis.server.command.sortedset;

import static io.miniredis.server.engine.spec.KeySpec.Use.ACCESS;
import static io.miniredis.server.engine.spec.KeySpec.readOnly;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;

/**
 * Replies with the size of the intersection of sorted sets or sets, counted up to a limit; 0 means
 * no limit. See {@link SortedSetOperation}.
 */
final class ZInterCard implements Command {
  static final CommandSpec ZINTERCARD =
      CommandSpec.sortedSet("ZINTERCARD", -3, "numkeys key [key ...] [LIMIT limit]")
          .flags(CommandFlag.READONLY)
          .keys(readOnly(1, ACCESS).keynum(0, 1, 1))
          .docs(
              "7.0.0",
              "O(N*K) for K inputs, N elements of the smallest",
              "Counts the members of the intersection of sorted sets or sets.");

  @Override
  public void execute(Call call) {
    SortedSetOperation.replyCardinality(call);
  }
}
