package io.miniredis.server.testserver;

import io.miniredis.server.faults.Fault;
import io.miniredis.server.faults.FaultCheck;
import io.miniredis.server.faults.Faults;
import io.miniredis.server.testserver.journal.JournalView;
import io.miniredis.server.testserver.net.FaultTracker;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * The {@link TestSupport} of a server as the TEST.* commands use it, with their named snapshots and
 * numbered faults. Thread-safe. Event loops must not call it, since it waits for them.
 *
 * <p>All methods throw {@link IllegalArgumentException} for an invalid argument, and {@link
 * IllegalStateException} if this server cannot do it. The message is for the client.
 */
public final class TestControls {
  private final TestSupport server;
  private final boolean hasOwnClock;
  private final BooleanSupplier hasPeers;
  private final Map<String, ServerState> snapshots = new ConcurrentHashMap<>();
  private final Map<Long, Fault> addedFaults = new ConcurrentSkipListMap<>();
  private final AtomicLong lastFaultId = new AtomicLong();
  private final AtomicReference<OpenCheck> openCheck = new AtomicReference<>(new OpenCheck());

  /**
   * @param hasOwnClock false for the nodes of an embedded cluster, which share one
   * @param hasPeers whether the server knows other nodes
   */
  public TestControls(TestSupport server, boolean hasOwnClock, BooleanSupplier hasPeers) {
    this.server = server;
    this.hasOwnClock = hasOwnClock;
    this.hasPeers = hasPeers;
  }

  /** Notes that a connection has turned out to be the test's control, and not a client. */
  public void addControlConnection() {
    server.context().usage().becameControl();
  }

  /** Throws an {@link AssertionError} if no client has ever connected. */
  public void assertUsed() {
    server.context().assertUsed();
  }

  /** Advances the clock, and returns when everything that was due has happened. */
  public void advanceClock(Duration duration) {
    clock().advance(duration);
  }

  /** Waits until these queues of this node are idle; all if the list is empty. */
  public void awaitIdle(Duration timeout, List<String> queues) {
    if (!server.isMaster()) {
      throw new IllegalStateException("a replica runs no jobs: send it to the master");
    }
    new IdleQueues(server.context(), () -> List.of(server), queues).await(timeout);
  }

  /** Sets the clock, to the future or the past. */
  public void setClock(Instant moment) {
    if (hasOwnClock && moment.isBefore(server.context().clockAdvancer().instant())) {
      requireSingle("clock that can be set back");
    }
    clock().set(moment);
  }

  /** Stops the clock, or lets it run again. */
  public void freezeClock(boolean frozen) {
    if (frozen) {
      clock().stop(true);
    } else {
      server.context().clockAdvancer().stop(false);
    }
  }

  private ClockAdvancer clock() {
    if (hasOwnClock && hasPeers.getAsBoolean()) {
      throw new IllegalStateException(
          "nodes in separate processes have no test clock, since they must agree on the time: use"
              + " a single server");
    }
    return server.context().clockAdvancer();
  }

  public Faults faults() {
    return server.faults(openCheck.get().tracker);
  }

  /** Sets a fault, and returns its ID. */
  public long addFault(Function<Faults, Fault> fault) {
    Fault added = fault.apply(faults());
    long id = lastFaultId.incrementAndGet();
    addedFaults.put(id, added);
    return id;
  }

  /** The faults that were added since the last reset, also the closed ones, in the order of ID. */
  public Map<Long, Fault> addedFaults() {
    return Collections.unmodifiableMap(addedFaults);
  }

  /** Throws an {@link AssertionError} if a fault since the last call or reset has never fired. */
  public void assertFaultsFired() {
    openCheck.getAndSet(new OpenCheck()).check.close();
  }

  /** Has its own tracker, so that the checks of Java tests do not cover the faults of clients. */
  private static final class OpenCheck {
    final FaultTracker tracker = new FaultTracker();
    final FaultCheck check = tracker.openCheck();
  }

  /** Ends an outage, and returns to the baseline. */
  public void reset(ConnectionPolicy connections) {
    requireSingle("reset");
    server.outage().endIfActive();
    openCheck.set(new OpenCheck());
    addedFaults.clear();
    server.reset(connections);
  }

  /** Captures the state under a name, in place of an earlier snapshot of that name. */
  public void saveSnapshot(String name) {
    requireSingle("test snapshots");
    requireUp();
    snapshots.put(name, server.capture(true));
  }

  public void restoreSnapshot(String name) {
    requireUp();
    server.restore(ConnectionPolicy.KEEP, snapshot(name));
  }

  /** Sets the state that {@link #reset} returns to. */
  public void setBaseline(String name) {
    server.setBaseline(snapshot(name));
  }

  /** Returns whether the snapshot existed. */
  public boolean deleteSnapshot(String name) {
    return snapshots.remove(name) != null;
  }

  private ServerState snapshot(String name) {
    requireSingle("test snapshots");
    ServerState snapshot = snapshots.get(name);
    if (snapshot == null) {
      throw new IllegalArgumentException("no such snapshot: create it with TEST.SNAPSHOT SAVE");
    }
    server.requireFits(snapshot);
    return snapshot;
  }

  /**
   * Begins an outage, which ends after a real time.
   *
   * @param discard whether the server comes back in its initial state
   */
  public void startOutage(long millis, boolean discard) {
    requireSingle("simulated outages");
    requireUp();
    server.outage().beginTimed(millis, discard);
  }

  /** Ends the outage early; returns whether there was one. */
  public boolean stopOutage() {
    requireSingle("simulated outages");
    return server.outage().endIfActive();
  }

  private void requireUp() {
    if (server.outage().isActive()) {
      throw new IllegalStateException("the server is down: send TEST.OUTAGE STOP first");
    }
  }

  private void requireSingle(String feature) {
    if (server.isMember()) {
      throw new IllegalStateException(
          "a node of a cluster or a replication group has no " + feature + ": use a single server");
    }
  }

  public JournalView journal() {
    if (server.context().journal() == null) {
      throw new IllegalStateException(
          "the journal is off: start the server with --journal-max-len "
              + JournalView.DEFAULT_LENGTH);
    }
    return server.journal();
  }

  /** See {@link TestSupport#changes}. */
  public long changes() {
    return server.changes();
  }

  /** The keys and the last commands, for a person. */
  public String report() {
    return server.report();
  }
}
