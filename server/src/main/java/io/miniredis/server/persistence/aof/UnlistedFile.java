package io.miniredis.server.persistence.aof;

import io.miniredis.server.config.type.ArgumentSplitter;
import io.miniredis.server.persistence.disk.DataException;
import io.miniredis.server.persistence.disk.Disk;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A base, or an incremental file with commands, that the manifest beside it does not list.
 *
 * <p>A crash leaves such files if it comes just before the manifest of a rewrite. Both Redis and
 * this server name the new base first, so an incremental file is a leftover only beside that base.
 *
 * @param isLeftover whether an interrupted rewrite explains it; otherwise the manifest is wrong
 */
public record UnlistedFile(Path path, long number, boolean isBase, boolean isLeftover) {
  /**
   * Finds the files whose data a load of the manifest would lack, in the order of loading. A
   * missing or damaged manifest has none.
   *
   * @param directory {@code appenddirname} within {@code dir}
   * @param name {@code appendfilename}
   */
  public static List<UnlistedFile> omitted(Disk disk, Path directory, String name)
      throws IOException {
    AofManifest manifest;
    try {
      manifest = new AofFiles(disk, directory, name).readManifest();
    } catch (DataException e) {
      return List.of(); // the loader reports it
    }
    if (manifest == null) {
      return List.of();
    }
    boolean hasBase = manifest.base() != null;
    long first = manifest.changes().isEmpty() ? 0 : manifest.changes().get(0).number();
    return all(disk, directory, name, manifest).stream()
        .filter(file -> file.isBase ? !hasBase && !file.isLeftover : file.number > first)
        .toList();
  }

  /** Also finds the files that the listed ones have replaced. Bases come first. */
  static List<UnlistedFile> all(Disk disk, Path directory, String name, AofManifest manifest)
      throws IOException {
    Pattern pattern =
        Pattern.compile(
            Pattern.quote(name) + "\\.(\\d{1,18})\\.(base\\.rdb|base\\.aof|incr\\.aof)");
    List<String> names = disk.list(directory);
    String nextBase = name + "." + (manifest.lastBase() + 1) + ".base.";
    boolean isInterrupted =
        (names.contains(nextBase + "rdb") || names.contains(nextBase + "aof"))
            && !lacksItsBase(manifest);
    List<UnlistedFile> found = new ArrayList<>();
    for (String each : names) {
      Matcher parts = pattern.matcher(each);
      if (parts.matches() && !manifest.lists(each)) {
        Path file = directory.resolve(each);
        boolean isBase = parts.group(2).startsWith("base");
        if (isBase || hasCommands(disk, file)) {
          found.add(new UnlistedFile(file, Long.parseLong(parts.group(1)), isBase, isInterrupted));
        }
      }
    }
    found.sort(
        Comparator.comparing((UnlistedFile file) -> !file.isBase)
            .thenComparingLong(UnlistedFile::number));
    return found;
  }

  /** A rewrite would have listed a second incremental file before it wrote the first base. */
  private static boolean lacksItsBase(AofManifest manifest) {
    return manifest.base() == null && manifest.changes().size() == 1;
  }

  private static boolean hasCommands(Disk disk, Path file) throws IOException {
    try {
      return StoredAof.mayHaveCommands(disk, file);
    } catch (NoSuchFileException e) {
      return false; // a running server has deleted it
    }
  }

  /** The line that a manifest would have for it. */
  public String manifestLine() {
    return "file "
        + ArgumentSplitter.join(List.of(String.valueOf(path.getFileName())))
        + " seq "
        + number
        + (isBase ? " type b" : " type i");
  }
}
