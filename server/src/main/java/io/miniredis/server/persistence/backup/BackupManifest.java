package io.miniredis.server.persistence.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.miniredis.server.persistence.disk.DataException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * The description of a backup: lines of a name and a value, and their checksum in the last one.
 *
 * @param time of the snapshot
 * @param files the size and checksum of each other file, by name
 */
public record BackupManifest(
    Instant time, String release, long keys, Origin origin, Map<String, FileSum> files) {
  private static final String FORMAT = "1";
  private static final String CHECKSUM = "checksum ";
  private static final String FILE = "file:";

  /**
   * The replication group or shard that a backup is of.
   *
   * @param lineage the id of that group, or of the first one that it descends from by restores
   * @param slots ranges such as {@code 0-99 105-105}
   * @param epoch of the shard: of two that claim a slot, the later owner has the higher one
   */
  public record Origin(String lineage, boolean isShard, String slots, long epoch) {
    public static final Origin SINGLE_SERVER = new Origin("", false, "", 0);
  }

  /** The length and the CRC32C of a file. */
  public record FileSum(long bytes, long crc) {}

  /** The size of all files. */
  public long bytes() {
    return files.values().stream().mapToLong(FileSum::bytes).sum();
  }

  byte[] toBytes() {
    StringBuilder text = new StringBuilder();
    text.append("format " + FORMAT + "\ntime " + time + "\nrelease " + release);
    text.append("\nkeys " + keys + "\nlineage " + origin.lineage + "\n");
    if (origin.isShard) {
      text.append("slots " + origin.slots + "\nepoch " + origin.epoch + "\n");
    }
    new TreeMap<>(files)
        .forEach(
            (name, sum) -> text.append(FILE + name + " " + sum.bytes + " " + hex(sum.crc) + "\n"));
    return (text + checksumLine(text.toString())).getBytes(US_ASCII);
  }

  static BackupManifest parse(Path file, byte[] bytes) throws DataException {
    String text = new String(bytes, US_ASCII);
    String body = text.substring(0, Math.max(0, text.lastIndexOf(CHECKSUM)));
    if (!text.equals(body + checksumLine(body))) {
      throw new DataException(file, "the backup is damaged: the checksum does not match");
    }
    Map<String, String> fields = new HashMap<>();
    body.lines()
        .map(line -> (line + " ").split(" ", 2))
        .forEach(f -> fields.put(f[0], f[1].strip()));
    if (!FORMAT.equals(fields.get("format"))) {
      throw new DataException(
          file, "the backup has a newer format. Use Mini-Redis " + fields.get("release"));
    }
    try {
      return of(fields);
    } catch (IllegalArgumentException | IndexOutOfBoundsException | DateTimeException e) {
      throw new DataException(file, "the backup is damaged: " + e.getMessage());
    }
  }

  private static BackupManifest of(Map<String, String> fields) {
    Map<String, FileSum> files = new HashMap<>();
    for (String name : StoredBackup.FILES) {
      String[] sum = fields.getOrDefault(FILE + name, "").split(" ", -1);
      files.put(name, new FileSum(Long.parseLong(sum[0]), Long.parseLong(sum[1], 16)));
    }
    return new BackupManifest(
        Instant.parse(fields.getOrDefault("time", "")),
        fields.getOrDefault("release", ""),
        Long.parseLong(fields.getOrDefault("keys", "")),
        new Origin(
            fields.getOrDefault("lineage", ""),
            fields.containsKey("slots"),
            fields.getOrDefault("slots", ""),
            Long.parseLong(fields.getOrDefault("epoch", "0"))),
        files);
  }

  private static String checksumLine(String body) {
    CRC32C crc = new CRC32C();
    crc.update(body.getBytes(US_ASCII));
    return CHECKSUM + hex(crc.getValue()) + "\n";
  }

  private static String hex(long crc) {
    return HexFormat.of().toHexDigits((int) crc);
  }
}
