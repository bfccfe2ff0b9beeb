package io.miniredis.server.persistence.start;

import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.persistence.aof.StoredAof;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.snapshot.FileOwner;
import io.miniredis.server.persistence.snapshot.Fingerprint;
import io.miniredis.server.persistence.snapshot.SnapshotFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshot that a server has found at its start, or has written there since. Each base and the
 * {@link CleanStop} name it, so the next start knows that the append-only file supersedes it. A
 * file that is copied over it while the server runs stays unknown.
 *
 * <p>For the thread that starts the server, and then for one {@linkplain PersistenceJobs job} at a
 * time.
 */
public final class KnownSnapshot {
  private static final Logger LOG = LoggerFactory.getLogger(KnownSnapshot.class);

  private final Disk disk;
  private volatile @Nullable DataDirectory directory; // null if the server keeps no files
  private volatile String fingerprint = Fingerprint.NONE;
  private volatile long changes = -1; // the server's count when the data was that of the snapshot
  private volatile @Nullable Ended ended;

  /**
   * An append-only file that is off, and had the server's data at this count of changes.
   *
   * @param isOlder whether that data is older than the file, which the operator has waived
   */
  private record Ended(String fingerprint, long changes, boolean isOlder) {}

  public KnownSnapshot(Disk disk) {
    this.disk = disk;
  }

  /** Continues from the files of the start. */
  public void loaded(DataDirectory found, DataDirectory.Source source, long changesNow) {
    directory = found;
    fingerprint = found.data.snapshotFingerprint();
    boolean isCurrent =
        source == DataDirectory.Source.SNAPSHOT
            || (source == DataDirectory.Source.APPEND_ONLY_FILE && found.data.haveSameData());
    changes = isCurrent ? changesNow : -1;
    CleanStop stop = found.data.stop();
    if (source == DataDirectory.Source.SNAPSHOT
        && stop != null
        && found.data.isSnapshotSuperseded()) {
      ended = new Ended(stop.aof(), changesNow, !stop.isSnapshotCurrent());
    }
  }

  /** Notes a snapshot, unless CONFIG SET has directed it elsewhere. */
  public void saved(Path file, long changesThen) {
    DataDirectory found = directory;
    if (found != null && file.equals(found.snapshotFile)) {
      fingerprint = Fingerprint.of(disk, List.of(file));
      changes = changesThen;
      Ended aof = ended;
      if (aof != null && aof.changes == changesThen) { // the same data again is no restore
        write(new CleanStop(aof.fingerprint, fingerprint, !aof.isOlder), found);
      }
    }
  }

  /** The data has been replaced, which the count of changes may not show. */
  public void dataReplaced() {
    changes = -1;
    ended = null;
  }

  /** Names the snapshot in a new base. */
  public void describe(SnapshotFile base, FileOwner server) {
    DataDirectory found = directory;
    base.supersedes(fingerprint, changes == base.changes());
    base.owner(
        found != null && server.isByDefault()
            ? server.withSnapshotName(String.valueOf(found.snapshotFile.getFileName()))
            : server);
  }

  /** Writes the {@link CleanStop}. The append-only file is complete and closed. */
  public void recordCleanStop(long changesNow) {
    DataDirectory found = directory;
    if (found == null) {
      return;
    }
    try {
      StoredAof aof = found.findAof();
      if (aof != null && !aof.parts().isEmpty() && disk.exists(aof.parts().getLast())) {
        try (Disk.Appender last = disk.append(aof.parts().getLast())) {
          last.force(); // its closing marks count for the fingerprint too
        }
        String parts = Fingerprint.of(disk, aof.parts());
        ended = new Ended(parts, changesNow, false);
        write(new CleanStop(parts, fingerprint, changes == changesNow), found);
      }
    } catch (IOException e) {
      warnOfFailure(e);
    }
  }

  private void write(CleanStop stop, DataDirectory found) {
    try {
      stop.write(disk, found.cleanStopFile);
    } catch (IOException e) {
      warnOfFailure(e);
    }
  }

  private static void warnOfFailure(IOException e) {
    LOG.warn(
        "The clean stop cannot be recorded, so the next start treats it as a crash: {}",
        FileErrors.describe(e));
  }
}
