package io.miniredis.server.cluster.slots;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.cluster.gossip.ClusterView;
import io.miniredis.server.cluster.topology.SlotSet;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.bytes.HashSlot;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.jspecify.annotations.Nullable;

/**
 * The moves of slots from and to this node: at most one that runs, and the last ones. A move begins
 * and ends under the locks of all shards.
 */
public final class Migrations {
  private static final int MAX_ARCHIVED = 32;

  /** An export, with the names of its keys that were written since they were copied. */
  private record Outgoing(SlotSet slots, Set<String> written) {}

  private final ClusterView view;
  private final Deque<MigrationTask> archive = new ConcurrentLinkedDeque<>();
  private volatile @Nullable MigrationTask incoming;
  private volatile @Nullable Outgoing outgoing;

  public Migrations(ClusterView view) {
    this.view = view;
  }

  /** The last moves, the newest first. */
  public List<MigrationTask> all() {
    return List.copyOf(archive);
  }

  void archive(MigrationTask task) {
    archive.removeIf(earlier -> earlier.id().equals(task.id()));
    archive.addFirst(task);
    if (archive.size() > MAX_ARCHIVED) {
      archive.removeLast();
    }
  }

  public boolean isActive() {
    return isExporting() || !importedSlots().isEmpty();
  }

  void requireNone() {
    if (isActive()) {
      throw CommandError.of("ERR another ASM task is already in progress");
    }
  }

  /** Notes an import, which lasts while its task is active. */
  void beginImport(MigrationTask task) {
    incoming = task;
  }

  private SlotSet importedSlots() {
    MigrationTask task = incoming;
    return task != null && task.isActive() ? task.slots : SlotSet.EMPTY;
  }

  /** The slots of other groups whose keys are to be deleted, and are not being imported. */
  public SlotSet garbage() {
    return view.state().garbage.minus(importedSlots());
  }

  /** Notes an export. Until it ends, the names of changed keys of its slots go into a set. */
  void beginExport(SlotSet slots, Set<String> written) {
    outgoing = new Outgoing(slots, written);
  }

  void endExport() {
    outgoing = null;
  }

  /** Whether an export runs, or the outcome of its handoff is open. */
  public boolean isExporting() {
    return outgoing != null || view.state().handoff != null;
  }

  boolean hasHiddenSlots() {
    return !view.state().garbage.isEmpty();
  }

  /** Whether all slots that were to leave have left, with their keys. */
  public boolean areSettled() {
    return !isExporting() && !hasHiddenSlots();
  }

  /** Adds the fields of CLUSTER INFO. */
  public void addStatistics(Map<String, Long> fields) {
    fields.put("cluster_slot_migration_active_tasks", isActive() ? 1L : 0L);
    fields.put("cluster_slot_migration_active_trim_running", garbage().isEmpty() ? 0L : 1L);
  }

  /** Needs only the lock of the key's shard. */
  void written(byte[] key, int offset, int length) {
    Outgoing export = outgoing;
    if (export != null && export.slots.contains(HashSlot.of(key, offset, length))) {
      export.written.add(new String(key, offset, length, ISO_8859_1));
    }
  }
}
