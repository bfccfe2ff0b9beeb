package io.miniredis.server.value.table;

import static io.miniredis.server.value.bytes.ByteArrayViews.LONG_LE;

/**
 * A {@link PackedArray} of fields with values, or of members, each followed by its expiry in eight
 * bytes. It is sorted by expiry, with those that do not expire last: so the earliest expiry is the
 * first, and expired elements are a prefix.
 */
public final class ExpiringPackedArray extends PackedArray implements ElementExpiries {
  private static final int EXPIRY_BYTES = 1 + Long.BYTES;
  private static final int ROOM = 64;
  private static final byte[] BLANK_EXPIRY = new byte[Long.BYTES];

  private final int width;

  /**
   * Copies an array without expiries.
   *
   * @param width the number of entries of an element: 2 for a field with its value
   */
  public ExpiringPackedArray(PackedArray other, int width) {
    super(other.used() + EXPIRY_BYTES * (other.size() / width) + ROOM);
    this.width = width;
    for (int p = other.first(); p != other.end(); ) {
      for (int i = 0; i < width; i++) {
        append(other.array(), other.dataOffset(p), other.dataLength(p));
        p = other.next(p);
      }
      endElement();
    }
  }

  private ExpiringPackedArray(ExpiringPackedArray other) {
    super(other);
    width = other.width;
  }

  @Override
  public ExpiringPackedArray copy() {
    return new ExpiringPackedArray(this);
  }

  /** Appends the expiry of a new element that does not expire, whose entries were appended. */
  public void endElement() {
    append(BLANK_EXPIRY, 0, Long.BYTES);
    LONG_LE.set(array(), end() - Long.BYTES, NO_EXPIRY);
  }

  @Override
  public long expiry(int position) {
    return expiryBefore(nextElement(position));
  }

  @Override
  public void expire(int position, long at) {
    int end = nextElement(position);
    long before = expiryBefore(end);
    int place = placeOf(at, before != NO_EXPIRY && before < at ? end : first());
    int length = end - position;
    int moved = move(position, end, place);
    LONG_LE.set(array(), moved + length - Long.BYTES, at);
  }

  @Override
  public long nextExpiry() {
    int p = firstToExpire();
    return p == PositionalAccess.NONE ? NEVER : expiry(p);
  }

  @Override
  public int firstToExpire() {
    return size() == 0 || expiry(first()) == NO_EXPIRY ? PositionalAccess.NONE : first();
  }

  @Override
  public int countExpired(long now) {
    int n = 0;
    for (int p = first(); p != end() && isExpired(p, now); p = nextElement(p)) {
      n++;
    }
    return n;
  }

  private int nextElement(int position) {
    int p = position;
    for (int i = 0; i < width; i++) {
      p = next(p);
    }
    return p + EXPIRY_BYTES;
  }

  /** The expiry of the element that ends at a position. */
  private long expiryBefore(int end) {
    return (long) LONG_LE.get(array(), end - Long.BYTES);
  }

  /**
   * The position for an element with this expiry: before the first that is not earlier.
   *
   * @param from a position that is not after the result
   */
  private int placeOf(long at, int from) {
    if (at == NO_EXPIRY) {
      return end();
    }
    int p = from;
    while (p != end()) {
      int next = nextElement(p);
      if (expiryBefore(next) == NO_EXPIRY || expiryBefore(next) >= at) {
        break;
      }
      p = next;
    }
    return p;
  }
}
