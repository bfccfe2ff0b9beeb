package io.miniredis.server.value.hash;

import io.miniredis.server.value.ExpiringCollection;
import io.miniredis.server.value.ValueLimits;
import io.miniredis.server.value.ValueType;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.ElementExpiries;
import io.miniredis.server.value.table.PackedArray;
import io.miniredis.server.value.table.RecordTable;
import io.miniredis.server.value.table.Recycler;
import io.miniredis.server.value.table.TableSnapshotIterator;
import org.jspecify.annotations.Nullable;

/**
 * A hash: fields with values, each with an optional expiry.
 *
 * <p>Small hashes are {@linkplain PackedHash one array} (encoding {@code listpack}, or {@code
 * listpackex} once a field has had an expiry). Beyond the {@linkplain ValueLimits limits} they
 * become {@linkplain TableHash hash tables} permanently. A {@linkplain #isCompact compact} hash
 * with long values, such as a session, has that encoding only by name: it stays one array, so that
 * it can be flattened.
 *
 * <pre>{@code
 * for (int p = hash.next(HashValue.NONE, now); p != HashValue.NONE; p = hash.next(p, now)) {
 * use(hash.field(p, field), hash.value(p, value));
 * }
 * }</pre>
 */
public final class HashValue extends ExpiringCollection<HashEncoding> {
  public static final ValueType<HashValue> TYPE =
      new ValueType<>("hash", HashValue.class, HashValue::new);

  private static final int HEAP_BYTES = 32;
  private static final int COMPACT_FIELDS = 32;
  private static final int COMPACT_BYTES = 8192;

  /**
   * Receives a field and its value. The slices are reused; their bytes stay valid until the hash
   * changes.
   */
  @FunctionalInterface
  public interface Visitor {
    void visit(Slice field, Slice value);
  }

  /**
   * Receives a field and its value as {@link Visitor} does, and its expiry or {@link #NO_EXPIRY}.
   */
  @FunctionalInterface
  public interface TimedVisitor {
    void visit(Slice field, Slice value, long expiry);
  }

  private final ValueLimits limits;
  private Recycler recycler = Recycler.NONE;

  public HashValue(ValueLimits limits) {
    this(limits, new PackedHash());
  }

  private HashValue(ValueLimits limits, HashEncoding form) {
    super(form);
    this.limits = limits;
  }

  /** Makes a hash from the bytes of {@link #flatten}. */
  public static HashValue inflate(ValueLimits limits, Slice flat) {
    return new HashValue(limits, new PackedHash(new PackedArray(flat)));
  }

  /** The same for a hash whose encoding was {@code hashtable}. */
  public static HashValue inflateHashtable(ValueLimits limits, Slice flat) {
    return new HashValue(limits, new PackedHashtable(new PackedArray(flat)));
  }

  /** Whether Redis would keep this hash in a listpack. */
  public boolean isListpack() {
    return form instanceof PackedHash && !(form instanceof PackedHashtable);
  }

  /** Whether it is one array of a few fields and kilobytes, without expiries. */
  public boolean isCompact() {
    return form instanceof PackedHash hash
        && hash.expiries() == null
        && hash.size() <= COMPACT_FIELDS
        && hash.array().used() <= COMPACT_BYTES;
  }

  @Override
  public boolean flatten(Slice into) {
    if (form instanceof PackedHash hash && hash.expiries() == null) {
      hash.array().flatten(into);
      return true;
    }
    return false;
  }

  @Override
  public void recycleWith(Recycler recycler) {
    this.recycler = recycler;
    if (form instanceof TableHash table) {
      table.recycler = recycler;
    }
  }

