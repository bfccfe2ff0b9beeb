package io.miniredis.standalone;

import io.miniredis.server.cluster.topology.SlotSet;
import io.miniredis.server.persistence.backup.BackupDirectory;
import io.miniredis.server.persistence.backup.BackupManifest;
import io.miniredis.server.persistence.backup.SnapshotDecoding;
import io.miniredis.server.persistence.backup.StoredBackup;
import io.miniredis.server.persistence.disk.DataException;
import io.miniredis.server.persistence.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.Consumer;

/** The program {@code check-backup}, whose checks {@code restore} makes too. */
final class BackupCheck {
  private BackupCheck() {}

  /**
   * Verifies backups. Several of a cluster must together have each slot once.
   *
   * @throws IOException with one line for the operator
   */
  static void run(List<String> paths, Consumer<String> out) throws IOException {
    if (paths.isEmpty()) {
      throw new IOException("usage: mini-redis check-backup BACKUP ...");
    }
    SlotSet slots = SlotSet.EMPTY;
    int shards = 0;
    for (String path : paths) {
      StoredBackup backup = find(Disk.real(), Path.of(path));
      backup.verifyChecksums();
      decode(backup);
      out.accept(backup.directory() + " is valid: " + describe(backup));
      if (backup.manifest().origin().isShard()) {
        SlotSet own = SlotSet.parse(backup.manifest().origin().slots());
        refuse(slots.intersection(own), "are in two of the backups");
        slots = slots.plus(own);
        shards++;
      }
    }
    if (shards > 1) {
      refuse(SlotSet.ALL.minus(slots), "are in none of the backups");
      out.accept("The backups have all slots");
    }
  }

  private static void refuse(SlotSet slots, String problem) throws IOException {
    if (!slots.isEmpty()) {
      throw new IOException(
          "the slots "
              + slots
              + " "
              + problem
              + ". Name one backup of each shard, all from before or all from after a move of"
              + " slots");
    }
  }

  /** Whether a backup with a lower number may be the one that the operator means. */
  private static boolean rivals(Disk disk, Path backup, BackupManifest newest) throws IOException {
    try {
      BackupManifest manifest = StoredBackup.open(disk, backup).manifest();
      return manifest.time().isAfter(newest.time())
          || !manifest.origin().lineage().equals(newest.origin().lineage());
    } catch (DataException damaged) {
      return false;
    }
  }

  /** Opens a backup, or the newest one of a {@code backup-dir}. An older one is no substitute. */
  static StoredBackup find(Disk disk, Path path) throws IOException {
    List<Path> backups = new BackupDirectory(disk, path).list();
    if (!backups.isEmpty()) {
      StoredBackup newest = StoredBackup.open(disk, backups.get(0));
      for (Path other : backups.subList(1, backups.size())) {
        if (rivals(disk, other, newest.manifest())) {
          throw new DataException(
              path,
              other.getFileName()
                  + " is later than "
                  + backups.get(0).getFileName()
                  + ", or of another group: name the backup that you want");
        }
      }
      return newest;
    }
    if (!disk.exists(path.resolve(StoredBackup.MANIFEST))) {
      throw new DataException(
          path,
          disk.exists(path)
              ? "there is no complete backup here: it has no file manifest, and no directory"
                  + " backup-NUMBER-TIME"
              : "No such file or directory");
    }
    return StoredBackup.open(disk, path);
  }

  /** Decodes all values, and returns the number of databases that they need. */
  static int decode(StoredBackup backup) throws IOException {
    SnapshotDecoding decoding = new SnapshotDecoding(bytes -> true, () -> false);
    decoding.run(backup);
    return decoding.databases();
  }

  static String describe(StoredBackup backup) throws IOException {
    BackupManifest manifest = backup.manifest();
    return manifest.keys()
        + " keys and "
        + backup.users().size()
        + " users of "
        + manifest.time().truncatedTo(ChronoUnit.SECONDS)
        + (manifest.origin().isShard() ? ", slots " + manifest.origin().slots() : "");
  }
}
