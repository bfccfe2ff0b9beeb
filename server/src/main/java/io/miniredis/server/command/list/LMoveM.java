package io.miniredis.server.command.list;

import io.miniredis.server.command.shared.MultiPopArguments;
import io.miniredis.server.command.shared.TimeoutArgument;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.blocking.TimeoutReply;
import io.miniredis.server.engine.changelog.Effects;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeySpec;
import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.list.ListCursor;
import io.miniredis.server.value.list.ListEnd;
import io.miniredis.server.value.list.ListValue;

/**
 * LMOVEM and BLMOVEM: move elements from one list to another, and reply with them in the order in
 * which they are in the destination. One by one (OBO), elements that move between equal ends are
 * reversed; in bulk they keep their order. With EXACTLY either that many elements move, or none. If
 * none can move, LMOVEM replies with nil, and BLMOVEM waits.
 *
 * <p>Checked in this order, before anything changes: both ends, the timeout, the options, type of
 * the source, its length, type of the destination. Source and destination may be one list.
 */
final class LMoveM {
  private LMoveM() {}

  static final CommandSpec LMOVEM =
      CommandSpec.list(
              "LMOVEM",
              -5,
              "source destination <LEFT | RIGHT> <LEFT | RIGHT>"
                  + " [<COUNT count | EXACTLY exactly> <OBO | BULK>]")
          .keys(
              KeySpec.readWrite(1, KeySpec.Use.ACCESS, KeySpec.Use.DELETE),
              KeySpec.readWrite(2, KeySpec.Use.INSERT))
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM)
          .docs(
              "8.10.0",
              "O(N) where N is the number of elements moved",
              "Moves several elements from one list to another and returns them.");

  static void lmovem(Call call) {
    move(call, /* blocks= */ false);
  }

  static final CommandSpec BLMOVEM =
      CommandSpec.list(
              "BLMOVEM",
              -6,
              "source destination <LEFT | RIGHT> <LEFT | RIGHT> timeout"
                  + " [<COUNT count | EXACTLY exactly> <OBO | BULK>]")
          .keys(
              KeySpec.readWrite(1, KeySpec.Use.ACCESS, KeySpec.Use.DELETE),
              KeySpec.readWrite(2, KeySpec.Use.INSERT))
          .flags(CommandFlag.BLOCKING, CommandFlag.DENYOOM, CommandFlag.WRITE)
          .docs(
              "8.10.0",
              "O(N) where N is the number of elements moved",
              "Moves several elements from one list to another and returns them; blocks until there"
                  + " are enough.");

  static void blmovem(Call call) {
    move(call, /* blocks= */ true);
  }

  private static void move(Call call, boolean blocks) {
    ListEnd from = ListEnds.parse(call, 3);
    ListEnd to = ListEnds.parse(call, 4);
    long timeout = blocks ? TimeoutArgument.secondsArg(call, 5) : 0;
    int options = blocks ? 6 : 5;
    boolean counted = call.argc() > options;
    if (counted && call.argc() != options + 3) {
      throw CommandError.SYNTAX;
    }
    boolean exactly = counted && isFirst(call, options, "EXACTLY", "COUNT");
    long count = counted ? MultiPopArguments.countArg(call, options + 1) : 1;
    boolean oneByOne = counted && isFirst(call, options + 2, "OBO", "BULK");

    ListValue source = call.find(1, ListValue.TYPE);
    if (source != null && (!exactly || source.size() >= count)) {
      move(call, source, from, to, Math.min(count, source.size()), oneByOne);
    } else if (blocks) {
      call.block().onKeys(1, 1, ListValue.TYPE).until(timeout, TimeoutReply.NIL_ARRAY);
    } else {
      call.reply().nilArray();
    }
  }

  /** Whether an argument is the first of two words; an error if it is neither. */
  private static boolean isFirst(Call call, int arg, String first, String second) {
    boolean found = call.argIs(arg, first);
    if (!found && !call.argIs(arg, second)) {
      throw CommandError.SYNTAX;
    }
    return found;
  }

  private static void move(
      Call call, ListValue source, ListEnd from, ListEnd to, long count, boolean oneByOne) {
    ListValue target = call.findOrCreate(2, ListValue.TYPE);
    reserve(call, source, from, count);
    ListValue moved = new ListValue(call.limits()); // in the destination's order
    for (long i = 0; i < count; i++) {
      source.move(from, moved, oneByOne ? to : from.opposite(), call.scratch());
    }
    ListRange.reply(call, moved.cursor(0, ListEnd.RIGHT), count);
    if (source == target && source.isEmpty()) {
      // In a replay, a pop of all elements would delete the key with its expiry and protection.
      push(call, moved, target, to);
      ListEnds.propagatePop(call, 1, to.opposite(), count);
    } else {
      ListEnds.propagatePop(call, 1, from, count);
      push(call, moved, target, to);
    }
    call.changed(2, ListEnds.pushEvent(to));
    call.changed(1, ListEnds.popEvent(from));
  }

  /**
   * Reserves the copies of the elements: in a list between both lists, in the reply, in the log.
   */
  private static void reserve(Call call, ListValue source, ListEnd from, long count) {
    ListCursor cursor =
        source.cursor(from == ListEnd.LEFT ? 0 : source.size() - 1, from.opposite());
    Slice element = call.scratch();
    long bytes = 0;
    for (long i = 0; i < count && cursor.next(element); i++) {
      bytes += HeapSize.ofBytes(element.length());
    }
    call.memory().reserve(0, 2 * bytes, bytes);
  }

  /** Pushes all elements of a list, so that they keep their order. */
  private static void push(Call call, ListValue moved, ListValue target, ListEnd to) {
    boolean right = to == ListEnd.RIGHT;
    Effects effect =
        call.propagation().isPropagated()
            ? call.propagation().effect(right ? "RPUSH" : "LPUSH").add(call.arg(2))
            : null;
    ListCursor cursor = moved.cursor(right ? 0 : moved.size() - 1, to);
    Slice element = call.scratch();
    while (cursor.next(element)) {
      target.push(to, element);
      if (effect != null) {
        effect.add(element);
      }
    }
    if (effect != null) {
      effect.end();
    }
  }
}
