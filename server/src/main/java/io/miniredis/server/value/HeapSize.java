package io.miniredis.server.value;

import io.miniredis.server.value.bytes.HeapLayout;
import io.miniredis.server.value.bytes.Slice;

/** The heap that an array takes with the garbage collector of this JVM; see {@link HeapLayout}. */
public final class HeapSize {
  private static final int HEADER = 16;

  private HeapSize() {}

  /** The bytes that a byte array of this length takes, with its header. */
  public static long ofBytes(long length) {
    return HeapLayout.footprint((HEADER + length + 7) & ~7L);
  }

  /**
   * The bytes that an array of any type takes, for an account that has its header already. A small
   * array counts as its content.
   *
   * @param bytes of all its elements
   */
  public static long ofContent(long bytes) {
    return HeapLayout.footprint(HEADER + bytes) - HEADER;
  }

  /**
   * As {@link #ofContent}, for the array of a string: two bytes a character unless it is Latin-1.
   */
  public static long ofText(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) > 0xff) {
        return ofContent(2L * text.length());
      }
    }
    return ofContent(text.length());
  }

  /**
   * The bytes by which a recycled array may be longer than needed, so that it takes at most an
   * eighth more heap. That is an eighth of the length; less if such an array would need a much
   * larger part of a region; and at least the {@link #freeSurplus}.
   */
  public static int toleratedSurplus(int length) {
    long heap = ofBytes(length);
    int free = freeSurplus(length);
    int surplus = (length / 8) & ~7; // or the alignment alone could exceed the limit
    while (surplus > free && ofBytes((long) length + surplus) > heap + heap / 8) {
      surplus /= 2;
    }
    return Math.max(surplus, free);
  }

  /** The bytes by which an array could be longer without taking more heap. */
  public static int freeSurplus(int length) {
    return (int) ((ofBytes(length) & ~7L) - HEADER - length);
  }

  /** Whether the array of a slice takes hardly more than a copy of the slice would. */
  public static boolean isWorthKeeping(Slice part) {
    return ofBytes(part.array().length) - ofBytes(part.length()) <= 2 * HEADER;
  }
}
