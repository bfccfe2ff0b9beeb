package io.miniredis.server.engine;

import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.bytes.Slice;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * Commands in a jar of their own, with state beside the keyspace, such as search and its indexes.
 * {@link java.util.ServiceLoader} finds the implementations. One instance serves all servers of a
 * JVM.
 */
public interface Extension {
  /** The name under which snapshots have its data. */
  String name();

  List<CommandDefinition> commands();

  /** Makes the state for one server, when a command or a snapshot first needs it. */
  State newState(Engine engine);

  /** An extension's part of one server. All shards are locked unless a method says otherwise. */
  interface State {
    /** Whether it needs {@link #keyChanged}. Asked at {@link Extensions#changed} and the like. */
    boolean listens();

    /**
     * A key was written, renamed or deleted, or it or its fields expired, or it was evicted. Only
     * the key's shard is locked, so calls are concurrent. The method must not throw.
     */
    void keyChanged(int database, Slice key, KeyspaceEvent event);

    /** A database is about to lose all its keys: FLUSHDB, FLUSHALL, a reload or a reset. */
    void emptying(int database);

    /** Two databases are about to be swapped. */
    void swapping(int a, int b);

    /** The data for a snapshot; empty if there is none. */
    byte[] save();

    /**
     * A snapshot was loaded, without {@link #keyChanged} for its keys.
     *
     * @param data from {@link #save}; empty if the snapshot has none
     * @throws IOException if the data is invalid
     */
    void loaded(byte[] data) throws IOException;

    /** The bytes that count for {@code maxmemory}. Asked often, and without locks. */
    long heapBytes();

    /** Adds lines to INFO modules. */
    void info(Map<String, Long> lines);
  }
}
