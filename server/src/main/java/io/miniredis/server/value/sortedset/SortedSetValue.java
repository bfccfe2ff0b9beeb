package io.miniredis.server.value.sortedset;

import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.ValueLimits;
import io.miniredis.server.value.ValueType;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.PackedArray;
import io.miniredis.server.value.table.PositionalAccess;
import io.miniredis.server.value.table.RecordTable;
import io.miniredis.server.value.table.TableSnapshotIterator;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A sorted set: members with scores, ordered by score and then by the members' bytes. Ranks are
 * indexes in this order, from 0. Scores are compared as in C: 0 equals -0; NaN is not allowed. A
 * small set is packed; beyond the limits it permanently becomes a hash table with a tree.
 */
public final class SortedSetValue extends Value {
  /** The type {@code zset}. */
  public static final ValueType<SortedSetValue> TYPE =
      new ValueType<>("zset", SortedSetValue.class, SortedSetValue::new);

  /** Condition of {@link #put}: only adds new members (NX). */
  public static final int ONLY_NEW = 1;

  /** Condition of {@link #put}: only changes existing members (XX). */
  public static final int ONLY_KNOWN = 2;

  /** Condition of {@link #put}: only increases scores (GT). */
  public static final int ONLY_GREATER = 4;

  /** Condition of {@link #put}: only decreases scores (LT). */
  public static final int ONLY_LESS = 8;

  /** Result of {@link #put}: nothing changed. */
  public static final int UNCHANGED = 0;

  /** Result of {@link #put}: the member is new. */
  public static final int ADDED = 1;

  /** Result of {@link #put}: the score has changed. */
  public static final int UPDATED = 2;

  /** Receives elements. The member is valid during the call. */
  @FunctionalInterface
  public interface Visitor {
    void visit(Slice member, double score);
  }

  private static final int RECORD_HEADER = 10; // with the score
  private static final int INDEX_BYTES = 26;

  private final ValueLimits limits;
  private SortedSetEncoding form;

  public SortedSetValue(ValueLimits limits) {
    this(limits, new PackedSortedSet());
  }

  SortedSetValue(ValueLimits limits, SortedSetEncoding form) {
    this.limits = limits;
    this.form = form;
  }

  /** Makes a sorted set from the bytes of {@link #flatten}. */
  public static SortedSetValue inflate(ValueLimits limits, Slice flat) {
    return new SortedSetValue(limits, new PackedSortedSet(new PackedArray(flat)));
  }

  @Override
  public boolean flatten(Slice into) {
    if (form instanceof PackedSortedSet set) {
      set.pairs.flatten(into);
      return true;
    }
    return false;
  }

  @Override
  public ValueType<SortedSetValue> type() {
    return TYPE;
  }

  @Override
  public String encoding() {
    return form.encoding();
  }

  @Override
  public long bytes() {
    return 24 + form.bytes();
  }

  @Override
  public @Nullable RecordTable elementTable() {
    return form.table();
  }

  @Override
  public boolean isEmpty() {
    return form.size() == 0;
  }

  @Override
  public SortedSetValue copy() {
    return new SortedSetValue(limits, form.copy());
  }

  /** Returns a new set with the elements of ranks {@code from} to before {@code to}. */
  public SortedSetValue copyRanks(int from, int to) {
    if (form instanceof IndexedSortedSet indexed && !fitsPacked(to - from, 0, limits)) {
      return new SortedSetValue(limits, indexed.copy(from, to));
    }
    SortedSetValue copy = new SortedSetValue(limits);
    for (SortedSetCursor c = ranks(from, to, /* reverse= */ false); c.next(); ) {
      copy.append(c.member(), c.score());
    }
    return copy;
  }

  /** The heap that a member of this length takes, with its share of the table and of the tree. */
  public static long memberBytes(int length) {
    return HeapSize.ofBytes(length + (long) RECORD_HEADER) + INDEX_BYTES;
  }

  /** The heap that a {@linkplain #copyRanks copy of these ranks} takes. */
  public long bytesOfRanks(int from, int to) {
    long sum = 0;
    for (SortedSetCursor c = ranks(from, to, /* reverse= */ false); c.next(); ) {
      sum += memberBytes(c.member().length());
    }
    return Math.min(sum, bytes());
  }

