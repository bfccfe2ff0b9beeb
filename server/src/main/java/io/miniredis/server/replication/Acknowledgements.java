package io.miniredis.server.replication;

import io.miniredis.server.engine.clock.Ticker;
import io.miniredis.server.persistence.Persistence;
import io.miniredis.server.persistence.aof.AppendOnlyFile;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** Sends a master the offsets that this replica has applied and fsynced. For one thread. */
final class Acknowledgements {
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final MasterConnection master;
  private final Persistence persistence;
  private final Ticker ticker;
  private long sentNanos;
  private long fsynced = -1;

  // an offset that waits for its fsync, and the position of the append-only file after it
  private long awaited = -1;
  private long awaitedPosition;

  Acknowledgements(MasterConnection master, Persistence persistence, Ticker ticker) {
    this.master = master;
    this.persistence = persistence;
    this.ticker = ticker;
    sentNanos = ticker.nanos() - PERIOD_NANOS;
  }

  /**
   * Sends the offsets if the master has asked, a second has passed, or an awaited fsync is done.
   */
  void update(long applied, boolean isAsked) throws IOException {
    boolean isDue = isAsked || ticker.nanos() - sentNanos >= PERIOD_NANOS;
    long before = fsynced;
    followFile(applied, isDue);
    if (!isDue && fsynced == before) {
      return;
    }
    sentNanos = ticker.nanos();
    if (fsynced < 0) {
      master.send("REPLCONF", "ACK", Long.toString(applied));
    } else {
      master.send("REPLCONF", "ACK", Long.toString(applied), "FACK", Long.toString(fsynced));
    }
  }

  private void followFile(long applied, boolean isDue) {
    AppendOnlyFile file = persistence.log().file();
    if (file == null || !file.isOn()) {
      fsynced = -1;
      awaited = -1;
    } else if (isDue && file.isDurable(file.position())) {
      fsynced = applied;
      awaited = -1;
    } else if (awaited >= 0 && file.isDurable(awaitedPosition)) {
      fsynced = awaited;
      awaited = -1;
    } else if (isDue && awaited < 0) {
      awaited = applied;
      awaitedPosition = file.position();
    }
  }
}
