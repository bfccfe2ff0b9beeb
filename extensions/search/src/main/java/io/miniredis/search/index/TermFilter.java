package io.miniredis.search.index;

/**
 * A Bloom filter of the terms of a segment, by their {@linkplain TermSketch#hash hashes}. A rare
 * word is in few segments, and a stem or a misspelled word often in none, while Lucene has to read
 * a block of terms to tell. All bits of a term are in one word, so a test reads only that.
 */
final class TermFilter {
  private static final int TERMS_PER_WORD = 8;

  private final long[] words;

  TermFilter(long terms) {
    words = new long[(int) (terms / TERMS_PER_WORD) + 1];
  }

  void add(long hash) {
    words[indexOf(hash)] |= bitsOf(hash);
  }

  boolean mayContain(long hash) {
    return (bitsOf(hash) & ~words[indexOf(hash)]) == 0;
  }

  long bytes() {
    return (long) Long.BYTES * words.length;
  }

  private int indexOf(long hash) {
    return (int) (hash >>> Integer.SIZE) % words.length;
  }

  /** Three bits. A shift uses only the lowest six bits of its distance. */
  private static long bitsOf(long hash) {
    return 1L << hash | 1L << (hash >>> 6) | 1L << (hash >>> 12);
  }
}
