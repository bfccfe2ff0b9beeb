package io.miniredis.server.command.shared;

import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.string.HyperLogLog;
import io.miniredis.server.value.string.StringValue;

/** Estimates the members of a union with a HyperLogLog, without the memory to build it. */
public final class UnionEstimate {
  private static final double MARGIN = 1.03; // over three times the standard error

  private final StringValue sketch = HyperLogLog.create();
  private long added;
  private long addedBytes;

  /** Adds a member of an input, with the bytes that it would take in the union. */
  public void add(Slice member, long bytes) {
    HyperLogLog.add(sketch, member, 0);
    added++;
    addedBytes += bytes;
  }

  /** The number of distinct members. */
  public long size() {
    return HyperLogLog.estimate(sketch.view(new Slice()));
  }

  /** The bytes of the distinct members, if they are as large as the repeated ones on average. */
  public long bytes() {
    return (long) (addedBytes * Math.min(1, MARGIN * size() / Math.max(1, added)));
  }
}
