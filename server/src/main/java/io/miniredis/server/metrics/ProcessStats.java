package io.miniredis.server.metrics;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The process's resource usage from Linux's {@code /proc}; elsewhere the JVM's own figures, or 0.
 *
 * @param userSeconds CPU time in user mode
 * @param systemSeconds CPU time in kernel mode
 */
public record ProcessStats(double userSeconds, double systemSeconds) {
  // USER_HZ, the same on all current Linux systems
  private static final double TICKS_PER_SECOND = 100;
  private static final int UTIME = 11; // fields of /proc/self/stat after the program's name
  private static final int STIME = 12;

  private static final long MACHINE_BYTES = bytes("/proc/meminfo", "MemTotal:");

  /** Reads the CPU times. */
  public static ProcessStats read() {
    String stat = text("/proc/self/stat");
    if (stat.isEmpty()) {
      return new ProcessStats(0, 0);
    }
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", STIME + 2);
    return new ProcessStats(
        Long.parseLong(fields[UTIME]) / TICKS_PER_SECOND,
        Long.parseLong(fields[STIME]) / TICKS_PER_SECOND);
  }

  /** Reads the resident memory. */
  public static long residentBytes() {
    long bytes = bytes("/proc/self/status", "VmRSS:");
    return bytes > 0 ? bytes : Runtime.getRuntime().totalMemory();
  }

  /**
   * Reads the limit of open files, which the JVM has raised to the hard limit; Long.MAX_VALUE if
   * there is none.
   */
  public static long maxOpenFiles() {
    Matcher line =
        Pattern.compile("Max open files +(\\d{1,18}) ").matcher(text("/proc/self/limits"));
    if (line.find()) {
      return Long.parseLong(line.group(1));
    }
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
            && unix.getMaxFileDescriptorCount() > 0
        ? unix.getMaxFileDescriptorCount()
        : Long.MAX_VALUE;
  }

  /** The machine's memory. */
  public static long machineBytes() {
    return MACHINE_BYTES;
  }

  /** Converts a line of a file from kB to bytes; 0 if there is no such line. */
  private static long bytes(String file, String name) {
    String text = text(file);
    int at = text.indexOf(name);
    return at < 0
        ? 0
        : Long.parseLong(text.substring(at + name.length(), text.indexOf("kB", at)).strip()) * 1024;
  }

  /** The text of a file; empty if it cannot be read. */
  private static String text(String file) {
    try (InputStream in = new FileInputStream(file)) {
      return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      return "";
    }
  }
}
