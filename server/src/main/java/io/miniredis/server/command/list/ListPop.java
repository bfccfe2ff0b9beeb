package io.miniredis.server.command.list;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.DeliveryUndo;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.HeapMeter;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.list.ListCursor;
import io.miniredis.server.value.list.ListEnd;
import io.miniredis.server.value.list.ListValue;

/**
 * LPOP and RPOP: remove an element from an end of a list and reply with it, or with an array of
 * several if a count is given; nil when the key is absent.
 *
 * <p>Checked in this order: the number of arguments, the count, the type.
 */
final class ListPop {
  private ListPop() {}

  static final CommandSpec LPOP =
      CommandSpec.list("LPOP", -2, "key [count]")
          .takesFrom(1)
          .fast()
          .docs(
              "1.0.0",
              "O(N) where N is the number of elements returned",
              "Removes and returns the first elements of a list.");

  static void lpop(Call call) {
    popFrom(call, ListEnd.LEFT);
  }

  static final CommandSpec RPOP =
      CommandSpec.list("RPOP", -2, "key [count]")
          .takesFrom(1)
          .fast()
          .docs(
              "1.0.0",
              "O(N) where N is the number of elements returned",
              "Removes and returns the last elements of a list.");

  static void rpop(Call call) {
    popFrom(call, ListEnd.RIGHT);
  }

  private static void popFrom(Call call, ListEnd end) {
    if (call.argc() > 3) {
      throw CommandError.arity(call.spec());
    }
    if (call.argc() == 2) {
      popOne(call, end);
      return;
    }
    long count = call.longArg(2, 0, Long.MAX_VALUE, CommandError.MUST_BE_POSITIVE);
    ListValue list = call.find(1, ListValue.TYPE);
    if (list == null) {
      call.reply().nilArray();
    } else if (count == 0) {
      call.reply().array(0);
    } else {
      popMany(call, 1, list, end, count);
    }
  }

  private static void popOne(Call call, ListEnd end) {
    ListValue list = call.find(1, ListValue.TYPE);
    if (list == null) {
      call.reply().nil();
      return;
    }
    call.reply(list.peek(end, call.scratch()));
    list.pop(end);
    call.changed(1, ListEnds.popEvent(end));
  }

  /**
   * Pops up to {@code count} elements of the first existing list among the keys {@code [from, to)},
   * and replies with its key and an array of them. False, without a reply, if none exists.
   */
  static boolean popFirst(Call call, int from, int to, ListEnd end, long count) {
    for (int i = from; i < to; i++) {
      ListValue list = call.find(i, ListValue.TYPE);
      if (list != null) {
        Slice key = call.arg(i);
        call.reply().array(2);
        call.reply(key);
        popMany(call, i, list, end, count);
        return true;
      }
    }
    return false;
  }

  /**
   * Pops up to {@code count} elements of the list at argument {@code key}, and replies with an
   * array of them.
   */
  static void popMany(Call call, int key, ListValue list, ListEnd end, long count) {
    long n = Math.min(count, list.size());
    call.memory().replyBeforeChange();
    ListRange.reply(call, cursorFrom(list, end), n);
    if (call.block().isServed()) {
      ListPopUndo.pushBack(call, key, end, keep(call, cursorFrom(list, end), (int) n));
    }
    list.drop(end, n);
    call.changed(key, ListEnds.popEvent(end), n);
    ListEnds.propagatePop(call, key, end, n);
  }

  private static Slice[] keep(Call call, ListCursor cursor, int n) {
    HeapMeter heap = call.memory().newMeter();
    heap.add((long) Integer.BYTES * n);
    Slice[] kept = new Slice[n];
    Slice element = new Slice();
    for (int i = 0; i < n; i++) {
      cursor.next(element);
      kept[i] = DeliveryUndo.keep(element, heap);
    }
    return kept;
  }

  private static ListCursor cursorFrom(ListValue list, ListEnd end) {
    return list.cursor(end == ListEnd.LEFT ? 0 : list.size() - 1, end.opposite());
  }
}
