package io.miniredis.server.persistence.snapshot;

import static java.util.Objects.requireNonNull;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.clock.ClockOffset;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.spec.FeatureVersion;
import io.miniredis.server.persistence.rdb.DumpPayload;
import io.miniredis.server.persistence.rdb.RdbInput;
import io.miniredis.server.persistence.rdb.RdbOutput;
import io.miniredis.server.persistence.rdb.ValueWriter;
import io.miniredis.server.value.HeapMeter;
import io.miniredis.server.value.PinnedValue;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.module.ModuleValue;
import java.io.IOException;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import org.jspecify.annotations.Nullable;

/**
 * The serialized value that DUMP replies with and MIGRATE sends. A pinned value counts in ticks, so
 * the server's {@link ClockOffset} follows it, unless that is 0.
 */
public final class KeyDump {
  /** Stands for the offset of a payload that has none. */
  public static final long NO_OFFSET = Long.MIN_VALUE;

  private static final Slice NO_TEXT = new Slice();
  private static final int OFFSET_TAG = 1;

  /** Weak: a thread of the embedding program must not keep the buffers, nor the class loader. */
  private static final ThreadLocal<Reference<KeyDump>> OF_THREAD =
      ThreadLocal.withInitial(() -> new WeakReference<>(null));

  // Creating these would cost more than encoding a small value.
  private final ValueWriter values = new ValueWriter();
  private final RdbOutput buffer = new RdbOutput(true);
  private boolean isInUse; // stays set after a failure, which leaves bytes behind

  private KeyDump() {}

  private static KeyDump unused() {
    KeyDump dump = OF_THREAD.get().get();
    if (dump == null || dump.isInUse) {
      dump = new KeyDump();
      OF_THREAD.set(new WeakReference<>(dump));
    }
    return dump;
  }

  /**
   * The value of a key, which must exist.
   *
   * @param heap gets the size of the result; that of a large one before it is allocated
   */
  public static byte[] of(Call call, int arg, HeapMeter heap) {
    return of(call, arg, call.peek(arg), heap);
  }

  /**
   * As {@link #of(Call, int, HeapMeter)}, but without links to other keys: see {@link
   * ModuleValue#forDump}.
   */
  public static byte[] unlinked(Call call, int arg) {
    Value value = call.peek(arg);
    return of(
        call,
        arg,
        value instanceof ModuleValue module ? module.forDump() : value,
        new HeapMeter(call.memory()::reserveWorking));
  }

  /** A pinned value for the change log, which learns the offset from it even if that is 0. */
  public static byte[] forLog(Value value, long offset, HeapMeter heap) {
    return encodeLarge(value, NO_TEXT, offset, heap);
  }

  /**
   * Reads the offset that follows a value in a payload; {@link #NO_OFFSET} if there is none.
   *
   * @throws IOException if something else follows
   */
  public static long readOffset(@Nullable Value value, RdbInput in) throws IOException {
    if (!(value instanceof PinnedValue) || in.remaining() == 0) {
      return NO_OFFSET;
    }
    long offset = in.readByte() == OFFSET_TAG ? in.readLongLe() : NO_OFFSET;
    if (offset < -ClockOffset.MAX_MILLIS || offset > ClockOffset.MAX_MILLIS) {
      throw in.corrupt("an invalid clock offset");
    }
    return offset;
  }

  private static byte[] of(Call call, int arg, @Nullable Value value, HeapMeter heap) {
    call.memory().admitWhole(value);
    Slice text = value == null ? requireNonNull(call.peekString(arg)) : NO_TEXT;
    long offset = value instanceof PinnedValue ? offset(call) : NO_OFFSET;
    byte[] payload =
        call.metadata().heapBytes(arg)
                    + (value instanceof PinnedValue pinned ? pinned.cachedBytes() : 0)
                >= MemoryBudget.LARGE
            ? encodeLarge(value, text, offset, heap)
            : unused().encode(value, text, offset, heap);
    if (value instanceof PinnedValue) {
      call.monotonicMillis().offset().dumped(DumpPayload.checksum(Slice.of(payload)));
    }
    return payload;
  }

  private static long offset(Call call) {
    long offset = call.monotonicMillis().offset().measure();
    return ClockOffset.isNear(offset, 0) || call.activeFeatureVersion() < FeatureVersion.CLOCK_STEPS
        ? NO_OFFSET
        : offset;
  }

  private static byte[] encodeLarge(
      @Nullable Value value, Slice text, long offset, HeapMeter heap) {
    return DumpPayload.sealLarge(
        out -> write(new ValueWriter(), value, text, offset, out),
        ValueWriter.version(value),
        heap::add);
  }

  private byte[] encode(@Nullable Value value, Slice text, long offset, HeapMeter heap) {
    isInUse = true;
    write(values, value, text, offset, buffer);
    heap.add(buffer.size());
    byte[] payload = DumpPayload.seal(buffer, ValueWriter.version(value));
    buffer.clear();
    isInUse = false;
    return payload;
  }

  private static void write(
      ValueWriter values, @Nullable Value value, Slice text, long offset, RdbOutput out) {
    out.writeByte(ValueWriter.type(value));
    values.write(value, text, out);
    if (offset != NO_OFFSET) {
      out.writeByte(OFFSET_TAG);
      out.writeLongLe(offset);
    }
  }
}
