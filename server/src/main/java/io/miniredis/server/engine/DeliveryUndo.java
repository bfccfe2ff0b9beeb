package io.miniredis.server.engine;

import io.miniredis.server.value.HeapMeter;
import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.bytes.Slice;

/**
 * Returns elements to their key when the blocked client that popped them disconnected before the
 * reply.
 */
@FunctionalInterface
public interface DeliveryUndo {
  DeliveryUndo NOTHING = call -> {};

  /** Runs the undo. The call has the command's arguments, keys and time, but no reply. */
  void run(Call call);

  /**
   * Returns a copy of a popped element, so that it can be put back later. A large element is shared
   * instead: its bytes never change, and its array is not recycled.
   *
   * @param heap the reservation that is charged for the copy
   */
  static Slice keep(Slice element, HeapMeter heap) {
    if (element.length() >= Slice.LARGE) {
      return new Slice().wrap(element.array(), element.offset(), element.length());
    }
    heap.add(HeapSize.ofBytes(element.length()) + 32);
    return Slice.of(element.toBytes());
  }
}
