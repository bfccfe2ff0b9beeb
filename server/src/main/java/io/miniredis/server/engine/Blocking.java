package io.miniredis.server.engine;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.engine.blocking.BlockRequest;
import io.miniredis.server.engine.blocking.BlockedClient;
import io.miniredis.server.engine.blocking.ExternalEvent;
import io.miniredis.server.engine.blocking.ObservedKeys;
import io.miniredis.server.engine.blocking.TimeoutReply;
import io.miniredis.server.engine.blocking.WaitQueue;
import io.miniredis.server.engine.blocking.WakeFilter;
import io.miniredis.server.engine.stats.ErrorStats;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.ValueType;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.string.StringValue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The blocking side of a call: its own wait, and the clients that are blocked on its keys. A wait
 * begins with {@link #onKeys} or {@link #onEvent}, and is complete with {@link #until}:
 *
 * <pre>{@code
 * call.block().onKeys(1, keys, ListValue.TYPE).until(timeout, NIL_ARRAY);
 * }</pre>
 */
public final class Blocking {
  private final DeclaredKeys keys;
  private final ReplyWriter reply;
  private final EventLoopState loop;
  private final ObservedKeys observedKeys;
  private final ErrorStats errors;
  private final BlockRequest request = new BlockRequest();
  private DeliveryUndo undo = DeliveryUndo.NOTHING;
  private boolean lost;
  private boolean timedOut;

  Blocking(
      DeclaredKeys keys,
      ReplyWriter reply,
      EventLoopState loop,
      ObservedKeys observedKeys,
      ErrorStats errors) {
    this.keys = keys;
    this.reply = reply;
    this.loop = loop;
    this.observedKeys = observedKeys;
    this.errors = errors;
  }

  /** Resets the state for the next command. */
  void begin() {
    if (request.asked) {
      request.clear();
    }
    forget();
    lost = false;
    timedOut = false;
  }

  /** Drops the undo of the last command, which refers to the elements that it has removed. */
  void forget() {
    if (undo != DeliveryUndo.NOTHING) {
      undo = DeliveryUndo.NOTHING;
    }
  }

  /**
   * Waits until one of the keys changes and has a value of this type. Then the command runs again
   * from its beginning, and may block again. Clients blocked on one key are served in the order of
   * their arrival.
   *
   * @param firstKey index of the first key; the command's other keys are not waited for
   */
  public Blocking onKeys(int firstKey, int count, ValueType<?> type) {
    request.firstKey = firstKey;
    request.keys = count;
    request.type = type;
    request.kind = 0;
    request.wakeOnDelete = false;
    request.filter = WakeFilter.ALWAYS;
    request.part = null;
    request.strictFifo = false;
    request.rank = 0;
    request.wakeOnValueLoss = false;
    request.againMillis = 0;
    request.runsAtTimeout = false;
    request.awaited = null;
    return this;
  }

  /**
   * Makes the client wait for an external event instead of a key. When the event occurs, the reply
   * is written by the same callback as on a timeout.
   */
  public Blocking onEvent(ExternalEvent event) {
    onKeys(0, 0, StringValue.TYPE);
    request.awaited = event;
    return this;
  }

  /**
   * Also runs the command again when a key is deleted or changes its type, so that it can reply
   * with an error.
   */
  public Blocking wakeOnDelete() {
    request.wakeOnDelete = true;
    return this;
  }

  /** Skips the changes of a key after which the command would only block again. */
  public Blocking filter(WakeFilter filter) {
    request.filter = filter;
    return this;
  }

  /**
   * Selects the condition to wait for, by a code that the value's type defines (see {@link
   * Value#serves}). Each code has its own queue of clients. The command also runs again if a key's
   * value is deleted or replaced; {@link #isValueLost} is then true.
   */
  public Blocking kind(int kind) {
    request.kind = kind;
    request.wakeOnValueLoss = true;
    return this;
  }

  /**
   * Waits strictly first in, first out: no client is served before an earlier one, even if that one
   * needs more elements.
   */
  public Blocking strictFifo() {
    request.strictFifo = true;
    return this;
  }

  /**
   * Sets the client's priority among the waiters. Lower ranks are served first; the default is 0.
   */
  public Blocking rank(long rank) {
    request.rank = rank;
    return this;
  }

  /**
   * Restricts the wait to one named part of the key's value, such as one job of a queue. {@link
   * #changedPart} wakes the client; changes to other parts do not.
   */
  public Blocking part(byte[] part) {
    request.part = part;
    return this;
  }

  /**
   * Runs the command once more at its timeout or CLIENT UNBLOCK, when {@link #hasTimedOut} is true.
   * That is for a reply that contains data, which needs locks and a memory limit. The {@link
   * TimeoutReply} is then sent only while the server is loading.
   */
  public Blocking runAtTimeout() {
    request.runsAtTimeout = true;
    return this;
  }

  /** Whether this is the {@linkplain #runAtTimeout last run}, which must not block again. */
  public boolean hasTimedOut() {
    return timedOut;
  }

  void setTimedOut() {
    timedOut = true;
  }

  /**
   * Blocks the client. In a transaction or a script the command does not block, but replies as at
   * its timeout.
   *
   * @param timeoutMillis 0: no timeout
   */
  public void until(long timeoutMillis, TimeoutReply timeoutReply) {
    if (keys.mode.isNested()) {
      timeoutReply.reply(reply);
      return;
    }
    request.asked = true;
    request.timeoutMillis = timeoutMillis;
    request.onTimeout = timeoutReply;
  }

  /** Also runs the blocked command again after this time, at least 1 ms. */
  public void runAgainAfter(long millis) {
    request.againMillis = Math.max(1, millis);
  }

  /** Replaces an argument for the next run of the blocked command. */
  public void replaceArg(int index, byte[] value) {
    if (!keys.mode.isNested()) {
      request.replaced.put(index, value);
    }
  }

  /**
   * Registers how to put back popped elements if the client, which was blocked, has disconnected.
   * The undo must copy the data that it needs.
   */
  public void ifUndelivered(DeliveryUndo undo) {
    this.undo = undo;
  }

  /**
   * Whether the command is running again for a client that was blocked. Only then does it need
   * {@link #ifUndelivered}.
   */
  public boolean isServed() {
    return keys.mode == CallMode.SERVED;
  }

  /** Whether the value of an awaited key was deleted or replaced. */
  public boolean isValueLost() {
    return lost;
  }

  void setValueLost(boolean lost) {
    this.lost = lost;
  }

  /**
   * Whether this client must queue behind others that already wait for the same condition on the
   * key at argument index {@code arg}. Always false when a blocked command runs again.
   */
  public boolean hasEarlierWaiters(int arg, ValueType<?> type, int kind) {
    return keys.mode != CallMode.SERVED && waiting(arg, type, kind) > 0;
  }

  /**
   * Whether another client is first in a {@linkplain #strictFifo strict} line. Unlike {@link
   * #hasEarlierWaiters}, it also holds for a blocked command that comes from another line.
   *
   * @param part null for the line of the whole value
   */
  public boolean isBehindOthers(int arg, ValueType<?> type, int kind, @Nullable Slice part) {
    WaitQueue line = waitQueue(arg, type, part == null ? kind : BlockRequest.NOTHING);
    if (line != null && part != null) {
      line = observedKeys.of(keys.hash(arg)).waitingForPart(line, part.toBytes(), type, kind);
    }
    WaitQueue.Node first = line == null ? null : line.first();
    while (first != null && first.waiter.session.closing()) {
      first = first.after; // as when the line is served
    }
    return first != null && first.waiter.session != keys.session;
  }

  /** Visits the clients that are blocked on any part of a value. */
  public void forEachWaiterOfParts(int arg, ValueType<?> type, Consumer<BlockedClient> visitor) {
    forEachWaiter(arg, type, BlockRequest.NOTHING, visitor);
  }

  /** Wakes the clients of all parts of a value. */
  public void changedAllParts(int arg, ValueType<?> type) {
    forEachWaiterOfParts(arg, type, observedKeys::makeReady);
  }

  /**
   * Returns the number of clients that are blocked on the key at argument index {@code arg},
   * waiting for the given value type and condition (see {@link #kind}).
   */
  public int waiting(int arg, ValueType<?> type, int kind) {
    WaitQueue queue = waitQueue(arg, type, kind);
    return queue == null ? 0 : queue.size();
  }

  /**
   * Visits, in queue order, the clients that are blocked on the key at argument index {@code arg},
   * waiting for the given value type and condition (see {@link #kind}).
   */
  public void forEachWaiter(int arg, ValueType<?> type, int kind, Consumer<BlockedClient> visitor) {
    WaitQueue queue = waitQueue(arg, type, kind);
    for (WaitQueue.Node place = queue == null ? null : queue.first();
        place != null;
        place = place.after) {
      visitor.accept(place.waiter);
    }
  }

  private @Nullable WaitQueue waitQueue(int arg, ValueType<?> type, int kind) {
    return observedKeys
        .of(keys.hash(arg))
        .waiting(
            keys.database,
            keys.args.buffer(),
            keys.args.offset(arg),
            keys.args.length(arg),
            keys.hash(arg),
            type,
            kind);
  }

  /**
   * Whether any client is blocked on a named part of a value, such as one job of a queue (see
   * {@link #part}).
   *
   * @param arg the argument index of the key
   */
  public boolean partsAreWaitedFor(int arg, ValueType<?> type) {
    return waiting(arg, type, BlockRequest.NOTHING) > 0;
  }

  /**
   * Wakes the clients that wait for this part of a value, such as one job of a queue.
   *
   * @param key the argument index of the key
   */
  public void changedPart(int key, byte[] part) {
    observedKeys
        .of(keys.hash(key))
        .changedPart(
            keys.database,
            keys.args.buffer(),
            keys.args.offset(key),
            keys.args.length(key),
            keys.hash(key),
            part);
  }

  /**
   * Updates the command and error statistics after this call has unblocked another client with an
   * error.
   *
   * @param commandId the id of the other client's command
   */
  public void countFailure(int commandId, String code) {
    loop.stats.failed(commandId);
    errors.count(code);
  }

  boolean isRequested() {
    return request.asked;
  }

  DeliveryUndo undo() {
    return undo;
  }

  /** The keys and the timeout with which the command wants to block. */
  BlockRequest request() {
    return request;
  }
}
