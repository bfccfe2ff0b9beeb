package io.miniredis.server.persistence;

import io.miniredis.server.engine.Engine;
import io.miniredis.server.persistence.aof.AofImport;
import io.miniredis.server.persistence.aof.AppendOnlyFile;
import io.miniredis.server.persistence.aof.StoredAof;
import io.miniredis.server.persistence.backup.BackupManifest.Origin;
import io.miniredis.server.persistence.backup.PendingRestore;
import io.miniredis.server.persistence.disk.DataException;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.disk.LoadLimit;
import io.miniredis.server.persistence.snapshot.RdbLoader;
import io.miniredis.server.persistence.start.DataDirectory;
import io.miniredis.server.persistence.start.DataDirectory.Source;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data files that a member of a replication group or a shard has found beside its Raft log, at
 * its start. A new group imports one of them. A bootstrapped group must know them all: it started
 * from them, or wrote them itself.
 */
public final class InitialData {
  private static final Logger LOG = LoggerFactory.getLogger(InitialData.class);
  private static final int BUFFER_BYTES = 256 << 10;

  /**
   * A snapshot, or an append-only file with all its parts.
   *
   * @param fingerprint equal for copies; it has no blank
   * @param group the id of the group that wrote it, or empty
   */
  public record DataFile(Path path, String fingerprint, String group) {}

  private final Engine engine;
  private final Persistence persistence;
  private final Disk disk;
  private final DataDirectory found;
  private final boolean hasRaftLog;
  private final Map<Source, DataFile> files = new EnumMap<>(Source.class);
  private final @Nullable PendingRestore restore;
  private Source source = Source.NOTHING;
  private String problem = "";

  InitialData(Engine engine, Persistence persistence, Disk disk, DataDirectory found)
      throws IOException {
    this.engine = engine;
    this.persistence = persistence;
    this.disk = disk;
    this.found = found;
    found.checkForMember();
    hasRaftLog = found.hasRaftLog();
    if (found.data.snapshot() != null && found.data.hasSnapshotData()) {
      add(
          Source.SNAPSHOT,
          found.snapshotFile,
          List.of(found.snapshotFile),
          found.data.snapshot().group());
    }
    if (found.data.aof() != null && found.data.hasAppendOnlyData()) {
      add(Source.APPEND_ONLY_FILE, found.data.aof().path(), found.data.aof().parts(), "");
    }
    Path preload = persistence.backups().preloadFile();
    if (preload != null) {
      add(Source.PRELOAD_FILE, preload, partsOf(preload), "");
    }
    restore = PendingRestore.find(disk, found.directory);
    if (restore != null) {
      Path snapshot = restore.backup().snapshot();
      add(
          Source.RESTORE,
          snapshot,
          List.of(snapshot),
          restore.backup().manifest().origin().lineage());
    }
    try {
      source = found.forBootstrap();
    } catch (DataException e) {
      problem =
          String.valueOf(e.getMessage()); // it matters only if the group is not bootstrapped yet
    }
  }

  private List<Path> partsOf(Path file) throws IOException {
    String name = String.valueOf(file.getFileName());
    StoredAof aof =
        AofImport.isManifest(name)
            ? StoredAof.find(
                disk, file.resolveSibling(""), name.substring(0, name.lastIndexOf('.')))
            : null;
    return aof == null ? List.of(file) : aof.parts();
  }

  private void add(Source kind, Path path, List<Path> parts, String group) throws IOException {
    CRC32C checksum = new CRC32C();
    long bytes = 0;
    for (Path part : parts) {
      try (SeekableByteChannel in = disk.read(part)) {
        bytes += in.size();
        if (part.toString().endsWith(".rdb") && endsWithChecksum(in)) {
          in.position(in.size() - Long.BYTES); // a restart does not read a large backup
        }
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        while (in.read(buffer.clear()) > 0) {
          checksum.update(buffer.flip());
        }
      } catch (NoSuchFileException e) {
        throw DataException.missing(part);
      }
    }
    files.put(kind, new DataFile(path, bytes + "-" + Long.toHexString(checksum.getValue()), group));
  }

  private static boolean endsWithChecksum(SeekableByteChannel in) throws IOException {
    ByteBuffer end = ByteBuffer.allocate(Long.BYTES);
    in.position(Math.max(0, in.size() - Long.BYTES)).read(end);
    in.position(0);
    return !end.hasRemaining() && end.getLong(0) != 0;
  }

  /** Whether the member had a Raft log before this start. */
  public boolean hasRaftLog() {
    return hasRaftLog;
  }

  /** All files that have data. */
  public List<DataFile> files() {
    List<DataFile> all = new ArrayList<>(files.values());
    if (restore != null) {
      all.add(0, new DataFile(restore.backup().directory(), restore.id(), ""));
    }
    return all;
  }

  /** The backup that this member would bootstrap its group with, or null. */
  public @Nullable PendingRestore restore() {
    return source == Source.RESTORE ? restore : null;
  }

  /** The shard that {@link #restore} is of; null if there is none, or it has no slots. */
  public @Nullable Origin restoredShard() {
    PendingRestore pending = restore();
    Origin origin = pending == null ? null : pending.backup().manifest().origin();
    return origin != null && origin.isShard() ? origin : null;
  }

  /** The file that this member would bootstrap its group with, or null. */
  public @Nullable DataFile source() {
    return files.get(source);
  }

  /** A sentence on how to start without one of the {@link #files}; empty if no setting can. */
  public String howToStartWithout(DataFile file) throws IOException {
    for (Map.Entry<Source, DataFile> each : files.entrySet()) {
      if (each.getValue().equals(file)) {
        return found.howToStartWithout(each.getKey());
      }
    }
    return "";
  }

  /** Why this member cannot choose among its files, in one line; empty if it can. */
  public String problem() {
    return problem;
  }

  /**
   * Loads the {@link #source}, without changing it. The dataset is empty, and all shards are
   * locked.
   *
   * @throws IOException if it is invalid, or does not fit the heap
   */
  public void load() throws IOException {
    try {
      loadSource();
    } catch (DataException e) {
      throw e.withAdvice(found.howToStartWithout(source));
    }
  }

  private void loadSource() throws IOException {
    AppendOnlyFile.Bases bases =
        new AofBaseSnapshots(engine, persistence.functionStore, begun -> {}, persistence::loaded);
    DataFile file = source();
    if (file == null) {
      return;
    }
    LOG.info("Importing {}", file.path);
    if (source == Source.RESTORE && restore != null) {
      restore.backup().verifyChecksums();
    }
    if (source == Source.PRELOAD_FILE) {
      persistence.backups().preload(bases, LoadLimit.strict(engine));
    } else if (source == Source.SNAPSHOT || source == Source.RESTORE) {
      persistence.loaded(
          RdbLoader.load(engine, persistence.functionStore, disk, file.path, RdbLoader.Kind.BASE));
    } else if (AofImport.isManifest(file.path.toString())) {
      new AofImport(engine, bases).loadManifest(file.path);
    } else {
      new AofImport(engine, bases).load(file.path, true);
    }
  }
}
