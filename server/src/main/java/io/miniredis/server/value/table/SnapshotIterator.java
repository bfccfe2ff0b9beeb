package io.miniredis.server.value.table;

/**
 * Visits the contents of a value in their state at the beginning, in steps between which the value
 * changes. Steps and changes must not overlap.
 */
public interface SnapshotIterator {
  /**
   * Visits the next groups of elements.
   *
   * @return whether all were visited
   * @throws IllegalStateException if an element could not be visited before it changed
   */
  boolean advance(int groups);

  /** Whether the value was moved to another key since the beginning. */
  boolean hasMoved();

  /** Whether the value has dropped all its elements at once, and left them to this iterator. */
  boolean ownsElements();

  /** Counts the keys that the iterator copies from now on. It stops when the mark ends. */
  void countCopies(CopyOnWriteMark mark);

  /** Ends the iteration. Any thread may call this at any time, if it throws the result away. */
  void end();

  /**
   * Whether most of the value is on disk. Those elements are its <em>tail</em>, which takes long to
   * read, but needs no lock.
   */
  default boolean hasTail() {
    return false;
  }

  /** As {@link #advance}, but produces no output, and returns whether only the tail is left. */
  default boolean advanceToTail(int groups) {
    return true;
  }
}