  /** Whether the set has the packed encoding. */
  public boolean isPacked() {
    return form instanceof PackedSortedSet;
  }

  public int size() {
    return form.size();
  }

  /** The member's score, or NaN if it does not exist. */
  public double score(Slice member) {
    return form.score(member);
  }

  /** The member's rank, or -1 if it does not exist. */
  public int rank(Slice member) {
    return form.rank(member);
  }

  /**
   * Announces how many elements a command will put, and the length of the longest member. The set
   * is converted at once if the count exceeds the limit, even if some members exist already; an
   * empty one also if a member is too long, even if it may not be added.
   */
  public void expect(int elements, int longestMember) {
    if (form instanceof PackedSortedSet packed
        && !fitsPacked(elements, packed.size() == 0 ? longestMember : 0, limits)) {
      form = unpack(packed, elements);
    }
  }

  static boolean fitsPacked(int elements, int longestMember, ValueLimits limits) {
    return elements <= limits.zsetMaxListpackEntries
        && longestMember <= limits.zsetMaxListpackValue;
  }

  /**
   * Adds a member or changes its score.
   *
   * @param score not NaN
   * @param conditions the sum of {@link #ONLY_NEW} and the like, or 0
   * @return {@link #ADDED}, {@link #UPDATED} or {@link #UNCHANGED}
   */
  public int put(Slice member, double score, int conditions) {
    if (form instanceof PackedSortedSet packed) {
      int maxEntries = limits.zsetMaxListpackEntries;
      int maxLength = limits.zsetMaxListpackValue;
      int outcome = packed.put(member, score, conditions, maxEntries, maxLength);
      if (outcome != PackedSortedSet.FULL) {
        return outcome;
      }
      form = unpack(packed, 1);
    }
    return ((IndexedSortedSet) form).put(member, score, conditions);
  }

  /** Adds a new member after all others. */
  public void append(Slice member, double score) {
    if (form instanceof PackedSortedSet packed
        && fitsPacked(packed.size() + 1, member.length(), limits)
        && !packed.pairs.isFull()) {
      packed.append(member, score);
    } else {
      put(member, score, 0);
    }
  }

  /** Announces that the members and scores of a listpack of this size will be added. */
  public void expectListpack(int bytes) {
    if (form instanceof PackedSortedSet packed) {
      packed.pairs.expectListpack(bytes + bytes / 4); // a short score takes more room here
    }
  }

  static boolean mayRescore(int conditions, double old, double score) {
    return score != old
        && (conditions & ONLY_NEW) == 0
        && ((conditions & ONLY_GREATER) == 0 || score > old)
        && ((conditions & ONLY_LESS) == 0 || score < old);
  }

  private static IndexedSortedSet unpack(PackedSortedSet packed, int more) {
    IndexedSortedSet indexed = new IndexedSortedSet(packed.size() + more);
    SortedSetCursor c = packed.range(0, packed.size(), false);
    while (c.next()) {
      indexed.append(IndexedSortedSet.record(c.member(), c.score()));
    }
    return indexed;
  }

  /** Removes a member. Returns false if it does not exist. */
  public boolean remove(Slice member) {
    return form.remove(member);
  }

  /** Removes the elements of ranks {@code from} (inclusive) to {@code to} (exclusive). */
  public void removeRanks(int from, int to) {
    if (from < to) {
      form.removeRange(from, to);
    }
  }

  /** Removes the elements in a range of scores. Returns their number. */
  public int removeScores(ScoreRange range) {
    int first = rankOfFirst(range);
    int count = count(range, first);
    removeRanks(first, first + count);
    return count;
  }

  /** The number of elements in a range of scores. */
  public int countScores(ScoreRange range) {
    return count(range, rankOfFirst(range));
  }

  /** The rank of the first element in a range of scores, or of the first after an empty one. */
  public int rankOfFirst(ScoreRange range) {
    return form.below(range.min(), range.minExclusive());
  }

