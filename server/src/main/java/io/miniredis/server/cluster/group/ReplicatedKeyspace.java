package io.miniredis.server.cluster.group;

import io.miniredis.server.cluster.spi.SpillBuffer;
import io.miniredis.server.command.shared.SlotLinks;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.KeyReader;
import io.miniredis.server.engine.host.CommandReplay;
import io.miniredis.server.engine.keyspace.Shards;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.FeatureVersion;
import io.miniredis.server.persistence.DataReplacer;
import io.miniredis.server.persistence.GroupSnapshot;
import io.miniredis.server.persistence.InitialData;
import io.miniredis.server.persistence.Persistence;
import io.miniredis.server.persistence.digest.DigestSnapshot;
import io.miniredis.server.persistence.snapshot.ForeignTicks;
import io.miniredis.server.scripting.LazyScripting;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.bytes.HashSlot;
import io.miniredis.server.value.table.Recycler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The keys and functions of a server, with the operations that a replicated log needs. It is the
 * group's only access to the engine. The caller holds the locks of all shards, except for a load:
 * that takes them only at its beginning and its end, so that the event loops keep running.
 */
public final class ReplicatedKeyspace {
  private final Engine engine;
  private final CommandReplay replay;
  private final Persistence persistence;
  private final LazyScripting scripting;

  public ReplicatedKeyspace(Engine engine, Persistence persistence, LazyScripting scripting) {
    this.persistence = persistence;
    this.scripting = scripting;
    this.engine = engine;
    replay = new CommandReplay(engine);
  }

  /** Runs commands in RESP on the leader, whatever their slots, and replicates their effects. */
  public void execute(byte[] commands) {
    replay.limitMemory(false);
    String error = replay.runAll(ByteBuffer.wrap(commands), true);
    engine.memory().recount();
    if (error != null) {
      throw CommandError.of(error);
    }
  }

  /** Whether there is no key. Needs no lock. */
  public boolean isEmpty() {
    return engine.keyCounts().isEmpty();
  }

  Recycler arrayPool() {
    return engine.shards().arrayPool();
  }

  Recycler poolOfRetained() {
    return engine.changeLog().poolOfRetained();
  }

  AtomicLong slowWriteNanos() {
    return engine.changeLog().slowWriteNanos();
  }

  boolean hasJobsOnDisk() {
    return engine.memory().backlog().cache().records() > 0;
  }

  /** Returns the size of the data in memory and in the cache, in bytes. */
  long dataBytes() {
    MemoryBudget memory = engine.memory();
    memory.recount();
    return memory.storedAnywhere() - memory.startup();
  }

  /**
   * Whether the keys are being rebuilt from a snapshot or the Raft log, or that has failed. Needs
   * no lock.
   */
  boolean isLoading() {
    return engine.loading().isOn();
  }

  /**
   * Runs one short step of loading a snapshot or replaying the log, with all keyspace shards
   * locked.
   */
  void exclusively(Shards.Work<IOException> step) throws IOException {
    engine.shards().exclusively(step);
  }

  /**
   * Runs a change of the data with all keyspace shards locked, and then serves the clients that are
   * blocked on the changed keys.
   */
  void changeAndServe(Shards.Work<IOException> change) throws IOException {
    replay.runAndServe(change);
  }

  /**
   * Throws a {@link CommandError} if a value is linked to a key in another hash slot, as a queue is
   * to its dead-letter queue, or a time series to its compactions.
   */
  public void requireLinksWithinSlots() {
    KeyReader reader = engine.newKeyReader();
    engine
        .databases()
        .forEach(
            0, Call.REPLAY_TIME, key -> SlotLinks.requireSameSlot(key, reader.open(key).peek(1)));
  }

  /**
   * Throws a {@link CommandError} for the first key whose value needs a newer storage format
   * (feature version) than {@code active}, the one that the group may write.
   */
  public void requireFeatureVersion(int active) {
    if (active >= FeatureVersion.newest()) {
      return;
    }
    KeyReader reader = engine.newKeyReader();
    for (int database = 0; database < engine.dataset().databases(); database++) {
      int number = database;
      engine
          .databases()
          .forEach(
              database,
              Call.REPLAY_TIME,
              key -> {
                Call call = reader.open(key);
                call.useDatabase(number);
                Value value = call.peek(1);
                if (value != null && value.featureVersion() > active) {
                  throw CommandError.of(
                      FeatureVersion.refusal(
                          "The key '" + key + "'", value.featureVersion(), active));
                }
              });
    }
  }

  /** Throws a {@link CommandError} for the first key that is not in one of these slots. */
  public void requireSlots(IntPredicate slots) {
    engine
        .databases()
        .forEach(
            0,
            Call.REPLAY_TIME,
            key -> {
              if (!slots.test(HashSlot.of(key))) {
                throw CommandError.of(
                    "the key '"
                        + key
                        + "' belongs to another shard, and would be lost. Copy the file to a member of every shard");
              }
            });
  }

  /** Creates a buffer for an RDB file, which spills to the data directory if there is one. */
  SpillBuffer newSpillBuffer() {
    return new SpillBuffer(this::directoryForNewFile);
  }

