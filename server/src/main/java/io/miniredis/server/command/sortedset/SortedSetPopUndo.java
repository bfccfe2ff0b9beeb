package io.miniredis.server.command.sortedset;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.DeliveryUndo;
import io.miniredis.server.engine.changelog.Effects;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.HeapMeter;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.sortedset.SortedSetCursor;
import io.miniredis.server.value.sortedset.SortedSetValue;

/** Returns popped elements to their sorted set if the blocked client has disconnected meanwhile. */
final class SortedSetPopUndo {
  private static final KeyspaceEvent ADDED = KeyspaceEvent.sortedSet("zadd");

  private SortedSetPopUndo() {}

  /**
   * Registers the undo of a pop: adds the elements again, except members that were added meanwhile
   * with a newer score.
   */
  static void addBack(Call call, int key, SortedSetCursor elements) {
    int n = elements.remaining();
    HeapMeter heap = call.memory().newMeter();
    heap.add((long) (Integer.BYTES + Double.BYTES) * n);
    Slice[] members = new Slice[n];
    double[] scores = new double[n];
    for (int i = 0; i < n; i++) {
      elements.next();
      members[i] = DeliveryUndo.keep(elements.member(), heap);
      scores[i] = elements.score();
    }
    call.block()
        .ifUndelivered(later -> {
          SortedSetValue set = later.findOrCreate(key, SortedSetValue.TYPE);
          for (int i = 0; i < n; i++) {
            set.put(members[i], scores[i], SortedSetValue.ONLY_NEW);
          }
          later.changed(key, ADDED);
          propagate(later, key, members, scores);
        });
  }

  private static void propagate(Call call, int key, Slice[] members, double[] scores) {
    if (call.propagation().isPropagated()) {
      Effects effect = call.propagation().effect("ZADD").add(call.arg(key)).add("NX");
      for (int i = 0; i < members.length; i++) {
        effect.add(scores[i]).add(members[i]);
      }
      effect.end();
    }
  }
}
