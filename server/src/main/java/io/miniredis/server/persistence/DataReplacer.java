package io.miniredis.server.persistence;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.keyspace.Shards;
import io.miniredis.server.persistence.snapshot.FunctionStore;
import java.io.IOException;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces all data of a running server: keys, functions and the state of extensions.
 *
 * <p>A load stores its keys without notifications. So everything that depends on the data is
 * updated here, whatever the {@link Source}: in {@link #begin} if it holds old data, in {@link
 * #end} if it needs the new data. A new listener goes into one of the two, and into
 * DataReplacerTest. Expiry, the timers of values and search indexes belong to the keys: they are
 * dropped with the old keys, and the loaders set them up for the new ones.
 *
 * <p>The caller holds the locks of all shards, and serves the blocked clients when it unlocks them.
 * Nothing is propagated: the append-only file, replicas and the Raft log are up to the caller.
 */
public final class DataReplacer {
  private static final Logger LOG = LoggerFactory.getLogger(DataReplacer.class);

  /** The origin of the new data. */
  public enum Source {
    /** The full synchronization of a replica. */
    MASTER("a master's snapshot"),
    /** A Raft snapshot, or the history of the log after changes that were not committed. */
    RAFT_LOG("the Raft log"),
    /** A dataset that the leader imports or restores, as an entry of the log. */
    RAFT_DATASET("the leader's dataset"),
    /** The reset of a test server, or the restore of its snapshot. */
    RESET("a reset or restore"),
    /** A snapshot or an append-only file that is added to the data after a start or reset. */
    SEED("the initial data"),
    /** DEBUG RELOAD and DEBUG LOADAOF. */
    RELOAD("a reload"),
    /** DEBUG RELOAD NOFLUSH, which adds a snapshot to the data. */
    RELOAD_WITHOUT_FLUSH("a reload");

    private final String description;

    Source(String description) {
      this.description = description;
    }

    private boolean keepsOldData() {
      return this == SEED || this == RELOAD_WITHOUT_FLUSH;
    }

    /** The clients of a test must get no error: they wait for the locks instead. */
    private boolean repliesLoading() {
      return this != RESET && this != SEED && this != RAFT_DATASET;
    }
  }

  private final Engine engine;
  private final FunctionStore functions;
  private final Backups backups;

  DataReplacer(Engine engine, FunctionStore functions, Backups backups) {
    this.engine = engine;
    this.functions = functions;
    this.backups = backups;
  }

  /**
   * Replaces the data by what {@code load} stores. If that fails halfway, the server goes on with
   * the part that was loaded, and all listeners see that part.
   */
  public <E extends Exception> void replace(Source source, Shards.Work<E> load) throws E {
    boolean complete = false;
    try {
      begin(source);
      load.run();
      complete = true;
    } finally {
      try {
        if (!complete) {
          rebuildExtensions();
        }
      } finally {
        end(source);
      }
    }
  }

  /**
   * The first half of {@link #replace}, for a caller that loads without the locks or must not serve
   * a part of the data. After a failure it may begin again; clients get LOADING until {@link #end}.
   */
  public void begin(Source source) {
    if (source.repliesLoading()) {
      engine.loading().begin(engine.clock().millis());
    }
    backups.invalidate(source.description + " has replaced the data");
    if (!source.keepsOldData()) {
      engine.dataset().clear(); // also notifies WATCH, blocked clients and extensions
      engine.backlogUpkeep().releaseAll();
      functions.clear();
    }
    engine.clientSideCaching().flushed();
    engine.memory().recount(); // the load checks its limit by this count
  }

  /** The second half of {@link #replace}: announces the new data, and serves it. */
  public void end(Source source) {
    try {
      for (int database = 0; database < engine.databases().used(); database++) {
        engine.observedKeys().touchExisting(database, Call.REPLAY_TIME);
      }
      for (Session session : engine.sessionRegistry().all()) {
        // The workers that a reset keeps go on waiting, also for a queue that it has removed.
        engine.blockedClients().carryOver(session, /* reportsLoss= */ source != Source.RESET);
      }
      engine.memory().recount();
    } finally {
      if (source.repliesLoading()) {
        engine.loading().end();
      }
    }
  }

  /** A loader reports its keys to the extensions at its end, which a failed one has not reached. */
  private void rebuildExtensions() {
    try {
      engine.extensions().loaded(Map.of(), Map.of());
    } catch (IOException e) {
      LOG.warn(
          "Could not rebuild the search indexes after the failed load, so queries may miss keys. Drop and create the indexes again: {}",
          e.getMessage());
    }
  }
}
