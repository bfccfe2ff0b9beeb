package io.miniredis.server.persistence.start;

import io.miniredis.server.persistence.aof.AofRecord;
import io.miniredis.server.persistence.aof.AofRecord.Offset;
import io.miniredis.server.persistence.aof.StoredAof;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.snapshot.Fingerprint;
import io.miniredis.server.persistence.snapshot.SnapshotHead;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Derives the {@link AofRecord} of an append-only file whose manifest has none, so that a start
 * chooses the file that its writer would have chosen. The start then writes that record.
 *
 * <ul>
 *   <li><b>Redis</b> records nothing, so its file knows no snapshot.
 *   <li><b>Format 1</b> gave a snapshot the version of the base beside it, and the size of the
 *       incremental files. One that was saved while the file was off or failing has a higher
 *       version.
 *   <li><b>Format 2</b> also named the snapshot beside it in each base, and in a hidden file at a
 *       clean stop.
 * </ul>
 *
 * @param stopFile that hidden file; null if it is not to be read
 */
record OlderAof(Disk disk, StoredAof aof, SnapshotHead base, @Nullable Path stopFile) {
  /** The field of a snapshot with the fsynced size of the incremental files. */
  private static final String APPENDED = "mini-redis-aof-bytes";

  /** The field of a snapshot whose {@link #APPENDED} bytes may include later changes. */
  private static final String OVERTAKEN = "mini-redis-aof-overtaken";

  /** The field of a base that has the same data as the snapshot which it supersedes. */
  private static final String REPEATS = "mini-redis-repeats-snapshot";

  private static final int MAX_STOP_BYTES = 256;

  /** A clean stop, with the ID of the snapshot that the server left. */
  private record Stop(String snapshot, boolean hasSameData) {}

  /**
   * The path of the hidden file, such as {@code .appendonlydir.stopped}.
   *
   * @param aofName the {@linkplain DataFileLocks#appendOnlyName name} of the append-only file
   */
  static Path stopFileOf(Path directory, String aofName) {
    return directory.resolve("." + aofName + ".stopped");
  }

  /**
   * @param name as in {@link AofRecord.Snapshot}
   */
  AofRecord convert(@Nullable SnapshotHead snapshot, String name, String id) throws IOException {
    long version = base.hasVersion() ? base.version() : base.createdMillis();
    if (snapshot == null) {
      return new AofRecord(version, Offset.START, false, List.of());
    }
    Stop stop = readStop();
    String superseded = base.field(SnapshotHead.SUPERSEDES);
    boolean isNamed = id.equals(stop == null ? superseded : stop.snapshot);
    Offset savedAt =
        id.equals(superseded) && !base.field(REPEATS).isEmpty() ? Offset.START : offsetOf(snapshot);
    List<AofRecord.Snapshot> latest =
        isNamed || (stop == null && aof.isOurs() && savedAt != null)
            ? List.of(
                new AofRecord.Snapshot(
                    name, id, savedAt == null || isNamed ? Offset.START : savedAt))
            : List.of();

    boolean isEnded = stop != null || (areOfFormat1(snapshot) && snapshot.version() > version);
    boolean hasSameData =
        stop != null && isNamed
            ? stop.hasSameData
            : savedAt != null
                && aof.reaches(disk, savedAt)
                && !aof.mayHaveCommandsAfter(disk, savedAt)
                && (savedAt.file() == 0 || snapshot.field(OVERTAKEN).isEmpty());
    if (hasSameData) {
      return new AofRecord(snapshot.version(), aof.end(disk), isEnded, latest);
    }
    if (!isEnded && !isNamed) {
      return new AofRecord(version, Offset.START, false, latest);
    }
    boolean isSnapshotNewer = !isNamed && snapshot.version() > version;
    return new AofRecord(
        isSnapshotNewer ? version : Math.max(version, snapshot.version()) + 1,
        isEnded ? aof.end(disk) : Offset.START,
        isEnded,
        latest);
  }

  private boolean areOfFormat1(SnapshotHead snapshot) {
    return aof.isOurs()
        && base.hasVersion()
        && base.field(SnapshotHead.SUPERSEDES).isEmpty()
        && snapshot.version() > 0;
  }

  /** Whether a base of format 1 is younger than a snapshot, which may or may not be its own. */
  boolean hasBaseAfter(SnapshotHead snapshot) {
    return areOfFormat1(snapshot)
        && Math.max(snapshot.version(), snapshot.createdMillis()) <= base.version();
  }

  /** Where the append-only file stood when it saved this snapshot; null if it did not save it. */
  private @Nullable Offset offsetOf(SnapshotHead snapshot) throws IOException {
    long bytes = Math.max(0, snapshot.number(APPENDED));
    // A later format has saved it again, unchanged, while the file was off.
    boolean isSavedAgain = !snapshot.field(SnapshotHead.SAME_AS).isEmpty();
    boolean isOfThisFile =
        snapshot.hasVersion()
            && snapshot.version() == base.version()
            && (base.hasVersion()
                || bytes > 0
                || isSavedAgain); // or we have continued a base of Redis
    if (!isOfThisFile) {
      return null;
    }
    if (isSavedAgain) {
      return aof.end(disk);
    }
    Offset offset = Offset.START;
    for (Offset end : aof.ends(disk)) {
      offset = new Offset(end.file(), bytes);
      if (bytes <= end.bytes()) {
        return offset;
      }
      bytes -= end.bytes();
    }
    return snapshot.isEmpty() || !base.hasVersion() ? aof.end(disk) : offset;
  }

  /** Whether format 2 was the last to stop here. It keeps an outdated record in the manifest. */
  boolean hasCleanStop() throws IOException {
    return readStop() != null;
  }

  /** The hidden file counts only while the append-only file is unchanged. A torn one is none. */
  private @Nullable Stop readStop() throws IOException {
    if (stopFile == null || !disk.exists(stopFile)) {
      return null;
    }
    try (SeekableByteChannel in = disk.read(stopFile)) {
      byte[] text = Channels.newInputStream(in).readNBytes(MAX_STOP_BYTES);
      Matcher words =
          Pattern.compile("aof ([\\w-]+) snapshot ([\\w-]+) (current|older)\n")
              .matcher(new String(text, StandardCharsets.US_ASCII));
      return words.matches() && words.group(1).equals(Fingerprint.of(disk, aof.parts()))
          ? new Stop(words.group(2), words.group(3).equals("current"))
          : null;
    }
  }
}
