package io.miniredis.server.value.sortedset;

import io.miniredis.server.value.HeapMeter;
import io.miniredis.server.value.ValueLimits;
import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.NumericSort;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.PackedArray;
import io.miniredis.server.value.table.PackedRecord;
import io.miniredis.server.value.table.RecordTable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleBinaryOperator;

/**
 * Collects members and scores in any order, and builds a sorted set by sorting once, which is
 * faster than inserting each in order.
 */
public final class SortedSetBuilder {
  /** For each member: its places in the list of arrivals, and in the arrays of the sort. */
  public static final int WORKING_BYTES = 18;

  private final RecordTable table;
  private final HeapMeter heap;

  /** The records in the order of their arrival, which sorts fastest. */
  private final List<byte[]> arrived = new ArrayList<>();

  /** Creates a builder that counts the memory of each member before it is allocated. */
  public SortedSetBuilder(HeapMeter heap) {
    table = new RecordTable(0);
    this.heap = heap;
  }

  /** Creates a builder with capacity for {@code expected} members, whose memory is reserved. */
  public SortedSetBuilder(int expected) {
    table = new RecordTable(expected);
    heap = HeapMeter.unlimited();
  }

  public int size() {
    return table.size();
  }

  /**
   * Adds a member; for an existing one, combines its score with the new one.
   *
   * @param combine receives the existing and the new score
   */
  public void merge(Slice member, double score, DoubleBinaryOperator combine) {
    long hash = Hashing.hash(member);
    byte[] r = (byte[]) table.find(member.array(), member.offset(), member.length(), hash);
    if (r == null) {
      insert(member, score, hash);
    } else {
      IndexedSortedSet.score(r, combine.applyAsDouble(IndexedSortedSet.score(r), score));
    }
  }

  /** Adds a member unless it exists. Returns whether it is new. */
  public boolean addNew(Slice member, double score) {
    long hash = Hashing.hash(member);
    if (table.locate(member.array(), member.offset(), member.length(), hash)
        != RecordTable.ABSENT) {
      return false;
    }
    insert(member, score, hash);

    return true;
  }

  /** Adds a new member. */
  public void add(Slice member, double score) {
    insert(member, score, Hashing.hash(member));
  }

  private void insert(Slice member, double score, long hash) {
    heap.add(SortedSetValue.memberBytes(member.length()) + WORKING_BYTES);
    byte[] record = IndexedSortedSet.record(member, score);
    table.insert(record, hash);
    arrived.add(record);
  }

  /** Returns the set. The builder must not be used afterwards. */
  public SortedSetValue build(ValueLimits limits) {
    List<byte[]> records = sorted();
    int longest = 0;
    long bytes = 0;
    for (byte[] r : records) {
      longest = Math.max(longest, PackedRecord.keyLength(r));
      bytes += r.length;
    }
    if (SortedSetValue.fitsPacked(records.size(), longest, limits)
        && bytes < PackedArray.MAX_BYTES) {
      PackedSortedSet packed = new PackedSortedSet();
      Slice member = new Slice();
      for (byte[] r : records) {
        packed.append(PackedRecord.key(r, member), IndexedSortedSet.score(r));
      }
      return new SortedSetValue(limits, packed);
    }
    IndexedSortedSet indexed = new IndexedSortedSet(table);
    for (byte[] r : records) {
      indexed.appendToTree(r);
    }
    return new SortedSetValue(limits, indexed);
  }

  /** Returns the collected elements in order, without building a set. */
  public SortedSetCursor elements() {
    return new Elements(sorted());
  }

  private List<byte[]> sorted() {
    return NumericSort.sorted(arrived, IndexedSortedSet::score, SortedSetBuilder::compare);
  }

  private static int compare(byte[] a, byte[] b) {
    double s = IndexedSortedSet.score(a);
    double t = IndexedSortedSet.score(b);
    return s < t ? -1 : s > t ? 1 : SortedSetNode.compareKeys(a, b);
  }

  private static final class Elements extends SortedSetCursor {
    private final List<byte[]> records;
    private int index;

    Elements(List<byte[]> records) {
      super(0, records.size(), false);
      this.records = records;
    }

    @Override
    void seek(int rank) {
      index = rank;
    }

    @Override
    void step() {
      index++;
    }

    @Override
    void read(Slice into) {
      PackedRecord.key(records.get(index), into);
    }

    @Override
    public double score() {
      return IndexedSortedSet.score(records.get(index));
    }
  }
}
