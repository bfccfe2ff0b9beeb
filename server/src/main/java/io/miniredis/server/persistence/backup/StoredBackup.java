package io.miniredis.server.persistence.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.ConfigDirective;
import io.miniredis.server.config.ConfigFile;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.ArgumentSplitter;
import io.miniredis.server.persistence.backup.BackupManifest.FileSum;
import io.miniredis.server.persistence.disk.DataException;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.settings.ConfigException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * A backup in its directory: a snapshot, an ACL file, a configuration file, and a manifest that has
 * the checksums of these. Failures have one line that names the file.
 */
public record StoredBackup(Disk disk, Path directory, BackupManifest manifest) {
  public static final String MANIFEST = "manifest";
  public static final String SNAPSHOT = "dump.rdb";
  public static final String USERS = "users.acl";
  public static final String SETTINGS = "settings.conf";
  static final List<String> FILES = List.of(SNAPSHOT, USERS, SETTINGS);
  static final int BUFFER_BYTES = 256 << 10;

  /** Reads the manifest, and checks the sizes of the files. It takes no time, unlike a check. */
  public static StoredBackup open(Disk disk, Path directory) throws IOException {
    Path file = directory.resolve(MANIFEST);
    BackupManifest manifest = BackupManifest.parse(file, readAll(disk, file));
    for (String name : FILES) {
      long expected = requireNonNull(manifest.files().get(name)).bytes();
      try (SeekableByteChannel in = read(disk, directory.resolve(name))) {
        if (in.size() != expected) {
          throw new DataException(
              directory.resolve(name),
              "the backup is incomplete: the file has " + in.size() + " bytes, not " + expected);
        }
      }
    }
    return new StoredBackup(disk, directory, manifest);
  }

  public Path snapshot() {
    return directory.resolve(SNAPSHOT);
  }

  /** Reads all files, and compares their checksums. */
  public void verifyChecksums() throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    for (String name : FILES) {
      CRC32C crc = new CRC32C();
      try (SeekableByteChannel in = read(disk, directory.resolve(name))) {
        while (in.read(buffer.clear()) >= 0) {
          crc.update(buffer.flip());
        }
        requireSum(name, new FileSum(in.position(), crc.getValue()));
      }
    }
  }

  void requireSum(String name, FileSum found) throws DataException {
    if (!found.equals(manifest.files().get(name))) {
      throw new DataException(
          directory.resolve(name), "the backup is damaged: the checksum does not match");
    }
  }

  /** The users as lines of ACL LIST, by name. */
  public Map<String, String> users() throws IOException {
    Map<String, String> users = new TreeMap<>();
    for (String line : new String(checked(USERS), ISO_8859_1).split("\n", 0)) {
      if (!line.isEmpty()) {
        users.put(line.split(" ", 3)[1], line);
      }
    }
    return users;
  }

  /** The settings, with their values as CONFIG GET shows them. */
  public Map<Setting<?>, String> settings() throws IOException {
    Map<Setting<?>, String> settings = new LinkedHashMap<>();
    try {
      List<ConfigDirective> lines =
          ConfigFile.read(
              directory.resolve(SETTINGS).toString(), new ByteArrayInputStream(checked(SETTINGS)));
      Config config = new Config();
      config.load(lines);
      for (ConfigDirective line : lines) {
        Setting<?> setting = Settings.find(line.name());
        if (setting != null) {
          settings.put(setting, config.text(setting));
        }
      }
      return settings;
    } catch (ConfigException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** A setting as a line of a configuration file, for a value as CONFIG GET shows it. */
  public static String line(Setting<?> setting, String value) {
    List<String> words = setting.settingType().arguments(value);
    return setting.name() + " " + ArgumentSplitter.join(words.isEmpty() ? List.of("") : words);
  }

  private byte[] checked(String name) throws IOException {
    byte[] bytes = readAll(disk, directory.resolve(name));
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    requireSum(name, new FileSum(bytes.length, crc.getValue()));
    return bytes;
  }

  static byte[] readAll(Disk disk, Path file) throws IOException {
    try (SeekableByteChannel in = read(disk, file)) {
      return Channels.newInputStream(in).readAllBytes();
    }
  }

  private static SeekableByteChannel read(Disk disk, Path file) throws IOException {
    try {
      return disk.read(file);
    } catch (NoSuchFileException e) {
      throw new DataException(file, "the backup is incomplete: the file is missing");
    }
  }
}
