package io.miniredis.console.api;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Counts failed jobs by the first line of their error. Lines that differ only in ids are one group.
 * Short numbers are not IDs, since they distinguish status 404 from 500.
 *
 * <p>The memory is bounded. When there are too many groups, those of a single job are forgotten, so
 * a frequent error is found also among many unique ones, and its count may then be slightly low.
 */
final class ErrorGroups {
  private static final int MAX_GROUPS = 2000;
  private static final int MAX_LISTED = 20;
  private static final int BYTES_PER_GROUP = 384;
  private static final Pattern ID =
      Pattern.compile(
          "\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}|\\b(?=[a-f]*\\d)[\\da-f]{8,}\\b|\\d{4,}");

  private final Map<String, Long> counts = new HashMap<>();
  private long total;
  private long totalAtPruning;

  /** The group of an error's line; empty for a job without an error. */
  static String nameOf(String line) {
    return line.isEmpty() ? line : ID.matcher(line).replaceAll("#");
  }

  void add(String name) {
    if (name.isEmpty()) {
      return;
    }
    total++;
    if (counts.size() >= MAX_GROUPS && total - totalAtPruning >= MAX_GROUPS) {
      counts.values().removeIf(count -> count == 1);
      totalAtPruning = total;
    }
    if (counts.size() < MAX_GROUPS || counts.containsKey(name)) {
      counts.merge(name, 1L, Long::sum);
    }
  }

  /** The number of jobs with an error. */
  long total() {
    return total;
  }

  long heapBytes() {
    return (long) counts.size() * BYTES_PER_GROUP;
  }

  /** The largest groups, each with its {@code error} and {@code count}. */
  List<Map<String, Object>> largest() {
    return counts.entrySet().stream()
        .sorted(
            Map.Entry.<String, Long>comparingByValue().reversed().thenComparing(Map.Entry::getKey))
        .limit(MAX_LISTED)
        .map(group -> Map.<String, Object>of("error", group.getKey(), "count", group.getValue()))
        .toList();
  }
}
