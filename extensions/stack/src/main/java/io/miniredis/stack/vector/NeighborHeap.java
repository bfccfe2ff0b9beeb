package io.miniredis.stack.vector;

import java.util.Arrays;
import java.util.List;

/** A binary heap of ids with the greatest distance on top, and among equals the greatest id. */
final class NeighborHeap {
  private double[] distances;
  private int[] ids;
  private int size;

  NeighborHeap(int expectedSize) {
    ids = new int[Math.clamp(expectedSize, 1, 512)];
    distances = new double[ids.length];
  }

  int size() {
    return size;
  }

  int topId() {
    return ids[0];
  }

  double topDistance() {
    return distances[0];
  }

  /** Whether an entry would be among the {@code limit} least. */
  boolean admits(int id, double distance, int limit) {
    return size < limit || isGreater(0, id, distance);
  }

  /** Adds an entry that the heap {@link #admits}, in place of the top if the limit is reached. */
  void admit(int id, double distance, int limit) {
    if (size < limit) {
      push(id, distance);
    } else {
      replaceTop(id, distance);
    }
  }

  void push(int id, double distance) {
    if (size == ids.length) {
      ids = Arrays.copyOf(ids, 2 * size);
      distances = Arrays.copyOf(distances, 2 * size);
    }
    int at = size++;
    while (at > 0 && !isGreater((at - 1) >> 1, id, distance)) {
      int parent = (at - 1) >> 1;
      set(at, ids[parent], distances[parent]);
      at = parent;
    }
    set(at, id, distance);
  }

  int pop() {
    int top = ids[0];
    size--;
    replaceTop(ids[size], distances[size]);
    return top;
  }

  /**
   * Empties the heap and returns its {@code limit} least entries in order. An id that was added as
   * its complement, to reverse the order of ties, is restored.
   */
  List<Neighbor> drain(int limit) {
    while (size > limit) {
      pop();
    }
    Neighbor[] sorted = new Neighbor[size];
    while (size > 0) {
      double distance = distances[0];
      int id = pop();
      sorted[size] = new Neighbor(id < 0 ? ~id : id, distance);
    }
    return Arrays.asList(sorted);
  }

  private void replaceTop(int id, double distance) {
    int at = 0;
    for (int child = 1; child < size; child = 2 * at + 1) {
      if (child + 1 < size && isGreater(child + 1, ids[child], distances[child])) {
        child++;
      }
      if (!isGreater(child, id, distance)) {
        break;
      }
      set(at, ids[child], distances[child]);
      at = child;
    }
    set(at, id, distance);
  }

  private boolean isGreater(int at, int id, double distance) {
    return distances[at] > distance || (distances[at] == distance && ids[at] > id);
  }

  private void set(int at, int id, double distance) {
    ids[at] = id;
    distances[at] = distance;
  }
}
