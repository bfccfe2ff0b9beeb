package io.miniredis.server.cluster.group;

import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.rpc.WireWriter;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * State that a group replicates in addition to its keys, such as its slots. It is opaque to the
 * replication code. The caller must hold the locks of all shards.
 */
public interface ReplicatedState {
  /**
   * Applies a committed state that a leader has passed to {@link GroupMember#proposeState}.
   *
   * @throws IOException if this node cannot be a member of a group with that state
   */
  void apply(WireReader state) throws IOException;

  /** Applies the state that is stored in a snapshot. */
  void restore(WireReader state) throws IOException;

  /**
   * Returns the feature version, which limits the log and snapshot formats that the group may
   * write, as of the last applied entry. Needs no lock.
   */
  int featureVersion();

  /** The feature version of the first state that this node has seen; 0 if there was none. */
  int firstFeatureVersion();

  /** Resets this state to what it was before the first log entry was applied. */
  void clear();

  /**
   * Captures the current state, and returns a function that serializes it later, for a snapshot.
   */
  Consumer<WireWriter> capture();

  /**
   * Returns the data size up to which the leader accepts writes; 0 if it is unknown, or this is the
   * only member.
   */
  default long memoryLimit() {
    return 0;
  }
}
