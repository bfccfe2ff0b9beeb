package io.miniredis.server.value.set;

import io.miniredis.server.value.ExpiringCollection;
import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.ValueLimits;
import io.miniredis.server.value.ValueType;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.ElementExpiries;
import io.miniredis.server.value.table.PackedArray;
import io.miniredis.server.value.table.RecordTable;
import io.miniredis.server.value.table.TableSnapshotIterator;
import org.jspecify.annotations.Nullable;

/**
 * An unordered set of members, each with an optional expiry.
 *
 * <p>A small set is an {@linkplain IntSet intset} if all members are integers, else {@linkplain
 * PackedSet one array} (encoding {@code listpack}, or {@code listpackex} once a member has had an
 * expiry). Beyond the {@linkplain ValueLimits limits} it is a {@linkplain TableSet hash table}. The
 * encoding changes when Redis's does, and back only by {@link #compact}.
 *
 * <pre>{@code
 * for (int p = set.next(SetValue.NONE, now); p != SetValue.NONE; p = set.next(p, now)) {
 * use(set.member(p, member));
 * }
 * }</pre>
 */
public final class SetValue extends ExpiringCollection<SetEncoding> {
  public static final ValueType<SetValue> TYPE =
      new ValueType<>("set", SetValue.class, SetValue::new);

  private static final int HEAP_BYTES = 24;
  private static final int RECORD_HEADER = 2;
  private static final int SLOT_BYTES = 16;
  private static final int INTSET_CEILING = 1 << 30; // upper limit of the setting, as in Redis

  /** Receives a member. The slice is reused; its bytes stay valid until the set changes. */
  @FunctionalInterface
  public interface Visitor {
    void visit(Slice member);
  }

  /** Receives a member as {@link Visitor} does, and its expiry or {@link #NO_EXPIRY}. */
  @FunctionalInterface
  public interface TimedVisitor {
    void visit(Slice member, long expiry);
  }

  private final ValueLimits limits;

  public SetValue(ValueLimits limits) {
    this(limits, new IntSet());
  }

  private SetValue(ValueLimits limits, SetEncoding form) {
    super(form);
    this.limits = limits;
  }

  /** Returns an empty set for the union of others; if that must be a table, with room for it. */
  public static SetValue forUnion(ValueLimits limits, SetValue[] sets, long now) {
    long largest = 0;
    long total = 0;
    for (SetValue set : sets) {
      long size = set.size(now);
      largest = Math.max(largest, size);
      total += size;
    }
    boolean isTable = largest > Math.max(limits.setMaxIntsetEntries, limits.setMaxListpackEntries);
    // The sets may overlap: room for all their members could be many times too much.
    return new SetValue(
        limits, isTable ? new TableSet((int) Math.min(total, largest * 3 / 2)) : new IntSet());
  }

  /** The most heap that a member of this length takes, with its share of a table that grows. */
  public static long memberBytes(int length) {
    return HeapSize.ofBytes(length + (long) RECORD_HEADER) + SLOT_BYTES;
  }

  /** Returns an empty set that becomes a listpack instead of an intset, even with integers only. */
  public static SetValue packed(ValueLimits limits) {
    return new SetValue(limits, new PackedSet());
  }

  /** Makes a set from the bytes of {@link #flatten}. */
  public static SetValue inflate(ValueLimits limits, Slice flat) {
    int width = flat.byteAt(0);
    Slice members = new Slice().wrap(flat.array(), flat.offset() + 1, flat.length() - 1);
    return new SetValue(
        limits, width == 0 ? new PackedSet(new PackedArray(members)) : new IntSet(members, width));
  }

  /** The first byte is the width of an intset's numbers, or 0 for a listpack. */
  @Override
  public boolean flatten(Slice into) {
    int width = 0;
    if (form instanceof IntSet numbers) {
      width = numbers.flatten(into);
    } else if (form instanceof PackedSet set && set.expiries() == null) {
      set.array().flatten(into);
    } else {
      return false;
    }
    byte[] flat = new byte[1 + into.length()];
    flat[0] = (byte) width;
    into.copyTo(flat, 1);
    into.wrap(flat, 0, flat.length);
    return true;
  }

  @Override
  public ValueType<?> type() {
    return TYPE;
  }

  @Override
  public String encoding() {
    return form.encoding();
  }

  @Override
  public long bytes() {
    return HEAP_BYTES + form.bytes();
  }

  @Override
  public @Nullable RecordTable elementTable() {
    return form.table();
  }

  @Override
  public SetValue copy() {
    return new SetValue(limits, form.copy());
  }

