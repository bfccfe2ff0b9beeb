package io.miniredis.cluster;

import io.miniredis.cluster.bus.TcpBus;
import io.miniredis.cluster.raft.RaftGroupLog;
import io.miniredis.cluster.storage.StoppedMember;
import io.miniredis.server.cluster.spi.ClusterProvider;
import io.miniredis.server.cluster.spi.CommittedEntry;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.config.Config;
import io.miniredis.server.engine.clock.BackgroundTasks;
import io.miniredis.server.persistence.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Provides a node with a Raft log in {@code dir/raft}, and with the cluster bus over TCP. */
public final class RaftClusterProvider implements ClusterProvider {
  @Override
  public Services open(
      Config config, NodeAddress self, List<NodeAddress> members, BackgroundTasks tasks)
      throws IOException {
    TcpBus bus = new TcpBus(config, self);
    return new Services(new RaftGroupLog(config, Disk.real(), bus, self, members, tasks), bus);
  }

  @Override
  public void readLog(Path directory, CommittedEntry.History reader) throws IOException {
    new StoppedMember(Disk.real(), directory).read(reader);
  }
}
