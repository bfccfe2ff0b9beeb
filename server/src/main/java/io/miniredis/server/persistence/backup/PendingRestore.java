package io.miniredis.server.persistence.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.miniredis.server.config.table.Setting;
import io.miniredis.server.persistence.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The copy of a backup that {@code mini-redis restore} has left in a member's directory. The member
 * bootstraps a new group from it.
 *
 * @param id of that run of the program. A group that has begun with an earlier restore of the same
 *     backup is not the result of this one
 * @param users lines of ACL LIST by name; empty to keep those of the configuration
 */
public record PendingRestore(
    StoredBackup backup, String id, Map<String, String> users, Map<Setting<?>, String> settings) {
  /** The name of the copy in {@code dir}. */
  public static final String DIRECTORY = "restore";

  /** Its name while the old data is being moved away. No server starts beside it. */
  public static final String INCOMPLETE = "restore.incomplete";

  private static final String ID = "id";

  /** Makes a copy of a backup a restore, before it is finished. */
  public static void mark(BackupWriter copy) throws IOException {
    copy.write(ID, ("restore-" + UUID.randomUUID()).getBytes(US_ASCII));
  }

  /** Whether a server's directory has a restore. */
  public static boolean isIn(Disk disk, Path dir) {
    return disk.exists(dir.resolve(DIRECTORY).resolve(ID));
  }

  /** The restore in a server's directory, or null. */
  public static @Nullable PendingRestore find(Disk disk, Path dir) throws IOException {
    if (!isIn(disk, dir)) {
      return null;
    }
    StoredBackup backup = StoredBackup.open(disk, dir.resolve(DIRECTORY));
    String id = new String(StoredBackup.readAll(disk, backup.directory().resolve(ID)), US_ASCII);
    return new PendingRestore(backup, id, backup.users(), backup.settings());
  }
}
