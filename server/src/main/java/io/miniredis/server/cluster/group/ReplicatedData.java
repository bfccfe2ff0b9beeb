package io.miniredis.server.cluster.group;

import static java.util.Objects.requireNonNull;

import io.miniredis.server.cluster.group.ReplicationEntry.Kind;
import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.rpc.WireWriter;
import io.miniredis.server.cluster.spi.CommittedEntry;
import io.miniredis.server.cluster.spi.SpillBuffer;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.keyspace.Shards;
import io.miniredis.server.engine.space.SnapshotSize;
import io.miniredis.server.engine.spec.FeatureVersion;
import io.miniredis.server.persistence.GroupSnapshot;
import io.miniredis.server.persistence.InitialData;
import io.miniredis.server.value.table.Recycler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A node's keys and {@link ReplicatedState}, as built by applying its log. The caller must hold the
 * locks of all shards to change them, except for a load, which takes the locks itself for its short
 * steps.
 *
 * <p>An entry is applied only if it starts a leadership, or directly follows the last applied
 * entry. So if the log drops one entry of a leader, all members skip that leader's later entries in
 * the same way.
 */
public final class ReplicatedData implements CommittedEntry.History {
  private static final int KEPT_THRESHOLDS = 8;
  private static final long MIN_KEPT_THRESHOLD = 128 << 20;
  // Replaying an entry, however small, takes about as long as this many bytes of batched changes.
  private static final int BYTES_PER_ENTRY = 1024;
  private static final long NANOS_PER_ENTRY = 50_000;
  // So few entries replay quickly, whatever cluster-snapshot-log-size is.
  private static final int MIN_SNAPSHOT_ENTRIES = 1 << 16;

  private final ReplicatedKeyspace keyspace;
  private final ReplicatedState state;
  private final Config config;
  private final List<ByteBuffer> parts = new ArrayList<>();
  private final AtomicLong partBytes = new AtomicLong();
  private final AtomicLong offset = new AtomicLong();
  private final AtomicLong entriesSinceSnapshot = new AtomicLong();
  private final SnapshotHistory history = new SnapshotHistory();
  // Collects an RDB file that arrives split over several log entries. It spills to disk, because
  // the heap cannot hold both the file and its keys.
  private SpillBuffer dataset;
  private volatile boolean isImporting;
  private @Nullable SpillBuffer imported; // a new group's initial RDB file, until proposed
  private long leadership;
  private long sequence;
  private volatile long snapshotOffset;
  private volatile long snapshotBytes;
  private volatile int snapshotVersion = FeatureVersion.oldest();

  public ReplicatedData(ReplicatedKeyspace keyspace, ReplicatedState state, Config config) {
    this.keyspace = keyspace;
    this.state = state;
    this.config = config;
    dataset = keyspace.newSpillBuffer();
  }

  /**
   * Returns the replication offset: the total bytes of all committed payloads. It is equal on
   * members that are up to date.
   */
  long offset() {
    return offset.get();
  }

  /** Where the leader returns the array of a large change. Valid while that change is logged. */
  Recycler poolOfRetained() {
    return keyspace.poolOfRetained();
  }

  SnapshotHistory history() {
    return history;
  }

  /**
   * Moves the applied position and the replication offset past a log entry, without changing the
   * data. Returns false if the entry is out of sequence and must be skipped. Only the log's thread
   * calls it.
   */
  boolean advance(ReplicationEntry entry) {
    entriesSinceSnapshot.incrementAndGet();
    if (entry.kind() != Kind.START
        && (entry.leadership() != leadership || entry.sequence() != sequence + 1)) {
      return false;
    }
    leadership = entry.leadership();
    sequence = entry.sequence();
    offset.addAndGet(entry.payload().remaining());
    return true;
  }

  /**
   * Whether this log entry is the one that was applied last, and so was not skipped as out of
   * sequence. Only the log's thread calls it.
   */
  boolean isAt(ReplicationEntry entry) {
    return entry.leadership() == leadership && entry.sequence() == sequence;
  }

  /**
   * Replaces the keys and functions with those of an RDB file, without changing the position in the
   * log.
   */
  void replaceKeys(SeekableByteChannel rdb) throws IOException {
    keyspace.load(rdb);
  }

  /**
   * Runs a change of the data with all keyspace shards locked, and then serves the clients that are
   * blocked on the changed keys.
   */
  void changeAndServe(Shards.Work<IOException> change) throws IOException {
    keyspace.changeAndServe(change);
  }

