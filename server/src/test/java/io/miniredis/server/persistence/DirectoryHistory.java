package io.miniredis.server.persistence;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.persistence.aof.AofTail;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.testkit.Await;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Brings a data directory into a state, by running servers in it and by changing its files as an
 * operator would. Each write has a key of its own, so the bytes of the files show where it is.
 */
final class DirectoryHistory implements AutoCloseable {
  private static final Pattern WRITE = Pattern.compile("write-([a-z])");

  private final Path directory;
  private final Path snapshot;
  private final Path changes;
  private Duration time = Duration.ofDays(1500); // after the files of directories.txt
  private byte[] backup = {};
  private volatile boolean isAofFailing;
  private @Nullable LocalEngine server;
  private @Nullable Persistence persistence;

  DirectoryHistory(Path directory) {
    this.directory = directory;
    snapshot = directory.resolve("dump.rdb");
    changes = directory.resolve("appendonlydir/appendonly.aof.1.incr.aof");
  }

  /** Plays steps that blanks separate. A single letter is a write. */
  void play(String steps) throws IOException {
    for (String step : steps.split(" +")) {
      switch (step) {
        case "unset", "yes", "no" -> start(step);
        case "unset-other", "yes-other", "no-other" ->
            start(step.replace("-other", ""), "dbfilename other.rdb");
        case "SAVE" -> assertThat(persistence().trySave()).isTrue();
        case "REWRITE" -> run("BGREWRITEAOF");
        case "FLUSHALL" -> run(step);
        case "DEL-a" -> run("DEL write-a");
        case "idle" -> {
          requireNonNull(server).clock.advance(Duration.ofSeconds(2));
          awaitJobs();
        }
        case "OFF" -> run("CONFIG SET appendonly no");
        case "ON" -> run("CONFIG SET appendonly yes");
        case "stop" -> close();
        case "NOSAVE" -> {
          persistence().disableSaveAtEnd();
          close();
        }
        case "crash" -> crash();
        case "disk-fails" -> isAofFailing = true;
        case "disk-recovers" -> recover();
        case "backup" -> backup = Files.readAllBytes(snapshot);
        case "restore" -> Files.write(snapshot, backup);
        case "rm-snapshot" -> Files.delete(snapshot);
        case "rm-hidden" -> Files.deleteIfExists(directory.resolve(".appendonlydir.stopped"));
        case "outdated-record" -> {
          Path manifest = directory.resolve("appendonlydir/appendonly.aof.manifest");
          String lines = Files.readString(manifest).replaceAll(" checksum.*", "");
          Files.writeString(manifest, lines + "# mini-redis version 1 at 0:0 ended\n");
        }
        case "rm-all" -> replaceFiles(Map.of());
        case "mv-snapshot" -> Files.move(snapshot, directory.resolve("other.rdb"));
        case "zeros" -> Files.write(changes, new byte[100_000], StandardOpenOption.APPEND);
        case "tear" -> tailOfLastWrite().cut();
        case "check-aof" -> {
          AofTail tail = tailOfLastWrite();
          tail.keepAside();
          tail.cut();
        }
        case "years-earlier" -> time = Duration.ZERO;
        default -> {
          if (step.length() == 1) {
            write(step);
          } else {
            unpack(step);
          }
        }
      }
    }
  }

