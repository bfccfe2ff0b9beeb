package io.miniredis.server.value.set;

import io.miniredis.server.value.ValueLimits;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.PositionalAccess;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;

/**
 * Iterates over the result of SINTER or SDIFF: the members of a set that are in all of some other
 * sets, or in none. Valid until one of the sets changes.
 *
 * <p>{@link IntSetOperationIterator} and {@link TableSetOperationIterator} are optimized for large
 * sets.
 */
public abstract sealed class SetOperationIterator
    permits SetOperationIterator.Plain,
        SetOperationIterator.Unmarked,
        IntSetOperationIterator,
        TableSetOperationIterator {
  private final SetEncoding first;

  /** Whether a member must be in all other sets, or in none. */
  final boolean wanted;

  /** Shows the current member. */
  final Slice view;

  SetOperationIterator(SetEncoding first, boolean wanted, Slice view) {
    this.first = first;
    this.wanted = wanted;
    this.view = view;
  }

  /**
   * Returns the intersection: looks up the members of the smallest set in the others, the next
   * smallest first.
   *
   * @param sets at least one; the iterator keeps and sorts the array
   * @param view shows the current member
   */
  public static SetOperationIterator intersection(SetValue[] sets, long now, Slice view) {
    Arrays.sort(sets, Comparator.comparingInt(SetValue::size));
    SetValue[] others = new SetValue[sets.length];
    int n = 0;
    for (int i = 1; i < sets.length; i++) {
      if (sets[i] != sets[0]) {
        others[n++] = sets[i];
      }
    }
    return of(sets[0], Arrays.copyOf(others, n), true, now, view);
  }

  /**
   * Returns the members of the first set that are in none of the others, in their order. It looks
   * each member up in the others, or their members in the first, whichever takes fewer steps.
   *
   * @param view shows the current member
   */
  public static SetOperationIterator difference(
      SetValue first, SetValue[] others, long now, Slice view) {
    long members = 0;
    for (SetValue other : others) {
      members += other.size();
    }
    // A lookup ends at the first set that has the member, on average halfway.
    return (long) first.size() * others.length / 2 <= first.size() + members
        ? of(first, others, false, now, view)
        : new Unmarked(first, others, now, view);
  }

  private static SetOperationIterator of(
      SetValue first, SetValue[] others, boolean wanted, long now, Slice view) {
    boolean expired = first.nextExpiry() <= now;
    SetEncoding[] forms = new SetEncoding[others.length];
    for (int i = 0; i < others.length; i++) {
      forms[i] = others[i].form();
      expired |= others[i].nextExpiry() <= now;
    }
    if (!expired && first.form() instanceof IntSet numbers) {
      return new IntSetOperationIterator(numbers, forms, wanted, view);
    }
    if (!expired && first.form() instanceof TableSet large) {
      return new TableSetOperationIterator(large, forms, wanted, view);
    }
    return new Plain(first, others, wanted, now, view);
  }

  /** Returns an empty set with the encoding in which Redis begins to store an intersection. */
  public SetValue emptyResult(ValueLimits limits) {
    return first instanceof IntSet ? new SetValue(limits) : SetValue.packed(limits);
  }

  /** Advances to the next member. Returns false at the end. */
  public abstract boolean next();

  /** The current member. */
  public abstract Slice member();

  /** Marks the positions of the members that another set has, and then skips them. */
  static final class Unmarked extends SetOperationIterator {
    private final SetValue members;
    private final BitSet marked = new BitSet();
    private final long now;
    private int position = PositionalAccess.NONE;

    Unmarked(SetValue first, SetValue[] others, long now, Slice view) {
      super(first.form(), false, view);
      members = first;
      this.now = now;
      for (SetValue other : others) {
        for (int p = other.next(SetValue.NONE, now); p != SetValue.NONE; p = other.next(p, now)) {
          int found = first.find(other.member(p, view), now);
          if (found != SetValue.NONE) {
            marked.set(found);
          }
        }
      }
    }

    @Override
    public boolean next() {
      do {
        position = members.next(position, now);
      } while (position != PositionalAccess.NONE && marked.get(position));
      return position != PositionalAccess.NONE;
    }

    @Override
    public Slice member() {
      return members.member(position, view);
    }
  }

  /** Looks up each member on its own, and skips expired ones. */
  static final class Plain extends SetOperationIterator {
    private final SetValue members;
    private final SetValue[] others;
    private final long now;
    private int position = PositionalAccess.NONE;

    Plain(SetValue first, SetValue[] others, boolean wanted, long now, Slice view) {
      super(first.form(), wanted, view);
      members = first;
      this.others = others;
      this.now = now;
    }

    @Override
    public boolean next() {
      do {
        position = members.next(position, now);
      } while (position != PositionalAccess.NONE && !passes());
      return position != PositionalAccess.NONE;
    }

    @Override
    public Slice member() {
      return members.member(position, view);
    }

    private boolean passes() {
      for (SetValue other : others) {
        if (other.contains(member(), now) != wanted) {
          return false;
        }
      }
      return true;
    }
  }
}
