package io.miniredis.server.persistence.snapshot;

import io.miniredis.server.engine.clock.Clock;
import org.jspecify.annotations.Nullable;

/**
 * Numbers the states of a server's data, so that a start can tell which of two files is newer. The
 * times of the files cannot: a copy loses them.
 *
 * <p>A version is a time in milliseconds, so that the files of different servers compare too, but
 * it never falls below one found in the directory. It stays while the data does not change, also
 * across restarts. Data that was loaded from Redis has version 0 until it changes.
 *
 * <p>For the thread that starts the server, and then for one job at a time.
 */
public final class DataVersions {
  private final Clock clock;
  private volatile long highest;
  private volatile long version;
  private volatile long changes = -1; // the server's count when the data had that version
  private volatile @Nullable String snapshot; // the ID of one with that data

  public DataVersions(Clock clock) {
    this.clock = clock;
  }

  /** Keeps all later versions above one that a file has. */
  public void found(long other) {
    highest = Math.max(highest, other);
  }

  /**
   * Notes that the data is that of a version.
   *
   * @param id of a snapshot with that data, if there is one
   */
  public void loaded(long loaded, @Nullable String id, long changesNow) {
    version = loaded;
    snapshot = id;
    changes = changesNow;
  }

  /** The data has changed in a way that the count of changes may not show. */
  public void replaced() {
    changes = -1;
  }

  /** The version of the data at this count of changes. */
  public long at(long changesNow) {
    if (changesNow != changes) {
      found(Math.max(clock.millis(), highest + 1));
      loaded(highest, null, changesNow);
    }
    return version;
  }

  /** Gives a snapshot that has just begun its version, and returns that. */
  public long stamp(SnapshotFile file) {
    long stamped = at(file.changes());
    file.dataVersion(stamped);
    return stamped;
  }

  /**
   * Lets a stamped snapshot pass for an earlier one with the same data. An append-only file that is
   * off records no snapshot, and so would take this one for a restore.
   */
  public void inheritId(SnapshotFile file) {
    file.sameAs(snapshot);
  }

  /** Notes the ID of the snapshot that was stamped last. */
  public void saved(String id) {
    snapshot = id;
  }
}
