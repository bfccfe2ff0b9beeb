package io.miniredis.server.persistence.start;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.config.table.Settings;
import io.miniredis.server.persistence.aof.StoredAof;
import io.miniredis.server.persistence.aof.UnlistedFile;
import io.miniredis.server.persistence.disk.DataFileLocks;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.rdb.RdbHeader;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A data file in {@code dir} that the settings do not lead to.
 *
 * @param problem what the file is, and what to do
 * @param lock the name that a running server would have locked for it, if there is one
 * @param files all parts of the snapshot or append-only file
 */
record StrayFile(Path path, Kind kind, String problem, @Nullable String lock, List<Path> files) {
  private static final String MANIFEST = ".manifest";
  private static final String TEMPORARY = "temp-";
  private static final int HEAD_BYTES = 1024;
  private static final Pattern PART = Pattern.compile("(.+)\\.\\d+\\.(?:base|incr)\\.(?:rdb|aof)");
  private static final Pattern MANIFEST_HEAD = Pattern.compile("(?:#[^\n]*\n)*file .+ seq \\d");
  private static final Pattern COMMANDS_HEAD = Pattern.compile("(?:#[^\n]*\n)*\\*\\d+\r\n");

  enum Kind {
    /** No server loads it from there: a copy has gone wrong, or a manifest is lost or wrong. */
    MISPLACED,
    /** Of a rewrite that a crash has interrupted. The files before it are complete. */
    LEFTOVER,
    /** An append-only file under other names: of changed settings, or of another server. */
    OTHER_NAME,
    /** Probably there on purpose: a backup, a renamed directory, another server's snapshot. */
    SET_ASIDE
  }

  /** The append-only file that its manifest lists; null if it has none. */
  @Nullable StoredAof aof(Disk disk) throws IOException {
    String name = String.valueOf(path.getFileName());
    return name.endsWith(MANIFEST)
        ? StoredAof.find(
            disk, path.resolveSibling(""), name.substring(0, name.length() - MANIFEST.length()))
        : null;
  }

  /** The manifest and the parts that an append-only file has in a directory, by their names. */
  static List<Path> filesOf(Path place, String name, List<String> names) {
    return names.stream()
        .filter(each -> {
          Matcher part = PART.matcher(each);
          return each.equals(name)
              || each.equals(name + MANIFEST)
              || (part.matches() && part.group(1).equals(name));
        })
        .sorted()
        .map(place::resolve)
        .toList();
  }

  /** Searches {@code dir}, its subdirectories, and those of the append-only directory. */
  static final class Search {
    private final Disk disk;
    private final Path snapshot;
    private final Path directory;
    private final Path aofDirectory;
    private final String aofName;
    private final Path backups;
    private final List<Path> ownParts;
    private final List<StrayFile> found = new ArrayList<>();

    /**
     * @param ownParts the files of the append-only file that the settings lead to
     */
    Search(
        Disk disk,
        Path snapshot,
        Path aofDirectory,
        String aofName,
        Path backups,
        List<Path> ownParts) {
      this.disk = disk;
      this.snapshot = snapshot;
      this.directory = snapshot.resolveSibling("");
      this.aofDirectory = aofDirectory;
      this.aofName = aofName;
      this.backups = backups;
      this.ownParts = ownParts;
    }

    List<StrayFile> run() throws IOException {
      List<String> names = disk.list(directory);
      search(directory, names);
      if (!aofDirectory.equals(directory)) {
        List<String> own = disk.list(aofDirectory);
        search(aofDirectory, own);
        searchSubdirectories(aofDirectory, own);
      }
      searchSubdirectories(directory, names);
      List<UnlistedFile> omitted = UnlistedFile.omitted(disk, aofDirectory, aofName);
      omitted.forEach(file -> unlisted(file, omitted.stream().map(UnlistedFile::path).toList()));
      return found;
    }

    private void unlisted(UnlistedFile file, List<Path> all) {
      add(
          file.path(),
          file.isLeftover() ? Kind.LEFTOVER : Kind.MISPLACED,
          "the manifest does not list this append-only file, which has data. "
              + (file.isLeftover()
                  ? "A crash has probably interrupted its rewrite; the next one sets it aside"
                  : "To load it, add the line '"
                      + file.manifestLine()
                      + "' to "
                      + aofName
                      + MANIFEST),
          DataFileLocks.appendOnlyName(nameOf(aofDirectory), aofName),
          all);
    }

    private void searchSubdirectories(Path parent, List<String> names) {
      names.stream()
          .sorted()
          .map(parent::resolve)
          .filter(place -> !place.equals(aofDirectory))
          .forEach(place -> search(place, listIfReadable(place)));
    }

    private List<String> listIfReadable(Path place) {
      try {
        return disk.list(place);
      } catch (IOException e) {
        return List.of(); // such as lost+found
      }
    }