  private @Nullable Path directoryForNewFile() throws IOException {
    persistence.disk().requireOpen(persistence.file());
    return persistence.directoryIfAny();
  }

  /**
   * On the first leader of a new group, replaces the keys and functions with those in the node's
   * own RDB or AOF files.
   *
   * @param check may refuse the loaded keys with a {@link CommandError}
   * @return the loaded data as an RDB file for the other members; the caller must close it
   */
  SpillBuffer importKeys(InitialData files, Runnable check) throws IOException {
    replace(DataReplacer.Source.RAFT_DATASET, () -> ForeignTicks.importInto(engine, files::load));
    exclusively(check::run);
    SpillBuffer rdb = newSpillBuffer();
    try (GroupSnapshot snapshot = beginSnapshot()) {
      if (snapshot == null) {
        throw new IOException("another snapshot is being written; start the node again");
      }
      snapshot.writeTo(rdb, new byte[0]);
      return rdb;
    } catch (IOException | RuntimeException e) {
      rdb.close();
      throw e;
    }
  }

  /** The source code of all function libraries. */
  public List<byte[]> functionSources() {
    return scripting.sources();
  }

  /** The source code of the scripts that SCRIPT LOAD has cached. */
  List<byte[]> scripts() {
    return scripting.loadedScripts();
  }

  void replaceScripts(List<byte[]> sources) {
    scripting.clearScripts();
    sources.forEach(scripting::addIfPossible);
  }

  /**
   * Replays the committed effects of the leader's commands.
   *
   * @param admittedBy the memory limit under which the leader accepted the writes
   */
  void replay(ByteBuffer effects, long admittedBy) throws IOException {
    replay.limitMemory(isSmallerThan(admittedBy));
    String error = replay.runAll(effects, false);
    if (error != null) {
      String message = "a command replicated from the leader failed on this node: " + error;
      throw error.startsWith("OOM ")
          ? new InsufficientMemoryException(message)
          : new IOException(message);
    }
    requireRoom(0, admittedBy);
  }

  /**
   * Checks that the data, plus {@code working} bytes, fits in the heap. It always does if this
   * member's limit is at least {@code admittedBy}, the limit under which the leader accepts writes.
   * Otherwise the data must be within this member's own limit, because as a leader it would evict
   * the excess.
   */
  void requireRoom(long working, long admittedBy) throws InsufficientMemoryException {
    if (isSmallerThan(admittedBy)) {
      MemoryBudget memory = engine.memory();
      memory.recount();
      long stored = memory.stored();
      if (stored > memory.heapLimit() || stored + working > memory.hardLimit()) {
        throw new InsufficientMemoryException(
            "the data exceeds the heap; raise " + memory.setting());
      }
    }
  }

  private boolean isSmallerThan(long limit) {
    return engine.memory().ownLimits().data() < limit;
  }

  void forceSelect() {
    engine.changeLog().forceSelect();
  }

  /**
   * Replaces the keys and functions with those of an RDB file. The caller must keep clients from
   * reading meanwhile.
   */
  void load(SeekableByteChannel in) throws IOException {
    engine.loading().expect(in.size());
    replace(DataReplacer.Source.RAFT_DATASET, () -> GroupSnapshot.load(engine, scripting, in));
  }

  /**
   * Drops all keys and functions, and runs {@code log}, which rebuilds them from the Raft log.
   * Commands get the error LOADING meanwhile.
   */
  void reload(Shards.Work<IOException> log) throws IOException {
    replace(DataReplacer.Source.RAFT_LOG, log);
  }

  private void replace(DataReplacer.Source source, Shards.Work<IOException> load)
      throws IOException {
    DataReplacer replacer = persistence.replacer();
    exclusively(() -> {
      replacer.begin(source);
      // Clearing the data checks the watched keys, and records a deletion for each that has
      // expired. Those deletions must not be replicated.
      engine.changeLog().unit().clear();
    });
    load.run();
    // If the load has thrown, this is not reached and the server stays in the loading state,
    // because partial data must not be served.
    exclusively(() -> replacer.end(source));
  }

  /**
   * Captures the current data so that it can be hashed for a consistency check. Returns null while
   * a snapshot is being written.
   */
  @Nullable DigestSnapshot beginDigest() {
    return GroupSnapshot.beginDigest(engine, scripting, persistence);
  }

  /**
   * Saves this member's data, which differs from the leader's, as a new RDB file before a repair
   * overwrites it. Needs no lock.
   */
  Path keepAside(GroupSnapshot snapshot) throws IOException {
    Path directory = directoryForNewFile();
    return DivergedFiles.write(
        persistence.disk(),
        directory == null ? Files.createTempDirectory("mini-redis-diverged") : directory,
        engine.clock().millis(),
        snapshot);
  }

  /** Starts a snapshot of the current data. Returns null while another one is being written. */
  @Nullable GroupSnapshot beginSnapshot() {
    return GroupSnapshot.begin(engine, scripting, persistence);
  }
}
