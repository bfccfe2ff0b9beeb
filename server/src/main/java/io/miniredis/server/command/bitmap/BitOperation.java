package io.miniredis.server.command.bitmap;

import io.miniredis.server.value.bytes.Bits;
import io.miniredis.server.value.bytes.Slice;

/** The operations of BITOP. Sources shorter than the longest one end in zeros. */
enum BitOperation {
  AND,
  OR,
  XOR,
  NOT,
  DIFF,
  DIFF1,
  ANDOR,
  ONE;

  static final BitOperation[] VALUES = values();

  /**
   * Whether the operation combines the first source with the others (DIFF and its relatives), so
   * that it needs two sources.
   */
  boolean needsOthers() {
    return this == DIFF || this == DIFF1 || this == ANDOR;
  }

  /**
   * Combines the sources.
   *
   * @param sources at least one; NOT takes the first alone
   * @param length of the longest
   */
  byte[] apply(Slice[] sources, int length) {
    Slice first = sources[0];
    byte[] result = needsOthers() || this == ONE ? new byte[length] : padded(first, length);
    switch (this) {
      case DIFF, DIFF1, ANDOR -> {
        for (int i = 1; i < sources.length; i++) {
          Bits.or(result, sources[i]);
        }
        against(first, result);
      }
      case ONE -> {
        byte[] many = new byte[length];
        for (Slice source : sources) {
          Bits.tally(result, many, source);
        }
        Bits.andNot(result, Slice.of(many));
      }
      default -> {
        for (int i = 1; i < sources.length; i++) {
          combine(result, sources[i]);
        }
        if (this == NOT) {
          Bits.not(result);
        }
      }
    }
    return result;
  }

  /** Copies a source. A copy of its own length is not zeroed first. */
  private static byte[] padded(Slice source, int length) {
    if (source.length() == length) {
      return source.toBytes();
    }
    byte[] copy = new byte[length];
    source.copyTo(copy, 0);
    return copy;
  }

  private void combine(byte[] result, Slice source) {
    switch (this) {
      case AND -> Bits.and(result, source);
      case OR -> Bits.or(result, source);
      case XOR -> Bits.xor(result, source);
      default -> throw new IllegalStateException(this + " takes one source");
    }
  }

  private void against(Slice first, byte[] others) {
    switch (this) {
      case ANDOR -> Bits.and(others, first);
      case DIFF1 -> Bits.andNot(others, first);
      case DIFF -> {
        Bits.not(others);
        Bits.and(others, first);
      }
      default -> throw new IllegalStateException(this + " treats all sources alike");
    }
  }
}
