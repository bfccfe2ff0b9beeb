package io.miniredis.server.persistence.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.type.SurrogateEscape;
import io.miniredis.server.persistence.backup.BackupManifest.FileSum;
import io.miniredis.server.persistence.backup.BackupManifest.Origin;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.disk.OwnerOnly;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * Writes the files of one backup into a new directory. Only their owner may read them, since they
 * have the data and the hashes of the passwords.
 */
public final class BackupWriter {
  private static final long BYTES_PER_CHECK = 4 << 20;

  /** Stops a backup that must not grow any further. */
  public interface SpaceCheck {
    void check(long writtenBytes) throws IOException;
  }

  private final Disk disk;
  private final Path directory;
  private final SpaceCheck space;
  private final Map<String, FileSum> files = new HashMap<>();

  /** Creates the directory, after it has deleted the rest of an earlier attempt there. */
  public BackupWriter(Disk disk, Path directory, SpaceCheck space) throws IOException {
    this.disk = disk;
    this.directory = directory;
    this.space = space;
    delete(disk, directory);
    disk.createDirectory(directory);
    OwnerOnly.restrict(directory, "rwx------");
  }

  /** Opens the snapshot. The caller writes, fsyncs and closes it. */
  public Disk.Appender snapshot() throws IOException {
    return open(StoredBackup.SNAPSHOT);
  }

  /** Writes the snapshot of another backup, and fails if that is damaged. */
  public void copySnapshot(StoredBackup source) throws IOException {
    try (SeekableByteChannel in = source.disk().read(source.snapshot());
        SummedFile out = open(StoredBackup.SNAPSHOT)) {
      ByteBuffer buffer = ByteBuffer.allocate(StoredBackup.BUFFER_BYTES);
      while (in.read(buffer.clear()) >= 0) {
        out.write(buffer.flip());
      }
      source.requireSum(StoredBackup.SNAPSHOT, out.sum());
      out.force();
    }
  }

  /**
   * @param users lines of ACL LIST
   * @param settings with their values as CONFIG GET shows them
   */
  public void configuration(Collection<String> users, Map<Setting<?>, String> settings)
      throws IOException {
    StringBuilder lines = new StringBuilder();
    users.forEach(user -> lines.append(user).append('\n'));
    write(StoredBackup.USERS, lines.toString().getBytes(ISO_8859_1));
    lines.setLength(0);
    settings.forEach(
        (setting, value) -> lines.append(StoredBackup.line(setting, value)).append('\n'));
    write(StoredBackup.SETTINGS, SurrogateEscape.encode(lines.toString()));
  }

  /** Writes the manifest. All files are durable afterwards, but not verified. */
  public StoredBackup finish(Instant time, String release, long keys, Origin origin)
      throws IOException {
    write(
        StoredBackup.MANIFEST,
        new BackupManifest(time, release, keys, origin, Map.copyOf(files)).toBytes());
    disk.forceDirectory(directory);
    return StoredBackup.open(disk, directory);
  }

  void write(String name, byte[] bytes) throws IOException {
    try (Disk.Appender out = open(name)) {
      out.write(ByteBuffer.wrap(bytes));
      out.force();
    }
  }

  private SummedFile open(String name) throws IOException {
    space.check(0);
    SummedFile file = new SummedFile(name, disk.append(directory.resolve(name)));
    OwnerOnly.restrict(directory.resolve(name), "rw-------");
    return file;
  }

  /** Deletes a directory of files, if it exists. */
  public static void delete(Disk disk, Path directory) throws IOException {
    for (String name : disk.list(directory)) {
      disk.delete(directory.resolve(name));
    }
    disk.delete(directory);
  }

  /** Sums the bytes on their way to the disk. */
  private final class SummedFile implements Disk.Appender {
    private final String name;
    private final Disk.Appender file;
    private final CRC32C crc = new CRC32C();
    private long bytes;
    private long checkedBytes;

    SummedFile(String name, Disk.Appender file) {
      this.name = name;
      this.file = file;
    }

    FileSum sum() {
      return new FileSum(bytes, crc.getValue());
    }

    @Override
    public void write(ByteBuffer more) throws IOException {
      bytes += more.remaining();
      if (bytes - checkedBytes >= BYTES_PER_CHECK) {
        checkedBytes = bytes;
        space.check(bytes);
      }
      crc.update(more.duplicate());
      file.write(more);
    }

    @Override
    public void force() throws IOException {
      file.force();
    }

    @Override
    public void truncate(long length) {
      throw new UnsupportedOperationException("a backup only grows");
    }

    @Override
    public long size() {
      return bytes;
    }

    @Override
    public void close() throws IOException {
      files.put(name, sum());
      file.close();
    }
  }
}
