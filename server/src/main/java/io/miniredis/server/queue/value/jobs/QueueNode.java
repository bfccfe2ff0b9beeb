package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.value.table.RecordTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * A job of a queue, or another timed object. It can be in one circular doubly linked list, from
 * which it is removed in constant time without knowing the list.
 */
public abstract class QueueNode extends RecordTable.Holder {
  static final byte[] NO_RECORD = {};

  /** The head of a list. */
  private static final class End extends QueueNode {
    private End() {
      super(NO_RECORD);
    }
  }

  public static final int END_BYTES = 32;

  public QueueNode before = this;
  public QueueNode after = this;

  /**
   * The tick at which this node's timer is due. For a ready or dead job, it is instead a sequence
   * number that orders the list.
   */
  public long due;

  public QueueNode(byte[] record) {
    super(record);
  }

  /** Creates an empty list. */
  public static QueueNode end() {
    return new End();
  }

  /** Whether the node is in no list; for a list's head, whether the list is empty. */
  public final boolean isAlone() {
    return after == this;
  }

  public final void leave() {
    before.after = after;
    after.before = before;
    before = this;
    after = this;
  }

  /** Inserts a node, which must be in no list, before this one. For a list's head: appends it. */
  public final void precededBy(QueueNode node) {
    node.before = before;
    node.after = this;
    before.after = node;
    before = node;
  }

  /** Sorts the list of this head by {@link #due}; nodes of equal numbers stay in order. */
  final void sort() {
    sort(node -> node.due);
  }

  /**
   * Sorts the list headed by this node by the given key; nodes with equal keys stay in order. Only
   * the nodes that follow one with a greater key are moved, so a nearly sorted list is cheap.
   */
  public final void sort(ToLongFunction<QueueNode> number) {
    List<QueueNode> misplaced = new ArrayList<>();
    long greatest = Long.MIN_VALUE;
    for (QueueNode node = after; node != this; node = node.after) {
      long key = number.applyAsLong(node);
      if (key < greatest) {
        misplaced.add(node);
      } else {
        greatest = key;
      }
    }
    misplaced.forEach(QueueNode::leave);
    misplaced.sort(Comparator.comparingLong(number));
    QueueNode successor = after;
    for (QueueNode node : misplaced) {
      long key = number.applyAsLong(node);
      while (number.applyAsLong(successor) <= key) { // ends at the greatest key, if not before
        successor = successor.after;
      }
      successor.precededBy(node);
    }
  }

  /** Moves all nodes of another list to the end of this one. Both nodes are heads. */
  final void append(QueueNode other) {
    if (!other.isAlone()) {
      before.after = other.after;
      other.after.before = before;
      other.before.after = this;
      before = other.before;
      other.before = other;
      other.after = other;
    }
  }
}