    private void search(Path place, List<String> names) {
      for (String name : names.stream().sorted().toList()) {
        if (name.startsWith(TEMPORARY)) {
          continue;
        }
        Path file = place.resolve(name);
        Matcher part = PART.matcher(name);
        if (name.endsWith(MANIFEST)) {
          manifest(file, name.substring(0, name.length() - MANIFEST.length()), names);
        } else if (part.matches()) {
          part(file, part.group(1), names);
        } else if (place.equals(directory)) {
          singleFile(file, name, names);
        } else if (place.equals(aofDirectory) && name.equals(aofName)) {
          part(file, name, names);
        }
      }
    }

    private void manifest(Path file, String name, List<String> neighbours) {
      Path place = file.resolveSibling("");
      Kind kind = kindOf(place, name);
      if (isOwn(place, name) || !MANIFEST_HEAD.matcher(head(file)).lookingAt()) {
        return;
      }
      String problem =
          kind == Kind.MISPLACED
              ? "this append-only file is in the wrong directory. To load it, move it and the files"
                  + " that it lists into "
                  + aofDirectory
                  + (name.equals(aofName) ? "" : ", and set appendfilename " + name)
              : "the settings do not name this append-only file. To load it, set appendonly yes,"
                  + " appenddirname "
                  + place.getFileName()
                  + " and appendfilename "
                  + name;
      add(
          file,
          kind,
          problem,
          DataFileLocks.appendOnlyName(nameOf(place), name),
          filesOf(place, name, neighbours));
    }

    /** A temporary file marks the files of a first rewrite that a crash has interrupted. */
    private void part(Path file, String name, List<String> neighbours) {
      if (!neighbours.contains(name + MANIFEST)
          && !neighbours.contains(TEMPORARY + name + "-first")) {
        Path place = file.resolveSibling("");
        add(
            file,
            kindOf(place, name),
            "this append-only file has no manifest. To load it, restore "
                + name
                + MANIFEST
                + ", or write one that lists the files",
            DataFileLocks.appendOnlyName(nameOf(place), name),
            filesOf(place, name, neighbours));
      }
    }

    private void singleFile(Path file, String name, List<String> neighbours) {
      if (file.equals(snapshot)
          || ownParts.contains(file)
          || neighbours.contains(name + MANIFEST)) {
        return;
      }
      if (name.equals(aofName) && isData(head(file))) {
        add(
            file,
            Kind.MISPLACED,
            "this append-only file is hidden by another in "
                + aofDirectory
                + ". To load it, move that directory away",
            null,
            List.of(file));
      } else if (name.endsWith(".aof") && isData(head(file))) {
        add(
            file,
            Kind.OTHER_NAME,
            "the settings do not name this append-only file. To load it, set appendonly yes and"
                + " appendfilename "
                + name,
            null,
            List.of(file));
      } else if (name.endsWith(".rdb")) {
        add(
            file,
            Kind.SET_ASIDE,
            "the settings do not name this snapshot. To load it, set dbfilename " + name,
            name,
            List.of(file));
      }
    }

    private static boolean isData(String head) {
      return RdbHeader.matches(head) || COMMANDS_HEAD.matcher(head).lookingAt();
    }

    private boolean isOwn(Path place, String name) {
      return place.equals(aofDirectory) && name.equals(aofName);
    }

    private Kind kindOf(Path place, String name) {
      if (place.equals(aofDirectory)) {
        return name.equals(aofName) ? Kind.MISPLACED : Kind.OTHER_NAME;
      }
      if (place.equals(directory)) {
        return Kind.MISPLACED;
      }
      if (place.equals(backups)
          || nameOf(place).startsWith(nameOf(aofDirectory) + ".")
          || nameOf(place).contains(Settings.APPENDDIRNAME.defaultValue() + ".")) {
        return Kind.SET_ASIDE;
      }
      return place.resolveSibling("").equals(directory) ? Kind.OTHER_NAME : Kind.MISPLACED;
    }

    private static String nameOf(Path place) {
      return String.valueOf(place.getFileName());
    }

    private void add(
        Path file, Kind kind, String problem, @Nullable String lock, List<Path> files) {
      if (lock == null || found.stream().noneMatch(other -> isSameSet(other, file, lock))) {
        found.add(new StrayFile(file, kind, problem, lock, files));
      }
    }

    private static boolean isSameSet(StrayFile other, Path file, String lock) {
      return lock.equals(other.lock)
          && other.path.resolveSibling("").equals(file.resolveSibling(""));
    }

    private String head(Path file) {
      try (SeekableByteChannel in = disk.read(file)) {
        return new String(Channels.newInputStream(in).readNBytes(HEAD_BYTES), ISO_8859_1);
      } catch (IOException e) {
        return ""; // another program's
      }
    }
  }
}
