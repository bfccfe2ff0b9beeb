package io.miniredis.stack.probabilistic.value;

import io.miniredis.server.value.ValueType;
import io.miniredis.server.value.bytes.MurmurHash;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.module.ModuleInput;
import io.miniredis.server.value.module.ModuleOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A scalable Bloom filter (Almeida et al., 2007) with double hashing (Kirsch and Mitzenmacher,
 * 2006). Each layer has half the error rate of the one before, so that their sum stays below the
 * requested rate.
 */
public final class BloomFilter extends MembershipFilter {
  public static final ValueType<BloomFilter> TYPE = typeOf("MBbloom--", BloomFilter.class);

  private static final int VERSION = 4;
  private static final int OLDEST_VERSION = 2;
  private static final int EXPANSION_OF_OLD_VERSIONS = 2;
  private static final int EXACT_SIZES = 1;
  private static final int WIDE_HASHES = 4;
  private static final int NON_SCALING = 8;
  private static final int ALL_FLAGS = 15;
  private static final long WIDE_SEED = 0xc6a4a7935bd1e995L;
  private static final long NARROW_SEED = 0x9747b28cL;
  private static final int HEADER_BYTES = 20;
  private static final int LAYER_HEADER_BYTES = 53;

  private final int flags;
  private final int expansion;
  private final List<BloomLayer> layers = new ArrayList<>(1);
  private long[] itemsByLayer = {};

  private BloomFilter(int flags, int expansion) {
    this.flags = flags;
    this.expansion = expansion;
  }

  /**
   * Returns an empty filter, or null if it is too large.
   *
   * @param expansion the factor between the capacities of two layers; 0 for a single layer
   */
  public static @Nullable BloomFilter create(
      long capacity, double errorRate, int expansion, LongPredicate mayAllocate) {
    boolean scales = expansion > 0;
    BloomFilter filter =
        new BloomFilter(EXACT_SIZES | WIDE_HASHES | (scales ? 0 : NON_SCALING), expansion);
    BloomLayer first = BloomLayer.optimal((double) capacity, scales ? errorRate / 2 : errorRate);
    return filter.allocate(first, 0, mayAllocate) ? filter : null;
  }

  @Override
  public boolean mightContain(Slice item) {
    long hash = hash(item);
    return contains(hash, hash(item, hash));
  }

  @Override
  public Insertion add(Slice item, LongPredicate mayAllocate) {
    long hash = hash(item);
    long step = hash(item, hash);
    if (contains(hash, step)) {
      return Insertion.PRESENT;
    }
    BloomLayer last = layers.getLast();
    if (items(layers.size() - 1) >= last.capacity()) {
      if (expansion() == 0) {
        return Insertion.FULL;
      }
      BloomLayer next =
          BloomLayer.optimal((double) last.capacity() * expansion, last.errorRate() / 2);
      if (!allocate(next, 0, mayAllocate)) {
        return Insertion.NO_MEMORY;
      }
    }
    layers.getLast().add(tables.getLast(), hash, step);
    itemsByLayer[layers.size() - 1]++;
    return Insertion.ADDED;
  }

  public BloomLayer layer(int index) {
    return layers.get(index);
  }

  public long items(int layer) {
    return itemsByLayer[layer];
  }

  public long items() {
    return Arrays.stream(itemsByLayer).sum();
  }

  public long capacity() {
    return layers.stream().mapToLong(BloomLayer::capacity).sum();
  }

  /** The factor between the capacities of two layers; 0 if the filter does not scale. */
  public int expansion() {
    return (flags & NON_SCALING) == 0 ? expansion : 0;
  }

  /** The bits of a hash: 32 in old filters of Redis, else 64. */
  public int hashWidth() {
    return (flags & WIDE_HASHES) == 0 ? Integer.SIZE : Long.SIZE;
  }

  private long hash(Slice item) {
    return hash(item, hashWidth() == Long.SIZE ? WIDE_SEED : NARROW_SEED);
  }

  private long hash(Slice item, long seed) {
    return hashWidth() == Long.SIZE
        ? MurmurHash.hash(item, seed)
        : MurmurHash.hash32(item, (int) seed);
  }

  private boolean contains(long hash, long step) {
    for (int i = layers.size() - 1; i >= 0; i--) {
      if (layers.get(i).contains(tables.get(i), hash, step)) {
        return true;
      }
    }
    return false;
  }

  private boolean allocate(BloomLayer layer, long items, LongPredicate mayAllocate) {
    if (!layer.isValid() || !mayAllocate.test(layer.bytes())) {
      return false;
    }
    append(layer, new byte[(int) layer.bytes()], items);
    return true;
  }

