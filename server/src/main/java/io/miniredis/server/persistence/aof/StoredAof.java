package io.miniredis.server.persistence.aof;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.persistence.aof.AofRecord.Offset;
import io.miniredis.server.persistence.disk.DataException;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.disk.Prewriter;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An append-only file as it lies on the disk, before anything is loaded.
 *
 * @param path its manifest, or the single file that Redis wrote before version 7
 * @param parts its base and its incremental files, in order; none if the manifest is damaged
 * @param numbers the sequence numbers of its incremental files, which are the last parts
 * @param isAsCreated whether it has neither been rewritten nor recorded a command
 * @param isOurs whether this server was the last to write its manifest, and not Redis
 */
public record StoredAof(
    Path path,
    List<Path> parts,
    List<Long> numbers,
    boolean isAsCreated,
    boolean isOurs,
    @Nullable AofRecord record) {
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
      return new StoredAof(files.manifestFile(), List.of(), List.of(), false, false, null);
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
    List<Long> numbers = manifest.changes().stream().map(AofManifest.Entry::number).toList();
    return new StoredAof(path, parts, numbers, isAsCreated, isOurs, manifest.record());
  }

  /** The end of each incremental file. One that is missing is left for the loader to report. */
  public List<Offset> ends(Disk disk) throws IOException {
    List<Offset> ends = new ArrayList<>();
    for (int i = 0; i < numbers.size(); i++) {
      try (SeekableByteChannel in = disk.read(incremental(i))) {
        ends.add(new Offset(numbers.get(i), Prewriter.sizeWithoutZeros(in)));
      } catch (NoSuchFileException e) {
        ends.add(new Offset(numbers.get(i), 0));
      }
    }
    return ends;
  }

  /** The end of the last part. */
  public Offset end(Disk disk) throws IOException {
    return numbers.isEmpty() ? Offset.START : ends(disk).getLast();
  }

  /** Whether it has everything that was written before an offset. */
  public boolean reaches(Disk disk, Offset offset) throws IOException {
    int index = numbers.indexOf(offset.file());
    return index < 0
        ? offset.file() <= end(disk).file() // a base has replaced that file
        : offset.bytes() <= ends(disk).get(index).bytes();
  }

  /** Whether the incremental files may have a command after an offset. */
  public boolean mayHaveCommandsAfter(Disk disk, Offset offset) throws IOException {
    for (int i = 0; i < numbers.size(); i++) {
      if (numbers.get(i) < offset.file()) {
        continue;
      }
      try (SeekableByteChannel in = disk.read(incremental(i))) {
        long from = numbers.get(i) == offset.file() ? offset.bytes() : 0;
        long length = Prewriter.sizeWithoutZeros(in);
        if (from < length && mayHaveCommands(in, from, length)) {
          return true;
        }
      } catch (NoSuchFileException e) {
        return true;
      }
    }
    return false;
  }

  private Path incremental(int index) {
    return parts.get(parts.size() - numbers.size() + index);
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
