package io.miniredis.server.command.sortedset;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.sortedset.SortedSetCursor;
import io.miniredis.server.value.sortedset.SortedSetValue;

/**
 * ZPOPMIN and ZPOPMAX: remove the elements of the lowest or the highest scores, and reply with
 * them. Without a count the reply is one member and its score, flat under RESP3 too.
 *
 * <p>Checked in this order: number of arguments, the count, type.
 */
final class SortedSetPop {
  private static final KeyspaceEvent MIN = KeyspaceEvent.sortedSet("zpopmin");
  private static final KeyspaceEvent MAX = KeyspaceEvent.sortedSet("zpopmax");

  private SortedSetPop() {}

  static final CommandSpec ZPOPMIN =
      CommandSpec.sortedSet("ZPOPMIN", -2, "key [count]")
          .fast()
          .takesFrom(1)
          .docs(
              "5.0.0",
              "O(log(N)+M) for N elements, M of them removed",
              "Removes and returns the elements with the lowest scores.");

  static void zpopmin(Call call) {
    popFrom(call, /* fromMax= */ false);
  }

  static final CommandSpec ZPOPMAX =
      CommandSpec.sortedSet("ZPOPMAX", -2, "key [count]")
          .fast()
          .takesFrom(1)
          .docs(
              "5.0.0",
              "O(log(N)+M) for N elements, M of them removed",
              "Removes and returns the elements with the highest scores.");

  static void zpopmax(Call call) {
    popFrom(call, /* fromMax= */ true);
  }

  private static void popFrom(Call call, boolean fromMax) {
    if (call.argc() > 3) {
      throw CommandError.SYNTAX;
    }
    boolean counted = call.argc() == 3;
    long count = counted ? call.longArg(2, 0, Long.MAX_VALUE, CommandError.MUST_BE_POSITIVE) : 1;
    SortedSetValue set = call.find(1, SortedSetValue.TYPE);
    if (set == null || count == 0) {
      call.reply().array(0);
    } else if (counted && call.reply().protocol() == 3) {
      popPairs(call, 1, set, fromMax, count);
    } else {
      call.memory().replyBeforeChange();
      ReplyWriter reply = call.reply();
      SortedSetCursor c = select(set, fromMax, count);
      reply.array(2L * c.remaining());
      while (c.next()) {
        SortedSetReply.writeOne(reply, c, true);
      }
      remove(call, 1, set, fromMax, count);
    }
  }

  /**
   * Whether an argument is MAX, not MIN.
   *
   * @throws CommandError {@link CommandError#SYNTAX}
   */
  static boolean isMax(Call call, int arg) {
    boolean max = call.argIs(arg, "MAX");
    if (!max && !call.argIs(arg, "MIN")) {
      throw CommandError.SYNTAX;
    }
    return max;
  }

  /**
   * Pops up to {@code count} elements of the first existing set among the keys {@code [from, to)},
   * and replies with its key and an array of pairs. False, without a reply, if none exists.
   */
  static boolean popFirst(Call call, int from, int to, boolean fromMax, long count) {
    for (int i = from; i < to; i++) {
      SortedSetValue set = call.find(i, SortedSetValue.TYPE);
      if (set != null) {
        call.reply().array(2);
        SortedSetReply.writeKey(call, i);
        popPairs(call, i, set, fromMax, count);
        return true;
      }
    }
    return false;
  }

  /**
   * Pops up to {@code count} elements of the set at argument {@code key}, and replies with an array
   * of pairs.
   */
  private static void popPairs(
      Call call, int key, SortedSetValue set, boolean fromMax, long count) {
    call.memory().replyBeforeChange();
    SortedSetReply.writePairs(call.reply(), select(set, fromMax, count));
    remove(call, key, set, fromMax, count);
  }

  static KeyspaceEvent event(boolean fromMax) {
    return fromMax ? MAX : MIN;
  }

  static SortedSetCursor select(SortedSetValue set, boolean fromMax, long count) {
    SortedSetCursor c = set.ranks(0, set.size(), fromMax);
    c.limit(0, count);
    return c;
  }

  static void remove(Call call, int key, SortedSetValue set, boolean fromMax, long count) {
    int size = set.size();
    int n = (int) Math.min(count, size);
    if (call.block().isServed()) {
      SortedSetPopUndo.addBack(call, key, select(set, fromMax, count));
    }
    set.removeRanks(fromMax ? size - n : 0, fromMax ? size : n);
    call.changed(key, event(fromMax), n);
    if (call.propagation().isPropagated()) {
      call.propagation().effect(fromMax ? "ZPOPMAX" : "ZPOPMIN").add(call.arg(key)).add(n).end();
    }
  }
}
