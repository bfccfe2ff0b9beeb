package io.miniredis.server.value.set;

import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.ElementExpiries;
import io.miniredis.server.value.table.ExpiringRecordTable;
import io.miniredis.server.value.table.PackedRecord;
import io.miniredis.server.value.table.RecordTable;
import io.miniredis.server.value.table.TableSnapshotIterator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Members in a hash table of records without values. Positions are slots of the table. */
final class TableSet extends SetEncoding {
  private static final int HEAP_BYTES = 16;

  private final ExpiringRecordTable table;

  TableSet(int expected) {
    this(new ExpiringRecordTable(expected));
  }

  private TableSet(ExpiringRecordTable table) {
    this.table = table;
  }

  @Override
  ExpiringRecordTable table() {
    return table;
  }

  @Override
  String encoding() {
    return "hashtable";
  }

  @Override
  public int size() {
    return table.size();
  }

  @Override
  long bytes() {
    return HEAP_BYTES + table.bytes();
  }

  @Override
  TableSet copy() {
    return new TableSet(table.copy());
  }

  @Override
  public int find(Slice member) {
    return table.find(member, Hashing.hash(member));
  }

  @Override
  public int next(int position) {
    return table.nextSlot(position);
  }

  @Override
  public int random(RandomGenerator random) {
    return table.randomSlot(random);
  }

  @Override
  public Slice name(int position, Slice into) {
    return PackedRecord.key(record(position), into);
  }

  byte[] record(int position) {
    return table.recordAt(position);
  }

  /** Whether the set contains the key of another table's record. */
  boolean has(byte[] record, long hash) {
    return table.find(record, PackedRecord.keyOffset(record), PackedRecord.keyLength(record), hash)
        != null;
  }

  /** The hash of a record's key. */
  static long hash(byte[] record) {
    return Hashing.hash(record, PackedRecord.keyOffset(record), PackedRecord.keyLength(record));
  }

  /** Adds a member. Returns whether it is new. */
  boolean put(Slice member) {
    long hash = Hashing.hash(member);
    if (table.find(member, hash) != NONE) {
      return false;
    }
    add(member, hash);
    return true;
  }

  @Override
  void add(Slice member) {
    add(member, Hashing.hash(member));
  }

  private void add(Slice member, long hash) {
    byte[] record =
        PackedRecord.create(
            PackedRecord.NO_EXPIRY, member.array(), member.offset(), member.length(), 0);
    table.add(record, hash);
  }

  @Override
  public void removeAt(int position) {
    table.removeSlot(position);
  }

  @Override
  public @Nullable ElementExpiries expiries() {
    return table.expiries();
  }

  @Override
  long scan(long cursor, long now, SetValue.Visitor visitor) {
    Slice member = new Slice();
    return table.scan(
        cursor,
        element -> {
          if (!ElementExpiries.hasPassed(ExpiringRecordTable.expiryOf(element), now)) {
            visitor.visit(PackedRecord.key(RecordTable.recordOf(element), member));
          }
        });
  }

  @Override
  TableSnapshotIterator walk(SetValue.TimedVisitor visitor) {
    Slice member = new Slice();
    return table.walk(
        element ->
            visitor.visit(
                PackedRecord.key(RecordTable.recordOf(element), member),
                ExpiringRecordTable.expiryOf(element)));
  }
}
