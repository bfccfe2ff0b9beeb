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
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.engine.memory.MemoryReservation;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.HeapMeter;
import io.miniredis.server.value.Value;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The source's side of a slot migration; {@link SlotImporter} describes the protocol. It copies all
 * keys of the slots, and then, in rounds, the keys that were written meanwhile. When few are left,
 * or a round has not reduced them, the final phase (the handoff) begins: clients of these slots
 * wait while the rest is copied.
 */
public final class SlotExporter {
  private static final Logger LOG = LoggerFactory.getLogger(SlotExporter.class);
  private static final int BATCH_BYTES = 512 * 1024;
  private static final int FEW_KEYS = 256;
  // How many of the keys that were written during a migration are sampled to estimate the size of
  // all of them.
  private static final int MEASURED_KEYS = 2048;
  // Keys that clients write during a migration are copied again, in rounds. If a round does not
  // shrink the remaining data below this fraction, clients are paused so that the copying can
  // finish.
  private static final double SHRINKAGE = 0.75;
  private static final long IDLE_NANOS = 60_000_000_000L;
  private static final CommandError GONE =
      CommandError.of("ERR the source has aborted the migration");
  private static final CommandError TOO_SLOW =
      MigrationTask.permanent(
          "copying the keys that clients keep changing took longer than cluster-slot-migration-write-pause-timeout; raise it on the source, or reduce the writes");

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
  private final Config config;
  private final Clock clock;
  private final Runnable settle;
  // The ID of the last migration attempt that paused clients for too long. Its target gets no more
  // data, so it cannot succeed.
  private String overdueAttempt = "";
  // The running migration of slots away from this node, if any. It is replaced only under the locks
  // of all shards.
  private volatile @Nullable Export current;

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
      Config config,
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
    this.config = config;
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
   * Runs CLUSTER MIGRATION MEASURE: returns the size of the next batch of keys in the slots, and
   * this node's free memory, in bytes. As with SCAN, the cursor starts and ends at 0.
   */
  public CompletableFuture<Map<String, Object>> measure(long cursor, SlotSet slots) {
    SlotScan scan = new SlotScan(keys, slots, loop, cursor);
    return scan.findBatch().thenCompose(found -> loop.computeExclusively(() -> measure(scan)));
  }

