package io.miniredis.server;

import io.miniredis.server.testserver.ServerState;
import io.miniredis.server.wiring.LocalCluster;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a {@linkplain MiniRedis#snapshot server}, a {@linkplain
 * EmbeddedReplicationGroup#snapshot replication group} or a {@linkplain EmbeddedCluster#snapshot
 * cluster} at one moment. It is immutable and can be restored any number of times. It is kept on
 * the heap, and outlives its server.
 *
 * <p>It has the keys of all types with their consumer groups and jobs, search indexes with their
 * aliases and dictionaries, functions, cached scripts, users and settings. Times are relative: a
 * key that had a minute to live has a minute after each restore. The same holds for hash fields,
 * delays, leases, intervals, and the idle times of pending entries. A cron schedule follows the
 * calendar.
 *
 * <p>It lacks connections, statistics, faults and the position of the clock.
 */
public final class ServerSnapshot {

  static final String SINGLE = "a single server";

  final List<ServerState> nodes;
  final List<LocalCluster.Shard> shards; // empty for a single server
  private final String shape;

  /**
   * @param shape describes the form and the number of nodes
   */
  ServerSnapshot(List<ServerState> nodes, List<LocalCluster.Shard> shards, String shape) {
    this.nodes = List.copyOf(nodes);
    this.shards = List.copyOf(shards);
    this.shape = shape;
  }

  static ServerSnapshot of(ServerState single) {
    return new ServerSnapshot(List.of(single), List.of(), SINGLE);
  }

  /**
   * Checks that the snapshot has this shape.
   *
   * @throws IllegalArgumentException if it has not
   */
  void requireShape(String wanted) {
    if (!shape.equals(wanted)) {
      throw new IllegalArgumentException("a " + this + " cannot be restored on " + wanted);
    }
  }

  /** Snapshots are equal if they come from the same capture. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ServerSnapshot snapshot && nodes.equals(snapshot.nodes);
  }

  @Override
  public int hashCode() {
    return nodes.hashCode();
  }

  @Override
  public String toString() {
    return "snapshot of " + shape;
  }
}