  private int count(ScoreRange range, int first) {
    return Math.max(0, form.below(range.max(), !range.maxExclusive()) - first);
  }

  /**
   * The elements of ranks {@code from} (inclusive) to {@code to} (exclusive), which may exceed the
   * size.
   */
  public SortedSetCursor ranks(int from, int to, boolean reverse) {
    return form.range(from, to, reverse);
  }

  /** All elements in order. */
  public SortedSetCursor all() {
    return form.range(0, form.size(), false);
  }

  /** The elements in a range of scores; in reverse, the highest score comes first. */
  public SortedSetCursor scores(ScoreRange range, boolean reverse) {
    int first = rankOfFirst(range);
    return form.range(first, first + count(range, first), reverse);
  }

  /** Whether all scores are equal. Only then are the members in order. */
  public boolean hasOneScore() {
    SortedSetCursor first = all();
    return !first.next() || form.below(first.score(), true) == size();
  }

  /**
   * The elements in a range of members. If the scores differ, a small set gives the elements that
   * Redis gives; those of a large set depend on its history, as they do in Redis.
   *
   * @param offset the elements to skip; with a negative one, nothing remains
   */
  public SortedSetCursor members(LexBound min, LexBound max, boolean reverse, long offset) {
    if (isPacked() && !hasOneScore()) {
      return unorderedMembers(min, max, reverse, offset);
    }
    int first = form.lexFirst(min);
    SortedSetCursor range = form.range(first, form.lexEnd(first, max), reverse);
    range.limit(offset, -1);
    return range;
  }

  /** Walks to the first member in the range, skips the offset, and ends at a member past it. */
  private SortedSetCursor unorderedMembers(
      LexBound min, LexBound max, boolean reverse, long offset) {
    Predicate<Slice> hasBegun = reverse ? max::admitsAsMax : min::admitsAsMin;
    Predicate<Slice> continues = reverse ? min::admitsAsMin : max::admitsAsMax;
    int size = size();
    if (offset < 0 || !min.admitsAsMin(memberAt(size - 1)) || !max.admitsAsMax(memberAt(0))) {
      return form.range(0, 0, reverse);
    }
    int first = countWhile(hasBegun.negate(), reverse, 0);
    if (!continues.test(memberAt(reverse ? size - 1 - first : first))) {
      return form.range(0, 0, reverse);
    }
    long skipped = first + Math.min(offset, size);
    SortedSetCursor range = form.range(0, size, reverse);
    range.limit(skipped, countWhile(continues, reverse, skipped));
    return range;
  }

  private Slice memberAt(int rank) {
    SortedSetCursor element = form.range(rank, rank + 1, false);
    element.next();
    return element.member();
  }

  private int countWhile(Predicate<Slice> test, boolean reverse, long skipped) {
    SortedSetCursor elements = form.range(0, size(), reverse);
    elements.limit(skipped, -1);
    int count = 0;
    while (elements.next() && test.test(elements.member())) {
      count++;
    }
    return count;
  }

  /** Returns {@code count} different random ranks in random order, or all if there are fewer. */
  public int[] sample(int count, RandomGenerator random) {
    int size = size();
    return PositionalAccess.sample(new Ranks(size), size, Math.min(count, size), random);
  }

  /** Ranks as positions. */
  private record Ranks(int size) implements PositionalAccess {
    @Override
    public int next(int position) {
      return position + 1 < size ? position + 1 : NONE;
    }

    @Override
    public int random(RandomGenerator random) {
      return random.nextInt(size);
    }
  }

  /**
   * Begins a point-in-time iteration over all elements in any order, which continues while the set
   * changes. Null if the set is small.
   */
  public @Nullable TableSnapshotIterator walk(Visitor visitor) {
    return form.walk(visitor);
  }

  /**
   * Visits the elements of one step of a scan. A packed set is visited at once, in order.
   *
   * @param cursor 0 to begin, then the result of the last call
   * @return the next cursor; 0 when the scan is complete
   */
  public long scan(long cursor, Visitor visitor) {
    return form.scan(cursor, visitor);
  }

  /** The current encoding, for tests. */
  SortedSetEncoding form() {
    return form;
  }
}
