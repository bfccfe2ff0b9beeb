package io.miniredis.server.value.set;

import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.ElementExpiries;
import io.miniredis.server.value.table.ExpiringRecordTable;
import io.miniredis.server.value.table.PackedRecord;
import io.miniredis.server.value.table.RecordTable;
import io.miniredis.server.value.table.TableElements;
import io.miniredis.server.value.table.TableSnapshotIterator;

/** Members in a hash table of records without values. */
final class TableSet extends TableElements implements SetEncoding {

  TableSet(int expected) {
    this(new ExpiringRecordTable(expected));
  }

  private TableSet(ExpiringRecordTable table) {
    super(table);
  }

  @Override
  public TableSet copy() {
    return new TableSet(table.copy());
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
  public void add(Slice member) {
    add(member, Hashing.hash(member));
  }

  private void add(Slice member, long hash) {
    byte[] record =
        PackedRecord.create(
            PackedRecord.NO_EXPIRY, member.array(), member.offset(), member.length(), 0);
    table.add(record, hash);
  }

  @Override
  public long scan(long cursor, long now, SetValue.Visitor visitor) {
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
  public TableSnapshotIterator walk(SetValue.TimedVisitor visitor) {
    Slice member = new Slice();
    return table.walk(element ->
        visitor.visit(
            PackedRecord.key(RecordTable.recordOf(element), member),
            ExpiringRecordTable.expiryOf(element)));
  }
}
