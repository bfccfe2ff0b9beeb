package io.miniredis.server.persistence.aof;

import io.miniredis.server.config.type.ArgumentSplitter;
import io.miniredis.server.persistence.rdb.Crc64;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The manifest of an append-only file: a base file with all data up to a moment, and the
 * incremental files with the changes since, in order. It is stored in Redis's format, one file per
 * line: {@code file appendonly.aof.1.base.rdb seq 1 type b}; {@code type i} are incremental files,
 * {@code type h} are history, to be deleted.
 *
 * <p>Our first line ends with a checksum of the rest, under a key that Redis ignores: a single
 * wrong letter could decide whether a file is loaded or deleted.
 *
 * @param base null if there is none: then the incremental files contain everything
 * @param changes the incremental files; empty only for a new server
 * @param old the files to delete
 * @param record null in the manifests of Redis, of backups, and of formats 1 and 2
 */
record AofManifest(
    @Nullable Entry base, List<Entry> changes, List<Entry> old, @Nullable AofRecord record) {

  private static final String CHECKSUM = " checksum crc64:";
  // either word suffices, since the other one may be damaged
  private static final Pattern HAS_CHECKSUM = Pattern.compile(".* type . .*(checksum|crc64:)");
  private static final int MIN_WORDS = 6;
  private static final int MAX_LINE_LENGTH = 1023;
  private static final String RECORD = "mini-redis";
  private static final String END = "end";
  private static final String MARKED = "marked";

  static final AofManifest EMPTY = new AofManifest(null, List.of(), List.of(), null);

  /**
   * A file, without its directory.
   *
   * @param isMarked whether the file has an end mark if another follows it; Redis's files have none
   */
  record Entry(String name, long number, boolean isMarked) {}

  /** An invalid manifest, with the reason. */
  static final class ManifestException extends Exception {
    private static final long serialVersionUID = 1L;

    ManifestException(int line, String problem) {
      super("line " + line + ": " + problem);
    }
  }

  /** The number of the last base file, or 0. */
  long lastBase() {
    return base == null ? 0 : base.number;
  }

  /** The number of the last incremental file, or 0. */
  long lastChanges() {
    return changes.isEmpty() ? 0 : changes.getLast().number;
  }

  /** The base and the incremental files, in the order of loading. */
  List<Entry> parts() {
    return Stream.concat(Stream.ofNullable(base), changes.stream()).toList();
  }

  /** Whether a file is a part, or history. */
  boolean lists(String name) {
    return Stream.concat(parts().stream(), old.stream()).anyMatch(entry -> entry.name.equals(name));
  }

  /** Returns a manifest with one more incremental file. */
  AofManifest withChanges(Entry next) {
    List<Entry> more = new ArrayList<>(changes);
    more.add(next);
    return new AofManifest(base, List.copyOf(more), old, record);
  }

  /**
   * Returns a manifest with a new base, which replaces the incremental files before {@code
   * firstChanges}.
   */
  AofManifest withBase(Entry next, long firstChanges) {
    List<Entry> gone = new ArrayList<>(old);
    if (base != null) {
      gone.add(base);
    }
    List<Entry> left = new ArrayList<>();
    for (Entry entry : changes) {
      (entry.number < firstChanges ? gone : left).add(entry);
    }
    return new AofManifest(next, List.copyOf(left), List.copyOf(gone), record);
  }

  /** Returns a manifest whose last incremental file will get an end mark. */
  AofManifest withLastMarked() {
    Entry last = changes.getLast();
    return new AofManifest(base, changes.subList(0, changes.size() - 1), old, record)
        .withChanges(new Entry(last.name, last.number, true));
  }

  /** Returns a manifest without the history files. */
  AofManifest withoutOld() {
    return new AofManifest(base, changes, List.of(), record);
  }

  AofManifest with(@Nullable AofRecord next) {
    return new AofManifest(base, changes, old, next);
  }

  /** Formats the manifest for its file. */
  String text() {
    StringBuilder text = new StringBuilder();
    if (base != null) {
      line(text, base, 'b');
    }
    old.forEach(entry -> line(text, entry, 'h'));
    changes.forEach(entry -> line(text, entry, 'i'));
    if (record != null && !text.isEmpty()) {
      text.insert(text.indexOf("\n"), " " + RECORD + " \"" + record.text() + '"');
    }
    return withChecksum(text.toString());
  }

  private static String withChecksum(String text) {
    return text.replaceFirst("\n", CHECKSUM + checksum(text) + "\n");
  }

  private static String checksum(String rest) {
    byte[] bytes = rest.getBytes(StandardCharsets.UTF_8);
    return String.format(Locale.ROOT, "%016x", Crc64.of(bytes, 0, bytes.length));
  }

  private static void line(StringBuilder text, Entry entry, char type) {
    text.append("file ").append(ArgumentSplitter.join(List.of(entry.name)));
    text.append(" seq ").append(entry.number);
    text.append(" type ").append(type);
    if (entry.isMarked) {
      text.append(' ').append(END).append(' ').append(MARKED);
    }
    text.append('\n');
  }

  /**
   * Parses the format of {@link #text} and of Redis. The errors have Redis's words, which operators
   * search for.
   */
  static AofManifest parse(String text) throws ManifestException {
    if (!matchesChecksum(text)) {
      throw new ManifestException(
          1,
          "the checksum of the manifest does not match. If the manifest is correct, remove the"
              + " checksum from this line");
    }
    Entry base = null;
    List<Entry> changes = new ArrayList<>();
    List<Entry> old = new ArrayList<>();
    AofRecord record = null;
    int number = 0;
    for (String line : text.lines().toList()) {
      number++;
      if (line.startsWith("#")) {
        // Format 3 may have the record as a comment.
        record = record == null ? AofRecord.parse(line.replace("# " + RECORD + " ", "")) : record;
        continue;
      }
      if (line.length() > MAX_LINE_LENGTH) {
        throw new ManifestException(number, "The AOF manifest file contains too long line");
      }
      Map<String, String> words = words(line, number);
      record = record == null ? AofRecord.parse(words.getOrDefault(RECORD, "")) : record;
      Entry entry = entry(words, number);
      String type = words.getOrDefault("type", "");
      switch (type) {
        case "b" -> {
          if (base != null) {
            throw new ManifestException(number, "Found duplicate base file information");
          }
          base = entry;
        }
        case "i" -> {
          if (!changes.isEmpty() && changes.getLast().number >= entry.number) {
            throw new ManifestException(number, "Found a non-monotonic sequence number");
          }
          changes.add(entry);
        }
        case "h" -> old.add(entry);
        default -> throw new ManifestException(number, "Unknown AOF file type " + type);
      }
    }
    if (base == null && changes.isEmpty()) {
      throw new ManifestException(Math.max(1, number), "Found an empty AOF manifest");
    }
    if (!text.endsWith("\n")) {
      throw new ManifestException(
          number, "Invalid AOF manifest file format: the line is not terminated");
    }
    return new AofManifest(base, List.copyOf(changes), List.copyOf(old), record);
  }

  /** Whether the checksum is right, or absent as in Redis's manifests. */
  private static boolean matchesChecksum(String text) {

    return !HAS_CHECKSUM.matcher(text).lookingAt()
        || text.equals(withChecksum(text.replaceFirst(CHECKSUM + "[0-9a-f]{16}\n", "\n")));
  }

  /**
   * Parses the key-value pairs of a line, in any order. Unknown keys of newer versions are ignored.
   */
  private static Map<String, String> words(String text, int line) throws ManifestException {
    List<String> words = ArgumentSplitter.split(text.getBytes(StandardCharsets.UTF_8));
    Map<String, String> values = new HashMap<>();
    if (words != null && words.size() >= MIN_WORDS && words.size() % 2 == 0) {
      for (int i = 0; i < words.size(); i += 2) {
        values.put(words.get(i), words.get(i + 1));
      }
    }
    if (!values.keySet().containsAll(List.of("file", "seq", "type"))) {
      throw new ManifestException(
          line, "Invalid AOF manifest file format, which is 'file NAME seq NUMBER type LETTER'");
    }
    return values;
  }

  private static Entry entry(Map<String, String> words, int line) throws ManifestException {
    String name = words.getOrDefault("file", "");
    if (name.isEmpty() || name.contains("/") || name.contains("\\")) {
      throw new ManifestException(line, "the file '" + name + "' is in another directory");
    }
    String number = words.getOrDefault("seq", "");
    try {
      return new Entry(name, Long.parseLong(number), MARKED.equals(words.get(END)));
    } catch (NumberFormatException e) {
      throw new ManifestException(line, number + " is not a number");
    }
  }
}
