package io.miniredis.server.persistence;

import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.persistence.aof.AofRecord;
import io.miniredis.server.persistence.aof.AofRecord.Offset;
import io.miniredis.server.persistence.aof.AppendOnlyFile;
import io.miniredis.server.persistence.aof.StoredAof;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.snapshot.DataVersions;
import io.miniredis.server.persistence.snapshot.FileOwner;
import io.miniredis.server.persistence.snapshot.SnapshotFile;
import io.miniredis.server.persistence.snapshot.SnapshotHead;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link AofRecord} of a running server: which snapshot is its latest, and whether its
 * append-only file was ended. A file that is copied over the snapshot meanwhile stays unknown,
 * which is how the next start recognizes a restore.
 *
 * <p>A new snapshot is {@linkplain #announce announced} before its rename, and {@linkplain #confirm
 * confirmed} after it. In between, the record has both, so no crash leaves an unknown one. A
 * snapshot that is saved while the file is off or failing is recorded once that has all its
 * changes.
 *
 * <p>For the thread that starts the server, and then for one {@linkplain PersistenceJobs job} at a
 * time.
 */
final class KnownSnapshots {
  private static final Logger LOG = LoggerFactory.getLogger(KnownSnapshots.class);

  /**
   * @param offset null until the append-only file is known to have its changes
   */
  private record Known(Path file, String id, @Nullable Offset offset) {}

  /** The snapshot of the next start with the same settings. */
  final Path ownFile;

  private final Engine engine;
  private final Disk disk;
  private final DataVersions versions;
  private final AppendOnlyFile aof;
  private volatile List<Known> known = List.of(); // the latest comes last
  private volatile boolean isRecorded = true;
  private volatile long savedPosition = -1; // of the file at the moment of the latest

  KnownSnapshots(Persistence persistence, AppendOnlyFile aof) {
    this.aof = aof;
    engine = persistence.engine;
    disk = persistence.disk();
    versions = persistence.versions;
    ownFile = persistence.file();
  }

  /** Notes the snapshot that the start has found. */
  void found(String id) {
    known = List.of(new Known(ownFile, id, null));
  }

  /** Names the owner of a snapshot that is, or may become, a base. */
  void describe(SnapshotFile snapshot) {
    FileOwner server = FileOwner.of(engine.config());
    snapshot.owner(
        server.isByDefault()
            ? server.withSnapshotName(String.valueOf(ownFile.getFileName()))
            : server);
  }

  /** No start finds a snapshot beside this append-only file that CONFIG SET has sent elsewhere. */
  private boolean isBeside(Path file) {
    return file.resolveSibling(ownFile.getFileName()).equals(ownFile);
  }

  /**
   * Records a snapshot that is about to replace a file.
   *
   * @param position that of the append-only file at the snapshot's moment
   * @throws IOException if it must not replace the file
   */
  void announce(Path file, String id, long position) throws IOException {
    if (!isBeside(file)) {
      return;
    }
    String present = SnapshotHead.idOf(disk, file);
    List<Known> next = new ArrayList<>(known);
    next.removeIf(it -> it.file.equals(file) ? !it.id.equals(present) : !it.file.equals(ownFile));
    next.add(new Known(file, id, null));
    known = next;
    savedPosition = position;
    record();
  }

  /** Forgets the file that the announced snapshot has durably replaced. */
  void confirm(Path file) {
    List<Known> next = new ArrayList<>(known);
    if (isBeside(file) && next.subList(0, next.size() - 1).removeIf(it -> it.file.equals(file))) {
      known = next;
      tryToRecord();
    }
  }

  /** Whether the record is out of date, and the append-only file works. */
  boolean isDue() {
    return !isRecorded && aof.isOn() && aof.failure() == null;
  }

  /**
   * Writes the record. The one on the disk stays true if that fails, and {@link #isDue} says so.
   */
  boolean tryToRecord() {
    try {
      record();
    } catch (IOException e) {
      LOG.debug("The manifest cannot be written", e);
    }
    return isRecorded;
  }

  private void record() throws IOException {
    isRecorded = false;
    long changes = engine.changes();
    Offset end = aof.sync();
    if (end != null) {
      write(end, changes, false);
    }
  }

  private void write(Offset end, long changes, boolean isEnded) throws IOException {
    if (engine.changes() != changes) {
      versions.replaced(); // the file may have some of the later ones, so no snapshot is the same
    }
    aof.write(recordAt(end, versions.at(changes), isEnded));
    isRecorded = true;
  }

  private AofRecord recordAt(Offset end, long version, boolean isEnded) {
    List<Known> next = new ArrayList<>();
    List<AofRecord.Snapshot> snapshots = new ArrayList<>();
    for (Known each : known) {
      Offset offset = each.offset == null || end.file() == 0 ? end : each.offset;
      next.add(new Known(each.file, each.id, offset));
      snapshots.add(new AofRecord.Snapshot(AofRecord.Snapshot.nameOf(each.file), each.id, offset));
    }
    known = next;
    return new AofRecord(version, end, isEnded, snapshots);
  }

  /** The record for a new base, which has the changes of all earlier snapshots. */
  AofRecord recordOfBase(long version, boolean isEnded) {
    return recordAt(Offset.START, version, isEnded);
  }

  /** Notes that the manifest has the {@link #recordOfBase}. */
  void baseWritten() {
    isRecorded = true;
  }

  /**
   * Records that the append-only file is complete and closed. Returns false if that failed.
   *
   * @param changes the server's count before it was closed
   */
  boolean recordEnd(long changes) {
    try {
      StoredAof stored = aof.stored();
      if (stored != null) {
        write(stored.end(disk), changes, true);
      }
      return stored != null;
    } catch (IOException e) {
      LOG.warn(
          "The clean stop cannot be recorded, so the next start treats it as a crash: {}",
          FileErrors.describe(e));
      return false;
    }
  }

  /** Whether {@link #ownFile} is a snapshot whose changes the append-only file has. */
  boolean coversOwnFile() {
    String id = SnapshotHead.idOf(disk, ownFile);
    return known.stream().anyMatch(it -> it.offset != null && it.id.equals(id));
  }

  /** The latest snapshot, if it is still there, and nothing was appended after its moment. */
  @Nullable Path withAllChanges() {
    List<Known> now = known;
    return !now.isEmpty()
            && savedPosition == aof.position()
            && now.getLast().id.equals(SnapshotHead.idOf(disk, now.getLast().file))
        ? now.getLast().file
        : null;
  }
}
