package io.miniredis.server.persistence.aof;

import io.miniredis.protocol.Docs;
import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.persistence.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Protects append-only files that this process has neither loaded nor written from a rewrite, which
 * would delete them or reuse their names. They are kept in {@code appendonlydir.replaced-N}. Listed
 * files also stay in place until the new manifest replaces them, so a crash changes nothing.
 */
final class ForeignFiles {
  private static final Logger LOG = LoggerFactory.getLogger(ForeignFiles.class);

  private final Disk disk;
  private final AofFiles files;
  private final Set<Path> unfinished = new HashSet<>();

  ForeignFiles(Disk disk, AofFiles files) {
    this.disk = disk;
    this.files = files;
  }

  /** Notes a file of this process that a failing rewrite may leave unlisted. */
  void exclude(Path file) {
    unfinished.add(file);
  }

  /** Records that the manifest lists the files of the rewrite. */
  void rewritten() {
    unfinished.clear();
  }

  /**
   * Sets the files with data aside, durably.
   *
   * @param isOwn whether this process has loaded or written the manifest
   */
  void setAside(AofManifest manifest, boolean isOwn) throws IOException {
    List<UnlistedFile> unlisted =
        files.unlisted(manifest).stream()
            .filter(file -> !unfinished.contains(file.path()))
            .toList();
    List<Path> kept = new ArrayList<>(unlisted.stream().map(UnlistedFile::path).toList());
    if (!isOwn && hasData(manifest)) {
      manifest.parts().stream().map(files::path).filter(disk::exists).forEach(kept::add);
      kept.add(files.manifestFile());
    }
    if (kept.isEmpty()) {
      return;
    }
    Path aside = unusedDirectory();
    keep(kept, aside);
    LOG.warn(
        "{} has append-only files that this server has not loaded, and now replaces. They are kept"
            + " in {}: delete that directory if you do not need their data, or see "
            + Docs.URL
            + "docs/guides/recovery.md",
        files.directory(),
        aside);
    for (int i = unlisted.size() - 1; i >= 0; i--) { // a base marks the others as leftovers
      disk.delete(unlisted.get(i).path());
      disk.forceDirectory(files.directory());
    }
  }

  private boolean hasData(AofManifest manifest) throws IOException {
    for (AofManifest.Entry entry : manifest.parts()) {
      Path file = files.path(entry);
      if (disk.exists(file)
          && (entry.equals(manifest.base()) || StoredAof.mayHaveCommands(disk, file))) {
        return true;
      }
    }
    return false;
  }

  private Path unusedDirectory() throws IOException {
    Path own = files.directory();
    for (int number = 1; ; number++) {
      Path aside = own.resolveSibling(own.getFileName() + ".replaced-" + number);
      if (disk.list(aside).isEmpty()) {
        return aside;
      }
    }
  }

  private void keep(List<Path> kept, Path aside) throws IOException {
    try {
      disk.makeDirectory(aside);
      for (Path file : kept) {
        disk.linkOrCopy(file, aside.resolve(file.getFileName()));
      }
      disk.forceDirectory(aside);
    } catch (IOException e) {
      try {
        for (Path file : kept) {
          disk.delete(aside.resolve(file.getFileName())); // the next attempt needs the room
        }
      } catch (IOException second) {
        e.addSuppressed(second);
      }
      throw new IOException(
          files.directory()
              + " has append-only files that this server has not loaded, and they cannot be set"
              + " aside ("
              + FileErrors.describe(e)
              + "). Move them away",
          e);
    }
  }
}
