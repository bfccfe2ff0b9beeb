package io.miniredis.stack.probabilistic.value;

import io.miniredis.server.value.ValueType;
import io.miniredis.server.value.bytes.MurmurHash;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.module.ModuleInput;
import io.miniredis.server.value.module.ModuleOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A cuckoo filter (Fan et al., 2014) with fingerprints of one byte. An item has two buckets in each
 * table, and either follows from the other and the fingerprint.
 */
public final class CuckooFilter extends MembershipFilter {
  public static final ValueType<CuckooFilter> TYPE = typeOf("MBbloomCF", CuckooFilter.class);
  public static final int HEADER_BYTES = 38;

  private static final int VERSION = 4;
  private static final byte FREE = 0;
  private static final int FINGERPRINTS = 255;
  private static final long FINGERPRINT_MULTIPLIER = 0x5bd1e995;
  private static final int ITEMS_PER_DELETION = 10; // more deletions start a compaction

  private final CuckooParameters parameters;
  private final int bucketSize;
  private long items;
  private long deletions;

  private CuckooFilter(CuckooParameters parameters, long items, long deletions) {
    this.parameters = parameters;
    this.bucketSize = parameters.bucketSize();
    this.items = items;
    this.deletions = deletions;
  }

  /** Returns an empty filter, or null if it is too large. */
  public static @Nullable CuckooFilter create(
      CuckooParameters parameters, LongPredicate mayAllocate) {
    CuckooFilter filter = new CuckooFilter(parameters, 0, 0);
    return filter.grow(mayAllocate) ? filter : null;
  }

  public CuckooParameters parameters() {
    return parameters;
  }

  public long items() {
    return items;
  }

  /** The number of deletions since the last compaction. */
  public long deletions() {
    return deletions;
  }

  @Override
  public boolean mightContain(Slice item) {
    return count(item) > 0;
  }

  /** The number of times that an item is in the filter, or more. */
  public long count(Slice item) {
    long hash = MurmurHash.hash(item, 0);
    byte fingerprint = fingerprint(hash);
    long count = 0;
    for (byte[] table : tables) {
      int first = bucketStart(table, hash);
      int second = bucketStart(table, alternate(hash, fingerprint));
      for (int i = 0; i < bucketSize; i++) {
        count += table[first + i] == fingerprint ? 1 : 0;
        count += table[second + i] == fingerprint ? 1 : 0;
      }
    }
    return count;
  }

  /** Adds an item, also if it is present. */
  @Override
  public Insertion add(Slice item, LongPredicate mayAllocate) {
    long hash = MurmurHash.hash(item, 0);
    byte fingerprint = fingerprint(hash);
    while (!replaceNewest(hash, FREE, fingerprint) && !displace(tables.getLast(), hash)) {
      if (!grow(mayAllocate)) {
        return parameters.expansion() == 0 ? Insertion.FULL : Insertion.NO_MEMORY;
      }
    }
    items++;
    return Insertion.ADDED;
  }

  /** Removes one occurrence of an item. Returns whether there was one. */
  public boolean remove(Slice item) {
    long hash = MurmurHash.hash(item, 0);
    if (!replaceNewest(hash, fingerprint(hash), FREE)) {
      return false;
    }
    items--;
    deletions++;
    if (tables.size() > 1 && deletions > items / ITEMS_PER_DELETION) {
      compact();
    }
    return true;
  }

  private static byte fingerprint(long hash) {
    return (byte) (1 + Long.remainderUnsigned(hash, FINGERPRINTS));
  }

  private static long alternate(long hash, byte fingerprint) {
    return hash ^ Byte.toUnsignedLong(fingerprint) * FINGERPRINT_MULTIPLIER;
  }

  private int bucketStart(byte[] table, long hash) {
    return ((int) hash & table.length / bucketSize - 1) * bucketSize;
  }

  /** Replaces the content of one slot in a bucket. Returns whether a slot had that content. */
  private boolean replace(byte[] table, long hash, byte from, byte to) {
    int start = bucketStart(table, hash);
    for (int slot = start; slot < start + bucketSize; slot++) {
      if (table[slot] == from) {
        table[slot] = to;
        return true;
      }
    }
    return false;
  }

  /** As {@link #replace}, in either bucket of the fingerprint that comes or goes. */
  private boolean replaceInEither(byte[] table, long hash, byte from, byte to) {
    return replace(table, hash, from, to)
        || replace(table, alternate(hash, from == FREE ? to : from), from, to);
  }

