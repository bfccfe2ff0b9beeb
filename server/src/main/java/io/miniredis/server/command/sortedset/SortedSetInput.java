package io.miniredis.server.command.sortedset;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.set.SetValue;
import io.miniredis.server.value.sortedset.SortedSetCursor;
import io.miniredis.server.value.sortedset.SortedSetValue;

/**
 * One input of ZUNION and its relatives: a sorted set, a set whose members all have score 1, or an
 * absent key.
 */
abstract sealed class SortedSetInput {
  /** The factor of the scores. */
  double weight = 1;

  private SortedSetInput() {}

  /**
   * The input at a key.
   *
   * @throws CommandError {@link CommandError#WRONGTYPE}
   */
  static SortedSetInput of(Call call, int arg) {
    if (!call.exists(arg)) {
      return new Absent();
    }
    Value value = call.peek(arg);
    if (value instanceof SortedSetValue set) {
      return new OfSortedSet(set);
    }
    if (value instanceof SetValue set) {
      return new OfSet(set, call.now());
    }
    throw CommandError.WRONGTYPE;
  }

  /** The number of elements, with expired ones that are not removed yet. */
  abstract int size();

  /** The unweighted score of a member, or NaN if it is absent. */
  abstract double find(Slice member);

  /** A number from 0 that identifies a member within this input; negative if it is absent. */
  abstract int positionOf(Slice member);

  /** The {@linkplain #positionOf position} of the current element. */
  abstract int position();

  /** Moves to before the first element. */
  abstract void rewind();

  /** Advances to the next element; false at the end. */
  abstract boolean next();

  /** The member of the current element, as a view. */
  abstract Slice member();

  /** The unweighted score of the current element. */
  abstract double score();

  /** The weighted score of the current element; 0 if that is NaN. */
  final double weighed(Aggregate aggregate) {
    double w = aggregate.weigh(weight, score());
    return Double.isNaN(w) ? 0 : w;
  }

  private static final class Absent extends SortedSetInput {
    private final Slice none = new Slice();

    @Override
    int size() {
      return 0;
    }

    @Override
    double find(Slice member) {
      return Double.NaN;
    }

    @Override
    int positionOf(Slice member) {
      return -1;
    }

    @Override
    int position() {
      return -1;
    }

    @Override
    void rewind() {}

    @Override
    boolean next() {
      return false;
    }

    @Override
    Slice member() {
      return none;
    }

    @Override
    double score() {
      return 0;
    }
  }

  private static final class OfSortedSet extends SortedSetInput {
    private final SortedSetValue set;
    private SortedSetCursor cursor;

    OfSortedSet(SortedSetValue set) {
      this.set = set;
      cursor = set.all();
    }

    @Override
    int size() {
      return set.size();
    }

    @Override
    double find(Slice member) {
      return set.score(member);
    }

    @Override
    int positionOf(Slice member) {
      return set.rank(member);
    }

    @Override
    int position() {
      return set.size() - cursor.remaining() - 1;
    }

    @Override
    void rewind() {
      cursor = set.all();
    }

    @Override
    boolean next() {
      return cursor.next();
    }

    @Override
    Slice member() {
      return cursor.member();
    }

    @Override
    double score() {
      return cursor.score();
    }
  }

  private static final class OfSet extends SortedSetInput {
    private final SetValue set;
    private final long now;
    private final Slice view = new Slice();
    private int position = SetValue.NONE;

    OfSet(SetValue set, long now) {
      this.now = now;
      this.set = set;
    }

    @Override
    int size() {
      return set.size();
    }

    @Override
    double find(Slice member) {
      return set.contains(member, now) ? 1 : Double.NaN;
    }

    @Override
    int positionOf(Slice member) {
      return set.find(member, now);
    }

    @Override
    int position() {
      return position;
    }

    @Override
    void rewind() {
      position = SetValue.NONE;
    }

    @Override
    boolean next() {
      position = set.next(position, now);
      return position != SetValue.NONE;
    }

    @Override
    Slice member() {
      return set.member(position, view);
    }

    @Override
    double score() {
      return 1;
    }
  }
}
