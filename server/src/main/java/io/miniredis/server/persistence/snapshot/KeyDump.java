package io.miniredis.server.persistence.snapshot;

import static java.util.Objects.requireNonNull;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.persistence.rdb.DumpPayload;
import io.miniredis.server.persistence.rdb.RdbOutput;
import io.miniredis.server.persistence.rdb.ValueWriter;
import io.miniredis.server.value.HeapMeter;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.module.ModuleValue;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import org.jspecify.annotations.Nullable;

/** The serialized value that DUMP replies with and MIGRATE sends. */
public final class KeyDump {
  private static final Slice NO_TEXT = new Slice();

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

  private static byte[] of(Call call, int arg, @Nullable Value value, HeapMeter heap) {
    Slice text = value == null ? requireNonNull(call.peekString(arg)) : NO_TEXT;
    if (call.metadata().heapBytes(arg) >= MemoryBudget.LARGE) {
      return DumpPayload.sealLarge(
          out -> write(new ValueWriter(), value, text, out), ValueWriter.version(value), heap::add);
    }
    return unused().encode(value, text, heap);
  }

  private byte[] encode(@Nullable Value value, Slice text, HeapMeter heap) {
    isInUse = true;
    write(values, value, text, buffer);
    heap.add(buffer.size());
    byte[] payload = DumpPayload.seal(buffer, ValueWriter.version(value));
    buffer.clear();
    isInUse = false;
    return payload;
  }

  private static void write(ValueWriter values, @Nullable Value value, Slice text, RdbOutput out) {
    out.writeByte(ValueWriter.type(value));
    values.write(value, text, out);
  }
}
