package io.miniredis.server.cluster.group;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.KeyReader;
import io.miniredis.server.engine.host.CommandReplay;
import io.miniredis.server.engine.keyspace.Shards;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.persistence.DataReplacer;
import io.miniredis.server.persistence.GroupSnapshot;
import io.miniredis.server.persistence.Persistence;
import io.miniredis.server.scripting.LazyScripting;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The keys and functions of a server, with the operations that a replicated log needs. It is the
 * group's only way to the engine. The caller holds the locks of all shards.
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

  /** Repeats the committed effects of a leader's commands. */
  void replay(ByteBuffer effects) throws IOException {
    String error = replay.runAll(effects, false);
    if (error != null) {
      throw new IOException("a command replicated from the leader failed on this node: " + error);
    }
  }

  void forceSelect() {
    engine.changeLog().forceSelect();
  }

  /** Replaces keys and functions by those of an RDB file. */
  void load(SeekableByteChannel in) throws IOException {
    persistence
        .replacer()
        .replace(
            DataReplacer.Source.RAFT_DATASET,
            () -> {
              dropEffects();
              GroupSnapshot.load(engine, scripting, in);
            });
  }

  /**
   * Replaces keys and functions by what a log replays. Commands get the error LOADING meanwhile.
   */
  void reload(Shards.Work<IOException> log) throws IOException {
    DataReplacer replacer = persistence.replacer();
    replacer.begin(DataReplacer.Source.RAFT_LOG);
    dropEffects();
    log.run();
    replacer.end(DataReplacer.Source.RAFT_LOG); // not after a failure: a part must not be served
  }

  /** Watched keys may have expired while the old data was removed. */
  private void dropEffects() {
    engine.changeLog().unit().clear();
  }

  /** Begins a snapshot of this moment; null while another one is written. */
  @Nullable GroupSnapshot beginSnapshot() {
    return GroupSnapshot.begin(engine, scripting, persistence);
  }
}
