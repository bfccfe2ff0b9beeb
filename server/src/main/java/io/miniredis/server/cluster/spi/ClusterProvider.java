package io.miniredis.server.cluster.spi;

import io.miniredis.server.config.Config;
import io.miniredis.server.engine.clock.BackgroundTasks;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Creates the log and the bus of a node. With {@code cluster-enabled yes}, the server finds its
 * provider through {@link java.util.ServiceLoader}.
 */
public interface ClusterProvider {
  /**
   * The Raft log and the cluster bus of a node. The node starts the bus first and closes it last.
   * It closes both even after a failed start.
   */
  record Services(GroupLog log, ClusterBus bus) {}

  /**
   * Creates the services, without starting them.
   *
   * @param members this node's group according to the settings, including {@code self}; the members
   *     in an existing log take precedence
   * @param tasks the owner of the services' threads, which is closed after them
   * @throws IOException with a one-line message for the operator
   */
  Services open(Config config, NodeAddress self, List<NodeAddress> members, BackgroundTasks tasks)
      throws IOException;

  /**
   * Reads the Raft log directory of a stopped member, without changing it. The reader receives the
   * last snapshot and all entries after it, committed or not.
   *
   * @throws IOException with a one-line message for the operator
   */
  default void readLog(Path directory, CommittedEntry.History reader) throws IOException {
    throw new IOException(directory + " cannot be read: this provider has no files");
  }
}
