package io.miniredis.server.cluster.slots;

import static java.util.Objects.requireNonNull;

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
import io.miniredis.server.cluster.state.GroupStateEditor;
import io.miniredis.server.cluster.topology.ClusterIds;
import io.miniredis.server.cluster.topology.GroupInfo;
import io.miniredis.server.cluster.topology.SlotSet;
import io.miniredis.server.cluster.topology.Topology;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.engine.memory.MemoryReservation;
import io.miniredis.server.engine.spec.CommandError;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves slots to this shard while clients keep writing (CLUSTER MIGRATION IMPORT). The migration is
 * a two-phase commit between two logs, in which the target decides:
 *
 * <ol>
 *   <li>The target pulls batches of keys, and writes them to its log.
 *   <li>The source commits that it has offered the slots (the handoff), stops serving them, and
 *       sends the last batches.
 *   <li>The target commits that it has taken the slots.
 *   <li>The source asks for the outcome until it gets one. It then drops the slots, or serves them
 *       again.
 * </ol>
 *
 * <p>An attempt ends with the term of the target's leader. So an attempt that the target's current
 * leader finds neither running nor in its log can never succeed, and no slot is served by two
 * shards.
 */
public final class SlotImporter {
  static final CommandError NOT_STABLE =
      CommandError.of("ERR all slot states must be STABLE to start a slot migration task.");
  private static final Logger LOG = LoggerFactory.getLogger(SlotImporter.class);
  private static final int MAX_RETRIES = 20;
  private static final long RETRY_MILLIS = 50;

  /**
   * How many temporary copies of a batch of migrated keys are in memory, besides the stored values:
   * as received, as the recorded changes to replicate, and as Raft log entries.
   */
  public static final int COPIES = 3;

  /** Which keys move with the slots. */
  enum Transfer {
    /** All keys of the slots move, and replace any that the target already has. */
    ALL,
    /**
     * The keys of one slot that a manual migration with MIGRATE has left behind. They move in one
     * batch, because ASK would otherwise lead clients to outdated copies.
     */
    REST,
    /** No keys move: only the ownership of one slot, in which the source must have no keys. */
    NONE
  }

  /**
   * The target shard's answer when the source asks whether it has taken the migrating slots: not
   * decided yet, taken, or never.
   */
  public enum Outcome {
    OPEN,
    TAKEN,
    DECLINED
  }

  private final ClusterView view;
  private final GroupMember member;
  private final GroupStateEditor editor;
  private final Heartbeats heartbeats;
  private final ClusterRpc rpc;
  private final ControlLoop loop;
  private final Migrations migrations;
  private final SlotKeys keys;
  private final SlotTrimmer trimmer;
  private final ReplicatedKeyspace keyspace;
  private final MemoryBudget memory;
  private final Clock clock;
  private final Runnable onChange;
  private final Function<SlotSet, CompletableFuture<Void>> beforeTakeover;
  // The running migration of slots to this node, if any. It is replaced only under the locks of all
  // shards.
  private volatile @Nullable Import current;

  public SlotImporter(
      ClusterView view,
      GroupMember member,
      GroupStateEditor editor,
      Heartbeats heartbeats,
      ClusterRpc rpc,
      ControlLoop loop,
      Migrations migrations,
      SlotKeys keys,
      SlotTrimmer trimmer,
      ReplicatedKeyspace keyspace,
      MemoryBudget memory,
      Clock clock,
      Runnable onChange,
      Function<SlotSet, CompletableFuture<Void>> beforeTakeover) {
    this.beforeTakeover = beforeTakeover;
    this.view = view;
    this.member = member;
    this.editor = editor;
    this.heartbeats = heartbeats;
    this.rpc = rpc;
    this.loop = loop;
    this.migrations = migrations;
    this.keys = keys;
    this.trimmer = trimmer;
    this.keyspace = keyspace;
    this.memory = memory;
    this.clock = clock;
    this.onChange = onChange;
    rpc.handleAsync(
        ClusterRpc.Request.IMPORT_OUTCOME,
        (in, out) ->
            member
                .commit(() -> out.text(outcome(in.text(), in.text())))
                .thenRun(() -> view.metadata().write(out)));
  }

  private Outcome outcome(String group, String attempt) {
    if (!group.equals(view.state().group.id())) {
      throw CommandError.of("ERR This node belongs to another shard");
    }
    if (view.state().taken.containsValue(attempt)) {
      return Outcome.TAKEN;
    }
    Import running = current;
    return running != null && running.task.isActive() && running.attempt.equals(attempt)
        ? Outcome.OPEN
        : Outcome.DECLINED;
  }

