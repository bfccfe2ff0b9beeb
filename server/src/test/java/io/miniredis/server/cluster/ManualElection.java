package io.miniredis.server.cluster;

import io.miniredis.server.cluster.local.LocalNetwork;
import io.miniredis.server.cluster.spi.ClusterProvider;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterLayout;
import io.miniredis.server.testing.TestServer;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Makes a server the only member of a replication group, with no leader until {@link #elect}. */
public final class ManualElection implements AutoCloseable {
  private final ManualLog log = new ManualLog();
  private final ClusterNode node;
  private final CompletableFuture<Void> commits;
  private volatile boolean closed;

  public ManualElection(TestServer server) throws IOException {
    NodeAddress self = new NodeAddress("127.0.0.1", server.port(), 0);
    node =
        MemberMode.join(
            server.parts(),
            ClusterLayout.withoutSlots(self, List.of(self), null),
            (config, address, all, tasks) ->
                new ClusterProvider.Services(
                    log, new LocalNetwork().open(config, address, all, tasks).bus()));
    commits =
        CompletableFuture.runAsync(
            () -> log.runUntil(node.member, () -> closed), Thread.ofPlatform().daemon()::start);
  }

  /** Makes the server the leader. */
  public void elect() {
    node.member.leads(1);
  }

  /** Steps down, so that the server ends without a handover. */
  @Override
  public void close() {
    closed = true;
    commits.join();
    node.member.leaderLost();
  }
}
