package io.miniredis.server.persistence.snapshot;

import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.rdb.RdbInput;
import io.miniredis.server.persistence.rdb.RdbReader;
import io.miniredis.server.persistence.rdb.RdbVisitor;
import io.miniredis.server.persistence.rdb.RdbWriter;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.ValueLimits;
import io.miniredis.server.value.bytes.Slice;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The fields of a snapshot before its data. Reading them takes no time, whatever its size. */
public final class SnapshotHead {
  /** The field with the {@linkplain DataVersions version} of the data. */
  static final String VERSION = "mini-redis-data-version";

  /** The field with the id of the replication group or shard whose member wrote the file. */
  static final String GROUP = "mini-redis-group";

  /** The field with the {@link FileOwner}: its two parts, with a slash between them. */
  static final String OWNER = "mini-redis-owner";

  /** The field of a file whose {@link FileOwner} has the append-only file by default. */
  static final String BY_DEFAULT = "mini-redis-aof-by-default";

  /** The field with the {@linkplain #idOf ID} of an earlier snapshot that has the same data. */
  public static final String SAME_AS = "mini-redis-same-as";

  /** The field of a base from format 2 on. Only there is it other than {@link Fingerprint#NONE}. */
  public static final String SUPERSEDES = "mini-redis-supersedes";

  private final Map<String, String> fields = new HashMap<>();
  private boolean isZeroLength;
  private boolean isEmpty;

  private SnapshotHead() {}

  /** Reads a file. One that is unreadable or no snapshot has no fields, and is not empty. */
  public static SnapshotHead read(Disk disk, Path file) {
    SnapshotHead head = new SnapshotHead();
    try (SeekableByteChannel in = disk.read(file)) {
      head.isZeroLength = in.size() == 0;
      RdbInput input = new RdbInput(in, in.size());
      new RdbReader(input, new ValueLimits(), true, head.new Fields()).read();
      head.isEmpty = input.remaining() == 0;
      return head;
    } catch (IOException e) {
      return head; // its data begins here, or damage that the loader reports
    }
  }

  /**
   * Returns a word that tells a snapshot from others. It is equal for copies, and for a snapshot
   * that was saved again, without a change, while the append-only file was off.
   */
  public static String idOf(Disk disk, Path file) {
    String earlier = read(disk, file).field(SAME_AS);
    return earlier.matches("[\\w-]{1,32}") ? earlier : Fingerprint.of(disk, List.of(file));
  }

  /** Reads the base with the highest version among the parts of an append-only file, if any. */
  public static @Nullable SnapshotHead ofNewestBase(Disk disk, List<Path> files) {
    return files.stream()
        .filter(file -> file.toString().endsWith(".base.rdb"))
        .map(file -> read(disk, file))
        .max(Comparator.comparingLong(SnapshotHead::version))
        .orElse(null);
  }

  /** One of our auxiliary fields; empty if the file lacks it. */
  public String field(String name) {
    return fields.getOrDefault(name, "");
  }

  /** As {@link #field}; -1 if it is no number. */
  public long number(String name) {
    return field(name).matches("\\d{1,18}") ? Long.parseLong(field(name)) : -1;
  }

  /** Whether the file has a version: those of Redis have none. */
  public boolean hasVersion() {
    return number(VERSION) >= 0;
  }

  /** The version of the data; 0 if it has none, as that of Redis. */
  public long version() {
    return Math.max(0, number(VERSION));
  }

  /** When the file was written, in milliseconds since the epoch; 0 if it does not say. */
  public long createdMillis() {
    return 1000 * Math.max(0, number("ctime"));
  }

  /** The id of the group that wrote the file; empty for a single server. */
  public String group() {
    return field(GROUP);
  }

  /** The server that has written this file; null if it does not say. */
  public @Nullable FileOwner owner() {
    String[] parts = field(OWNER).split("/", 2);
    return parts.length == 2
        ? new FileOwner(parts[0], parts[1], fields.containsKey(BY_DEFAULT))
        : null;
  }

  public boolean isZeroLength() {
    return isZeroLength;
  }

  /** Whether the file is intact, and has no key, function or index. */
  public boolean isEmpty() {
    return isEmpty;
  }

  private final class Fields implements RdbVisitor {
    @Override
    public void aux(Slice name, Slice text) throws IOException {
      String field = name.toString();
      if (field.startsWith(RdbWriter.EXTENSION)) {
        throw dataBegins();
      }
      if (field.startsWith("mini-redis-") || field.equals("ctime")) {
        fields.put(field, text.toString());
      }
    }

    @Override
    public void select(int database) throws IOException {
      throw dataBegins();
    }

    @Override
    public void function(Slice source) throws IOException {
      throw dataBegins();
    }

    @Override
    public void key(
        Slice key, @Nullable Value value, Slice text, long expiry, long idleSeconds, int frequency)
        throws IOException {
      throw dataBegins();
    }

    private static IOException dataBegins() {
      return new IOException("the head of the snapshot ends here");
    }
  }
}
