package io.miniredis.server.persistence.aof;

import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.persistence.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The files of a backup: a base, the changes since, and a manifest, which is written last. They are
 * an append-only file with a writer of its own, so the server's may be off, rewritten or switched
 * meanwhile. One thread writes them.
 */
public final class BackupFiles {
  private final Engine engine;
  private final Disk disk;
  private final AofFiles files;
  private final AofManifest.Entry base;
  private final AofManifest.Entry changes;
  private @Nullable AofWriter writer;

  public BackupFiles(Engine engine, Disk disk, Path directory) {
    this.engine = engine;
    this.disk = disk;
    files = new AofFiles(disk, directory, engine.config().get(Settings.APPENDFILENAME));
    base = files.nextBase(AofManifest.EMPTY);
    changes = files.nextChanges(AofManifest.EMPTY);
  }

  /** The base, the incremental file and the manifest. */
  public List<Path> paths() {
    return List.of(files.path(base), files.path(changes), files.manifestFile());
  }

  /**
   * Writes the base, and appends all changes from its moment on.
   *
   * @param onFailure receives a later failure to append
   */
  public void begin(AppendOnlyFile.Bases bases, Consumer<IOException> onFailure)
      throws IOException {
    disk.makeDirectory(files.directory());
    AofWriter made =
        new AofWriter(
            engine, new Progress(engine, onFailure), files.directory(), files.begin(changes), 0);
    writer = made;
    made.start();
    try (Disk.Appender out = disk.append(files.path(base));
        AppendOnlyFile.Base snapshot = bases.begin(() -> engine.follow(made))) {
      snapshot.write(out);
    }
  }

  /** Stops appending, and writes the manifest. The backup is durable when this returns. */
  public void seal() throws IOException {
    stop();
    IOException failure = writer == null ? null : writer.failure();
    if (failure != null) {
      throw failure;
    }
    files.markEnd(changes);
    disk.forceDirectory(files.directory());
    files.writeManifest(AofManifest.EMPTY.withChanges(changes).withBase(base, changes.number()));
    writer = null;
  }

  /** Stops appending, and deletes the files, the manifest first. */
  public void delete() throws IOException {
    stop();
    writer = null;
    for (Path file : paths().reversed()) {
      disk.delete(file);
    }
    files.deleteTemporary();
  }

  private void stop() {
    AofWriter current = writer;
    if (current != null) {
      engine.unfollow(current);
      current.close();
    }
  }

  private record Progress(Engine engine, Consumer<IOException> onFailure)
      implements AofWriter.Owner {
    @Override
    public boolean isSaving() {
      return false;
    }

    @Override
    public void progressed() {
      engine.durability().progressed(); // resumes writes that the backpressure has paused
    }

    @Override
    public void failed(IOException e) {
      onFailure.accept(e);
    }
  }
}
