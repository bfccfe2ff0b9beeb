package io.miniredis.server.persistence.aof;

import io.miniredis.server.engine.Engine;
import io.miniredis.server.persistence.disk.DataException;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.disk.LoadLimit;
import io.miniredis.server.persistence.disk.TickRecovery;
import java.io.IOException;
import java.nio.file.Path;

/** Replays the append-only file of another server, without changing its files. */
public final class AofImport {
  private static final String MANIFEST = ".manifest";

  private final Engine engine;
  private final AppendOnlyFile.Bases bases;
  private final LoadLimit limit;
  private final Disk disk = Disk.real();

  /**
   * @param bases loads snapshots
   */
  public AofImport(Engine engine, AppendOnlyFile.Bases bases) {
    this(engine, bases, LoadLimit.strict(engine));
  }

  /** An import within a limit that may evict keys. */
  public AofImport(Engine engine, AppendOnlyFile.Bases bases, LoadLimit limit) {
    this.limit = limit;
    this.engine = engine;
    this.bases = bases;
  }

  /** Whether a file name is that of a manifest. */
  public static boolean isManifest(String name) {
    return name.endsWith(MANIFEST);
  }

  /**
   * Loads the files of a manifest in order.
   *
   * @return false if the last file is one of this server and lacks its end mark
   * @throws IOException if a file is invalid; the one-line message contains the file, and the
   *     offset if known
   */
  public boolean loadManifest(Path file) throws IOException {
    String name = file.getFileName().toString();
    Path directory = file.toAbsolutePath().resolveSibling("");
    AofFiles files =
        new AofFiles(disk, directory, name.substring(0, name.length() - MANIFEST.length()));
    AofManifest manifest = files.readManifest();
    if (manifest == null) {
      throw new DataException(file, "missing");
    }
    return new AofFilesLoader(engine, disk, bases, false, limit)
        .load(files, manifest)
        .unmarked()
        .isEmpty();
  }

  /**
   * Loads one file of commands, which may begin with a snapshot.
   *
   * @param last whether the file may end in an incomplete command
   */
  public void load(Path file, boolean last) throws IOException {
    try (TickRecovery ticks = new TickRecovery(engine)) {
      new AofFilesLoader(engine, disk, bases, false, limit).load(file, last, false);
      ticks.complete();
    }
  }
}
