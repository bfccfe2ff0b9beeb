package io.miniredis.server.cluster.slots;

import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.gossip.ClusterView;
import io.miniredis.server.cluster.gossip.Heartbeats;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.group.Leadership;
import io.miniredis.server.cluster.group.ReplicatedKeyspace;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.rpc.WireWriter;
import io.miniredis.server.cluster.slots.SlotImporter.Transfer;
import io.miniredis.server.cluster.state.GroupStateEditor;
import io.miniredis.server.cluster.topology.ClusterMetadata;
import io.miniredis.server.cluster.topology.GroupInfo;
import io.miniredis.server.cluster.topology.GroupState;
import io.miniredis.server.cluster.topology.SlotSet;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.memory.HeapLease;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryShare;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.HeapReservation;
import io.miniredis.server.value.Value;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The source's side of a move of slots; {@link SlotImporter} describes the protocol. It copies all
 * keys of the slots, and again those that were written meanwhile, until few are left.
 */
public final class SlotExporter {
  private static final Logger LOG = LoggerFactory.getLogger(SlotExporter.class);
  private static final int BATCH_BYTES = 512 * 1024;
  private static final int FEW_KEYS = 256;
  private static final int SPARE_BATCHES = 64;
  private static final long IDLE_NANOS = 60_000_000_000L;
  private static final CommandError GONE =
      CommandError.of("ERR the source has aborted the migration");

  private final ClusterView view;
  private final GroupMember member;
  private final GroupStateEditor editor;
  private final Heartbeats heartbeats;
  private final ClusterRpc rpc;
  private final ControlLoop loop;
  private final Migrations migrations;
  private final SlotKeys keys;
  private final SlotRouter router;
  private final ReplicatedKeyspace keyspace;
  private final MemoryBudget memory;
  private final Clock clock;
  private final Runnable settle;
  private volatile @Nullable Export current; // replaced under the locks of all shards

  public SlotExporter(
      ClusterView view,
      GroupMember member,
      GroupStateEditor editor,
      Heartbeats heartbeats,
      ClusterRpc rpc,
      ControlLoop loop,
      Migrations migrations,
      SlotKeys keys,
      SlotRouter router,
      ReplicatedKeyspace keyspace,
      MemoryBudget memory,
      Clock clock) {
    this.view = view;
    this.member = member;
    this.editor = editor;
    this.heartbeats = heartbeats;
    this.rpc = rpc;
    this.loop = loop;
    this.migrations = migrations;
    this.keys = keys;
    this.router = router;
    this.keyspace = keyspace;
    this.memory = memory;
    this.clock = clock;
    settle = loop.coalescing(this::settle);
    rpc.handleAsync(ClusterRpc.Request.EXPORT_BEGIN, (in, out) -> member.commit(() -> begin(in)));
    rpc.handleAsync(ClusterRpc.Request.EXPORT_NEXT, this::next);
    rpc.handleAsync(ClusterRpc.Request.EXPORT_END, (in, out) -> settle());
  }

  private void begin(WireReader in) {
    migrations.requireNone();
    GroupState.Handoff handoff = new GroupState.Handoff(in.text(), in.text(), SlotSet.read(in));
    MigrationTask task =
        new MigrationTask(
            clock, view.self(), in.text(), handoff.slots(), view.self(), in.address());
    Transfer transfer = Transfer.valueOf(in.text());
    if (!task.slots.minus(view.topology().own().slots()).isEmpty()) {
      throw CommandError.of("ERR the source is not the owner of the slots");
    }
    if (transfer == Transfer.ALL && view.state().isAnyOpen(task.slots)) {
      throw SlotImporter.NOT_STABLE;
    }
    String promised = view.state().migrating.get(task.slots.first());
    if (promised != null && !promised.equals(handoff.target())) {
      throw CommandError.of("ERR the slot is migrating to another node");
    }
    Export export = new Export(task, handoff, transfer);
    current = export;
    migrations.beginExport(task.slots, export.written);
    task.enter(MigrationTask.State.SEND_BULK_AND_STREAM);
    if (transfer != Transfer.NONE) {
      migrations.archive(task);
    }
  }

  /**
   * Responds with the next piece of a batch, whether more of it follow, and whether it is the last.
   */
  private CompletableFuture<Void> next(WireReader in, WireWriter out) {
    Export export = current;
    if (export == null || !export.handoff.attempt().equals(in.text())) {
      throw GONE;
    }
    export.usedNanos = loop.nanos();
    return (export.batch.size() == 0
            ? member.commit(export.leadership, export::fillBatch)
            : Futures.done())
        .thenRun(
            () ->
                out.bytes(export.batch.take(2 * BATCH_BYTES))
                    .flag(export.batch.size() > 0)
                    .flag(export.released)
                    .number(view.topology().epoch()));
  }

  public void tick() {
    if (migrations.isExporting()) {
      settle.run();
    }
  }

  /** Asks the target for the outcome of the open export or handoff, and ends it if there is one. */
  private CompletableFuture<Void> settle() {
    Export export = current;

    return (export != null && export.isAbandoned()
            ? loop.exclusively(() -> endExport(export.handoff, false))
            : Futures.done())
        .thenCompose(done -> settle(export == null ? view.state().handoff : export.handoff));
  }

