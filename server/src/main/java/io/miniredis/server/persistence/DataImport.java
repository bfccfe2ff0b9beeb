package io.miniredis.server.persistence;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.miniredis.protocol.InlineParser;
import io.miniredis.server.config.type.TextFile;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.host.CommandReplay;
import io.miniredis.server.engine.host.InternalClient;
import io.miniredis.server.engine.keyspace.Shards;
import io.miniredis.server.persistence.aof.AofImport;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.rdb.RdbHeader;
import io.miniredis.server.persistence.snapshot.FunctionStore;
import io.miniredis.server.persistence.snapshot.RdbLoader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Imports the initial data of {@code MiniRedis.Builder.load}. The format is detected by the
 * content: a snapshot, an append-only file (one file, its manifest, or its directory), or text with
 * one command per line in redis-cli's syntax. The file is not changed. Runs on the first event
 * loop.
 */
public final class DataImport {
  private static final int HEAD = 4096;
  private static final String AOF_DIRECTORY = "appendonlydir";
  private static final Pattern MANIFEST =
      Pattern.compile("(?:#[^\n]*\n)*file \\S+ seq \\d+ type [bih].*", Pattern.DOTALL);
  private static final Pattern COMMANDS =
      Pattern.compile("(?:#[^\n]*\n)*\\*\\d+\r\n\\$\\d+\r\n.*", Pattern.DOTALL);

  private final Engine engine;
  private final FunctionStore functionStore;
  private final DataReplacer replacer;

  public DataImport(Engine engine, Persistence persistence) {
    this.engine = engine;
    functionStore = persistence.functionStore;
    replacer = persistence.replacer();
  }

  /**
   * Adds the contents of a file to the dataset.
   *
   * @throws IOException if the file does not exist or is invalid; the one-line message contains the
   *     file, and the line or byte
   */
  public void load(Path path) throws IOException {
    if (Files.isDirectory(path)) {
      add(() -> appendOnly().loadManifest(manifestIn(path)));
      return;
    }
    String head = head(path);
    if (RdbHeader.matches(head)) {
      add(() -> loadSnapshot(path));
    } else if (MANIFEST.matcher(head).matches()) {
      add(() -> appendOnly().loadManifest(path));
    } else if (COMMANDS.matcher(head).matches()) {
      add(() -> appendOnly().load(path, true));
    } else {
      loadText(path);
    }
    engine.serverCron().tick(); // removes keys that have expired
  }

  /** Not for text, whose commands announce their changes themselves. */
  private void add(Shards.Work<IOException> load) throws IOException {
    new CommandReplay(engine).runAndServe(() -> replacer.replace(DataReplacer.Source.SEED, load));
  }

  private AofImport appendOnly() {
    return new AofImport(
        engine, new AofBaseSnapshots(engine, functionStore, s -> {}, outcome -> {}));
  }

  /**
   * Loads a snapshot, which commands may follow as in an append-only file. If the dataset is not
   * empty, the snapshot's keys replace existing ones.
   */
  private void loadSnapshot(Path file) throws IOException {
    if (engine.keyCounts().isEmpty()) {
      appendOnly().load(file, true);
    } else {
      RdbLoader.load(engine, functionStore, Disk.real(), file, RdbLoader.Kind.MERGED);
    }
  }

  private static Path manifestIn(Path directory) throws IOException {
    for (Path place : List.of(directory, directory.resolve(AOF_DIRECTORY))) {
      List<Path> found = manifests(place);
      if (found.size() > 1) {
        throw new IOException(directory + ": more than one manifest of an append-only file");
      }
      if (!found.isEmpty()) {
        return found.get(0);
      }
    }
    throw new IOException(directory + ": there is no append-only file in this directory");
  }

  private static List<Path> manifests(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> AofImport.isManifest(file.getFileName().toString())).toList();
    }
  }

  private static String head(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return new String(TextFile.normalize(in.readNBytes(HEAD)), US_ASCII);
    } catch (java.nio.file.NoSuchFileException e) {
      throw new IOException(file + ": there is no such file", e);
    }
  }

  // ---- text

  private void loadText(Path file) throws IOException {
    List<TextFile.Line> lines = TextFile.lines(file);
    InlineParser parser = new InlineParser();
    try (InternalClient client = new InternalClient(engine)) {
      for (TextFile.Line line : lines) {
        if (line.isBlankOrComment()) {
          continue;
        }
        String problem = run(client, parser, line.bytes());
        if (problem != null) {
          throw new IOException(file + ":" + line.number() + ": " + problem);
        }
      }
      if (client.isInTransaction()) {
        throw new IOException(file + ":" + lines.size() + ": MULTI without EXEC");
      }
    }
  }

  /** Runs a line, and returns its error. */
  private static @Nullable String run(InternalClient client, InlineParser parser, byte[] line) {
    int count = parser.split(line, 0, line.length);
    String mistake = SeedLines.mistakeIn(line, parser, count);
    if (mistake != null) {
      return mistake;
    }
    String error = client.run(IntStream.range(0, count).mapToObj(parser::copyOfWord).toList());
    return error == null ? null : error + SeedLines.hintFor(line);
  }
}
