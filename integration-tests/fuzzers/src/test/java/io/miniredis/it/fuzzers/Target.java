package io.miniredis.it.fuzzers;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.testing.TestLogs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A part of the server that takes untrusted input. Inputs are strings with one character per byte.
 *
 * <p>Every target has two kinds of findings beside its own: an error in the log, where each
 * unexpected exception ends, and too much time. That is the CPU time of all threads, so the load of
 * the machine does not matter. {@link Repeats} lets a short input stand for a long one.
 */
abstract class Target implements AutoCloseable {

  static final Map<String, Supplier<Target>> BY_NAME =
      Map.of(
          "commands", CommandsTarget::new,
          "permissions", PermissionsTarget::new,
          "documents", DocumentsTarget::new,
          "queries", QueriesTarget::new,
          "data", DataTarget::new,
          "json", JsonTarget::new,
          "lua", LuaTarget::new,
          "console", ConsoleTarget::new,
          "bus", BusTarget::new);

  /** The paths are relative to this module, the working directory. */
  static final Path RESOURCES = Path.of("src/test/resources");

  static final Path FIXTURES = Path.of("../fixtures");

  /** Jazzer's instrumentation makes the code several times slower. */
  private static final long MAX_CPU_MILLIS = Long.getLong("fuzz.maxCpuMillis", 2000);

  /** An input that asks for long replies gets that time again for each so many bytes of them. */
  private static final long REPLY_BYTES_PER_LIMIT = 1_000_000;

  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  static {
    System.setProperty("slf4j.provider", TestLogs.class.getName());
  }

  /** The length of the replies to the current input. */
  long replyBytes;

  /** Valid inputs, from which the fuzzer starts. */
  abstract List<String> seeds() throws IOException;

  /**
   * Processes an input, and leaves the target ready for the next one.
   *
   * @throws Finding if the server has misbehaved
   */
  abstract void run(String input) throws IOException;

  @Override
  public abstract void close() throws IOException;

  /** Whether an input is text, in which backticks enclose {@link Repeats}. */
  boolean isText() {
    return true;
  }

  /** Runs an input, and throws its {@link Finding}. */
  final void check(byte[] bytes) throws IOException {
    String given = new String(bytes, ISO_8859_1);
    String input = isText() ? Repeats.expand(given) : given;
    // The first run may have loaded classes, or run before they were compiled.
    long millis = cpuMillis(input) > allowedMillis() ? cpuMillis(input) : 0;
    if (millis > allowedMillis()) {
      throw new Finding("too slow: " + millis + " ms of CPU time for " + input.length() + " bytes");
    }
  }

  private long allowedMillis() {
    return MAX_CPU_MILLIS + MAX_CPU_MILLIS * replyBytes / REPLY_BYTES_PER_LIMIT;
  }

  private long cpuMillis(String input) throws IOException {
    replyBytes = 0;
    Map<Long, Long> before = cpuNanosByThread();
    List<String> errors;
    try {
      run(input);
    } finally {
      TestLogs.takeWarnings();
      errors = TestLogs.takeErrors();
    }
    if (!errors.isEmpty()) {
      throw new Finding(errors.get(0));
    }
    return TimeUnit.NANOSECONDS.toMillis(
        cpuNanosByThread().entrySet().stream()
            .mapToLong(now -> Math.max(0, now.getValue() - before.getOrDefault(now.getKey(), 0L)))
            .sum());
  }

  private static Map<Long, Long> cpuNanosByThread() {
    Map<Long, Long> nanos = new HashMap<>();
    for (long id : THREADS.getAllThreadIds()) {
      nanos.put(id, THREADS.getThreadCpuTime(id));
    }
    return nanos;
  }

  /** The paragraphs of a file in {@code seeds}. */
  static List<String> paragraphs(String file) {
    return List.of(read(RESOURCES.resolve("seeds").resolve(file)).strip().split("\n\n"));
  }

  static String read(Path file) {
    try {
      return Files.readString(file, ISO_8859_1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The files below a directory whose names have an ending, in the same order everywhere. */
  static List<Path> files(Path directory, String ending) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(file -> Files.isRegularFile(file) && file.toString().endsWith(ending))
          .sorted()
          .toList();
    }
  }
}
