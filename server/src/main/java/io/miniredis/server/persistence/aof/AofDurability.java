package io.miniredis.server.persistence.aof;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.AppendFsync;
import io.miniredis.server.engine.changelog.Durability;
import io.miniredis.server.engine.changelog.Durability.Need;

/**
 * An append-only file as replies see it, from the moment at which a base of its writer is complete.
 *
 * <p>It stays in force after that writer has stopped, as for the full synchronization of a replica
 * or after a failure. Later changes then count as not written, so their replies wait until the base
 * of the next writer is complete.
 */
final class AofDurability implements Durability.Log {
  private final Config config;
  private final AppendOnlyFile file;
  private final AofWriter writer;

  AofDurability(Config config, AppendOnlyFile file, AofWriter writer) {
    this.config = config;
    this.file = file;
    this.writer = writer;
  }

  @Override
  public Need effective(Need need) {
    AppendFsync policy = config.get(Settings.APPENDFSYNC);
    if (file.endsServer()) {
      return Need.FSYNC;
    }
    return switch (policy) {
      case ALWAYS -> need != Need.NONE || file.isWrittenBy(writer) ? Need.FSYNC : Need.NONE;
      case EVERYSEC -> need;
      case NO -> need == Need.NONE ? need : Need.WRITE;
    };
  }

  @Override
  public long position() {
    return file.position();
  }

  @Override
  public long reached(Need need) {
    return need == Need.FSYNC ? writer.durable() : writer.written();
  }

  @Override
  public boolean hasFailed() {
    return file.isWrittenBy(writer) ? writer.hasGivenUp() : file.failure() != null;
  }

  @Override
  public void tryToReach(Need need, long position) {
    if (need == Need.FSYNC) {
      writer.tryFsync(position);
    } else {
      writer.tryWrite();
    }
  }

  @Override
  public void request(Need need, long position) {
    if (need == Need.FSYNC) {
      writer.requestFsync(position);
    } else {
      writer.requestWrite();
    }
  }
}