  /** Starts to import slots, which must all belong to one other shard. */
  public CompletableFuture<MigrationTask> start(SlotSet slots) {
    return start(slots, Transfer.ALL);
  }

  CompletableFuture<MigrationTask> start(SlotSet slots, Transfer transfer) {
    if (member.serving() == null) {
      throw CommandError.of("ERR slot migration not allowed on replica.");
    }
    Import next = new Import(slots, source(slots), transfer);
    return loop.exclusively(
            () -> {
              migrations.requireNone();
              editor.requireInitialShare();
              editor.requireNotRetired();
              // Check the owner again, because another import may just have taken the slots.
              source(slots);
              if (transfer == Transfer.ALL && view.state().isAnyOpen(slots)) {
                throw NOT_STABLE;
              }
              current = next;
              migrations.beginImport(next.task);
              if (transfer != Transfer.NONE) {
                migrations.archive(next.task);
              }
            })
        .thenApply(begun -> {
          Futures.start(next::run);
          return next.task;
        });
  }

  private GroupInfo source(SlotSet slots) {
    Topology topology = view.topology();
    SlotSet unassigned = slots.minus(topology.assigned());
    if (!unassigned.isEmpty()) {
      throw CommandError.of("ERR slot has no owner: " + unassigned.first());
    }
    GroupInfo source = requireNonNull(topology.owner(slots.first()));
    if (!slots.minus(source.slots()).isEmpty()) {
      throw CommandError.of("ERR slots belong to different source nodes");
    }
    if (source.equals(topology.own())) {
      throw CommandError.of("ERR this node is already the owner of the slot range");
    }
    return source;
  }

  private final class Import {
    final MigrationTask task;
    volatile String attempt = "";
    private final Leadership leadership = member.requireServing();
    private final Transfer transfer;
    private long flushes;
    // The heap usage of the keys in the current batch.
    private Footprint sizes = Footprint.NONE;

    Import(SlotSet slots, GroupInfo source, Transfer transfer) {
      this.transfer = transfer;
      task =
          new MigrationTask(
              clock,
              view.self(),
              ClusterIds.next(clock, loop::newId),
              slots,
              source.leader(),
              view.self());
    }

    CompletableFuture<?> run() {
      return Futures.repeat(this::tryOnce)
          .whenComplete((done, failure) -> {
            task.finish(MigrationTask.State.FAILED);
            onChange.run();
          });
    }

    /** Makes one attempt to import, and completes with whether to try again. */
    private CompletableFuture<Boolean> tryOnce() {
      return Futures.succeeds(() -> importFrom(source(task.slots)), this::failed)
          .thenCompose(succeeded -> {
            if (succeeded
                || transfer != Transfer.ALL
                || task.retries == MAX_RETRIES
                || MigrationTask.isPermanent(task.lastError)
                || !task.isActive()
                || leadership.hasEnded()) {
              return CompletableFuture.completedFuture(false);
            }
            long retries = task.retries + 1;
            task.retries = retries;
            return loop.delay(retries * RETRY_MILLIS);
          });
    }

    private void failed(CommandError error) {
      if (task.isActive()) {
        task.lastError = error.line().replaceFirst("^ERR ", "");
        LOG.warn("Importing the slots {} failed: {}", task.slots, task.lastError);
      }
    }

    private CompletableFuture<Void> importFrom(GroupInfo source) {
      attempt = ClusterIds.next(clock, loop::newId);
      task.transfers.set(0);
      task.copiedBytes.set(0);
      CompletableFuture<Boolean> moved =
          prepare(source).thenCompose(begun -> Futures.repeat(() -> transferBatch(source)));
      return moved
          .handle((done, failure) -> attempt = "")
          // EXPORT_END is only a shortcut: the source also asks for the outcome by itself.
          .thenCompose(ended -> rpc.call(source.leader(), ClusterRpc.Request.EXPORT_END, out -> {}))
          .handle((in, failure) -> moved.join())
          .thenRun(() -> {
            LOG.info("Imported the slots {} from {}", task.slots, source.leader().endpoint());
            task.finish(MigrationTask.State.COMPLETED);
          });
    }

    private CompletableFuture<Void> prepare(GroupInfo source) {
      return heartbeats
          // Exchange a heartbeat first, so that the source knows this shard.
          .exchange(source.leader())
          .thenCompose(known -> step(this::markAsGarbage))
          .thenCompose(marked ->
              view.state().garbage.intersection(task.slots).isEmpty()
                  ? Futures.done()
                  : trimmer.deleteKeys(task.slots, this::step))
          .thenCompose(
              deleted -> rpc.call(source.leader(), ClusterRpc.Request.EXPORT_BEGIN, this::describe))
          .thenRun(() -> task.enter(MigrationTask.State.ACCUMULATE_BUFFER));
    }

