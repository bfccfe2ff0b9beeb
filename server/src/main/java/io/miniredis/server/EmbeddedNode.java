package io.miniredis.server;

import io.miniredis.server.faults.Faults;
import io.miniredis.server.testserver.Outage;
import io.miniredis.server.wiring.LocalCluster;
import java.util.List;
import java.util.Objects;

/**
 * A node of an {@link EmbeddedCluster}. An outage ends its server, and a new one takes its place; a
 * test keeps this object throughout.
 */
final class EmbeddedNode extends EmbeddedServer {
  private final LocalCluster cluster;
  private final LocalCluster.Node node;

  EmbeddedNode(LocalCluster cluster, LocalCluster.Node node) {
    super(node::server, null);
    this.cluster = cluster;
    this.node = node;
  }

  @Override
  public void takeDown() {
    cluster.takeDown(node);
  }

  @Override
  public void bringUp(Data data) {
    if (Objects.requireNonNull(data, "data") == Data.DISCARD) {
      throw new IllegalArgumentException(
          "a node gets the data of its shard, and cannot discard it: call bringUp(), or reset() for"
              + " all nodes");
    }
    cluster.bringUp(node);
  }

  @Override
  public boolean isDown() {
    return !isRunning() && !cluster.isClosed();
  }

  @Override
  public void close() {
    cluster.stopNode(node);
  }

  @Override
  Reply execute(int database, List<byte[]> words) {
    requireUp();
    return super.execute(database, words);
  }

  @Override
  public Faults faults() {
    requireUp();
    return super.faults();
  }

  private void requireUp() {
    if (isDown()) {
      throw new IllegalStateException(Outage.DOWN);
    }
  }

  @Override
  public Journal journal() {
    return new Journal(node.journal());
  }
}