  /**
   * Applies a log entry, or returns false if it is out of sequence. An RDB file that spans several
   * entries is loaded when its last entry is applied.
   */
  boolean apply(ReplicationEntry entry) throws IOException {
    if (!advance(entry)) {
      return false;
    }
    ByteBuffer payload = entry.payload();
    switch (entry.kind()) {
      case START, SNAPSHOT -> dropUnfinished();
      case DIGEST, REPAIR -> {}
      case PART -> addPart(payload);
      case EFFECTS -> replay(payload);
      case STATE -> state.apply(new WireReader(withParts(payload, Recycler.NONE)));
      case DATASET_PART -> dataset.write(payload);
      case DATASET -> loadDataset(payload);
    }
    return true;
  }

  @SuppressWarnings("ByteBufferBackingArray") // the array is not read
  private void replay(ByteBuffer last) throws IOException {
    Recycler pool = parts.isEmpty() ? Recycler.NONE : keyspace.arrayPool();
    ByteBuffer effects = withParts(last, pool);
    keyspace.replay(effects, state.memoryLimit());
    pool.retire(effects.array());
  }

  private void loadDataset(ByteBuffer end) throws IOException {
    dropImported();
    dataset.write(end);
    keyspace.load(dataset.open());
    dropUnfinished();
  }

  private void dropUnfinished() throws IOException {
    clearParts();
    dataset.close();
    dataset = keyspace.newSpillBuffer();
  }

  private void addPart(ByteBuffer payload) throws IOException {
    keyspace.requireRoom(partBytes(), state.memoryLimit());
    partBytes.addAndGet(payload.remaining());
    parts.add(payload);
  }

  private void clearParts() {
    parts.clear();
    partBytes.set(0);
  }

  /**
   * Returns the heap needed for a multi-entry change that is still incomplete, including the copy
   * that will join its parts.
   */
  long partBytes() {
    return 2 * partBytes.get();
  }

  private ByteBuffer withParts(ByteBuffer last, Recycler pool) {
    if (parts.isEmpty()) {
      return last;
    }
    parts.add(last);
    ByteBuffer whole =
        ByteBuffer.wrap(pool.take(parts.stream().mapToInt(ByteBuffer::remaining).sum()));
    parts.forEach(whole::put);
    clearParts();
    return whole.flip();
  }

  /**
   * Makes the leader's next change start with a SELECT. Followers may have last replayed another
   * leader's SELECT, or may start from a snapshot, which has none.
   */
  void forceSelect() {
    keyspace.forceSelect();
  }

  /**
   * Loads this node's RDB or AOF files as the initial data of a new group, unless an earlier call
   * has loaded them and the keys are unchanged since.
   */
  void importKeys(InitialData files, Runnable check) throws IOException {
    if (imported == null) {
      isImporting = true;
      try {
        imported = keyspace.importKeys(files, check);
      } finally {
        isImporting = false;
      }
    }
  }

  /**
   * Whether this node is loading its RDB or AOF files as the initial data of a new group. Needs no
   * lock.
   */
  boolean isImporting() {
    return isImporting;
  }

  /**
   * Returns the new group's initial data, which {@link #importKeys} has loaded, as an RDB file for
   * the followers. The caller must close it.
   */
  SpillBuffer takeImported() {
    SpillBuffer rdb = requireNonNull(imported);
    imported = null;
    return rdb;
  }

  private void dropImported() throws IOException {
    if (imported != null) {
      takeImported().close();
    }
  }

  /** Drops all data, and runs {@code source}, which passes a snapshot or entries to this object. */
  void reload(Shards.Work<IOException> source) throws IOException {
    keyspace.reload(() -> {
      keyspace.exclusively(this::clear);
      source.run();
    });
  }

  /**
   * Whether the data is being rebuilt from a snapshot or the log, or that has failed. Needs no
   * lock.
   */
  boolean isLoading() {
    return keyspace.isLoading();
  }

  /**
   * Drops all keys to free the heap. The group's state is kept, so that the member still knows its
   * group.
   */
  void dropKeys() throws IOException {
    keyspace.reload(() -> {
      dropImported();
      dropUnfinished();
    });
  }

  private void clear() throws IOException {
    dropImported();
    dropUnfinished();
    leadership = 0;
    offset.set(0);
    resetReplayCost();
    state.clear();
  }

  private void resetReplayCost() {
    entriesSinceSnapshot.set(0);
    keyspace.slowWriteNanos().set(0);
  }

  @Override
  public void entry(ByteBuffer data) throws IOException {
    ReplicationEntry entry = ReplicationEntry.parse(data);
    if (entry.kind() == Kind.DATASET) {
      apply(entry);
    } else {
      keyspace.exclusively(() -> apply(entry));
    }
  }