  /**
   * Starts a server as a program does, a minute after the last one.
   *
   * @param appendonly yes, no or unset
   */
  void start(String appendonly, String... settings) throws IOException {
    List<String> all = new ArrayList<>(List.of("dir " + directory));
    all.addAll(List.of(settings));
    if (!appendonly.equals("unset")) {
      all.add("appendonly " + appendonly);
    }
    LocalEngine local = new LocalEngine(all.toArray(String[]::new));
    time = time.plusMinutes(1);
    local.clock.advance(time);
    local.engine.config().applyAppendOnlyDefault();
    server = local;
    persistence = local.persistenceOn(disk());
    try {
      persistence.prepare();
      persistence.start();
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  private Persistence persistence() {
    return requireNonNull(persistence);
  }

  private void write(String name) {
    assertThat(send("SET write-" + name + " 1")).isEqualTo("+OK");
    persistence().log().flush();
  }

  String send(String command) {
    return requireNonNull(server).client().send(command);
  }

  private void run(String command) {
    assertThat(send(command)).doesNotStartWith("-");
    persistence().log().flush();
    awaitJobs();
  }

  private void awaitJobs() {
    Await.until(
        "no job is running",
        () -> {
          requireNonNull(server).engine.serverCron().tick();
          return persistence().jobs.current() == PersistenceJobs.Kind.NONE
              && persistence().jobs.nextScheduled() == PersistenceJobs.Kind.NONE;
        });
  }

  private void recover() {
    isAofFailing = false;
    Await.until(
        "the append-only file is written again",
        () -> {
          requireNonNull(persistence().log().file()).tick();
          return !persistence().info().appendingFailed();
        });
    requireNonNull(server).clock.advance(Duration.ofSeconds(2));
    awaitJobs();
  }

  /** The writes that the running server has, in order; "-" if there is none. */
  String served() {
    Set<String> names = writesIn(Stream.of(send("KEYS *")));
    return names.isEmpty() ? "-" : String.join("", names);
  }

  /** The writes that any file has. */
  Set<String> stored() throws IOException {
    return writesIn(files().values().stream());
  }

  private static Set<String> writesIn(Stream<String> texts) {
    return texts
        .flatMap(text -> WRITE.matcher(text).results())
        .map(match -> match.group(1))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** The bytes of all files but the locks and the reserve. */
  Map<Path, String> files() throws IOException {
    Map<Path, String> files = new TreeMap<>();
    for (Path file : paths()) {
      files.put(file, Files.readString(file, ISO_8859_1));
    }
    return files;
  }

  private List<Path> paths() throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(
              file -> Files.isRegularFile(file) && !file.toString().matches(".*[.](lock|reserve)"))
          .toList();
    }
  }

  void replaceFiles(Map<Path, String> files) throws IOException {
    for (Path file : paths()) {
      Files.delete(file);
    }
    for (Map.Entry<Path, String> file : files.entrySet()) {
      Files.writeString(file.getKey(), file.getValue(), ISO_8859_1);
    }
    setTimes();
  }

  private void setTimes() throws IOException {
    for (Path file : paths()) {
      Files.setLastModifiedTime(file, FileTime.fromMillis(1_700_000_000_000L + time.toMillis()));
    }
  }

  private void crash() throws IOException {
    Map<Path, String> left = files();
    close();
    replaceFiles(left);
  }

  /** From the middle of the last write on. */
  private AofTail tailOfLastWrite() throws IOException {
    return new AofTail(
        Disk.real(), changes, Files.readString(changes, ISO_8859_1).lastIndexOf("write-"));
  }

  /** Adds the files of a directory in directories.txt. */
  private void unpack(String name) throws IOException {
    List<String> lines;
    try (InputStream in = requireNonNull(getClass().getResourceAsStream("directories.txt"))) {
      String text = new String(in.readAllBytes(), ISO_8859_1);
      lines = text.lines().filter(line -> line.startsWith(name + " ")).toList();
    }
    assertThat(lines).as("the step " + name).isNotEmpty();
    for (String line : lines) {
      String[] words = line.split(" ", -1);
      Path file = directory.resolve(words[1]);
      Files.createDirectories(file.getParent());
      Files.write(file, HexFormat.of().parseHex(words[2]));
    }
    setTimes();
  }

  /** The real disk, on which the writes to incremental files can fail. */
  private Disk disk() {
    Disk real = Disk.real();
    return (Disk)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Disk.class},
            (proxy, method, args) -> {
              Object result = invoke(method, real, args);
              return result instanceof Disk.Appender file
                      && args[0].toString().matches(".*(-changes|\\.incr\\.aof)")
                  ? failing(file)
                  : result;
            });
  }

  private Object failing(Disk.Appender file) {
    return Proxy.newProxyInstance(
        getClass().getClassLoader(),
        new Class<?>[] {Disk.Appender.class},
        (proxy, method, args) -> {
          if (isAofFailing && method.getName().startsWith("write")) {
            throw new IOException("File too large");
          }
          return invoke(method, file, args);
        });
  }

  private static Object invoke(Method method, Object target, Object[] args) throws Throwable {
    try {
      return method.invoke(target, args);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  /** Stops the running server, if there is one, with its final snapshot. */
  @Override
  public void close() throws IOException {
    if (server != null) {
      persistence().end();
      server.close();
      server = null;
      isAofFailing = false;
      setTimes();
    }
  }
}
