package io.miniredis.server.persistence.aof;

import io.miniredis.server.config.type.TextFile;
import io.miniredis.server.persistence.disk.DataException;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.disk.DiskReserve;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of one append-only file, in a directory of their own, and the manifest that lists them.
 * Listed files are complete; {@link UnlistedFile} describes the others.
 */
final class AofFiles {
  private static final Logger LOG = LoggerFactory.getLogger(AofFiles.class);
  private static final String FIRST = "first";
  private static final int MAX_MANIFEST = 1 << 20;

  private final Disk disk;
  private final Path directory;
  private final String name;
  private final DiskReserve reserve;
  private volatile @Nullable AofManifest lastWritten;

  /**
   * @param name the base name of the files
   */
  AofFiles(Disk disk, Path directory, String name) {
    this(disk, directory, name, () -> {});
  }

  /**
   * @param onFullDisk runs before a write gets space from the reserve
   */
  AofFiles(Disk disk, Path directory, String name, Runnable onFullDisk) {
    reserve = new DiskReserve(disk, directory.resolve(name + ".reserve"), onFullDisk);
    this.disk = disk;
    this.directory = directory;
    this.name = name;
  }

  Path directory() {
    return directory;
  }

  DiskReserve reserve() {
    return reserve;
  }

  /** Opens a file for changes or a manifest, which may use up the reserve. */
  Disk.Appender append(Path file) throws IOException {
    return reserve.append(file, 0);
  }

  Path path(AofManifest.Entry entry) {
    Path file = directory.resolve(entry.name());
    return entry.name().equals(name) && !disk.exists(file) && disk.exists(oldFile())
        ? oldFile()
        : file;
  }

  /** The single file that Redis wrote before version 7, beside the snapshot. */
  private Path oldFile() {
    return directory.resolveSibling(name);
  }

  /** Returns the manifest, or one with the old single file as its base; null if neither exists. */
  @Nullable AofManifest manifestToLoad() throws IOException {
    AofManifest manifest = readManifest();
    if (manifest != null || !disk.exists(oldFile())) {
      return manifest;
    }
    return new AofManifest(new AofManifest.Entry(name, 1, false), List.of(), List.of(), null);
  }

  /**
   * Moves the old single file to the others after loading it. The manifest is written first, so
   * that a crash in between loses nothing.
   */
  void adoptOldFile(AofManifest manifest) throws IOException {
    AofManifest.Entry base = manifest.base();
    if (base == null || !path(base).equals(oldFile())) {
      return;
    }
    LOG.info("Moving {} to the append-only directory {}", oldFile(), directory);
    writeManifest(manifest);
    disk.rename(oldFile(), directory.resolve(name));
    disk.forceDirectory(directory);
    disk.forceDirectory(directory.resolveSibling(""));
  }

  /** The name of the next base file. */
  AofManifest.Entry nextBase(AofManifest manifest) {
    long number = manifest.lastBase() + 1;
    return new AofManifest.Entry(name + "." + number + ".base.rdb", number, false);
  }

  /** The name of the next incremental file. */
  AofManifest.Entry nextChanges(AofManifest manifest) {
    long number = manifest.lastChanges() + 1;
    return new AofManifest.Entry(name + "." + number + ".incr.aof", number, true);
  }

  /** The files with data that a manifest does not list. */
  List<UnlistedFile> unlisted(AofManifest manifest) throws IOException {
    return UnlistedFile.all(disk, directory, name, manifest);
  }

  /** Creates an empty incremental file, replacing a leftover of a failed rewrite. */
  Disk.Appender begin(AofManifest.Entry entry) throws IOException {
    Disk.Appender file = append(directory.resolve(entry.name()));
    if (file.size() > 0) {
      file.truncate(0);
      file.force();
    }
    return file;
  }

  /** The name of an unfinished file. */
  Path temporary(String purpose) {
    return directory.resolve("temp-" + name + "-" + purpose);
  }

  Path manifestFile() {
    return directory.resolve(name + ".manifest");
  }

