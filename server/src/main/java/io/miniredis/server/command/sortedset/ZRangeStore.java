package io.miniredis.server.command.sortedset;

import static io.miniredis.server.engine.spec.KeySpec.Use.ACCESS;
import static io.miniredis.server.engine.spec.KeySpec.Use.UPDATE;
import static io.miniredis.server.engine.spec.KeySpec.overwrite;
import static io.miniredis.server.engine.spec.KeySpec.readOnly;

import io.miniredis.server.command.shared.StoredResult;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.changelog.Effects;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.sortedset.SortedSetCursor;
import io.miniredis.server.value.sortedset.SortedSetValue;

/**
 * Stores the elements of a range under another key, whatever it held before, and replies with how
 * many there are. See {@link ZRangeQuery} and {@link StoredResult}.
 */
final class ZRangeStore implements Command {
  private static final KeyspaceEvent EVENT = KeyspaceEvent.sortedSet("zrangestore");

  static final CommandSpec ZRANGESTORE =
      CommandSpec.sortedSet(
              "ZRANGESTORE", -5, "dst src min max [BYSCORE | BYLEX] [REV] [LIMIT offset count]")
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM)
          .keys(overwrite(1, UPDATE), readOnly(2, ACCESS))
          .gathers()
          .docs(
              "6.2.0",
              "O(log(N)+M) for N elements, M of them stored",
              "Stores a range of ranks, scores or members.");

  @Override
  public void execute(Call call) {
    ZRangeQuery query = ZRangeQuery.toStore(call);
    SortedSetValue source = call.find(2, SortedSetValue.TYPE);
    SortedSetCursor c = source == null ? null : query.select(source);
    int from = c == null ? 0 : c.lowestRank();
    if (source != null && c != null) {
      reserve(call, source, from, from + c.remaining());
    }
    SortedSetValue stored =
        source == null || c == null
            ? new SortedSetValue(call.limits())
            : source.copyRanks(from, from + c.remaining());
    boolean byRanks =
        source != null && call.propagation().isPropagated() && query.isAmbiguous(source);
    StoredResult.store(call, stored, stored.size(), EVENT);
    if (byRanks) { // after the store, which logs the deletion of an expired destination
      propagateRanks(call, from, stored.size());
    }
  }

  /** A small source is not worth a pass over the range. */
  private static void reserve(Call call, SortedSetValue source, int from, int to) {
    if (source.bytes() >= MemoryBudget.LARGE) {
      call.memory().reserve(StoredResult.need(call, 1, source.bytesOfRanks(from, to), 0, 0));
    }
  }

  private static void propagateRanks(Call call, int from, int count) {
    if (count == 0) {
      call.propagation().effect("DEL").add(call.arg(1)).end();
    } else {
      Effects effect = call.propagation().effect("ZRANGESTORE").add(call.arg(1)).add(call.arg(2));
      effect.add(from).add(from + count - 1).end();
    }
  }
}
