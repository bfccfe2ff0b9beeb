package io.miniredis.server.persistence.snapshot;

import io.miniredis.server.config.table.Settings;
import io.miniredis.server.persistence.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The files to which snapshots are written before they replace the old ones. */
public final class TemporarySnapshots {
  private static final Logger LOG = LoggerFactory.getLogger(TemporarySnapshots.class);

  private TemporarySnapshots() {}

  /**
   * The temporary file of this process: temp-PID.rdb for dump.rdb, as in Redis, else temp-PID.NAME.
   */
  public static Path of(Path file) {
    return file.resolveSibling("temp-" + ProcessHandle.current().pid() + suffix(file));
  }

  private static String suffix(Path file) {
    String name = String.valueOf(file.getFileName());
    return name.equals(Settings.DBFILENAME.defaultValue()) ? ".rdb" : "." + name;
  }

  /** Deletes temporary files of killed servers that have saved to this file. */
  public static void deleteUnfinished(Disk disk, Path file) {
    Path directory = file.resolveSibling("");
    Pattern unfinished = Pattern.compile("temp-([0-9]{1,18})" + Pattern.quote(suffix(file)));
    try {
      for (String name : disk.list(directory)) {
        Matcher matcher = unfinished.matcher(name);
        if (matcher.matches() && !isOtherProcess(Long.parseLong(matcher.group(1)))) {
          disk.delete(directory.resolve(name));
        }
      }
    } catch (IOException e) {
      LOG.debug("temporary files in {} could not be deleted", directory, e);
    }
  }

  /** A Redis in the same directory uses these names too, whatever its file is called. */
  private static boolean isOtherProcess(long pid) {
    return pid != ProcessHandle.current().pid() && ProcessHandle.of(pid).isPresent();
  }
}