  /** Reads the manifest; null if it does not exist. */
  @Nullable AofManifest readManifest() throws IOException {
    Path file = manifestFile();
    if (!disk.exists(file)) {
      return null;
    }
    try (SeekableByteChannel in = disk.read(file)) {
      if (in.size() > MAX_MANIFEST) {
        throw new DataException(file, "too large for a manifest");
      }
      byte[] bytes = Channels.newInputStream(in).readNBytes((int) in.size());
      return AofManifest.parse(new String(TextFile.normalize(bytes), StandardCharsets.UTF_8));
    } catch (AofManifest.ManifestException e) {
      throw new DataException(file, String.valueOf(e.getMessage()));
    }
  }

  /**
   * Marks the files that follow as unfinished, until the first manifest is durable. So a start can
   * tell the leftovers of a crash from files that have lost their manifest.
   */
  void expectFirstManifest() throws IOException {
    disk.append(temporary(FIRST)).close();
    disk.forceDirectory(directory);
  }

  /** Replaces the manifest atomically and durably. */
  void writeManifest(AofManifest manifest) throws IOException {
    Path fresh = directory.resolve("temp-" + name + ".manifest");
    disk.delete(fresh);
    try (Disk.Appender out = append(fresh)) {
      out.write(ByteBuffer.wrap(manifest.text().getBytes(StandardCharsets.UTF_8)));
      out.force();
    }
    lastWritten = manifest;
    disk.rename(fresh, manifestFile());
    disk.forceDirectory(directory);
  }

  /** Whether a manifest is that of the last {@link #writeManifest}, which may have failed. */
  boolean hasWritten(AofManifest manifest) {
    return manifest.equals(lastWritten);
  }

  /** Removes the mark of {@link #expectFirstManifest}, if there is a manifest. */
  void deleteFirstMark() throws IOException {
    if (disk.exists(temporary(FIRST)) && disk.exists(manifestFile())) {
      disk.delete(temporary(FIRST));
    }
  }

  /** {@linkplain Disk#writeAgain Writes loaded bytes again}, and fsyncs their file. */
  void makeDurable(AofFilesLoader.Range range) throws IOException {
    // on a copy-on-write file system, even that needs free space
    reserve.spendOn(() -> disk.writeAgain(range.file(), range.from(), range.to()), 0);
    try (Disk.Appender out = append(range.file())) {
      out.force();
    }
  }

  /** Appends the end mark to an incremental file, because another follows it. */
  void markEnd(AofManifest.Entry entry) throws IOException {
    appendLine(entry, AofLines.END_MARK);
  }

  /** Appends a comment line to an incremental file, and fsyncs all of it. */
  void appendLine(AofManifest.Entry entry, String line) throws IOException {
    try (Disk.Appender out = append(path(entry))) {
      out.write(ByteBuffer.wrap(line.getBytes(StandardCharsets.US_ASCII)));
      out.force();
    }
  }

  /** Deletes the files that the manifest calls history, and removes them from it. */
  AofManifest deleteOld(AofManifest manifest) throws IOException {
    if (manifest.old().isEmpty()) {
      return manifest;
    }
    for (AofManifest.Entry entry : manifest.old()) {
      disk.delete(path(entry));
    }
    AofManifest left = manifest.withoutOld();
    writeManifest(left);
    return left;
  }

  /** Deletes unfinished files of a crash. */
  void deleteTemporary() throws IOException {
    // another server's name may begin with ours
    Pattern own =
        Pattern.compile(Pattern.quote("temp-" + name) + "(-base|-changes|\\.incr|\\.manifest)");
    deleteFirstMark();
    for (String file : disk.list(directory)) {
      if (own.matcher(file).matches()) {
        disk.delete(directory.resolve(file));
      }
    }
  }

  /** The size of all data files in bytes. */
  long bytes(AofManifest manifest) throws IOException {
    long bytes = manifest.base() == null ? 0 : size(manifest.base());
    for (AofManifest.Entry entry : manifest.changes()) {
      bytes += size(entry);
    }
    return bytes;
  }

  /** The size of a file in bytes. */
  long size(AofManifest.Entry entry) throws IOException {
    try (SeekableByteChannel in = disk.read(path(entry))) {
      return in.size();
    } catch (NoSuchFileException e) {
      throw DataException.missing(path(entry));
    }
  }
}
