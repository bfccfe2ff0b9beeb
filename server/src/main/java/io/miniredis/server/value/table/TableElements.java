package io.miniredis.server.value.table;

import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.Slice;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Fields or members in a hash table of records. Positions are slots of the table. */
public abstract class TableElements implements ElementEncoding {
  private static final int HEAP_BYTES = 16;

  protected final ExpiringRecordTable table;

  protected TableElements(ExpiringRecordTable table) {
    this.table = table;
  }

  @Override
  public final ExpiringRecordTable table() {
    return table;
  }

  @Override
  public final String encoding() {
    return "hashtable";
  }

  @Override
  public final int size() {
    return table.size();
  }

  @Override
  public final long bytes() {
    return HEAP_BYTES + table.bytes();
  }

  @Override
  public final int find(Slice name) {
    return table.find(name, Hashing.hash(name));
  }

  @Override
  public final int next(int position) {
    return table.nextSlot(position);
  }

  @Override
  public final int random(RandomGenerator random) {
    return table.randomSlot(random);
  }

  @Override
  public final Slice name(int position, Slice into) {
    return PackedRecord.key(table.recordAt(position), into);
  }

  @Override
  public void removeAt(int position) {
    table.removeSlot(position);
  }

  @Override
  public final @Nullable ElementExpiries expiries() {
    return table.expiries();
  }
}
