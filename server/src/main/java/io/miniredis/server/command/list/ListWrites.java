package io.miniredis.server.command.list;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.list.ListEnd;
import io.miniredis.server.value.list.ListValue;

/** Commands that change elements of a list by their indexes or values. */
final class ListWrites {
  static final CommandSpec INSERT =
      CommandSpec.list("LINSERT", 5, "key <BEFORE | AFTER> pivot element")
          .insertsInto(1)
          .denyOom()
          .docs(
              "2.2.0",
              "O(N) where N is the number of elements up to the pivot",
              "Inserts an element before or after another one of a list.");
  static final CommandSpec REM =
      CommandSpec.list("LREM", 4, "key count element")
          .deletesFrom(1)
          .docs(
              "1.0.0",
              "O(N) where N is the length of the list",
              "Removes equal elements from a list.");
  static final CommandSpec SET =
      CommandSpec.list("LSET", 4, "key index element")
          .updates(1)
          .denyOom()
          .docs(
              "1.0.0",
              "O(N) where N is the distance to the nearer end, in nodes of elements",
              "Replaces the element at an index of a list.");
  static final CommandSpec TRIM =
      CommandSpec.list("LTRIM", 4, "key start stop")
          .deletesFrom(1)
          .docs(
              "1.0.0",
              "O(N) where N is the number of elements removed",
              "Removes the elements outside a range of a list.");

  private static final KeyspaceEvent LINSERT = KeyspaceEvent.list("linsert");
  private static final KeyspaceEvent LREM = KeyspaceEvent.list("lrem");
  private static final CommandError COUNT_BOUNDS =
      CommandError.of(
          "ERR value is out of range, value must between -9223372036854775807 and"
              + " 9223372036854775807");
  private static final KeyspaceEvent LSET = KeyspaceEvent.list("lset");
  private static final KeyspaceEvent LTRIM = KeyspaceEvent.list("ltrim");

  private ListWrites() {}

  /**
   * Inserts an element before or after the first element that equals the pivot, and replies with
   * the length of the list; -1 without such an element, 0 when the key is absent.
   *
   * <p>Checked in this order: BEFORE or AFTER, type of the value.
   */
  static void insert(Call call) {
    ListEnd side = side(call);
    ListValue list = call.find(1, ListValue.TYPE);
    if (list == null) {
      call.reply().integer(0);
      return;
    }
    if (!list.insert(side, call.arg(3), call.arg(4))) {
      call.reply().integer(-1);
      return;
    }
    call.reply().integer(list.size());
    call.changed(1, LINSERT);
  }

  private static ListEnd side(Call call) {
    if (call.argIs(2, "AFTER")) {
      return ListEnd.RIGHT;
    }
    if (call.argIs(2, "BEFORE")) {
      return ListEnd.LEFT;
    }
    throw CommandError.SYNTAX;
  }

  /**
   * Removes elements equal to a given one and replies with how many: the first {@code count}, the
   * last ones if that is negative, all if it is 0.
   *
   * <p>Checked in this order: count, type of the value.
   */
  static void remove(Call call) {
    long count = call.longArg(2);
    if (count == Long.MIN_VALUE) {
      throw COUNT_BOUNDS;
    }
    ListValue list = call.find(1, ListValue.TYPE);
    if (list == null) {
      call.reply().integer(0);
      return;
    }
    ListEnd begin = count < 0 ? ListEnd.RIGHT : ListEnd.LEFT;
    long max = count == 0 ? Long.MAX_VALUE : Math.abs(count);
    long removed = list.remove(begin, call.arg(3), max);
    call.reply().integer(removed);
    if (removed > 0) {
      call.changed(1, LREM, removed);
    }
  }

  /**
   * Replaces the element at an index, from 0 or, if negative, from the end.
   *
   * <p>Checked in this order: that the key exists, type of the value, that the index is a number,
   * that it is in range.
   */
  static void set(Call call) {
    ListValue list = call.find(1, ListValue.TYPE);
    if (list == null) {
      throw CommandError.NO_SUCH_KEY;
    }
    long index = ListRange.index(call.longArg(2), list.size());
    list.announce(call.arg(3).length(), 1); // a full list changes its encoding in any case
    if (index < 0 || index >= list.size()) {
      throw CommandError.INDEX_OUT_OF_RANGE;
    }
    list.set(index, call.arg(3));
    call.reply().simple(SharedReplies.OK);
    call.changed(1, LSET);
  }

  /**
   * Keeps the elements from one index to another, both included, and removes the others; negative
   * indexes count from the end. Always OK.
   *
   * <p>Checked in this order: start, stop, type of the value.
   */
  static void trim(Call call) {
    long start = call.longArg(2);
    long stop = call.longArg(3);
    ListValue list = call.find(1, ListValue.TYPE);
    call.reply().simple(SharedReplies.OK);
    if (list != null) {
      long size = list.size();
      list.trim(Math.max(0, ListRange.index(start, size)), ListRange.index(stop, size));
      call.changed(1, LTRIM, size - list.size());
    }
  }
}
