package io.miniredis.stack.probabilistic.value;

import static io.miniredis.server.value.bytes.ByteArrayViews.INT_LE;

import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.ValueType;
import io.miniredis.server.value.bytes.ByteSink;
import io.miniredis.server.value.bytes.MurmurHash;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.module.ModuleInput;
import io.miniredis.server.value.module.ModuleOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The most frequent items, by HeavyKeeper (Gong et al., 2018): a bucket counts one fingerprint, and
 * others decay its count with a probability that falls exponentially. A min-heap has the top items.
 *
 * <p>The state of the random generator is part of the value, so that a replay decays the same
 * buckets. It is serialized in a field of the heap's root where Redis has a pointer, which it
 * ignores when loading.
 */
public final class TopK extends ProbabilisticValue {
  public static final ValueType<TopK> TYPE = typeOf("TopK-TYPE", TopK.class);

  /** A place in the heap. The item is null while the place is vacant. */
  public record HeavyHitter(@Nullable Slice item, int fingerprint, long count) {
    private long bytes() {
      return item == null ? 0 : 2L * OVERHEAD + HeapSize.ofContent(item.length());
    }
  }

  private static final HeavyHitter VACANT = new HeavyHitter(null, 0, 0);
  private static final int FINGERPRINT_SEED = 1919;
  private static final long MAX_COUNT = 0xffff_ffffL;
  private static final int MAX_SINGLE_TRIALS = 16;
  private static final int BUCKET_BYTES = 8; // fingerprint and count
  private static final int HEAP_RECORD_BYTES = 24; // fingerprint, length, pointer and count
  private static final int POINTER_OFFSET = 8;
  private static final int COUNT_OFFSET = 16;

  private final int width;
  private final double decay;
  private byte[] buckets;
  private final HeavyHitter[] heap;
  private long itemBytes;
  private long randomState;

  private TopK(int k, int width, double decay, byte[] buckets) {
    this.width = width;
    this.decay = decay;
    this.buckets = buckets;
    heap = new HeavyHitter[k];
    Arrays.fill(heap, VACANT);
  }

  /** Returns an empty sketch with positive dimensions, or null if it is too large. */
  public static @Nullable TopK create(
      long k, long width, long depth, double decay, LongPredicate mayAllocate) {
    long bytes = tableBytes(width, depth);
    boolean fits = bytes <= MAX_TABLE_BYTES && k <= MAX_TABLE_BYTES / HEAP_RECORD_BYTES;
    long records = 4 * k * HEAP_RECORD_BYTES; // saving and loading need them, and copies
    return fits && mayAllocate.test(bytes + records)
        ? new TopK((int) k, (int) width, decay, new byte[(int) bytes])
        : null;
  }

  private static long tableBytes(long width, long depth) {
    return (long) ((double) width * depth * BUCKET_BYTES);
  }

  public int k() {
    return heap.length;
  }

  public int width() {
    return width;
  }

  public int depth() {
    return buckets.length / BUCKET_BYTES / width;
  }

  public double decay() {
    return decay;
  }

  /** Adds an increment to an item's count. Returns the item that it expels from the top, if any. */
  public @Nullable Slice add(Slice item, int increment) {
    int fingerprint = fingerprint(item);
    long count = 0;
    for (int row = depth() - 1; row >= 0; row--) {
      count = Math.max(count, addToBucket(bucket(item, row), fingerprint, increment));
    }
    if (count < heap[0].count()) {
      return null;
    }
    int index = indexOf(item, fingerprint);
    if (index >= 0) {
      set(index, new HeavyHitter(heap[index].item(), fingerprint, count));
      siftDown(index);
      return null;
    }
    Slice expelled = heap[0].item();
    set(0, new HeavyHitter(Slice.of(item.toBytes()), fingerprint, count));
    siftDown(0);
    return expelled;
  }

  public boolean contains(Slice item) {
    return indexOf(item, fingerprint(item)) >= 0;
  }

  /** The count of an item, or less. */
  public long estimate(Slice item) {
    int fingerprint = fingerprint(item);
    long count = 0;
    for (int row = depth() - 1; row >= 0; row--) {
      int bucket = bucket(item, row);
      if (owner(bucket) == fingerprint) {
        count = Math.max(count, count(bucket));
      }
    }
    return count < heap[0].count() && contains(item) ? 0 : count;
  }

  /** The top items, the most frequent first. */
  public List<HeavyHitter> list() {
    return Arrays.stream(heap)
        .filter(hitter -> hitter.count() > 0)
        .sorted(Comparator.comparingLong(HeavyHitter::count).reversed())
        .toList();
  }

  /** Returns the bucket's count for the fingerprint: 0 if another one keeps the bucket. */
  private long addToBucket(int bucket, int fingerprint, int increment) {
    long count = count(bucket);
    if (count == 0 || owner(bucket) == fingerprint) {
      return store(bucket, fingerprint, Math.min(MAX_COUNT, count + increment));
    }
    double probability = StrictMath.pow(decay, (double) count);
    for (int left = nextDecay(increment, probability);
        left > 0;
        left = nextDecay(left - 1, probability)) {
      if (--count == 0) {
        return store(bucket, fingerprint, left);
      }
      probability /= decay;
    }
    store(bucket, owner(bucket), count);
    return 0;
  }

  /** Skips the trials that fail. Returns the number of the others, from the first success on. */
  private int nextDecay(int trials, double probability) {
    if (trials > MAX_SINGLE_TRIALS && probability < 1.0 / MAX_SINGLE_TRIALS) {
      // The number of failures has a geometric distribution, so one draw replaces them all.
      double failures = StrictMath.log1p(-nextRandom()) / StrictMath.log1p(-probability);
      return failures < trials ? trials - (int) failures : 0;
    }
    int left = trials;
    while (left > 0 && nextRandom() >= probability) {
      left--;
    }
    return left;
  }

