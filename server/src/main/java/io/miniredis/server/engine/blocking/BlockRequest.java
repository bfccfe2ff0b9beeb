package io.miniredis.server.engine.blocking;

import io.miniredis.server.value.ValueType;
import io.miniredis.server.value.string.StringValue;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The wait that a blocking command asks for: its keys, its timeout, and the events that end it. */
public final class BlockRequest {
  /**
   * The wait condition for a client that ordinary changes of the key must not wake, such as one
   * that waits for a single job.
   */
  public static final int NOTHING = -1;

  public boolean asked;
  public int firstKey;
  public int keys;
  public ValueType<?> type = StringValue.TYPE;
  public int kind;
  public boolean wakeOnDelete;
  public WakeFilter filter = WakeFilter.ALWAYS;
  public byte @Nullable [] part; // waits for this part of the key only
  public boolean strictFifo; // clients are served in the order in which they came
  public long rank; // clients of a lower one are served first
  public boolean wakeOnValueLoss;
  public long timeoutMillis;
  public long againMillis; // when the command runs again without a change; 0: never
  public @Nullable ExternalEvent awaited; // ends the wait, too
  public boolean runsAtTimeout; // the command replies itself then, since it reads data
  public TimeoutReply onTimeout = TimeoutReply.NIL_ARRAY;

  /**
   * The replacement arguments to use when the blocked command is retried, keyed by argument index.
   */
  public final Map<Integer, byte[]> replaced = new HashMap<>();

  public void clear() {
    asked = false;
    replaced.clear();
  }
}
