package io.miniredis.standalone;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.settings.ConfigException;
import io.miniredis.server.wiring.ClusterBootstrap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Detects settings that would fail later, and reports them with a remedy: a heap that exceeds the
 * machine's or container's memory, a data directory that is not writable. Only a server without an
 * append-only file starts in such a directory, with a warning.
 */
final class StartupChecks {
  private static final long MIB = 1 << 20;

  /** The memory besides the heap without which not even a cold server runs. */
  static final long BESIDE_HEAP = 64 * MIB;

  static final long MIN_HEAP = 14 * MIB; // 16 MiB minus a survivor space, as the JVM reports it

  private StartupChecks() {}

  /**
   * Runs all checks. Returns the warnings.
   *
   * @param heap the maximum heap size in bytes
   * @param fitting the largest heap that leaves room for a warm JVM
   * @param machine the memory of the container or machine in bytes
   * @throws ConfigException with the first problem that prevents the start
   */
  static List<String> check(Config config, long heap, long fitting, long machine) {
    refuse(memory(heap, machine));
    boolean appends = withDefaults(config).get(Settings.APPENDONLY);
    boolean saves = appends || !config.get(Settings.SAVE).isEmpty();
    String directory = saves ? directory(config.get(Settings.DIR)) : null;
    if (directory != null && config.get(Settings.APPENDONLY)) {
      directory += " --appendonly no";
    }
    refuse(appends ? directory : null);
    return Stream.of(warmMemory(heap, fitting, machine), directory)
        .filter(Objects::nonNull)
        .toList();
  }

  /**
   * A copy of the settings with the default of {@code appendonly}, as the server will have them.
   */
  static Config withDefaults(Config config) {
    Config copy = config.copy();
    if (!ClusterBootstrap.isWanted(config)) {
      copy.applyAppendOnlyDefault();
    }
    return copy;
  }

  private static void refuse(@Nullable String line) {
    if (line != null) {
      throw new ConfigException(line);
    }
  }

  /**
   * Checks that the heap is large enough, and fits the machine. Returns the problem, or null.
   *
   * @param heap the maximum heap size in bytes
   * @param machine the memory of the container or machine in bytes
   */
  static @Nullable String memory(long heap, long machine) {
    if (heap < MIN_HEAP) {
      return "the JVM's heap is limited to "
          + mib(heap)
          + ", too little to run: start it with at least -Xmx16m"
          + (machine < BESIDE_HEAP + MIN_HEAP ? ", on a machine or container of 96 MiB" : "");
    }
    if (heap + BESIDE_HEAP > machine) {
      return "a heap of "
          + mib(heap)
          + " and about "
          + mib(BESIDE_HEAP)
          + " of off-heap memory exceed the "
          + mib(machine)
          + " of this machine or container: give it "
          + "more memory, or a smaller -Xmx";
    }
    return null;
  }

  /** Checks that the heap leaves room for a JVM under load. Returns the problem, or null. */
  static @Nullable String warmMemory(long heap, long fitting, long container) {
    return heap <= fitting
        ? null
        : "a heap of "
            + mib(heap)
            + " leaves too little of the container's memory limit of "
            + mib(container)
            + " for the rest of the JVM, so the kernel may kill the server under load: raise that"
            + " limit, or start it with -Xmx"
            + fitting / MIB
            + "m or less";
  }

  private static String mib(long bytes) {
    return bytes / MIB + " MiB";
  }

  /** Checks that files can be written to a directory. Returns the problem, or null. */
  static @Nullable String directory(Path named) {
    Path directory = named.toAbsolutePath().normalize(); // an error about "." would be useless
    if (!Files.isDirectory(directory) || isWritable(directory)) {
      return null; // a missing directory was rejected before
    }
    return "cannot write to "
        + directory
        + " as "
        + FileErrors.user()
        + ": make it writable for that user, choose another"
        + " directory with --dir, or disable persistence with --save \"\"";
  }

  /** The permissions that Windows reports may deny what the file system allows, so it tries too. */
  private static boolean isWritable(Path directory) {
    if (Files.isWritable(directory)) {
      return true;
    }
    try {
      Files.delete(Files.createTempFile(directory, "temp-", null));
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
