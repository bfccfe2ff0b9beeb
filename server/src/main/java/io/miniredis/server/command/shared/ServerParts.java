package io.miniredis.server.command.shared;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.AppendFsync;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.outbound.RespConnectionCache;
import io.miniredis.server.persistence.Persistence;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.replication.Replication;
import io.miniredis.server.scripting.LazyScripting;

/**
 * The large parts of one server. The lists of commands pass each command the parts that it uses.
 *
 * @param outbound connections to other servers, for MIGRATE
 */
public record ServerParts(
    Engine engine,
    Persistence persistence,
    LazyScripting scripting,
    CurrentMode cluster,
    Replication replication,
    RespConnectionCache outbound) {

  /** Builds the parts around an engine, with files on this disk. */
  public static ServerParts around(Engine engine, Disk disk) {
    LazyScripting scripting = new LazyScripting(engine);
    RespConnectionCache outbound =
        new RespConnectionCache(engine.timerQueue(), engine.clock(), engine.tasks().detached());
    engine.atEnd(outbound::close);
    Persistence persistence = new Persistence(engine, disk, scripting);
    Replication replication = new Replication(engine, persistence, scripting);
    ServerParts parts =
        new ServerParts(
            engine, persistence, scripting, new CurrentMode(replication), replication, outbound);
    engine.crashLoss(parts::crashLoss);
    return parts;
  }

  private String crashLoss() {
    if (cluster.get().hasLog()) {
      return cluster.get().hasLogOnDisk() ? "nothing" : "everything";
    }
    Config config = engine.config();
    if (config.hasTemporaryDirectory()) {
      return "everything";
    }
    if (persistence.log().isWhole()) { // a write to a queue waits for its fsync
      return config.get(Settings.APPENDFSYNC) == AppendFsync.NO ? "since-fsync" : "nothing";
    }
    return config.get(Settings.SAVE).isEmpty() ? "everything" : "since-snapshot";
  }
}
