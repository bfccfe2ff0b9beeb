package io.miniredis.server.value.hash;

import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.ElementExpiries;
import io.miniredis.server.value.table.ExpiringRecordTable;
import io.miniredis.server.value.table.PackedRecord;
import io.miniredis.server.value.table.RecordTable;
import io.miniredis.server.value.table.Recycler;
import io.miniredis.server.value.table.TableElements;
import io.miniredis.server.value.table.TableSnapshotIterator;

/** Fields and values in a hash table. */
final class TableHash extends TableElements implements HashEncoding {
  Recycler recycler = Recycler.NONE;

  TableHash(int expected) {
    this(new ExpiringRecordTable(expected));
  }

  private TableHash(ExpiringRecordTable table) {
    super(table);
  }

  @Override
  public TableHash copy() {
    return new TableHash(table.copy());
  }

  @Override
  public Slice value(int position, Slice into) {
    return PackedRecord.value(table.recordAt(position), into);
  }

  @Override
  public int put(Slice field, Slice value) {
    long hash = Hashing.hash(field);
    int p = table.find(field, hash);
    if (p == NONE) {
      return table.slotOf(table.add(PackedRecord.of(field, value, recycler), hash));
    }
    replace(p, value);
    return p;
  }

  @Override
  public void add(Slice field, Slice value) {
    table.add(PackedRecord.of(field, value, recycler), Hashing.hash(field));
  }

  @Override
  public void replace(int position, Slice value) {
    long token = table.tokenOfSlot(position);
    table.beforeChange(token);
    byte[] record = table.recordAt(position);
    if (value.length() < Slice.LARGE && value.length() == PackedRecord.valueLength(record)) {
      value.copyTo(record, PackedRecord.valueOffset(record));
      return;
    }
    table.replace(token, PackedRecord.withValue(record, value, recycler));
    recycler.retire(record);
  }

  @Override
  public void removeAt(int position) {
    byte[] record = table.recordAt(position);
    super.removeAt(position);
    recycler.retire(record);
  }

  /** Gives up all records. */
  void retireTo(Recycler to) {
    for (int p = next(NONE); p != NONE; p = next(p)) {
      to.retire(table.recordAt(p));
    }
  }

  @Override
  public ElementExpiries addExpiries() {
    return table;
  }

  @Override
  public long scan(long cursor, long now, HashValue.Visitor visitor) {
    Slice field = new Slice();
    Slice value = new Slice();
    return table.scan(
        cursor,
        element -> {
          if (!ElementExpiries.hasPassed(ExpiringRecordTable.expiryOf(element), now)) {
            byte[] record = RecordTable.recordOf(element);
            visitor.visit(PackedRecord.key(record, field), PackedRecord.value(record, value));
          }
        });
  }

  @Override
  public TableSnapshotIterator walk(HashValue.TimedVisitor visitor) {
    Slice field = new Slice();
    Slice value = new Slice();
    return table.walk(element -> {
      byte[] record = RecordTable.recordOf(element);
      visitor.visit(
          PackedRecord.key(record, field),
          PackedRecord.value(record, value),
          ExpiringRecordTable.expiryOf(element));
    });
  }
}
