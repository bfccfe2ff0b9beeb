package io.miniredis.server.cluster.group;

import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.rpc.WireWriter;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * State that a group replicates beside its keys, such as its slots. The group does not look into
 * it. The caller holds the locks of all shards.
 */
public interface ReplicatedState {
  /**
   * Adopts a committed state that a leader has passed to {@link GroupMember#proposeState}.
   *
   * @throws IOException if this node cannot be a member of such a group
   */
  void apply(WireReader state) throws IOException;

  /** Adopts the state of a snapshot. */
  void restore(WireReader state) throws IOException;

  /** The feature version at this point of the log. Needs no lock. */
  int featureVersion();

  /** Returns to the state before the first entry. */
  void clear();

  /** Returns a writer of the state of this moment, for a snapshot. It runs later. */
  Consumer<WireWriter> capture();

  /** The bytes of data up to which the leader admits writes; 0 if unknown, or without peers. */
  default long memoryLimit() {
    return 0;
  }
}
