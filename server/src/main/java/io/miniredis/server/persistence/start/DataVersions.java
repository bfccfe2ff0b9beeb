package io.miniredis.server.persistence.start;

import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.persistence.snapshot.SnapshotFile;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Numbers snapshots and the bases of the append-only file, so that a start can tell whether its
 * snapshot has changes that the append-only file lacks: it then has the higher version.
 *
 * <p>While the append-only file is on, a snapshot has the version of its base, and the size of its
 * incremental files. So an older or truncated copy of them shows too, and so do later changes.
 *
 * <p>The times of the files cannot tell: a copy loses them, and every shutdown writes a snapshot
 * after the last append. A version is a time in milliseconds, so that the files of different
 * servers compare too, but it never falls below one found in the directory.
 *
 * <p>For the thread that starts the server, and then for one {@linkplain PersistenceJobs job} at a
 * time.
 */
public final class DataVersions {
  private final Clock clock;
  private final BooleanSupplier isAppending;
  private final LongSupplier syncedBytes;
  private volatile long highest;
  private volatile long ofBase;
  private volatile long ofData;
  private volatile long changes; // the server's count when the data had that version
  private volatile long appendedOfData; // the size of the incremental files at that time
  private volatile boolean isBaseBehind;

  /**
   * @param isAppending whether the append-only file is on, has all data, and has not failed
   * @param syncedBytes fsyncs its incremental files, and gives their least size
   */
  public DataVersions(Clock clock, BooleanSupplier isAppending, LongSupplier syncedBytes) {
    this.syncedBytes = syncedBytes;
    this.isAppending = isAppending;
    this.clock = clock;
  }

  /**
   * Continues from the files of the start.
   *
   * @param highest of all files in the directory
   * @param loaded of the data that was loaded
   * @param appended the size of the incremental files with that data; 0 if there are none
   */
  public void loaded(long highest, long loaded, long appended, long changes) {
    appendedOfData = appended;
    this.highest = highest;
    this.changes = changes;
    ofBase = loaded;
    ofData = loaded;
  }

  /** The data is that of no file here, so the next snapshot gets a new version. */
  public void replaced() {
    changes = -1;
  }

  /**
   * Gives a snapshot its version: that of the append-only file if this has all its changes too.
   * Otherwise it stays while the server's count of changes does.
   */
  public void stamp(SnapshotFile snapshot) {
    long synced = isAppending.getAsBoolean() ? syncedBytes.getAsLong() : 0;
    if (isAppending.getAsBoolean()) { // again, since that write or fsync may have failed
      snapshot.dataVersion(ofBase);
      snapshot.appendedBytes(synced);
    } else {
      snapshot.dataVersion(snapshot.changes() == changes ? ofData : next(snapshot.changes()));
      snapshot.appendedBytes(appendedOfData);
      isBaseBehind = ofData != ofBase;
    }
  }

  /** A version above all others, as a new base has. */
  public long next(long changesNow) {
    long next = Math.max(clock.millis(), highest + 1);
    highest = next;
    changes = changesNow;
    ofData = next;
    appendedOfData = 0;
    return next;
  }

  /** The manifest now lists the base that got the last version. */
  public void baseWritten() {
    ofBase = ofData;
    isBaseBehind = false;
  }

  /**
   * Whether the last snapshot has a higher version than the base. An append-only file that has
   * recovered from a failure then needs a new base, or a start would take it to be older.
   */
  public boolean isBaseBehind() {
    return isBaseBehind;
  }
}
