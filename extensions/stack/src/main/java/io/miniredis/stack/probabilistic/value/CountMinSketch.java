package io.miniredis.stack.probabilistic.value;

import static io.miniredis.server.value.bytes.ByteArrayViews.INT_LE;

import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.ValueType;
import io.miniredis.server.value.bytes.MurmurHash;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.module.ModuleInput;
import io.miniredis.server.value.module.ModuleOutput;
import java.io.IOException;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** A count-min sketch (Cormode and Muthukrishnan, 2005) with saturating 32-bit counters. */
public final class CountMinSketch extends ProbabilisticValue {
  public static final ValueType<CountMinSketch> TYPE = typeOf("CMSk-TYPE", CountMinSketch.class);

  /** The count at which a counter saturates. */
  public static final long MAX_COUNT = 0xffff_ffffL;

  private final int width;
  private byte[] counters;
  private long total;

  private CountMinSketch(int width, byte[] counters, long total) {
    this.width = width;
    this.counters = counters;
    this.total = total;
  }

  /** Returns an empty sketch with positive dimensions, or null if it is too large. */
  public static @Nullable CountMinSketch create(long width, long depth, LongPredicate mayAllocate) {
    long bytes = tableBytes(width, depth);
    return bytes <= MAX_TABLE_BYTES && mayAllocate.test(bytes)
        ? new CountMinSketch((int) width, new byte[(int) bytes], 0)
        : null;
  }

  private static long tableBytes(long width, long depth) {
    return (long) ((double) width * depth * Integer.BYTES);
  }

  public int width() {
    return width;
  }

  public int depth() {
    return counters.length / Integer.BYTES / width;
  }

  /** The sum of all increments. */
  public long total() {
    return total;
  }

  /** Adds a non-negative increment to an item's count, and returns its new estimate. */
  public long add(Slice item, long increment) {
    long estimate = MAX_COUNT;
    for (int row = depth() - 1; row >= 0; row--) {
      int offset = offset(item, row);
      long count = counter(offset) + Math.min(increment, MAX_COUNT - counter(offset));
      INT_LE.set(counters, offset, (int) count);
      estimate = Math.min(estimate, count);
    }
    total += Math.min(increment, Long.MAX_VALUE - total);
    return estimate;
  }

  /** The count of an item, or more. */
  public long estimate(Slice item) {
    long estimate = MAX_COUNT;
    for (int row = depth() - 1; row >= 0; row--) {
      estimate = Math.min(estimate, counter(offset(item, row)));
    }
    return estimate;
  }

  /**
   * Becomes the weighted sum of sketches of its own dimensions, which may include itself.
   *
   * @throws ArithmeticException before any change, if a sum is negative or too large
   */
  public void merge(CountMinSketch[] sources, long[] weights) {
    long newTotal = 0;
    for (int i = 0; i < sources.length; i++) {
      newTotal = Math.addExact(newTotal, Math.multiplyExact(sources[i].total, weights[i]));
    }
    for (int offset = 0; offset < counters.length; offset += Integer.BYTES) {
      long sum = weightedSum(sources, weights, offset);
      if (newTotal < 0 || sum < 0 || sum > MAX_COUNT) {
        throw new ArithmeticException("a count is out of range");
      }
    }
    for (int offset = 0; offset < counters.length; offset += Integer.BYTES) {
      INT_LE.set(counters, offset, (int) weightedSum(sources, weights, offset));
    }
    total = newTotal;
  }

  private static long weightedSum(CountMinSketch[] sources, long[] weights, int offset) {
    long sum = 0;
    for (int i = 0; i < sources.length; i++) {
      sum = Math.addExact(sum, Math.multiplyExact(sources[i].counter(offset), weights[i]));
    }
    return sum;
  }

  private int offset(Slice item, int row) {
    return (row * width + (int) (MurmurHash.hash32(item, row) % width)) * Integer.BYTES;
  }

  private long counter(int offset) {
    return Integer.toUnsignedLong((int) INT_LE.get(counters, offset));
  }

  @Override
  public void write(ModuleOutput out) {
    out.writeUnsigned(width);
    out.writeUnsigned(depth());
    out.writeUnsigned(total);
    out.writeString(counters);
  }

  public static CountMinSketch read(ModuleInput in) throws IOException {
    in.requireVersion(0, 0);
    long width = in.readUnsigned();
    long depth = in.readUnsigned();
    long total = in.readUnsigned();
    byte[] counters = in.readString();
    if (width < 1 || depth < 1 || counters.length != tableBytes(width, depth)) {
      throw in.corrupt("a count-min sketch with invalid dimensions");
    }
    return new CountMinSketch((int) width, counters, total < 0 ? Long.MAX_VALUE : total);
  }

  @Override
  public long bytes() {
    return OVERHEAD + HeapSize.ofContent(counters.length);
  }

  @Override
  void cloneTables() {
    counters = counters.clone();
  }

  @Override
  CountMinSketch shallowCopy() {
    return new CountMinSketch(width, counters, total);
  }

  @Override
  public ValueType<CountMinSketch> type() {
    return TYPE;
  }

  @Override
  public int encodingVersion() {
    return 0;
  }
}
