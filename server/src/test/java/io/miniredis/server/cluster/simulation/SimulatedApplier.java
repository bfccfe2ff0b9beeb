package io.miniredis.server.cluster.simulation;

import static java.util.Objects.requireNonNull;

import io.miniredis.server.cluster.simulation.SimulatedGroup.Entry;
import io.miniredis.server.cluster.simulation.SimulatedLog.Snapshot;
import io.miniredis.server.cluster.simulation.SimulatedLog.Storage;
import io.miniredis.server.cluster.spi.AppliedLog;
import io.miniredis.server.cluster.spi.CommittedEntry;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.spi.StateMachine;
import io.miniredis.server.engine.clock.Scheduler;
import io.miniredis.server.engine.keyspace.Shards;
import io.miniredis.server.persistence.disk.ByteBufferChannel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The thread on which a {@link SimulatedLog} calls its state machine. Events keep their order, but
 * may be late: the log has then moved on, and may have lost the leadership that it still announces.
 */
final class SimulatedApplier {
  interface Event {
    void run(StateMachine machine) throws IOException;
  }

  /** An event that must wait until the task of {@link #betweenEntries} has run. */
  private interface DataEvent extends Event {}

  private final Simulation simulation;
  private final SimulatedGroup group;
  private final NodeAddress self;
  private final Storage storage;
  private final Shards shards;
  private final Scheduler.OwnedLoop loop;
  private final Scheduler.OwnedLoop writer;
  private final Deque<Event> events = new ArrayDeque<>();
  private @Nullable StateMachine machine;
  private boolean isScheduled;
  private boolean isWaiting;
  private boolean isHeld;
  private boolean isSaving;
  private int maxDelayMillis;
  private int appliedIndex;
  private int reloadMillis;
  private boolean isReloading;

  SimulatedApplier(
      Simulation simulation,
      SimulatedGroup group,
      NodeAddress self,
      Storage storage,
      Scheduler scheduler,
      Shards shards) {
    this.shards = shards;
    this.simulation = simulation;
    this.group = group;
    this.self = self;
    this.storage = storage;
    loop = scheduler.newLoop("applier");
    writer = scheduler.newLoop("snapshot-writer");
  }

  /** Restores the member's own snapshot, and returns the index of its last entry. */
  int start(StateMachine started, List<NodeAddress> initialMembers) throws IOException {
    machine = started;
    if (!initialMembers.isEmpty()) {
      started.membersChanged(initialMembers);
    }
    Snapshot snapshot = storage.snapshot;
    if (snapshot == null) {
      return 0;
    }
    if (storage.last.members.size() > 1 && started.deferRestore()) {
      appliedIndex = snapshot.last.index;
      started.membersChanged(snapshot.last.members);
    } else {
      restore(started, snapshot);
    }
    return snapshot.last.index;
  }

  void close() {
    loop.close();
    writer.close();
  }

  /** Delays each event by up to this time. */
  void lag(int millis) {
    maxDelayMillis = millis;
  }

  /** Stops or resumes the delivery of events. The log keeps storing entries meanwhile. */
  void hold(boolean holds) {
    isHeld = holds;
    scheduleNext();
  }

  /** Sets how long the task of {@link #betweenEntries} takes. */
  void reloadIn(int millis) {
    reloadMillis = millis;
  }

  void betweenEntries(CommittedEntry.Continuation<AppliedLog> task) {
    if (!isReloading && !isWaiting) {
      isReloading = true;
      loop.schedule(
          () -> {
            isReloading = false;
            run(target -> task.accept(reader -> readThrough(appliedIndex, reader)));
            scheduleNext();
          },
          reloadMillis + simulation.random.nextInt(100));
    }
  }

  private void readThrough(int lastIndex, CommittedEntry.History reader) throws IOException {
    simulation.count("reloads");
    Snapshot snapshot = storage.snapshot;
    if (snapshot != null) {
      reader.snapshot(open(snapshot));
    }
    for (int i = snapshot == null ? 1 : snapshot.last.index + 1; i <= lastIndex; i++) {
      byte[] data = group.entry(i).data;
      if (data != null) {
        reader.entry(ByteBuffer.wrap(data));
      }
    }
  }

  boolean mayLead() {
    return requireNonNull(machine).mayLead();
  }

  void deliver(String description, Event event) {
    enqueue(target -> {
      simulation.trace.add(self, description);
      event.run(target);
    });
  }

