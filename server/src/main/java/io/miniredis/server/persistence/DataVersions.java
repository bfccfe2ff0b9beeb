package io.miniredis.server.persistence;

import io.miniredis.server.engine.clock.Clock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Numbers snapshots and the bases of the append-only file, so that a start can tell whether its
 * snapshot has changes that the append-only file lacks: it then has the higher version.
 *
 * <p>While the append-only file is on, a snapshot has the version of its base, and the size of its
 * incremental files. So an older or truncated copy of them shows too.
 *
 * <p>The times of the files cannot tell: a copy loses them, and every shutdown writes a snapshot
 * after the last append. A version is a time in milliseconds, so that the files of different
 * servers compare too, but it never falls below one found in the directory.
 *
 * <p>For the thread that starts the server, and then for one {@linkplain PersistenceJobs job} at a
 * time.
 */
final class DataVersions {
  private final Clock clock;
  private final BooleanSupplier isAppending;
  private final LongSupplier syncedBytes;
  private volatile long highest;
  private volatile long ofBase;
  private volatile long ofData;
  private volatile long changes; // the server's count when the data had that version

  /**
   * @param isAppending whether the append-only file is on, and has all data
   * @param syncedBytes fsyncs its incremental files, and gives their least size
   */
  DataVersions(Clock clock, BooleanSupplier isAppending, LongSupplier syncedBytes) {
    this.syncedBytes = syncedBytes;
    this.isAppending = isAppending;
    this.clock = clock;
  }

  /**
   * Continues from the files of the start.
   *
   * @param highest of all files in the directory
   * @param loaded of the data that was loaded
   */
  void loaded(long highest, long loaded, long changes) {
    this.highest = highest;
    this.changes = changes;
    ofBase = loaded;
    ofData = loaded;
  }

  /** The data is that of no file here, so the next snapshot gets a new version. */
  void replaced() {
    changes = -1;
  }

  /**
   * The version of a snapshot: that of the append-only file if this has all its changes too.
   * Otherwise it stays while the server's count of changes does.
   */
  long ofSnapshot(long changesNow) {
    if (isAppending.getAsBoolean()) {
      return ofBase;
    }
    return changesNow == changes ? ofData : next(changesNow);
  }

  /** The size that a snapshot of this moment records for the incremental files; 0 for none. */
  long appendedBytes() {
    return isAppending.getAsBoolean() ? syncedBytes.getAsLong() : 0;
  }

  /** A version above all others, as a new base has. */
  long next(long changesNow) {
    long next = Math.max(clock.millis(), highest + 1);
    highest = next;
    changes = changesNow;
    ofData = next;
    return next;
  }

  /** The manifest now lists the base that got the last version. */
  void baseWritten() {
    ofBase = ofData;
  }
}
