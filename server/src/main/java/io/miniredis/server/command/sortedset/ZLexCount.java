package io.miniredis.server.command.sortedset;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.sortedset.LexBound;
import io.miniredis.server.value.sortedset.SortedSetValue;

/**
 * Replies with the number of elements in a lexicographical range of members with equal scores.
 *
 * <p>Checked in this order: the ends, the key's type.
 */
final class ZLexCount implements Command {
  static final CommandSpec ZLEXCOUNT =
      CommandSpec.sortedSet("ZLEXCOUNT", 4, "key min max")
          .fast()
          .reads(1)
          .docs("2.8.9", "O(log(N)) for N elements", "Counts the elements in a range of members.");

  @Override
  public void execute(Call call) {
    LexBound min = ZRangeBounds.member(call, 2);
    LexBound max = ZRangeBounds.member(call, 3);
    SortedSetValue set = call.find(1, SortedSetValue.TYPE);
    call.reply().integer(set == null ? 0 : set.members(min, max, false, 0).remaining());
  }
}