  SetEncoding form() {
    return form;
  }

  /** Points {@code into} at an intset's numbers, little-endian, and returns the width of each. */
  public int intsetNumbers(Slice into) {
    return ((IntSet) form).flatten(into);
  }

  /** Whether the encoding is {@code intset}. */
  public boolean isIntset() {
    return form instanceof IntSet;
  }

  /**
   * Announces the members that a command will add, so that the encoding is chosen once: for an
   * empty set by the first member and the count; a larger one becomes a table if the count alone
   * exceeds a limit.
   */
  public void announce(Slice first, int count) {
    boolean few = count <= limits.setMaxListpackEntries;
    if (form.size() == 0) {
      if (first.isLong() && count <= maxIntset()) {
        become(new IntSet());
      } else {
        become(few ? new PackedSet() : new TableSet(count));
      }
    } else if (form instanceof IntSet ? count > maxIntset() : form instanceof PackedSet && !few) {
      enlarge(form.size() + count);
    }
  }

  /** Adds a member, without an expiry if it has expired. Returns whether it is new. */
  public boolean add(Slice member, long now) {
    removeIfExpired(member, now);
    return add(member);
  }

  /** Adds a member, to a set without expired ones. Returns whether it is new. */
  public boolean add(Slice member) {
    if (form instanceof TableSet large) {
      return large.put(member);
    }
    if (form instanceof IntSet numbers) {
      return add(numbers, member);
    }
    if (form.find(member) != NONE) {
      return false;
    }
    addNew(member);
    return true;
  }

  /** Adds a new member. */
  public void addNew(Slice member) {
    if (form instanceof IntSet numbers) {
      add(numbers, member);
      return;
    }
    if (form instanceof PackedSet small
        && (!fitsPacked(small.size() + 1, member.length()) || small.array().isFull())) {
      enlarge(small.size() + 1);
    }
    form.add(member);
  }

  private boolean add(IntSet numbers, Slice member) {
    if (!member.isLong()) {
      leaveIntset(numbers, numbers.size() + 1, member.length());
      form.add(member);
      return true;
    }
    boolean added = numbers.add(member.asLong());
    if (added && numbers.size() > maxIntset()) {
      enlarge(numbers.size());
    }
    return added;
  }

  /** Points {@code into} at the member at a position. */
  public Slice member(int position, Slice into) {
    return form.name(position, into);
  }

  /**
   * Visits the members of one step of a scan. A small set is visited at once.
   *
   * @param cursor 0 to begin, then the result of the last call
   * @return the next cursor; 0 when the scan is complete
   */
  public long scan(long cursor, long now, Visitor visitor) {
    return form.scan(cursor, now, visitor);
  }

  /**
   * Begins a point-in-time iteration over all members, including expired ones, which continues
   * while the set changes. Null if the set is not a hash table.
   */
  public @Nullable TableSnapshotIterator walk(TimedVisitor visitor) {
    return form.walk(visitor);
  }

  /** Converts the set back to an intset if it has few members and all are integers. */
  public void compact() {
    if (form instanceof IntSet || form.expiries() != null || form.size() > maxIntset()) {
      return;
    }
    IntSet numbers = new IntSet();
    Slice member = new Slice();
    for (int p = form.next(NONE); p != NONE; p = form.next(p)) {
      if (!form.name(p, member).isLong()) {
        return;
      }
      numbers.add(member.asLong());
    }
    form = numbers;
  }

  @Override
  protected ElementExpiries addExpiries() {
    if (form instanceof IntSet numbers) {
      leaveIntset(numbers, numbers.size(), 0);
    }
    return form instanceof PackedSet small ? small.addExpiries() : ((TableSet) form).table();
  }

  private int maxIntset() {
    return Math.min(limits.setMaxIntsetEntries, INTSET_CEILING);
  }

  private boolean fitsPacked(int size, int longest) {
    return size <= limits.setMaxListpackEntries && longest <= limits.setMaxListpackValue;
  }

  /** Changes to an encoding for a number of members up to a length. */
  private void leaveIntset(IntSet numbers, int size, int longest) {
    if (fitsPacked(size, Math.max(longest, numbers.longestDigits()))) {
      move(new PackedSet());
    } else {
      enlarge(size);
    }
  }

  private void enlarge(int expected) {
    move(new TableSet(expected));
  }

  private void move(SetEncoding other) {
    Slice member = new Slice();
    for (int p = form.next(NONE); p != NONE; p = form.next(p)) {
      other.add(form.name(p, member));
    }
    become(other);
  }
}