  void apply(Entry entry) {
    enqueue(
        (DataEvent)
            target -> {
              appliedIndex = entry.index;
              if (entry.data == null) {
                simulation.trace.add(
                    self, "applies", entry.index, "with members:", entry.members.size());
                target.membersChanged(entry.members);
              } else {
                simulation.trace.add(
                    self, "applies", entry.index, "with bytes:", entry.data.length);
                target.apply(new Committed(entry));
              }
            });
  }

  /**
   * Installs the leader's snapshot. As in the real log, this waits while the member is saving its
   * own.
   */
  void install(Snapshot snapshot) {
    enqueue(
        new DataEvent() {
          @Override
          public void run(StateMachine target) throws IOException {
            if (isSaving) {
              events.addFirst(this);
              isWaiting = true;
              loop.schedule(SimulatedApplier.this::resume, 10);
            } else {
              simulation.trace.add(self, "installs the snapshot", snapshot.last.index);
              simulation.count("snapshots installed");
              storage.snapshot = snapshot;
              restore(target, snapshot);
            }
          }
        });
  }

  private void restore(StateMachine target, Snapshot snapshot) throws IOException {
    appliedIndex = snapshot.last.index;
    target.restore(open(snapshot));
    target.membersChanged(snapshot.last.members);
  }

  /**
   * Opens a snapshot, and fails the run if it is read under a shard lock: that would block the
   * event loops and fail the liveness probe.
   */
  private SeekableByteChannel open(Snapshot snapshot) {
    SeekableByteChannel file = new ByteBufferChannel(ByteBuffer.wrap(snapshot.bytes));
    return (SeekableByteChannel)
        Proxy.newProxyInstance(
            null,
            new Class<?>[] {SeekableByteChannel.class},
            (proxy, method, arguments) -> {
              if (shards.holdsAny()) {
                throw new AssertionError(self + " reads a snapshot with shards locked");
              }
              return method.invoke(file, arguments);
            });
  }

  private void enqueue(Event event) {
    events.add(event);
    scheduleNext();
  }

  private void resume() {
    isWaiting = false;
    scheduleNext();
  }

  private void scheduleNext() {
    if (!isScheduled && !isWaiting && !isHeld && !events.isEmpty()) {
      isScheduled = true;
      int most = simulation.random.nextInt(16) == 0 ? maxDelayMillis + 5 : maxDelayMillis;
      loop.schedule(this::runNext, simulation.random.nextInt(most + 1));
    }
  }

  private void runNext() {
    if (isHeld || (isReloading && events.element() instanceof DataEvent)) {
      isScheduled = false;
      return;
    }
    run(events.remove());
    isScheduled = false;
    scheduleNext();
  }

  private void run(Event event) {
    try {
      event.run(requireNonNull(machine));
    } catch (IOException | RuntimeException e) {
      simulation.fail("the state machine of " + self.port() + " has thrown " + e, e);
    }
  }

  private final class Committed implements CommittedEntry {
    private final Entry entry;

    Committed(Entry entry) {
      this.entry = entry;
    }

    @Override
    public ByteBuffer data() {
      return ByteBuffer.wrap(requireNonNull(entry.data));
    }

    @Override
    public <T> void continueAfter(CompletableFuture<T> download, Continuation<T> rest) {
      isWaiting = true;
      var unused =
          download.thenAcceptAsync(
              value -> {
                events.addFirst((DataEvent) target -> rest.accept(value));
                resume();
              },
              loop);
    }

    @Override
    public void saveSnapshot(SnapshotSource source) {
      if (isSaving) {
        source.close();
        source.ended(false);
      } else {
        isSaving = true;
        int most = simulation.random.nextInt(8) == 0 ? 1500 : 20;
        writer.schedule(() -> write(source), simulation.random.nextInt(most));
      }
    }

    private void write(SnapshotSource source) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      boolean isStored = simulation.random.nextInt(20) > 0; // a write may fail
      try (source) {
        source.writeTo(Channels.newChannel(bytes));
      } catch (IOException e) { // a reload of the data aborts it
        isStored = false;
      }
      isStored = isStored && storage.save(new Snapshot(entry, bytes.toByteArray()));
      simulation.trace.add(self, isStored ? "saves the snapshot" : "fails to save", entry.index);
      isSaving = false;
      source.ended(isStored);
    }

    @Override
    public void readHistory(History reader) throws IOException {
      readThrough(entry.index - 1, reader);
    }
  }
}
