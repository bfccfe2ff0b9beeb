package io.miniredis.server.cluster.gossip;

import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.rpc.WireWriter;
import io.miniredis.server.cluster.spi.GroupLog;
import io.miniredis.server.cluster.topology.ClusterMetadata;
import io.miniredis.server.cluster.topology.IncompatibleVersionException;
import io.miniredis.server.config.type.FileErrors;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link ClusterMetadata} of a node over a restart. The log has it too, but a node cannot
 * know which entries are committed until it has found a leader.
 */
public final class MetadataFile {
  private static final Logger LOG = LoggerFactory.getLogger(MetadataFile.class);

  private final GossipState gossip;
  private final GroupLog log;
  private ClusterMetadata saved = ClusterMetadata.EMPTY;

  public MetadataFile(GossipState gossip, GroupLog log) {
    this.gossip = gossip;
    this.log = log;
  }

  /** Reads the file, before the log starts. */
  public synchronized void load() throws IOException {
    byte[] bytes = log.readMetadata();
    if (bytes != null) {
      try {
        saved = ClusterMetadata.read(new WireReader(bytes));
      } catch (IncompatibleVersionException e) {
        throw new IOException("Cannot use the Raft log: " + e.getMessage(), e);
      }
      gossip.learnStored(saved);
    }
  }

  /** Writes the file if there is news. It waits for the disk. */
  public synchronized void save() {
    ClusterMetadata known = gossip.metadata();
    try {
      if (!known.equals(saved) && log.writeMetadata(known.write(new WireWriter()).toBytes())) {
        saved = known;
      }
    } catch (IOException e) {
      LOG.warn(
          "The users and the topology of this node cannot be saved: {}", FileErrors.describe(e));
    }
  }
}
