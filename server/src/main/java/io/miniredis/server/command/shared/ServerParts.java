package io.miniredis.server.command.shared;

import io.miniredis.server.cluster.ClusterNode;
import io.miniredis.server.cluster.ServerBackupSource;
import io.miniredis.server.cluster.spi.ClusterProvider;
import io.miniredis.server.cluster.topology.ClusterLayout;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.outbound.RespConnectionCache;
import io.miniredis.server.persistence.BackupSource;
import io.miniredis.server.persistence.Persistence;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.replication.Replication;
import io.miniredis.server.scripting.LazyScripting;
import java.io.IOException;

/**
 * The large parts of one server. The lists of commands pass each command the parts that it uses.
 *
 * @param outbound connections to other servers, for MIGRATE
 */
public record ServerParts(
    Engine engine,
    Persistence persistence,
    LazyScripting scripting,
    ClusterMode cluster,
    Replication replication,
    RespConnectionCache outbound) {

  /** Builds the parts around an engine, with files on this disk. */
  public static ServerParts around(Engine engine, Disk disk) {
    LazyScripting scripting = new LazyScripting(engine);
    RespConnectionCache outbound =
        new RespConnectionCache(engine.timerQueue(), engine.clock(), engine.scheduler());
    engine.atEnd(outbound::close);
    Persistence persistence = new Persistence(engine, disk, scripting);
    Replication replication = new Replication(engine, persistence, scripting);
    return new ServerParts(
        engine, persistence, scripting, new ClusterMode(replication), replication, outbound);
  }

  /** What backups need to know of this server. */
  public BackupSource backupSource() {
    return new ServerBackupSource(replication, cluster::node);
  }

  /**
   * Makes the server a node of a cluster, before it has clients. The node stops with the engine.
   */
  public ClusterNode join(ClusterLayout layout, ClusterProvider provider) throws IOException {
    return ClusterNode.start(engine, layout, provider, cluster::begin, persistence, scripting);
  }
}