  private boolean replaceNewest(long hash, byte from, byte to) {
    for (int i = tables.size() - 1; i >= 0; i--) {
      if (replaceInEither(tables.get(i), hash, from, to)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Inserts by evicting fingerprints to their other buckets. A failure leaves the table as it was.
   */
  private boolean displace(byte[] table, long hash) {
    byte evicted = fingerprint(hash);
    long bucket = hash;
    for (int step = 0; step < parameters.maxIterations(); step++) {
      evicted = exchange(table, bucket, step, evicted);
      bucket = alternate(bucket, evicted);
      if (replace(table, bucket, FREE, evicted)) {
        return true;
      }
    }
    for (int step = parameters.maxIterations() - 1; step >= 0; step--) {
      bucket = alternate(bucket, evicted);
      evicted = exchange(table, bucket, step, evicted);
    }
    return false;
  }

  private byte exchange(byte[] table, long bucket, int step, byte fingerprint) {
    int slot = bucketStart(table, bucket) + step % bucketSize;
    byte previous = table[slot];
    table[slot] = fingerprint;
    return previous;
  }

  private boolean grow(LongPredicate mayAllocate) {
    int bytes = parameters.tableBytes(tables.size());
    if (bytes == 0 || !mayAllocate.test(bytes)) {
      return false;
    }
    addTable(new byte[bytes]);
    return true;
  }

  private void compact() {
    while (tables.size() > 1 && drain(tables.size() - 1)) {
      removeLastTable();
    }
    deletions = 0;
  }

  /** Moves fingerprints of all tables to older ones, and drops the empty tables at the end. */
  public void compactAll() {
    for (int i = tables.size() - 1; i > 0; i--) {
      if (drain(i) && i == tables.size() - 1) {
        removeLastTable();
      }
    }
    deletions = 0;
  }

  /** Moves fingerprints to free slots of older tables. Returns whether none is left. */
  private boolean drain(int index) {
    byte[] table = tables.get(index);
    boolean isDrained = true;
    for (int slot = 0; slot < table.length; slot++) {
      for (int i = 0; table[slot] != FREE && i < index; i++) {
        if (replaceInEither(tables.get(i), slot / bucketSize, FREE, table[slot])) {
          table[slot] = FREE;
        }
      }
      isDrained &= table[slot] == FREE;
    }
    return isDrained;
  }

  @Override
  public byte[] header() {
    byte[] header = new byte[HEADER_BYTES];
    littleEndian(header)
        .putLong(items)
        .putLong(parameters.buckets())
        .putLong(deletions)
        .putLong(tables.size())
        .putChar((char) bucketSize)
        .putChar((char) parameters.maxIterations())
        .putChar((char) parameters.expansion());
    return header;
  }

  /**
   * Returns the filter of a {@link #header} with empty tables; null if invalid or too large.
   *
   * @param header of {@link #HEADER_BYTES}
   */
  public static @Nullable CuckooFilter fromHeader(byte[] header, LongPredicate mayAllocate) {
    ByteBuffer in = littleEndian(header);
    long items = in.getLong();
    long buckets = in.getLong();
    long deletions = in.getLong();
    long subFilters = in.getLong();
    CuckooParameters parameters =
        new CuckooParameters(buckets, in.getChar(), in.getChar(), in.getChar());
    CuckooFilter filter = new CuckooFilter(parameters, items, deletions);
    while (filter.subFilters() < subFilters) {
      if (!filter.grow(mayAllocate)) {
        return null;
      }
    }
    return subFilters > 0 ? filter : null;
  }

  @Override
  public void write(ModuleOutput out) {
    out.writeUnsigned(tables.size());
    out.writeUnsigned(parameters.buckets());
    out.writeUnsigned(items);
    out.writeUnsigned(deletions);
    out.writeUnsigned(bucketSize);
    out.writeUnsigned(parameters.maxIterations());
    out.writeUnsigned(parameters.expansion());
    for (byte[] table : tables) {
      out.writeUnsigned(table.length / bucketSize);
      out.writeString(table);
    }
  }

  public static CuckooFilter read(ModuleInput in) throws IOException {
    in.requireVersion(VERSION, VERSION);
    int subFilters = in.readCount();
    if (subFilters == 0) {
      throw in.corrupt("a cuckoo filter without tables");
    }
    long buckets = in.readUnsigned();
    long items = in.readUnsigned();
    long deletions = in.readUnsigned();
    CuckooParameters parameters =
        new CuckooParameters(
            buckets, (int) in.readUnsigned(), (int) in.readUnsigned(), (int) in.readUnsigned());
    CuckooFilter filter = new CuckooFilter(parameters, items, deletions);
    for (int i = 0; i < subFilters; i++) {
      long bytes = in.readUnsigned() * parameters.bucketSize();
      byte[] table = in.readString();
      if (bytes == 0 || bytes != table.length || bytes != parameters.tableBytes(i)) {
        throw in.corrupt("a cuckoo filter with invalid dimensions");
      }
      filter.addTable(table);
    }
    return filter;
  }

  @Override
  CuckooFilter shallowCopy() {
    CuckooFilter copy = new CuckooFilter(parameters, items, deletions);
    tables.forEach(copy::addTable);
    return copy;
  }

  @Override
  public ValueType<CuckooFilter> type() {
    return TYPE;
  }

  @Override
  public int encodingVersion() {
    return VERSION;
  }
}