  /** A number from 0 to below 1, by Knuth's linear congruential generator for MMIX. */
  private double nextRandom() {
    randomState = randomState * 6364136223846793005L + 1442695040888963407L;
    return (double) (randomState >>> 11) * 0x1p-53;
  }

  private static int fingerprint(Slice item) {
    return (int) MurmurHash.hash32(item, FINGERPRINT_SEED);
  }

  private int bucket(Slice item, int row) {
    return (row * width + (int) (MurmurHash.hash32(item, row) % width)) * BUCKET_BYTES;
  }

  private int owner(int bucket) {
    return (int) INT_LE.get(buckets, bucket);
  }

  private long count(int bucket) {
    return Integer.toUnsignedLong((int) INT_LE.get(buckets, bucket + Integer.BYTES));
  }

  private long store(int bucket, int fingerprint, long count) {
    INT_LE.set(buckets, bucket, fingerprint);
    INT_LE.set(buckets, bucket + Integer.BYTES, (int) count);
    return count;
  }

  private int indexOf(Slice item, int fingerprint) {
    for (int i = 0; i < heap.length; i++) {
      Slice candidate = heap[i].item();
      if (heap[i].fingerprint() == fingerprint
          && candidate != null
          && candidate.contentEquals(item)) {
        return i;
      }
    }
    return -1;
  }

  private void set(int index, HeavyHitter hitter) {
    itemBytes += hitter.bytes() - heap[index].bytes();
    heap[index] = hitter;
  }

  /**
   * Restores the heap order. Only the first step passes an equal count, so ties end as in Redis.
   */
  private void siftDown(int start) {
    HeavyHitter moving = heap[start];
    int at = start;
    for (int child = 2 * at + 1; child < heap.length; child = 2 * at + 1) {
      if (child + 1 < heap.length && heap[child + 1].count() < heap[child].count()) {
        child++;
      }
      if (heap[child].count() >= moving.count() + (at == start ? 1 : 0)) {
        break;
      }
      heap[at] = heap[child];
      at = child;
    }
    heap[at] = moving;
  }

  @Override
  public void write(ModuleOutput out) {
    out.writeUnsigned(heap.length);
    out.writeUnsigned(width);
    out.writeUnsigned(depth());
    out.writeDouble(decay);
    out.writeString(buckets);
    out.writeString(this::writeHeapRecords);
    for (HeavyHitter hitter : heap) {
      Slice item = hitter.item();
      out.writeString(sink -> {
        if (item != null) {
          sink.write(item);
        }
        sink.write(new byte[1]);
      });
    }
  }

  private void writeHeapRecords(ByteSink sink) {
    byte[] record = new byte[HEAP_RECORD_BYTES];
    ByteBuffer out = littleEndian(record);
    for (int i = 0; i < heap.length; i++) {
      Slice item = heap[i].item();
      out.clear().putInt(heap[i].fingerprint()).putInt(item == null ? 0 : item.length());
      out.putLong(i == 0 ? randomState : 0).putLong(heap[i].count());
      sink.write(record);
    }
  }

  public static TopK read(ModuleInput in) throws IOException {
    in.requireVersion(0, 0);
    int k = in.readCount();
    long width = in.readUnsigned();
    long depth = in.readUnsigned();
    double decay = in.readDouble();
    byte[] buckets = in.readString();
    byte[] records = in.readString();
    boolean isValid = k > 0 && width > 0 && depth > 0 && decay > 0 && decay <= 1;
    if (!isValid
        || buckets.length != tableBytes(width, depth)
        || records.length != (long) k * HEAP_RECORD_BYTES) {
      throw in.corrupt("a top-k sketch with invalid dimensions");
    }
    TopK sketch = new TopK(k, (int) width, decay, buckets);
    sketch.readHeap(littleEndian(records), in);
    return sketch;
  }

  private void readHeap(ByteBuffer records, ModuleInput in) throws IOException {
    randomState = records.getLong(POINTER_OFFSET);
    for (int i = 0; i < heap.length; i++) {
      int fingerprint = records.getInt(i * HEAP_RECORD_BYTES);
      int count = records.getInt(i * HEAP_RECORD_BYTES + COUNT_OFFSET);
      byte[] terminated = in.readString();
      if (terminated.length == 0) {
        throw in.corrupt("a top-k item without its terminator");
      }
      if (terminated.length > 1 || fingerprint != 0) {
        Slice item = Slice.of(Arrays.copyOf(terminated, terminated.length - 1));
        set(i, new HeavyHitter(item, fingerprint, Integer.toUnsignedLong(count)));
      }
    }
  }

  @Override
  public long bytes() {
    return 2L * OVERHEAD
        + HeapSize.ofContent(buckets.length)
        + HeapSize.ofContent((long) heap.length * Integer.BYTES)
        + itemBytes;
  }

  @Override
  void cloneTables() {
    buckets = buckets.clone();
  }

  @Override
  public long sharingBytes() {
    return (long) heap.length * Integer.BYTES;
  }

  @Override
  TopK shallowCopy() {
    TopK copy = new TopK(heap.length, width, decay, buckets);
    System.arraycopy(heap, 0, copy.heap, 0, heap.length);
    copy.itemBytes = itemBytes;
    copy.randomState = randomState;
    return copy;
  }

  @Override
  public ValueType<TopK> type() {
    return TYPE;
  }

  @Override
  public int encodingVersion() {
    return 0;
  }
}