  @Override
  public void snapshot(SeekableByteChannel snapshot) throws IOException {
    keyspace.load(snapshot);
    WireReader trailer = new WireReader(Channels.newInputStream(snapshot).readAllBytes());
    snapshotBytes = snapshot.size();
    keyspace.exclusively(() -> restore(trailer));
  }

  private void restore(WireReader trailer) throws IOException {
    clearParts();
    leadership = trailer.number();
    sequence = trailer.number();
    offset.set(trailer.number());
    state.restore(trailer);
    keyspace.replaceScripts(trailer.list(trailer::bytes));
    snapshotOffset = offset();
    history.add(new SnapshotSize(offset(), snapshotBytes, keyspace.dataBytes()));
    keyspace.requireRoom(0, state.memoryLimit());
    snapshotVersion = state.featureVersion();
  }

  /**
   * Whether a Raft snapshot is due, because the log has enough bytes, entries or slow writes, or
   * the group has moved to a newer format (feature version). The latter needs one at once, because
   * a later release may be unable to read the earlier entries.
   *
   * @param keepsLog whether a follower still needs the log, which may then grow further, up to a
   *     limit
   */
  boolean needsSnapshot(boolean keepsLog) {
    long entries = entriesSinceSnapshot.get() + keyspace.slowWriteNanos().get() / NANOS_PER_ENTRY;
    long logged =
        Math.max(
            offset() - snapshotOffset,
            entries > MIN_SNAPSHOT_ENTRIES ? entries * BYTES_PER_ENTRY : 0);
    return state.featureVersion() > Math.max(snapshotVersion, state.firstFeatureVersion())
        || (keepsLog
            ? logged / KEPT_THRESHOLDS > Math.max(MIN_KEPT_THRESHOLD, snapshotThreshold())
            : logged > snapshotThreshold());
  }

  /**
   * Returns how far the log may grow before a snapshot. It is at least the size of the last
   * snapshot, which bounds the write amplification.
   */
  long snapshotThreshold() {
    return Math.max(snapshotBytes, config.number(Settings.CLUSTER_SNAPSHOT_LOG_SIZE));
  }

  /**
   * Starts a snapshot of the current data. Returns null while another snapshot is being written.
   */
  @Nullable Image capture() {
    GroupSnapshot keys = keyspace.beginSnapshot();
    return keys == null ? null : new Image(keys);
  }

  /**
   * A Raft snapshot: an RDB file, followed by the position in the log, the group's state and its
   * scripts.
   */
  final class Image implements CommittedEntry.SnapshotSource {
    private final GroupSnapshot keys;
    private final Consumer<WireWriter> captured = state.capture();
    private final int featureVersion = state.featureVersion();
    private final List<byte[]> scripts = keyspace.scripts();
    private final WireWriter trailer = new WireWriter();
    private final CompletableFuture<Boolean> stored = new CompletableFuture<>();
    private final long dataBytes = keyspace.dataBytes();
    private volatile long savedOffset = -1;
    private volatile SnapshotOffers.@Nullable Copy copy;

    private Image(GroupSnapshot keys) {
      this.keys = keys;
      history.began();
    }

    /**
     * Makes this snapshot also write its bytes to {@code next}, a temporary copy that members which
     * have run out of memory download.
     */
    void copyTo(SnapshotOffers.Copy next) {
      copy = next;
    }

    /**
     * Hands this snapshot to the Raft log to be stored. Call it while applying the log entry that
     * marks the snapshot's position.
     */
    void saveAt(CommittedEntry entry) {
      savedOffset = offset();
      snapshotOffset = savedOffset;
      resetReplayCost();
      snapshotVersion = featureVersion;
      captured.accept(trailer.number(leadership).number(sequence).number(offset()));
      trailer.list(scripts, trailer::bytes);
      entry.saveSnapshot(this);
    }

    /**
     * Completes after {@link #saveAt}, with whether the Raft log has stored this snapshot in place
     * of its previous one.
     */
    CompletableFuture<Boolean> stored() {
      return stored;
    }

    @Override
    public void ended(boolean isStored) {
      if (stored.complete(isStored)) {
        if (isStored) {
          history.add(new SnapshotSize(savedOffset, snapshotBytes, dataBytes));
        }
        history.ended();
      }
    }

    @Override
    public void writeTo(WritableByteChannel out) throws IOException {
      SnapshotOffers.Copy second = copy;
      snapshotBytes = keys.writeTo(second == null ? out : second.beside(out), trailer.toBytes());
      if (second != null) {
        second.complete();
      }
    }

    @Override
    public void close() {
      keys.close();
      if (savedOffset < 0) {
        ended(false);
      }
      SnapshotOffers.Copy second = copy;
      if (second != null) {
        second.end();
      }
    }
  }
}