  private void append(BloomLayer layer, byte[] table, long items) {
    if (itemsByLayer.length == layers.size()) {
      itemsByLayer = Arrays.copyOf(itemsByLayer, 2 * layers.size() + 1);
    }
    itemsByLayer[layers.size()] = items;
    layers.add(layer);
    addTable(table);
  }

  @Override
  public byte[] header() {
    byte[] header = new byte[HEADER_BYTES + LAYER_HEADER_BYTES * layers.size()];
    ByteBuffer out = littleEndian(header);
    out.putLong(items()).putInt(layers.size()).putInt(flags).putInt(expansion);
    for (int i = 0; i < layers.size(); i++) {
      BloomLayer layer = layers.get(i);
      out.putLong(layer.bytes()).putLong(layer.bits()).putLong(items(i));
      out.putDouble(layer.errorRate()).putDouble(layer.bitsPerItem());
      out.putInt((int) layer.hashes()).putLong(layer.capacity()).put((byte) layer.log2Bits());
    }
    return header;
  }

  /** Returns the filter of a {@link #header} with empty tables; null if invalid or too large. */
  public static @Nullable BloomFilter fromHeader(byte[] header, LongPredicate mayAllocate) {
    if (header.length <= HEADER_BYTES) {
      return null;
    }
    ByteBuffer in = littleEndian(header);
    long items = in.getLong();
    long layers = in.getInt();
    BloomFilter filter = new BloomFilter(in.getInt(), in.getInt());
    boolean isValid = in.remaining() == layers * LAYER_HEADER_BYTES;
    while (isValid && in.hasRemaining()) {
      isValid = filter.readLayerHeader(in, mayAllocate);
    }
    return isValid && filter.isConsistent(items) ? filter : null;
  }

  private boolean readLayerHeader(ByteBuffer in, LongPredicate mayAllocate) {
    long bytes = in.getLong();
    long bits = in.getLong();
    long items = in.getLong();
    double errorRate = in.getDouble();
    double bitsPerItem = in.getDouble();
    int hashes = in.getInt();
    BloomLayer layer = new BloomLayer(in.getLong(), errorRate, hashes, bitsPerItem, bits, in.get());
    return bytes == layer.bytes() && items >= 0 && allocate(layer, items, mayAllocate);
  }

  private boolean isConsistent(long items) {
    return !layers.isEmpty() && (flags & ~ALL_FLAGS) == 0 && expansion >= 0 && items == items();
  }

  @Override
  public void write(ModuleOutput out) {
    out.writeUnsigned(items());
    out.writeUnsigned(layers.size());
    out.writeUnsigned(flags);
    out.writeUnsigned(expansion);
    for (int i = 0; i < layers.size(); i++) {
      BloomLayer layer = layers.get(i);
      out.writeUnsigned(layer.capacity());
      out.writeDouble(layer.errorRate());
      out.writeUnsigned(layer.hashes());
      out.writeDouble(layer.bitsPerItem());
      out.writeUnsigned(layer.bits());
      out.writeUnsigned(layer.log2Bits());
      out.writeString(tables.get(i));
      out.writeUnsigned(items(i));
    }
  }

  public static BloomFilter read(ModuleInput in) throws IOException {
    in.requireVersion(OLDEST_VERSION, VERSION);
    long items = in.readUnsigned();
    int layers = in.readCount();
    int flags = (int) in.readUnsigned();
    int expansion = in.version() == VERSION ? (int) in.readUnsigned() : EXPANSION_OF_OLD_VERSIONS;
    BloomFilter filter = new BloomFilter(flags, expansion);
    for (int i = 0; i < layers; i++) {
      BloomLayer layer =
          new BloomLayer(
              in.readUnsigned(),
              in.readDouble(),
              in.readUnsigned(),
              in.readDouble(),
              in.readUnsigned(),
              in.readUnsigned());
      byte[] table = in.readString();
      if (!layer.isValid() || table.length != layer.bytes()) {
        throw in.corrupt("a Bloom filter with invalid dimensions");
      }
      filter.append(layer, table, in.readUnsigned());
    }
    if (!filter.isConsistent(items)) {
      throw in.corrupt("a Bloom filter with an invalid header");
    }
    return filter;
  }

  @Override
  BloomFilter shallowCopy() {
    BloomFilter copy = new BloomFilter(flags, expansion);
    for (int i = 0; i < layers.size(); i++) {
      copy.append(layers.get(i), tables.get(i), items(i));
    }
    return copy;
  }

  @Override
  public ValueType<BloomFilter> type() {
    return TYPE;
  }

  @Override
  public int encodingVersion() {
    return VERSION;
  }
}
