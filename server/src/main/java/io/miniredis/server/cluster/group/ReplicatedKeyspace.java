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
import io.miniredis.server.scripting.LazyScripting;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.bytes.HashSlot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The keys and functions of a server, with the operations that a replicated log needs. It is the
 * group's only way to the engine. The caller holds the locks of all shards, except for a load: that
 * takes them only at its beginning and its end, so that the event loops keep running.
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

  /** The heap that the data takes. */
  long heapBytes() {
    MemoryBudget memory = engine.memory();
    memory.recount();
    return memory.stored() - memory.startup();
  }

  /** Whether a {@link #reload} is under way, or has failed. Needs no lock. */
  boolean isLoading() {
    return engine.loading().isOn();
  }

  /** Runs a step of a load with all shards locked. */
  void exclusively(Shards.Work<IOException> step) throws IOException {
    engine.shards().exclusively(step);
  }

  /** Runs a change with all shards locked, and then serves the readers that are blocked on it. */
  void changeAndServe(Shards.Work<IOException> change) throws IOException {
    replay.runAndServe(change);
  }

  /** Checks all keys of a cluster's node by {@link SlotLinks}. */
  public void requireLinksWithinSlots() {
    KeyReader reader = engine.newKeyReader();
    engine
        .databases()
        .forEach(
            0,
            Call.REPLAY_TIME,
            (key, type) -> SlotLinks.requireSameSlot(key, reader.open(key).peek(1)));
  }

  /** Throws a {@link CommandError} for the first key whose value needs a later feature version. */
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
              (key, type) -> {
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

  /** Throws a {@link CommandError} for the first key of a cluster's node outside these slots. */
  public void requireSlots(IntPredicate slots) {
    engine
        .databases()
        .forEach(
            0,
            Call.REPLAY_TIME,
            (key, type) -> {
              if (!slots.test(HashSlot.of(key))) {
                throw CommandError.of(
                    "the key '"
                        + key
                        + "' belongs to another shard, and would be lost. Copy the file to a member of every shard");
              }
            });
  }

  /** A buffer for an RDB file, on the disk of the data if there is one. */
  SpillBuffer newSpillBuffer() {
    return new SpillBuffer(persistence::directoryIfAny);
  }

  /**
   * Replaces keys and functions by those of a node's own files, on the leader.
   *
   * @param check refuses the loaded keys by a {@link CommandError}
   * @return them as an RDB file for the other members; the caller closes it
   */
  SpillBuffer importKeys(InitialData files, Runnable check) throws IOException {
    replace(DataReplacer.Source.RAFT_DATASET, files::load);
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
   * Repeats the committed effects of a leader's commands.
   *
   * @param admittedBy the leader's memory limit for data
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
   * Checks that the data, and the given bytes of working memory, fit the heap. They do if the
   * leader admits writes by a limit that this member has too. Otherwise the data must be within
   * this member's limit: as a leader it would evict the excess.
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

  /** Replaces keys and functions by those of an RDB file. The caller keeps clients away. */
  void load(SeekableByteChannel in) throws IOException {
    engine.loading().expect(in.size());
    replace(DataReplacer.Source.RAFT_DATASET, () -> GroupSnapshot.load(engine, scripting, in));
  }

  /**
   * Replaces keys and functions by what a log replays. Commands get the error LOADING meanwhile.
   */
  void reload(Shards.Work<IOException> log) throws IOException {
    replace(DataReplacer.Source.RAFT_LOG, log);
  }

  private void replace(DataReplacer.Source source, Shards.Work<IOException> load)
      throws IOException {
    DataReplacer replacer = persistence.replacer();
    exclusively(
        () -> {
          replacer.begin(source);
          engine.changeLog().unit().clear(); // watched keys may have expired on the way
        });
    load.run();
    exclusively(() -> replacer.end(source)); // not after a failure: a part must not be served
  }

  /** Begins the digest of this moment; null while a snapshot is written. */
  @Nullable DigestSnapshot beginDigest() {
    return GroupSnapshot.beginDigest(engine, scripting, persistence);
  }

  /** Writes a snapshot to a new one of the {@link DivergedFiles}. Needs no lock. */
  Path keepAside(GroupSnapshot snapshot) throws IOException {
    Path directory = persistence.directoryIfAny();
    return DivergedFiles.write(
        persistence.disk(),
        directory == null ? Files.createTempDirectory("mini-redis-diverged") : directory,
        engine.clock().millis(),
        snapshot);
  }

  /** Begins a snapshot of this moment; null while another one is written. */
  @Nullable GroupSnapshot beginSnapshot() {
    return GroupSnapshot.begin(engine, scripting, persistence);
  }
}
