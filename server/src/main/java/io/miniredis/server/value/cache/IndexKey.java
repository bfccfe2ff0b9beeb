package io.miniredis.server.value.cache;

/**
 * An entry of a {@link SortedIndex}. Entries are sorted by their components, in this order.
 *
 * @param list separates the orders that share an index
 * @param location of a record in the {@link RecordFiles}
 */
public record IndexKey(long list, long major, long minor, long location) {
  /** Precedes all entries that begin with these components. */
  public static IndexKey before(long list, long major, long minor) {
    return new IndexKey(list, major, minor, Long.MIN_VALUE);
  }

  /** Follows all entries that begin with these components. */
  public static IndexKey after(long list, long major, long minor) {
    return new IndexKey(list, major, minor, Long.MAX_VALUE);
  }

  public static IndexKey startOf(long list) {
    return before(list, Long.MIN_VALUE, Long.MIN_VALUE);
  }

  /** Compares the major and the minor component with a pair. */
  public int compareTo(long otherMajor, long otherMinor) {
    return major == otherMajor ? Long.compare(minor, otherMinor) : Long.compare(major, otherMajor);
  }
}
