package io.miniredis.server.persistence.backup;

import io.miniredis.server.persistence.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * The {@code backup-dir} of one server. A backup gets its name, {@code backup-NUMBER-TIME}, only
 * after its verification, and loses it before its deletion. The number decides the order, since a
 * clock may be wrong.
 */
public record BackupDirectory(Disk disk, Path path) {
  /** The backups in a directory, intact or not, the newest first. */
  public List<Path> list() throws IOException {
    return disk.list(path).stream()
        .filter(name -> name.matches("backup-\\d{1,18}-\\d{8}T\\d{6}Z"))
        .map(path::resolve)
        .sorted(Comparator.comparingLong(BackupDirectory::number).reversed())
        .toList();
  }

  private static long number(Path backup) {
    return Long.parseLong(String.valueOf(backup.getFileName()).split("-", -1)[1]);
  }

  /** The place of a backup that is being written or deleted. */
  public Path temporary() {
    return path.resolve("temp-backup");
  }

  /** Gives a verified backup its name, durably. */
  public StoredBackup publish(StoredBackup backup) throws IOException {
    List<Path> older = list();
    String time =
        DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT)
            .format(backup.manifest().time().atOffset(ZoneOffset.UTC));
    long number = older.isEmpty() ? 1 : number(older.get(0)) + 1;
    Path target = path.resolve(String.format(Locale.ROOT, "backup-%06d-%s", number, time));
    disk.rename(backup.directory(), target);
    disk.forceDirectory(path);
    return new StoredBackup(disk, target, backup.manifest());
  }

  public void delete(Path backup) throws IOException {
    disk.rename(backup, temporary());
    disk.forceDirectory(path);
    BackupWriter.delete(disk, temporary());
  }
}