    /**
     * Marks the slots for deletion, so that the copied keys are removed again if the import fails.
     */
    private void markAsGarbage() {
      flushes = keys.flushes();
      if (transfer == Transfer.ALL) {
        editor.update(state -> state.garbage = state.garbage.plus(task.slots));
      }
    }

    private void describe(WireWriter out) {
      out.text(attempt).text(view.state().group.id()).value(task.slots::write);
      out.text(task.id()).text(view.self()).text(transfer);
    }

    /**
     * Fetches and stores one batch of keys from the source shard, and completes with whether more
     * follow.
     */
    private CompletableFuture<Boolean> transferBatch(GroupInfo source) {
      MemoryReservation lease = memory.open(MemoryPurpose.WORKING);
      List<byte[]> pieces = new ArrayList<>();
      return fetch(source, pieces, lease)
          .thenCompose(in -> {
            if (!in.flag()) {
              return step(() -> store(join(pieces, lease))).thenApply(stored -> true);
            }
            long epoch = in.number();
            return beforeTakeover
                .apply(task.slots)
                .thenCompose(ready -> step(() -> take(join(pieces, lease), source, epoch)))
                .thenApply(taken -> false);
          })
          .whenComplete((more, failure) -> lease.close());
    }

    /**
     * Fetches one batch of keys from the source shard, in as many chunks as it takes. Completes
     * with a reader for the remaining fields of the last response.
     */
    private CompletableFuture<WireReader> fetch(
        GroupInfo source, List<byte[]> pieces, MemoryReservation lease) {
      return rpc.call(source.leader(), ClusterRpc.Request.EXPORT_NEXT, out -> out.text(attempt))
          .thenCompose(in -> {
            byte[] piece = task.counted(in.bytes());
            pieces.add(piece);
            long following = in.number();
            sizes = Footprint.read(in);
            if (pieces.size() == 1 && sizes.bytes() > 0) {
              requireRoom(piece.length + following);
            }
            // This runs in the background, because reserving heap may wait for a snapshot.
            return loop.run(() -> lease.growForCopy(piece.length))
                .thenCompose(reserved ->
                    following > 0
                        ? fetch(source, pieces, lease)
                        : CompletableFuture.completedFuture(in));
          });
    }

    private void requireRoom(long batchBytes) {
      String lack;
      if (sizes.bytes() > memory.currentLimit() - memory.stored()) {
        lack =
            "room for "
                + sizes
                + "; raise "
                + (memory.isLimitedByMaxmemory() ? "maxmemory" : memory.setting());
      } else if (sizes.bytes() + COPIES * batchBytes > memory.room(MemoryPurpose.AT_REST)) {
        lack = "room to copy " + sizes + "; raise " + memory.setting();
      } else if (memory.disk().isFull()) {
        lack = "disk space left";
      } else {
        return;
      }
      throw migrations.garbage().isEmpty()
          ? MigrationTask.permanent("the destination has no " + lack)
          : CommandError.of("ERR the destination is still deleting the keys of an earlier move");
    }

    private static byte[] join(List<byte[]> pieces, MemoryReservation lease) {
      long bytes = pieces.stream().mapToLong(piece -> piece.length).sum();
      lease.growForCopy(bytes);
      ByteBuffer batch = ByteBuffer.allocate(Math.toIntExact(bytes));
      pieces.forEach(batch::put);
      pieces.clear();
      lease.grow(-bytes);
      return batch.array();
    }

    private void store(byte[] batch) {
      if (flushes != keys.flushes()) {
        throw CommandError.of("ERR the keys were flushed during the migration");
      }
      if (!memory.makeRoom(sizes.bytes() + (COPIES - 1L) * batch.length)) {
        throw CommandError.of("ERR the working memory of the destination is in use");
      }
      try {
        keyspace.execute(batch);
      } catch (CommandError e) {
        throw MigrationTask.permanent(
            "the destination has refused a key or a library: " + e.line());
      }
    }

    private void take(byte[] lastBatch, GroupInfo source, long sourceEpoch) {
      store(lastBatch);
      task.enter(MigrationTask.State.TAKEOVER);
      editor.update(state -> {
        state.addSlots(task.slots, Math.max(sourceEpoch, view.topology().epoch()) + 1);
        state.taken.put(source.id(), attempt);
      });
    }

    private CompletableFuture<Void> step(Runnable work) {
      return member.commit(
          leadership,
          () -> {
            if (!task.isActive()) {
              throw CommandError.of("ERR the migration was cancelled");
            }
            work.run();
          });
    }
  }
}
