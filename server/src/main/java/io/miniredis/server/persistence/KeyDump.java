package io.miniredis.server.persistence;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.persistence.rdb.DumpPayload;
import io.miniredis.server.persistence.rdb.RdbOutput;
import io.miniredis.server.persistence.rdb.ValueWriter;
import io.miniredis.server.value.HeapMeter;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.module.ModuleValue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The serialized value that DUMP replies with and MIGRATE sends. */
public final class KeyDump {
  private static final Slice NO_TEXT = new Slice();

  private KeyDump() {}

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
    Slice text = value == null ? call.peekString(arg) : null;
    Consumer<RdbOutput> content =
        out -> {
          out.writeByte(ValueWriter.type(value));
          new ValueWriter().write(value, text == null ? NO_TEXT : text, out);
        };
    if (call.metadata().heapBytes(arg) >= MemoryBudget.LARGE) {
      return DumpPayload.sealLarge(content, ValueWriter.version(value), heap::add);
    }
    RdbOutput out = new RdbOutput(true);
    content.accept(out);
    heap.add(out.size());
    return DumpPayload.seal(out, ValueWriter.version(value));
  }
}