  private Map<String, Object> measure(SlotScan scan) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("cursor", scan.cursor());
    Footprint sizes = keys.sizes(scan.found);
    memory.recount();
    fields.put("bytes", sizes.bytes());
    fields.put("object_bytes", memory.asObjects(sizes.bytes()));
    fields.put("data_room", memory.currentLimit() - memory.stored());
    fields.put("object_room", memory.room(MemoryPurpose.DATA));
    fields.put("heap_room", memory.room(MemoryPurpose.AT_REST));
    fields.put("largest_bytes", sizes.largestBytes());
    fields.put("largest_key", sizes.largestKey());
    return fields;
  }

  private CompletableFuture<Void> next(WireReader in, WireWriter out) {
    String attempt = in.text();
    Export export = running(attempt);
    export.usedNanos = loop.nanos();
    return (export.batch.size() == 0
            ? export
                .scan
                .findBatch()
                .thenCompose(found -> member.commit(export.leadership, export::fillBatch))
            : Futures.done())
        .thenRun(() -> running(attempt).sendPiece(out));
  }

  private Export running(String attempt) {
    Export export = current;
    if (attempt.equals(overdueAttempt)) {
      throw TOO_SLOW;
    } else if (export == null || !export.handoff.attempt().equals(attempt)) {
      throw GONE;
    }
    return export;
  }

  public void tick() {
    if (migrations.isExporting()) {
      settle.run();
    }
  }

  /**
   * Asks the target shard of an outgoing migration whether it has taken the slots. Once that is
   * decided, this shard drops the slots or serves them again.
   */
  private CompletableFuture<Void> settle() {
    Export export = current;
    if (export != null && !export.isAbandoned() && export.isOverdue()) {
      overdueAttempt = export.handoff.attempt();
      return member.commit(export.leadership, () -> end(export.handoff, false));
    }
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
        .thenCompose(outcome ->
            outcome == SlotImporter.Outcome.OPEN
                ? Futures.done()
                : member.commit(() -> end(handoff, outcome == SlotImporter.Outcome.TAKEN)));
  }

  private CompletableFuture<SlotImporter.Outcome> outcome(GroupState.Handoff handoff) {
    GroupInfo target = view.topology().group(handoff.target());
    if (target == null) { // the target was removed, or bootstrapped again
      return CompletableFuture.completedFuture(SlotImporter.Outcome.DECLINED);
    }
    return rpc.call(
            target.leader(),
            ClusterRpc.Request.IMPORT_OUTCOME,
            out -> out.text(target.id()).text(handoff.attempt()))
        .thenApply(in -> {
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
      editor.update(state -> {
        state.handoff = null;
        // A target shard that was removed from the cluster may first have taken the slots, and
        // passed some of them on to other shards.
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
    final MemoryReservation lease =
        memory.open(MemoryPurpose.WORKING); // the memory of the current batch
    KeyBatch batch = new KeyBatch();
    long usedNanos = loop.nanos();
    private boolean isReleased;
    private boolean isLastBatch;
    // When clients were paused for the final phase of the migration; null before that, and once all
    // data is sent.
    private @Nullable Long pausedNanos;
    private final long flushes = keys.flushes();
    final SlotScan scan;
    private final Deque<String> round; // the keys to copy next; initially those from the scan
    // The copied keys that are each larger than a batch.
    private final Set<String> large = new HashSet<>();
    private final Set<String> linked = new HashSet<>();
    private long roundBytes;

    Export(MigrationTask task, GroupState.Handoff handoff, Transfer transfer) {
      this.task = task;
      this.handoff = handoff;
      this.transfer = transfer;
      scan = new SlotScan(keys, transfer == Transfer.ALL ? task.slots : SlotSet.EMPTY, loop, 0);
      round = scan.found;
    }

    boolean isAbandoned() {
      return leadership.hasEnded() || !task.isActive() || loop.nanos() - usedNanos > IDLE_NANOS;
    }

    boolean isOverdue() {
      return pausedNanos != null
          && TimeUnit.NANOSECONDS.toMillis(loop.nanos() - pausedNanos)
              > config.number(Settings.CLUSTER_SLOT_MIGRATION_WRITE_PAUSE_TIMEOUT);
    }

    /**
     * Writes a response to the target shard: the next chunk of the current batch of keys, how many
     * bytes of that batch remain, and whether it is the last batch.
     */
    void sendPiece(WireWriter out) {
      out.bytes(task.counted(batch.take(2 * BATCH_BYTES))).number(batch.size());
      out.value(batch.sizes::write).flag(isLastBatch).number(view.topology().epoch());
      if (isLastBatch && batch.size() == 0) {
        // Everything is sent, so stop the write pause timeout: only the target shard can now decide
        // whether the slots move.
        pausedNanos = null;
      } else if (isReleased && pausedNanos == null) {
        pausedNanos = usedNanos;
      }
    }

    void fillBatch() {
      if (!task.isActive() || flushes != keys.flushes()) {
        throw GONE;
      }
      lease.close();
      KeyBatch next = new KeyBatch();
      HeapMeter heap = new HeapMeter(bytes -> reserve(bytes, next));
      if (transfer == Transfer.NONE) {
        keys.requireEmpty(task.slots.first());
        isLastBatch = true;
        release();
      } else if (transfer == Transfer.REST) {
        written.clear();
        written.addAll(keys.inSlot(task.slots.first(), Long.MAX_VALUE));
        copyLast(next, heap);
      } else if (!scan.isComplete() || !round.isEmpty()) {
        copySome(next, heap);
      } else if (!Collections.disjoint(written, large)) {
        // Some large keys have changed since they were copied. First delete their old copies on the
        // target, to make room for the new ones.
        large.stream().filter(written::contains).forEach(next::delete);
        large.removeAll(written);
      } else if (isReleased || !beginRound()) {
        copyLast(next, heap);
      }
      batch = next;
    }

    private void reserve(long bytes, KeyBatch next) {
      if (next.size() + bytes > memory.room(MemoryPurpose.AT_REST)) {
        throw MigrationTask.permanent(
            "the source has no room to copy " + next.sizes + "; raise " + memory.setting());
      }
      lease.growForCopy(bytes);
    }

    /**
     * Starts another round of copying the keys that clients have written since they were last
     * copied. Returns false if so few are left that they fit in the migration's last batch.
     */
    private boolean beginRound() {
      written.removeAll(linked);
      List<String> sample = written.stream().limit(MEASURED_KEYS).toList();
      long rest = keys.sizes(sample).bytes() / Math.max(1, sample.size()) * written.size();
      if (written.size() <= FEW_KEYS && rest <= memory.share(MemoryPurpose.SLOT_MIGRATION)) {
        return false;
      }
      if (rest >= roundBytes * SHRINKAGE) {
        release();
      }
      roundBytes = 0;
      round.addAll(written);
      return true;
    }

    private void copySome(KeyBatch into, HeapMeter heap) {
      while (!round.isEmpty() && Math.max(into.size(), into.sizes.bytes()) < BATCH_BYTES) {
        String name = round.remove();
        written.remove(name);
        Call key = keys.open(name);
        Value value = key.peek(1);
        if (value != null && value.linkedHash() != 0) {
          // A key that is linked to another, as a job queue is to its dead letter queue, is copied
          // last. On the target shard, the queue's timers would otherwise write to the dead letter
          // queue too early.
          linked.add(name);
        } else if (into.copy(name, key, heap) > BATCH_BYTES) {
          large.add(name);
        }
      }
      roundBytes += into.sizes.bytes();
    }

    /**
     * Fills the last batch of a migration: the keys that were written since they were copied, the
     * function libraries, and keys that must move together, such as a job queue and its dead letter
     * queue.
     */
    private void copyLast(KeyBatch into, HeapMeter heap) {
      written.addAll(linked);
      written.forEach(name -> into.copy(name, keys.open(name), heap));
      keyspace.functionSources().forEach(into::loadLibrary);
      isLastBatch = true;
      if (!isReleased) {
        release();
      }
    }

    private void release() {
      isReleased = true;
      task.enter(MigrationTask.State.HANDOFF);
      editor.update(state -> state.handoff = handoff);
    }
  }
}
