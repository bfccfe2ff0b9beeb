package io.miniredis.server.persistence.aof;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.persistence.disk.DataException;
import io.miniredis.server.persistence.disk.Disk;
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
    for (Path part : parts.subList(Math.min(1, parts.size()), parts.size())) {
      if (!disk.exists(part)) {
        return Long.MAX_VALUE;
      }
      try (SeekableByteChannel in = disk.read(part)) {
        bytes += in.size();
      }
    }
    return bytes;
  }

  /**
   * Whether the last file was repaired, or has an end that the loader repairs or reports. An older
   * copy has neither: it is empty, or ends with a checksum.
   */
  public boolean showsCut(Disk disk) throws IOException {
    Path last = parts.get(parts.size() - 1);
    if (AofTail.isKept(disk, last)) {
      return true;
    }
    try (SeekableByteChannel in = disk.read(last)) {
      in.position(Math.max(0, in.size() - AofLines.CHECKSUM_LINE));
      return !new String(Channels.newInputStream(in).readAllBytes(), ISO_8859_1)
          .matches("|(?s).*#E\r\n|#C\\p{XDigit}{16}\r\n");
    }
  }

  /** Whether a part is neither a snapshot, nor empty but for comments. */
  public static boolean mayHaveCommands(Disk disk, Path part) throws IOException {
    if (part.toString().endsWith(".rdb")) {
      return false;
    }
    try (SeekableByteChannel in = disk.read(part)) {
      return in.size() > MAX_COMMENT_BYTES
          || !new String(Channels.newInputStream(in).readNBytes((int) in.size()), ISO_8859_1)
              .lines()
              .allMatch(line -> line.startsWith("#"));
    }
  }
}
