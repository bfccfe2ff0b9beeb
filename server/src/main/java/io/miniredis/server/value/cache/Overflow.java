package io.miniredis.server.value.cache;

import org.jspecify.annotations.Nullable;

/** Tells a value when and where to move elements out of memory. */
public interface Overflow {
  /** Keeps everything in memory. */
  Overflow NEVER = (movable, uncounted) -> 0;

  /** For a value that is only checked: what exceeds a megabyte is dropped once it was read. */
  Overflow DISCARD = (movable, uncounted) -> movable - (1 << 20);

  /** The {@link #surplus} that asks for every element that can move, at once. */
  long EVERYTHING = Long.MAX_VALUE;

  /**
   * The bytes of heap that the value should free; none unless positive.
   *
   * @param movable the heap that its elements take, as far as they might move
   * @param uncounted the heap of a value that is being loaded, which the keyspace has not counted
   */
  long surplus(long movable, long uncounted);

  /** For the copy of a value that is on disk: it keeps as little in memory as {@link #DISCARD}. */
  static Overflow into(DiskCache cache) {
    return new Overflow() {
      @Override
      public long surplus(long movable, long uncounted) {
        return DISCARD.surplus(movable, uncounted);
      }

      @Override
      public DiskCache cache() {
        return cache;
      }
    };
  }

  /** The place for the elements; null if they are dropped. */
  default @Nullable DiskCache cache() {
    return null;
  }
}
