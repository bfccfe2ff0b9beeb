package io.miniredis.server.engine.client;

/** The facts that a replica has announced by REPLCONF, before it asks for the data. */
public final class ReplicaOptions {
  /** The port that it listens on; 0 if it is unknown. */
  public int port;

  /** The host that clients reach it at; empty for the address of its connection. */
  public String host = "";

  /**
   * Whether it accepts a new replication id in a partial resynchronization ({@code capa psync2}).
   */
  public boolean takesNewId;

  /**
   * Whether it accepts a snapshot that ends with a marker instead of beginning with its length
   * ({@code capa eof}).
   */
  public boolean takesEndMark;

  /**
   * Whether the replica supports values that are never evicted, such as queues. Mini-Redis does,
   * but Redis does not.
   */
  public boolean holdsPinnedValues;

  /** Whether it wants a snapshot without the later writes, as a backup does. */
  public boolean snapshotOnly;

  /** Whether its snapshot is to have the keys. */
  public boolean wantsKeys = true;

  /** Whether its snapshot is to have the functions. */
  public boolean wantsFunctions = true;

  /** Whether it has announced a port, a capability or a filter, as followers of the stream do. */
  public boolean hasHandshake() {
    return port != 0 || takesNewId || takesEndMark || !wantsKeys;
  }
}
