package io.miniredis.server;

import io.miniredis.server.cluster.ClusterNode;
import io.miniredis.server.cluster.MemberMode;
import io.miniredis.server.faults.Fault;
import io.miniredis.server.faults.FaultCheck;
import io.miniredis.server.faults.Faults;
import io.miniredis.server.testserver.TestControls;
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
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs the TEST.* commands by the methods that a Java test calls. Thread-safe. */
final class ServerTestControls implements TestControls {
  private final EmbeddedServer server;
  private final boolean hasOwnClock;
  private final Map<String, ServerSnapshot> snapshots = new ConcurrentHashMap<>();
  private final Map<Long, Fault> addedFaults = new ConcurrentSkipListMap<>();
  private final AtomicLong lastFaultId = new AtomicLong();
  private final AtomicReference<OpenCheck> openCheck = new AtomicReference<>(new OpenCheck());

  /**
   * @param hasOwnClock false for the nodes of an embedded cluster, which share one
   */
  ServerTestControls(EmbeddedServer server, boolean hasOwnClock) {
    this.server = server;
    this.hasOwnClock = hasOwnClock;
  }

  @Override
  public void addControlConnection() {
    server.usage().becameControl();
  }

  @Override
  public void assertUsed() {
    server.assertUsed();
  }

  @Override
  public void advanceClock(Duration duration) {
    clock().advance(duration);
  }

  @Override
  public void setClock(Instant moment) {
    if (hasOwnClock && moment.isBefore(server.clock().instant())) {
      requireSingle("clock that can be set back");
    }
    clock().set(moment);
  }

  @Override
  public void freezeClock(boolean frozen) {
    if (frozen) {
      clock().freeze();
    } else {
      server.clock().unfreeze();
    }
  }

  private ServerClock clock() {
    ClusterNode node = MemberMode.node(server.parts());
    if (hasOwnClock && node != null && node.topology().nodes().size() > 1) {
      throw new IllegalStateException(
          "nodes in separate processes have no test clock, since they must agree on the time: use"
              + " a single server");
    }
    return server.clock();
  }

  @Override
  public Faults faults() {
    return server.faults(openCheck.get().tracker);
  }

  @Override
  public long addFault(Function<Faults, Fault> fault) {
    Fault added = fault.apply(faults());
    long id = lastFaultId.incrementAndGet();
    addedFaults.put(id, added);
    return id;
  }

  @Override
  public Map<Long, Fault> addedFaults() {
    return Collections.unmodifiableMap(addedFaults);
  }

  @Override
  public void assertFaultsFired() {
    openCheck.getAndSet(new OpenCheck()).check.close();
  }

  /** Has its own tracker, so that the checks of Java tests do not cover the faults of clients. */
  private static final class OpenCheck {
    final FaultTracker tracker = new FaultTracker();
    final FaultCheck check = tracker.openCheck();
  }

  @Override
  public void reset(Connections connections) {
    requireSingle("reset");
    server.endOutage();
    openCheck.set(new OpenCheck());
    addedFaults.clear();
    server.reset(MiniRedis.Connections.valueOf(connections.name()));
  }

  @Override
  public void saveSnapshot(String name) {
    requireSingle("test snapshots");
    requireUp();
    snapshots.put(name, server.snapshot());
  }

  @Override
  public void restoreSnapshot(String name) {
    requireUp();
    server.restore(snapshot(name));
  }

  @Override
  public void setBaseline(String name) {
    server.setBaseline(snapshot(name));
  }

  @Override
  public boolean deleteSnapshot(String name) {
    return snapshots.remove(name) != null;
  }

  private ServerSnapshot snapshot(String name) {
    requireSingle("test snapshots");
    ServerSnapshot snapshot = snapshots.get(name);
    if (snapshot == null) {
      throw new IllegalArgumentException("no such snapshot: create it with TEST.SNAPSHOT SAVE");
    }
    return snapshot;
  }

  @Override
  public void startOutage(long millis, boolean discard) {
    requireSingle("simulated outages");
    requireUp();
    server.takeDownFor(
        millis, discard ? MiniRedis.Data.DISCARD : MiniRedis.Data.KEEP, openCheck.get().tracker);
  }

  @Override
  public boolean stopOutage() {
    requireSingle("simulated outages");
    return server.endOutage();
  }

  private void requireUp() {
    if (server.isDown()) {
      throw new IllegalStateException("the server is down: send TEST.OUTAGE STOP first");
    }
  }

  private void requireSingle(String feature) {
    if (server.engine().cluster() != null) {
      throw new IllegalStateException(
          "a node of a cluster or a replication group has no " + feature + ": use a single server");
    }
  }

  @Override
  public List<Entry> journal(View view, @Nullable String pattern) {
    Journal journal = journal(view);
    return (pattern == null ? journal.entries() : journal.entries(pattern))
        .stream().map(ServerTestControls::entry).toList();
  }

  private static Entry entry(JournalEntry entry) {
    return new Entry(
        entry.command(),
        entry.arguments(),
        entry.reply(),
        entry.clientId(),
        entry.clientName(),
        entry.database(),
        entry.inScript() ? "script" : entry.inTransaction() ? "transaction" : "client");
  }

  @Override
  public void assertCount(View view, int expected, String pattern) {
    journal(view).assertCount(expected, pattern);
  }

  @Override
  public void assertOrder(View view, List<String> patterns) {
    journal(view).assertOrder(patterns.get(0), patterns.stream().skip(1).toArray(String[]::new));
  }

  @Override
  public long droppedFromJournal() {
    return journal().dropped();
  }

  @Override
  public void clearJournal() {
    journal().clear();
  }

  private Journal journal(View view) {
    Journal ofClient = view.client() == null ? journal() : journal().client(view.client());
    return view.key() == null ? ofClient : ofClient.key(view.key());
  }

  private Journal journal() {
    if (!server.hasJournal()) {
      throw new IllegalStateException(
          "the journal is off: start the server with --journal-max-len " + Journal.DEFAULT_LENGTH);
    }
    return server.journal();
  }

  @Override
  public String report() {
    return server.report();
  }
}
