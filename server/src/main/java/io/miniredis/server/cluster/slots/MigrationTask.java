package io.miniredis.server.cluster.slots;

import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.SlotSet;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.spec.CommandError;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** The progress of a slot migration, for CLUSTER MIGRATION STATUS. Thread-safe. */
public final class MigrationTask {
  /**
   * The states of a slot migration. Replies use the same names as Redis's CLUSTER MIGRATION STATUS.
   */
  enum State {
    CONNECTING,
    ACCUMULATE_BUFFER,
    SEND_BULK_AND_STREAM,
    HANDOFF,
    TAKEOVER,
    COMPLETED,
    CANCELED,
    FAILED
  }

  private static final String PERMANENT = "the slots cannot move: ";

  private final Clock clock;
  private final String id;
  private final NodeAddress source;
  private final NodeAddress target;
  private final boolean imports;
  private final long createdMillis;
  private final CompletableFuture<State> end = new CompletableFuture<>();
  private volatile State state = State.CONNECTING;
  private volatile long pausedMillis;
  private volatile long endedMillis = -1;
  final SlotSet slots;
  volatile String lastError = "";
  volatile long retries;
  // The number of chunks of key data that this attempt has transferred, including empty ones.
  final AtomicLong transfers = new AtomicLong();
  final AtomicLong copiedBytes = new AtomicLong();

  MigrationTask(
      Clock clock,
      NodeAddress self,
      String id,
      SlotSet slots,
      NodeAddress source,
      NodeAddress target) {
    this.id = id;
    this.slots = slots;
    this.source = source;
    this.target = target;
    this.clock = clock;
    imports = target.equals(self);
    createdMillis = clock.millis();
  }

  /** Returns an error for a failure that a retry would only repeat. */
  static CommandError permanent(String reason) {
    return CommandError.of("ERR " + PERMANENT + reason);
  }

  /**
   * Whether a migration's {@code last_error} is a failure that needs an operator, so that it is not
   * retried.
   */
  public static boolean isPermanent(String lastError) {
    return lastError.startsWith(PERMANENT);
  }

  /**
   * Counts a transferred chunk of key data in the migration's statistics, and returns the chunk.
   */
  byte[] counted(byte[] piece) {
    transfers.incrementAndGet();
    copiedBytes.addAndGet(piece.length);
    return piece;
  }

  public String id() {
    return id;
  }

  public boolean isActive() {
    return !end.isDone();
  }

  void enter(State next) {
    state = next;
    if (next == State.HANDOFF) {
      pausedMillis = clock.millis();
    }
  }

  void finish(State result) {
    if (isActive()) {
      endedMillis = clock.millis();
      end.complete(result);
    }
  }

  /**
   * Cancels the task, unless the slots are already changing their owner. All shards must be locked.
   */
  public boolean cancel() {
    if (!isActive() || state == State.HANDOFF || state == State.TAKEOVER) {
      return false;
    }
    lastError = "Cancelled due to user request";
    finish(State.CANCELED);
    return true;
  }

  /**
   * Completes on an arbitrary thread when the slots have moved, or fails with a {@link
   * CommandError}.
   */
  public CompletableFuture<Void> completion() {
    return end.thenAccept(result -> {
      if (result != State.COMPLETED) {
        throw CommandError.of("ERR " + lastError);
      }
    });
  }

  /**
   * Returns the fields for CLUSTER MIGRATION STATUS, in order. The values are strings and longs.
   */
  public Map<String, Object> describe() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("id", id);
    fields.put("slots", slots.toString());
    fields.put("source", source.id());
    fields.put("dest", target.id());
    fields.put("operation", imports ? "import" : "migrate");
    fields.put("state", end.getNow(state).name().toLowerCase(Locale.ROOT).replace('_', '-'));
    fields.put("last_error", lastError);
    fields.put("retries", retries);
    fields.put("create_time", createdMillis);
    fields.put("start_time", createdMillis);
    fields.put("end_time", endedMillis);
    fields.put("write_pause_ms", pausedMillis == 0 || isActive() ? 0 : endedMillis - pausedMillis);
    fields.put("transfers", transfers.get());
    fields.put("copied_bytes", copiedBytes.get());
    return fields;
  }
}
