package io.miniredis.server.command.list;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.changelog.Effects;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.list.ListEnd;
import io.miniredis.server.value.list.ListValue;

/** Returns popped elements to their sorted set if the blocked client has disconnected meanwhile. */
final class ListPopUndo {
  private ListPopUndo() {}

  /**
   * Registers the undo of a pop: pushes the elements back to their end of the list.
   *
   * @param elements in the order in which they were popped
   */
  static void pushBack(Call call, int key, ListEnd end, Slice... elements) {
    call.block()
        .ifUndelivered(later -> {
          ListValue list = later.findOrCreate(key, ListValue.TYPE);
          for (int i = elements.length - 1; i >= 0; i--) {
            list.push(end, elements[i]);
          }
          later.changed(key, ListEnds.pushEvent(end));
          propagate(later, key, end, elements);
        });
  }

  private static void propagate(Call call, int key, ListEnd end, Slice[] elements) {
    if (call.propagation().isPropagated()) {
      Effects effect =
          call.propagation().effect(end == ListEnd.LEFT ? "LPUSH" : "RPUSH").add(call.arg(key));
      for (int i = elements.length - 1; i >= 0; i--) {
        effect.add(elements[i]);
      }
      effect.end();
    }
  }
}
