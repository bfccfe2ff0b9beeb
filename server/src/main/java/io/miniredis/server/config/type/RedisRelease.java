package io.miniredis.server.config.type;

import io.miniredis.server.settings.ConfigException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** The releases of Redis that the server can emulate, and the order of version numbers. */
public final class RedisRelease {
  private static final List<String> SERIES =
      List.of(
          "5.0", "6.0", "6.2", "7.0", "7.2", "7.4", "8.0", "8.2", "8.4", "8.6", "8.8", "8.10",
          "8.12");

  private RedisRelease() {}

  /**
   * Checks the value of {@code emulated-version}. A major version stands for its newest series, as
   * in an image tag.
   *
   * @throws ConfigException if it is neither empty nor a known series with an optional patch level
   */
  public static String validate(String version) {
    for (String known : SERIES.reversed()) {
      if (known.startsWith(version + ".")) {
        return known;
      }
    }
    String series = version.replaceFirst("^(\\d+\\.\\d+)\\.\\d{1,2}$", "$1");
    if (!version.isEmpty() && !SERIES.contains(series)) {
      throw new ConfigException(
          String.format(
              Locale.ROOT,
              "unknown version of Redis '%s'; the known ones are %s, each also with a patch level (6.2.14) or without the minor version (7)",
              version,
              String.join(", ", SERIES)));
    }
    return version;
  }

  /** Whether a version has a feature. A version without patch level has all of its series. */
  public static boolean includes(String version, String since) {
    int[] own = numbers(version);
    int[] other = numbers(since);
    return Arrays.compare(own, Arrays.copyOf(other, own.length)) >= 0;
  }

  private static int[] numbers(String version) {
    String[] parts = version.split("\\.", -1);
    int[] numbers = new int[parts.length];
    for (int i = 0; i < parts.length; i++) {
      numbers[i] = Integer.parseInt(parts[i]);
    }
    return numbers;
  }
}
