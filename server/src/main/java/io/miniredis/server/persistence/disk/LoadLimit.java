package io.miniredis.server.persistence.disk;

import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.MaxmemoryPolicy;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.host.CommandReplay;
import io.miniredis.server.engine.host.EvictedKeys;
import io.miniredis.server.engine.memory.EvictionSampler;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryPurpose;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a load within the heap. It fails at the hard limit, so a server loads everything that it
 * accepted before.
 *
 * <p>At its start, a cache first evicts keys by its policy. It does so only for more data than a
 * server with this heap can have held: less is loaded whole, and evicted afterwards.
 */
public final class LoadLimit {
  /** The bytes that a loader may add between two checks. */
  public static final int BYTES_PER_CHECK = 1 << 20;

  private static final Logger LOG = LoggerFactory.getLogger(LoadLimit.class);
  private static final int MIN_KEY_BYTES = 64;

  /** A file that is valid, but too large for the heap. */
  public static final class Exceeded extends DataException {
    private static final long serialVersionUID = 1L;

    private Exceeded(Path file, String problem) {
      super(file, problem);
    }
  }

  private final Engine engine;
  private final MemoryBudget memory;
  private final boolean evicts;
  private final @Nullable EvictedKeys evictedKeys;
  private long evictions;

  private LoadLimit(Engine engine, boolean evicts, @Nullable EvictedKeys evictedKeys) {
    this.engine = engine;
    this.memory = engine.memory();
    this.evicts = evicts;
    this.evictedKeys = evictedKeys;
  }

  /** The limit of a load that needs all keys. */
  public static LoadLimit strict(Engine engine) {
    return new LoadLimit(engine, false, null);
  }

  /**
   * The limit for the start of a single server. A replica evicts only if it also does so later.
   *
   * @param hasCommands whether the files may have commands, and not only a snapshot
   */
  public static LoadLimit atStart(Engine engine, boolean hasCommands) {
    boolean evicts =
        engine.memory().isCache()
            && (engine.config().get(Settings.REPLICAOF).isEmpty()
                || !engine.config().isOn(Settings.REPLICA_IGNORE_MAXMEMORY));
    return new LoadLimit(
        engine,
        evicts,
        evicts && hasCommands ? new EvictedKeys(engine.config(), engine.dataset()) : null);
  }

  /** Keeps a replay from running commands on the keys that this load evicts. */
  public void guard(CommandReplay replay) {
    if (evictedKeys != null) {
      replay.skipCommandsOn(evictedKeys);
    }
  }

  /** The number of keys to make room for, of those that a file announces. */
  public long keysToExpect(long announced) {
    return evicts ? Math.min(announced, memory.heapLimit() / MIN_KEY_BYTES) : announced;
  }

  /**
   * Brings the account of memory up to date, and throws if the data exceeds the limit. For a limit
   * {@link #atStart}, no shard may be locked.
   */
  public void check(Path file) throws DataException {
    memory.recount();
    engine.backlogUpkeep().relieveLoad();
    if (evicts
        && memory.stored() + overhead() > memory.limits().ceiling(MemoryPurpose.REPLICATED)) {
      evict();
    }
    if (memory.stored() + overhead() > memory.hardLimit()) {
      throw exceeded(memory, file);
    }
  }

  private long overhead() {
    return evictedKeys == null ? 0 : evictedKeys.heapBytes();
  }

  private void evict() {
    EvictionSampler sampler = engine.newLoadSampler();
    EvictionSampler.Listener listener = evictedKeys == null ? (db, hash, value) -> {} : evictedKeys;
    MaxmemoryPolicy policy = engine.config().get(Settings.MAXMEMORY_POLICY);
    long target = memory.heapLimit() - overhead();
    while (memory.stored() > target && sampler.evictOne(policy, listener)) {
      evictions++;
    }
  }

  /**
   * Ends a load whose files have all been read.
   *
   * @return whether it has evicted keys, which those files still have
   * @throws DataException if that may have cost a key that the policy keeps
   */
  public boolean finish(Path file) throws DataException {
    String problem = evictedKeys == null ? null : evictedKeys.problem();
    if (problem != null) {
      throw exceeded(memory, file, ", and keys cannot be evicted, since " + problem);
    }
    if (evictions > 0) {
      LOG.warn(
          "Evicted {} keys while loading {}, whose data does not fit the heap. To keep more, raise"
              + " {}",
          evictions,
          file,
          memory.setting());
    }
    return evictions > 0;
  }

  /** The exception for such a file, also after an allocation has failed. */
  public static DataException exceeded(MemoryBudget memory, Path file) {
    return exceeded(memory, file, "");
  }

  private static DataException exceeded(MemoryBudget memory, Path file, String detail) {
    return new Exceeded(
        file,
        "its data needs more than the "
            + (memory.hardLimit() >> 20)
            + " MiB of heap that this server may use"
            + detail
            + "; raise "
            + memory.setting());
  }
}
