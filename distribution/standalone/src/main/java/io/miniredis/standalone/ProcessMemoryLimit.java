package io.miniredis.standalone;

import io.miniredis.server.engine.memory.HeapLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The memory limit of this process: the machine's memory, or the limit of its control groups
 * (version 1 or 2). Read from Linux's files, as the JVM does: the JVM's own figure needs management
 * beans, which would dominate the start time.
 */
final class ProcessMemoryLimit {
  private static final String NO_DIGITS = "\\D+";

  private final Path root;

  /**
   * @param root the directory that contains {@code proc} and {@code sys}: the root directory
   */
  ProcessMemoryLimit(Path root) {
    this.root = root;
  }

  /** The limit in bytes; {@link Long#MAX_VALUE} if it is unknown. */
  long bytes() {
    long least = total();
    for (String line : text("proc/self/cgroup").split("\n")) {
      String[] fields = line.split(":", 3); // number, controllers, path
      if (fields.length == 3 && fields[1].isEmpty()) {
        least = Math.min(least, lowest("sys/fs/cgroup", fields[2], "memory.max"));
      } else if (fields.length == 3 && fields[1].contains("memory")) {
        least = Math.min(least, lowest("sys/fs/cgroup/memory", fields[2], "memory.limit_in_bytes"));
      }
    }
    return least;
  }

  /**
   * Makes the errors of a server name its container's limit, if it has one.
   *
   * @param heap the maximum heap in bytes, as the JVM reports it: without a survivor space
   * @param fitting the largest heap that fits the container; {@link Long#MAX_VALUE} if unknown
   */
  HeapLimits applyTo(HeapLimits limits, long heap, long fitting) {
    long bytes = bytes();
    if (bytes == total()) {
      return limits.within(bytes, limits.setting());
    }
    String limit = "the container's memory limit of " + (bytes >> 20) + " MiB";
    boolean mayGrow = heap < fitting - fitting / 16;
    return limits.within(bytes, mayGrow ? limits.setting() + " within " + limit : limit);
  }

  /** The lowest limit of a group and its parents. A container may see its own group as the root. */
  private long lowest(String mount, String group, String file) {
    long least = Long.MAX_VALUE;
    for (String at = group; at != null; at = around(at)) {
      String limit = text(mount + at + "/" + file).strip();
      if (limit.matches("\\d{1,18}")) { // longer numbers and "max" mean no limit
        least = Math.min(least, Long.parseLong(limit));
      }
    }
    return least;
  }

  private static @Nullable String around(String group) {
    if (group.isEmpty()) {
      return null;
    }
    return group.substring(0, Math.max(0, group.lastIndexOf('/')));
  }

  private long total() {
    for (String line : text("proc/meminfo").split("\n")) {
      if (line.startsWith("MemTotal:")) {
        return Long.parseLong(line.replaceAll(NO_DIGITS, "")) * 1024;
      }
    }
    return Long.MAX_VALUE;
  }

  private String text(String file) {
    try {
      return Files.readString(root.resolve(file));
    } catch (IOException e) {
      return ""; // the file does not exist here
    }
  }
}
