package io.miniredis.stack.probabilistic.value;

import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/** An approximate set without false negatives. It grows by sub-filters, each with a table. */
public abstract class MembershipFilter extends ProbabilisticValue {
  /** The result of adding an item. Only {@link #ADDED} has changed the filter. */
  public enum Insertion {
    ADDED,
    PRESENT,
    /** The filter needs another sub-filter, and must not expand. */
    FULL,
    /** The filter needs another sub-filter, which is too large. */
    NO_MEMORY
  }

  final List<byte[]> tables = new ArrayList<>(1);
  private long tableBytes;
  private long heapBytes;

  public abstract boolean mightContain(Slice item);

  /**
   * Adds an item.
   *
   * @param mayAllocate decides on the bytes of a new sub-filter
   */
  public abstract Insertion add(Slice item, LongPredicate mayAllocate);

  /** The first chunk of SCANDUMP: all but the tables. */
  public abstract byte[] header();

  public final int subFilters() {
    return tables.size();
  }

  /** The size of all tables together. */
  public final long tableBytes() {
    return tableBytes;
  }

  /**
   * Returns a writable view from an offset in the concatenated tables to the end of that table. It
   * is empty if no table has the offset.
   */
  public final Slice tableFrom(long offset) {
    long rest = offset;
    for (byte[] table : tables) {
      if (rest >= 0 && rest < table.length) {
        return new Slice().wrap(table, (int) rest, table.length - (int) rest);
      }
      rest -= table.length;
    }
    return new Slice();
  }

  final void addTable(byte[] table) {
    tables.add(table);
    tableBytes += table.length;
    heapBytes += HeapSize.ofContent(table.length);
  }

  final void removeLastTable() {
    int length = tables.removeLast().length;
    tableBytes -= length;
    heapBytes -= HeapSize.ofContent(length);
  }

  @Override
  final void cloneTables() {
    tables.replaceAll(byte[]::clone);
  }

  @Override
  public final long bytes() {
    return OVERHEAD * (2L + tables.size()) + heapBytes;
  }
}