  @Override
  public void retireTo(Recycler to) {
    if (form instanceof TableHash table && table.size() <= Recycler.MAX_OF_DELETED) {
      table.retireTo(to);
    }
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
  public HashValue copy() {
    return new HashValue(limits, form.copy());
  }

  /**
   * Begins a point-in-time iteration over all fields, including expired ones, which continues while
   * the hash changes. Null if the hash is small.
   */
  public @Nullable TableSnapshotIterator walk(TimedVisitor visitor) {
    return form.walk(visitor);
  }

  /** Points {@code into} at the field's value. Returns false if the field does not exist. */
  public boolean get(Slice field, long now, Slice into) {
    int p = find(field, now);
    if (p == NONE) {
      return false;
    }
    form.value(p, into);
    return true;
  }

  /**
   * Announces how many fields a command will set. If they exceed the limit, the hash becomes a
   * table at once.
   */
  public void announce(int fields) {
    if (fields > limits.hashMaxListpackEntries) {
      enlarge(form.size() + fields);
    }
  }

  /**
   * As {@link #announce(int)}. A new compact hash also gets its array in one step.
   *
   * @param bytes of the fields and values, as {@link PackedArray#sizeOf} counts them
   */
  public void announce(int fields, long bytes) {
    announce(fields);
    if (fields <= COMPACT_FIELDS && bytes <= COMPACT_BYTES && form instanceof PackedHash hash) {
      hash.array().ensureCapacity((int) bytes);
    }
  }

  /** Sets a field and removes its expiry. Returns whether the field is new. */
  public boolean set(Slice field, Slice value, long now) {
    return set(field, value, NO_EXPIRY, now);
  }

  /**
   * Sets a field and its expiry. Returns whether the field is new.
   *
   * @param at milliseconds since the epoch, or {@link #NO_EXPIRY}
   */
  public boolean set(Slice field, Slice value, long at, long now) {
    makeFit(field, value);
    if (at != NO_EXPIRY) {
      announceExpiries();
    }
    int size = form.size();
    int p = form.put(field, value); // an expired field keeps its place, as it does in a replay
    long before = expiry(p);
    if (before != NO_EXPIRY || at != NO_EXPIRY) {
      renew(p, at);
    }
    return fitIfGrown(size) || ElementExpiries.hasPassed(before, now);
  }

  /** Adds a new field without an expiry. */
  public void add(Slice field, Slice value) {
    makeFit(field, value);
    int size = form.size();
    form.add(field, value);
    fitIfGrown(size);
  }

  /** Sets a field and keeps its expiry. Returns whether the field is new. */
  public boolean update(Slice field, Slice value, long now) {
    removeIfExpired(field, now);
    makeFit(field, value);
    int size = form.size();
    form.put(field, value);
    return fitIfGrown(size);
  }

  /** Points {@code into} at the field at a position. */
  public Slice field(int position, Slice into) {
    return form.name(position, into);
  }

  /** Points {@code into} at the value at a position. */
  public Slice value(int position, Slice into) {
    return form.value(position, into);
  }

  /**
   * Visits the fields of one step of a scan. A small hash is visited at once.
   *
   * @param cursor 0 to begin, then the result of the last call
   * @return the next cursor; 0 when the scan is complete
   */
  public long scan(long cursor, long now, Visitor visitor) {
    return form.scan(cursor, now, visitor);
  }

  @Override
  protected ElementExpiries addExpiries() {
    if (form instanceof PackedHashtable) {
      enlarge(form.size());
    }
    return form.addExpiries();
  }

  private void makeFit(Slice field, Slice value) {
    if (!(form instanceof PackedHash packed)) {
      return;
    }
    int longest = Math.max(field.length(), value.length());
    boolean isLong = longest > limits.hashMaxListpackValue;
    if (packed.array().isFull() || (isLong && (longest > COMPACT_BYTES || !isCompact()))) {
      enlarge(form.size() + 1);
    } else if (isLong && isListpack()) {
      form = new PackedHashtable(packed.array());
    }
  }

  /** Enlarges the hash if it must, and returns whether it has grown from a size. */
  private boolean fitIfGrown(int before) {
    int size = form.size();
    if ((size > before && size > limits.hashMaxListpackEntries)
        || (form instanceof PackedHashtable && !isCompact())) {
      enlarge(size);
    }
    return size > before;
  }

  private void enlarge(int expected) {
    if (!(form instanceof PackedHash)) {
      return;
    }
    TableHash large = new TableHash(expected);
    large.recycler = recycler;
    Slice field = new Slice();
    Slice value = new Slice();
    for (int p = form.next(NONE); p != NONE; p = form.next(p)) {
      large.add(form.name(p, field), form.value(p, value));
    }
    become(large);
  }
}