  private CompletableFuture<Void> settle(GroupState.@Nullable Handoff handoff) {
    if (handoff == null || member.serving() == null) {
      return Futures.done();
    }
    return outcome(handoff)
        .thenCompose(
            outcome ->
                outcome == SlotImporter.Outcome.OPEN
                    ? Futures.done()
                    : member.commit(() -> end(handoff, outcome == SlotImporter.Outcome.TAKEN)));
  }

  private CompletableFuture<SlotImporter.Outcome> outcome(GroupState.Handoff handoff) {
    GroupInfo target = view.topology().group(handoff.target());
    if (target == null) { // forgotten, or bootstrapped again
      return CompletableFuture.completedFuture(SlotImporter.Outcome.DECLINED);
    }
    return rpc.call(
            target.leader(),
            ClusterRpc.Request.IMPORT_OUTCOME,
            out -> out.text(target.id()).text(handoff.attempt()))
        .thenApply(
            in -> {
              SlotImporter.Outcome outcome = SlotImporter.Outcome.valueOf(in.text());
              heartbeats.learn(ClusterMetadata.read(in));
              return outcome;
            });
  }

  private void end(GroupState.Handoff handoff, boolean taken) {
    Export export = current;
    boolean hasKeys = export == null || export.transfer != Transfer.NONE;
    if (handoff.equals(view.state().handoff)) {
      LOG.info(
          "The slots {} {}",
          handoff.slots(),
          taken ? "have moved to another shard" : "remain on this shard");
      editor.update(
          state -> {
            state.handoff = null;
            // a target that is gone may have passed some of them on
            SlotSet moved =
                taken ? handoff.slots() : handoff.slots().minus(view.topology().own().slots());
            if (!moved.isEmpty()) {
              state.removeSlots(moved);
              state.garbage = hasKeys ? state.garbage.plus(moved) : state.garbage;
            }
          });
      router.redirectBlockedClients();
    }
    endExport(handoff, taken);
  }

  private void endExport(GroupState.Handoff handoff, boolean taken) {
    Export export = current;
    if (export != null && export.handoff.equals(handoff)) {
      current = null;
      migrations.endExport();
      export.lease.close();
      export.task.finish(taken ? MigrationTask.State.COMPLETED : MigrationTask.State.FAILED);
    }
  }

  private final class Export {
    final MigrationTask task;
    final GroupState.Handoff handoff;
    final Transfer transfer;
    final Leadership leadership = member.requireServing();
    final Set<String> written = ConcurrentHashMap.newKeySet();
    final HeapLease lease = new HeapLease(memory); // of the batch
    KeyBatch batch = new KeyBatch();
    long usedNanos = loop.nanos();
    boolean released;
    private final long flushes = keys.flushes();
    private final Deque<String> scanned = new ArrayDeque<>();
    private final Set<String> linked = new HashSet<>();
    private long cursor;
    private boolean scanComplete;
    private long batchesLeft = SPARE_BATCHES; // to catch up with the writers

    Export(MigrationTask task, GroupState.Handoff handoff, Transfer transfer) {
      this.task = task;
      this.handoff = handoff;
      this.transfer = transfer;
    }

    boolean isAbandoned() {
      return leadership.hasEnded() || !task.isActive() || loop.nanos() - usedNanos > IDLE_NANOS;
    }

    void fillBatch() {
      if (!task.isActive() || flushes != keys.flushes()) {
        throw GONE;
      }
      lease.close();
      HeapReservation heap = new HeapReservation(lease::reserve);
      KeyBatch next = new KeyBatch();
      if (transfer == Transfer.NONE) {
        keys.requireEmpty(task.slots.first());
        release();
      } else if (transfer == Transfer.REST) {
        keys.inSlot(task.slots.first(), Long.MAX_VALUE)
            .forEach(name -> next.copy(name, keys.open(name), heap));
        keyspace.functionSources().forEach(next::loadLibrary);
        release();
      } else if (!scanComplete || !scanned.isEmpty()) {
        scanSome();
        copySome(scanned, next, heap);
      } else if (!areFew(written) && batchesLeft-- > 0) {
        copySome(written, next, heap);
      } else {
        written.addAll(linked);
        written.forEach(name -> next.copy(name, keys.open(name), heap));
        keyspace.functionSources().forEach(next::loadLibrary);
        release();
      }
      batch = next;
    }

    private boolean areFew(Set<String> names) {
      return names.size() <= FEW_KEYS
          && names.stream().mapToLong(name -> keys.open(name).metadata().heapBytes(1)).sum()
              <= memory.share(MemoryShare.SLOT_MIGRATION);
    }

    private void scanSome() {
      batchesLeft++;
      if (scanned.isEmpty()) {
        cursor = keys.scan(cursor, task.slots, scanned);
        scanComplete = cursor == 0;
      }
    }

    private void copySome(Collection<String> names, KeyBatch into, HeapReservation heap) {
      Iterator<String> each = names.iterator();
      while (each.hasNext() && into.size() < BATCH_BYTES) {
        String name = each.next();
        each.remove();
        Call key = keys.open(name);
        Value value = key.peek(1);
        if (value != null && value.linkedHash() != 0) {
          linked.add(name); // the timers of an early copy would write to its dead letter queue
        } else {
          into.copy(name, key, heap);
        }
      }
    }

    private void release() {
      released = true;
      task.enter(MigrationTask.State.HANDOFF);
      editor.update(state -> state.handoff = handoff);
    }
  }
}
