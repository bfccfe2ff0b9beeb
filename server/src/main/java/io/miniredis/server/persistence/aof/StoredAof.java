package io.miniredis.server.persistence.aof;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.persistence.disk.DataException;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.disk.Prewriter;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An append-only file as it lies on the disk, before anything is loaded.
 *
 * @param path its manifest, or the single file that Redis wrote before version 7
 * @param parts its base and its incremental files, in order; none if the manifest is damaged
 * @param isAsCreated whether it has neither been rewritten nor recorded a command
 * @param isOurs whether this server was the last to write its manifest, and not Redis
 */
public record StoredAof(Path path, List<Path> parts, boolean isAsCreated, boolean isOurs) {
  private static final int MAX_COMMENT_BYTES = 4096;

  /**
   * Finds the files that a server would load; null if there are none. Damage is left for the loader
   * to report.
   *
   * @param directory {@code appenddirname} within {@code dir}
   * @param name {@code appendfilename}
   */
  public static @Nullable StoredAof find(Disk disk, Path directory, String name)
      throws IOException {
    AofFiles files = new AofFiles(disk, directory, name);
    AofManifest manifest;
    try {
      manifest = files.manifestToLoad();
    } catch (DataException e) {
      return new StoredAof(files.manifestFile(), List.of(), false, false);
    }
    if (manifest == null) {
      return null;
    }
    List<Path> parts = manifest.parts().stream().map(files::path).toList();
    boolean isAsCreated = manifest.lastBase() <= 1;
    for (Path part : parts) {
      isAsCreated = isAsCreated && disk.exists(part) && !mayHaveCommands(disk, part);
    }
    Path path = disk.exists(files.manifestFile()) ? files.manifestFile() : parts.get(0);
    boolean isOurs = manifest.changes().stream().anyMatch(AofManifest.Entry::isMarked);
    return new StoredAof(path, parts, isAsCreated, isOurs);
  }

  /** The size of the incremental files. A missing one is left for the loader to report. */
  public long appendedBytes(Disk disk) throws IOException {
    long bytes = 0;
    for (Path part : changes()) {
      if (!disk.exists(part)) {
        return Long.MAX_VALUE;
      }
      try (SeekableByteChannel in = disk.read(part)) {
        bytes += Prewriter.sizeWithoutZeros(in);
      }
    }
    return bytes;
  }

  /** Whether the incremental files may have a command after so many of their bytes. */
  public boolean mayHaveCommandsAfter(Disk disk, long bytes) throws IOException {
    long skipped = bytes;
    for (Path part : changes()) {
      if (!disk.exists(part)) {
        return true;
      }
      try (SeekableByteChannel in = disk.read(part)) {
        long length = Prewriter.sizeWithoutZeros(in);
        if (skipped < length && mayHaveCommands(in, skipped, length)) {
          return true;
        }
        skipped = Math.max(0, skipped - length);
      }
    }
    return false;
  }

  private List<Path> changes() {
    return parts.subList(Math.min(1, parts.size()), parts.size());
  }

  /** Whether a repair has removed an end of the last file. */
  public boolean showsCut(Disk disk) {
    return AofTail.isKept(disk, parts.get(parts.size() - 1));
  }

  /** Whether a part is neither a snapshot, nor empty but for comments. */
  public static boolean mayHaveCommands(Disk disk, Path part) throws IOException {
    if (part.toString().endsWith(".rdb")) {
      return false;
    }
    try (SeekableByteChannel in = disk.read(part)) {
      return mayHaveCommands(in, 0, Prewriter.sizeWithoutZeros(in));
    }
  }

  private static boolean mayHaveCommands(SeekableByteChannel in, long from, long to)
      throws IOException {
    return to - from > MAX_COMMENT_BYTES
        || !new String(read(in, from, to), ISO_8859_1)
            .lines()
            .allMatch(line -> line.startsWith("#"));
  }

  private static byte[] read(SeekableByteChannel in, long from, long to) throws IOException {
    return Channels.newInputStream(in.position(from)).readNBytes((int) (to - from));
  }
}
