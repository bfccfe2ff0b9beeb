package io.miniredis.server.value.table;

import io.miniredis.server.value.bytes.Slice;

/**
 * Supplies the arrays of a stored value's large elements, and takes them back. The class {@code
 * ValuePool} has the rule of ownership.
 */
public interface Recycler {
  /** The length of the shortest array that is worth recycling. */
  int MIN_LENGTH = 4096;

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

  /** Whether a collection recycles arrays of this length. Replies may borrow longer ones. */
  static boolean suitsElements(long length) {
    return length >= MIN_LENGTH && length <= Slice.LARGE;
  }

  /**
   * Returns an array of this length, or up to an eighth longer, but beyond {@link Slice#LARGE} only
   * if the length is. It may contain another key's bytes, which must never be shown.
   */
  byte[] take(int length);

  /**
   * Gives up an array that the value no longer refers to, and does not share with a copy. Its bytes
   * stay valid until the command ends.
   */
  void retire(byte[] array);
}
