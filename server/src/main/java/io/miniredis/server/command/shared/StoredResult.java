package io.miniredis.server.command.shared;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryNeed;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.Value;

/** Stores the results that commands build from other keys, and tells what memory that needs. */
public final class StoredResult {
  private StoredResult() {}

  /**
   * Returns the memory that it takes to replace the value of a key with a result. The data grows
   * only by the difference, but both exist for a moment.
   *
   * @param bytes of the result
   * @param working the further bytes that it takes to build it
   */
  public static MemoryNeed need(Call call, int key, long bytes, long working, long logged) {
    long growth = growth(call, key, bytes);
    return new MemoryNeed(growth, working + bytes - growth, logged);
  }

  private static long growth(Call call, int key, long bytes) {
    return bytes < MemoryBudget.LARGE
        ? bytes
        : Math.max(0, bytes - Math.max(0, call.metadata().heapBytes(key)));
  }

  /**
   * As {@link #store}, for a result that was built in working memory.
   *
   * @throws CommandError OOM if the data may not grow by it
   */
  public static void keep(Call call, Value result, int size, KeyspaceEvent event) {
    call.memory().keep(growth(call, 1, result.bytes()));
    store(call, result, size, event);
  }

  /**
   * Replaces the value of the key at argument 1, or deletes it if the result is empty, and replies
   * with the size.
   */
  public static void store(Call call, Value result, int size, KeyspaceEvent event) {
    if (size > 0) {
      call.put(1, result);
      call.changed(1, event);
    } else if (call.delete(1)) {
      call.changed(1, KeyspaceEvent.DEL);
    }
    call.reply().integer(size);
  }
}
