package io.miniredis.server.cluster.slots;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.topology.SlotSet;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;

/**
 * An incremental scan for the keys of some slots. Each batch of keys costs the caller a round trip
 * or a commit, and most keys belong to other slots. So the scan takes many short steps to fill one
 * batch, and releases the locks between them.
 */
final class SlotScan {
  private static final int BATCH_KEYS = 1024;

  /**
   * The scan for one batch of keys stops after this time, so that the request of the node that
   * waits for the batch does not time out.
   */
  private static final long BATCH_NANOS = MILLISECONDS.toNanos(500);

  /** The keys found so far. The caller removes those that it has processed. */
  final Deque<String> found = new ArrayDeque<>();

  private final SlotKeys keys;
  private final SlotSet slots;
  private final ControlLoop loop;
  private long cursor;
  private boolean isComplete;

  /** Creates a scan that begins at a cursor, which is 0 for the first key. */
  SlotScan(SlotKeys keys, SlotSet slots, ControlLoop loop, long cursor) {
    this.keys = keys;
    this.slots = slots;
    this.loop = loop;
    this.cursor = cursor;
    isComplete = slots.isEmpty();
  }

  /** Scans until {@link #found} holds a batch, the scan is complete, or its time is up. */
  CompletableFuture<?> findBatch() {
    long began = loop.nanos();
    return isBatchComplete()
        ? Futures.done()
        : Futures.repeat(() ->
            loop.exclusively(this::step)
                .thenApply(done -> !isBatchComplete() && loop.nanos() - began < BATCH_NANOS));
  }

  private boolean isBatchComplete() {
    return isComplete || found.size() >= BATCH_KEYS;
  }

  private void step() {
    cursor = keys.scan(cursor, slots, found);
    isComplete = cursor == 0;
  }

  long cursor() {
    return cursor;
  }

  boolean isComplete() {
    return isComplete;
  }
}
