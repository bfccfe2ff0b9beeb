package io.miniredis.server.value.probabilistic;

import io.miniredis.server.value.Value;
import io.miniredis.server.value.module.ModuleValue;
import io.miniredis.server.value.table.CopyOnWriteMark;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** A filter or a sketch. It has parameters, so only commands that know them can create it. */
public abstract class ProbabilisticValue extends ModuleValue {
  /** The size limit of one table of bits or counters: that of a Java array. */
  public static final int MAX_TABLE_BYTES = Integer.MAX_VALUE - 16;

  /** The heap size of an object with a few fields and the header of its array. */
  static final int OVERHEAD = 64;

  static ByteBuffer littleEndian(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  /**
   * Returns a copy, which holds the shard's lock much shorter than compressing the tables would.
   */
  @Override
  public final Value share(CopyOnWriteMark with) {
    return copy();
  }
}
