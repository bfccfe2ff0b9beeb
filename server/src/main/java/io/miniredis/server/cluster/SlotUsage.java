package io.miniredis.server.cluster;

import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.value.bytes.HashSlot;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;

/** The counters of CLUSTER SLOT-STATS, made on first use. Thread-safe. */
public final class SlotUsage {
  private final AtomicLongArray nanos = new AtomicLongArray(HashSlot.COUNT);
  private final AtomicLongArray bytesIn = new AtomicLongArray(HashSlot.COUNT);
  private final AtomicLongArray bytesOut = new AtomicLongArray(HashSlot.COUNT);

  private SlotUsage() {}

  public static SlotUsage of(Engine engine) {
    return engine.part(SlotUsage.class, e -> new SlotUsage());
  }

  /** Resets the counters of a server, if it has any. */
  public static void reset(Engine engine) {
    SlotUsage usage = engine.partIfAny(SlotUsage.class);
    for (int slot = 0; usage != null && slot < HashSlot.COUNT; slot++) {
      usage.nanos.set(slot, 0);
      usage.bytesIn.set(slot, 0);
      usage.bytesOut.set(slot, 0);
    }
  }

  void count(int slot, long took, Arguments command, long replyBytes) {
    nanos.addAndGet(slot, took);
    bytesIn.addAndGet(
        slot, header(command.argc()) + header(command.length(0)) + command.bytes() + 2);
    bytesOut.addAndGet(slot, replyBytes);
  }

  /** The bytes of a line such as {@code *3}. */
  private static long header(int number) {
    return (long) Math.log10(number) + 4;
  }

  public long micros(int slot) {
    return TimeUnit.NANOSECONDS.toMicros(nanos.get(slot));
  }

  public long bytesIn(int slot) {
    return bytesIn.get(slot);
  }

  public long bytesOut(int slot) {
    return bytesOut.get(slot);
  }
}
