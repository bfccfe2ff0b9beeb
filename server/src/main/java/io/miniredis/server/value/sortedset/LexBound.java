package io.miniredis.server.value.sortedset;

import io.miniredis.server.value.bytes.Slice;

/**
 * A bound of a lexicographical range (ZRANGE BYLEX).
 *
 * @param kind before all members, after all members, or at {@code member}
 * @param member the member; ignored for the other kinds
 * @param exclusive whether the range excludes {@code member}
 */
public record LexBound(Kind kind, Slice member, boolean exclusive) {
  /** The position of the bound. */
  public enum Kind {
    FIRST,
    MEMBER,
    LAST
  }

  /** Before all members: {@code -}. */
  public static final LexBound FIRST = new LexBound(Kind.FIRST, new Slice(), false);

  /** After all members: {@code +}. */
  public static final LexBound LAST = new LexBound(Kind.LAST, new Slice(), false);

  /** Whether a range that begins at this bound can have a member. */
  boolean admitsAsMin(Slice other) {
    return kind == Kind.MEMBER ? admits(other.compare(member)) : kind == Kind.FIRST;
  }

  /** Whether a range that ends at this bound can have a member. */
  boolean admitsAsMax(Slice other) {
    return kind == Kind.MEMBER ? admits(member.compare(other)) : kind == Kind.LAST;
  }

  private boolean admits(int comparison) {
    return comparison > 0 || (comparison == 0 && !exclusive);
  }
}
