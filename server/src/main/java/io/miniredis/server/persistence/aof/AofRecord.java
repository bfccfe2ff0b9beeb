package io.miniredis.server.persistence.aof;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What an append-only file says about itself and the snapshot beside it. It is a value in the first
 * line of the manifest, under a key that Redis ignores, and drops when it writes a manifest of its
 * own:
 *
 * <pre>
 * mini-redis "version 1799434800000 at 2:4096 ended snapshot 5b1e04a7 118-9c3f02d1 at 2:4096"
 * </pre>
 *
 * @param version the version of the data that the file has at {@code offset}
 * @param isEnded whether a server has closed the file there, with all its changes
 * @param snapshots its latest snapshot, and one that is about to replace that
 */
public record AofRecord(long version, Offset offset, boolean isEnded, List<Snapshot> snapshots) {
  private static final String OFFSET = " at (\\d{1,18}):(\\d{1,18})";
  private static final Pattern HEAD = Pattern.compile("version (\\d{1,18})" + OFFSET + "( ended)?");
  private static final Pattern SNAPSHOT = Pattern.compile(" snapshot (\\S+) (\\S+)" + OFFSET);

  /** A byte of the incremental file with a sequence number. */
  public record Offset(long file, long bytes) {
    /** The end of the base. */
    public static final Offset START = new Offset(0, 0);

    private static Offset of(Matcher words, int group) {
      return new Offset(Long.parseLong(words.group(group)), Long.parseLong(words.group(group + 1)));
    }

    private String text() {
      return " at " + file + ":" + bytes;
    }
  }

  /**
   * A snapshot without changes that the append-only file lacks.
   *
   * @param name a hash of its file name: see {@link #nameOf}
   * @param id equal for copies
   * @param offset the length from which the append-only file has all its changes
   */
  public record Snapshot(String name, String id, Offset offset) {
    /** Returns a word that is short and has no blank, whatever the file is called. */
    public static String nameOf(Path file) {
      return Integer.toHexString(String.valueOf(file.getFileName()).hashCode());
    }
  }

  String text() {
    StringBuilder line = new StringBuilder("version " + version + offset.text());
    line.append(isEnded ? " ended" : "");
    for (Snapshot each : snapshots) {
      line.append(" snapshot " + each.name + " " + each.id + each.offset.text());
    }
    return line.toString();
  }

  /** Returns null for any other text. */
  static @Nullable AofRecord parse(String line) {
    Matcher head = HEAD.matcher(line);
    if (!head.lookingAt()) {
      return null;
    }
    List<Snapshot> snapshots = new ArrayList<>();
    for (Matcher each = SNAPSHOT.matcher(line); each.find(); ) {
      snapshots.add(new Snapshot(each.group(1), each.group(2), Offset.of(each, 3)));
    }
    return new AofRecord(
        Long.parseLong(head.group(1)), Offset.of(head, 2), head.group(4) != null, snapshots);
  }
}
