package io.miniredis.server.command.sortedset;

import io.miniredis.server.command.sortedset.ZRangeQuery.By;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.sortedset.LexBound;
import io.miniredis.server.value.sortedset.ScoreRange;
import io.miniredis.server.value.sortedset.SortedSetCursor;
import io.miniredis.server.value.sortedset.SortedSetValue;

/**
 * ZREMRANGEBYRANK, ZREMRANGEBYSCORE and ZREMRANGEBYLEX: remove the elements in a range, and reply
 * with how many there were.
 *
 * <p>Checked in this order: both ends, the type.
 */
final class ZRemRange {
  private static final KeyspaceEvent ZREMRANGEBYRANK_EVENT =
      KeyspaceEvent.sortedSet("zremrangebyrank");
  private static final KeyspaceEvent ZREMRANGEBYSCORE_EVENT =
      KeyspaceEvent.sortedSet("zremrangebyscore");
  private static final KeyspaceEvent ZREMRANGEBYLEX_EVENT =
      KeyspaceEvent.sortedSet("zremrangebylex");

  private ZRemRange() {}

  static final CommandSpec ZREMRANGEBYRANK =
      CommandSpec.sortedSet("ZREMRANGEBYRANK", 4, "key start stop")
          .deletesFrom(1)
          .docs(
              "2.0.0",
              "O(log(N)+M) for N elements, M of them removed",
              "Removes the elements in a range of ranks.");

  static void zremrangebyrank(Call call) {
    remove(call, By.RANK, ZREMRANGEBYRANK_EVENT);
  }

  static final CommandSpec ZREMRANGEBYSCORE =
      CommandSpec.sortedSet("ZREMRANGEBYSCORE", 4, "key min max")
          .deletesFrom(1)
          .docs(
              "1.2.0",
              "O(log(N)+M) for N elements, M of them removed",
              "Removes the elements in a range of scores.");

  static void zremrangebyscore(Call call) {
    remove(call, By.SCORE, ZREMRANGEBYSCORE_EVENT);
  }

  static final CommandSpec ZREMRANGEBYLEX =
      CommandSpec.sortedSet("ZREMRANGEBYLEX", 4, "key min max")
          .deletesFrom(1)
          .docs(
              "2.8.9",
              "O(log(N)+M) for N elements, M of them removed",
              "Removes the elements in a range of members.");

  static void zremrangebylex(Call call) {
    remove(call, By.MEMBER, ZREMRANGEBYLEX_EVENT);
  }

  private static void remove(Call call, By by, KeyspaceEvent event) {
    int removed =
        switch (by) {
          case RANK -> removeRanks(call);
          case SCORE -> removeScores(call);
          case MEMBER -> removeMembers(call);
        };
    if (removed > 0) {
      call.changed(1, event, removed);
    }
    call.reply().integer(removed);
  }

  private static int removeRanks(Call call) {
    long start = call.longArg(2);
    long stop = call.longArg(3);
    SortedSetValue set = call.find(1, SortedSetValue.TYPE);
    if (set == null) {
      return 0;
    }
    int from = ZRangeBounds.first(start, set.size());
    int removed = Math.max(0, ZRangeBounds.end(stop, set.size()) - from);
    set.removeRanks(from, from + removed);
    return removed;
  }

  private static int removeScores(Call call) {
    ScoreRange range = ZRangeBounds.scores(call, 2, 3);
    SortedSetValue set = call.find(1, SortedSetValue.TYPE);
    return set == null ? 0 : set.removeScores(range);
  }

  private static int removeMembers(Call call) {
    LexBound min = ZRangeBounds.member(call, 2);
    LexBound max = ZRangeBounds.member(call, 3);
    SortedSetValue set = call.find(1, SortedSetValue.TYPE);
    if (set == null) {
      return 0;
    }
    SortedSetCursor range = set.members(min, max, false, 0);
    int from = range.lowestRank();
    int to = from + range.remaining();
    if (from < to && call.propagation().isPropagated() && !set.hasOneScore()) {
      // A replay could find other members, since they are not in order.
      call.propagation().effect("ZREMRANGEBYRANK").add(call.arg(1)).add(from).add(to - 1).end();
    }
    set.removeRanks(from, to);
    return to - from;
  }
}
