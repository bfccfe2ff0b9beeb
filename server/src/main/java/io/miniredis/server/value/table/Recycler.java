package io.miniredis.server.value.table;

import io.miniredis.server.value.bytes.Slice;

/**
 * Supplies the arrays of a stored value's large elements, and takes them back. The class {@code
 * ValuePool} has the rule of ownership.
 */
public interface Recycler {
  /** The length of the shortest array that is worth recycling. */
  int MIN_LENGTH = 4096;

  /** The most elements, nodes or blocks that a deleted collection examines for their arrays. */
  int MAX_OF_DELETED = 32;

  /** For a value that belongs to no key: it gets new arrays of the exact length. */
  Recycler NONE =
      new Recycler() {
        @Override
        public byte[] take(int length) {
          return new byte[length];
        }

        @Override
        public void retire(byte[] array) {}
      };

  /**
   * Returns an array of at least this length, which takes up to an eighth more heap, and is longer
   * than {@link Slice#LARGE} only if the length is. It may contain another key's bytes, which must
   * never be shown.
   */
  byte[] take(int length);

  /**
   * Gives up an array that the value no longer refers to, and does not share with a copy. Its bytes
   * stay valid until the command ends. Arrays that are too short or too long to recycle are
   * ignored.
   */
  void retire(byte[] array);
}
