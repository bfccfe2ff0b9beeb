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
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The fields of a snapshot before its data. Reading them takes no time, whatever its size. */
public final class SnapshotHead {
  /** The field with the {@linkplain DataVersions version} of the data. */
  static final String VERSION = "mini-redis-data-version";

  /** The field with the id of the replication group or shard whose member wrote the file. */
  static final String GROUP = "mini-redis-group";

  /** The field with the fsynced size of the incremental files of the same version. */
  static final String APPENDED = "mini-redis-aof-bytes";

  /** The field with the {@link FileOwner} of a base: its two parts, with a slash between them. */
  static final String OWNER = "mini-redis-owner";

  /** The field of a base whose {@link FileOwner} has the append-only file by default. */
  static final String BY_DEFAULT = "mini-redis-aof-by-default";

  /** The field of a base with the {@link Fingerprint} of the {@link KnownSnapshot}. */
  static final String SUPERSEDES = "mini-redis-supersedes";

  /** The field of a base that has the same data as the snapshot which it supersedes. */
  static final String REPEATS = "mini-redis-repeats-snapshot";

  /** The field of a snapshot whose {@link #APPENDED} bytes may include later changes. */
  static final String OVERTAKEN = "mini-redis-aof-overtaken";

  private @Nullable FileOwner owner;
  private boolean isByDefault;
  private boolean isOvertaken;
  private boolean repeats;
  private String supersedes = "";
  private boolean isZeroLength;
  private long appendedBytes;
  private long version = -1;
  private long createdSeconds;
  private String group = "";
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

  /** Reads the base with the highest version among the parts of an append-only file, if any. */
  public static @Nullable SnapshotHead ofNewestBase(Disk disk, List<Path> files) {
    return files.stream()
        .filter(file -> file.toString().endsWith(".base.rdb"))
        .map(file -> read(disk, file))
        .max(Comparator.comparingLong(SnapshotHead::version))
        .orElse(null);
  }

  /** Whether the file has a version: those of Redis have none. */
  public boolean hasVersion() {
    return version >= 0;
  }

  public long version() {
    return version;
  }

  /** The least size of the incremental files when this file was written; 0 if it does not say. */
  public long appendedBytes() {
    return appendedBytes;
  }

  /** When the file was written, in milliseconds since the epoch; 0 if it does not say. */
  public long createdMillis() {
    return 1000 * createdSeconds;
  }

  /** The id of the group that wrote the file; empty for a single server. */
  public String group() {
    return group;
  }

  /** The server that has written this base; null if it does not say. */
  public @Nullable FileOwner owner() {
    return owner == null ? null : new FileOwner(owner.snapshotName(), owner.address(), isByDefault);
  }

  /** The fingerprint of the snapshot that lay beside this base; empty if it does not say. */
  public String supersedes() {
    return supersedes;
  }

  /** Whether this base has the same data as the snapshot with that fingerprint. */
  public boolean repeats(String fingerprint) {
    return repeats && supersedes.equals(fingerprint);
  }

  /** Whether changes went on while this snapshot began, so that {@link #appendedBytes} is loose. */
  public boolean isOvertaken() {
    return isOvertaken;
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
      if (field.equals(VERSION) && text.isLong()) {
        version = text.asLong();
      } else if (field.equals(APPENDED) && text.isLong()) {
        appendedBytes = text.asLong();
      } else if (field.equals("ctime") && text.isLong()) {
        createdSeconds = text.asLong();
      } else if (field.equals(OWNER)) {
        String[] parts = text.toString().split("/", 2);
        owner = parts.length == 2 ? new FileOwner(parts[0], parts[1], false) : null;
      } else if (field.equals(BY_DEFAULT)) {
        isByDefault = true;
      } else if (field.equals(SUPERSEDES)) {
        supersedes = text.toString();
      } else if (field.equals(REPEATS)) {
        repeats = true;
      } else if (field.equals(OVERTAKEN)) {
        isOvertaken = true;
      } else if (field.equals(GROUP)) {
        group = text.toString();
      } else if (field.startsWith(RdbWriter.EXTENSION)) {
        throw dataBegins();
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
