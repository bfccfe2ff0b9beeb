package io.miniredis.it.conformance;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * A command with different replies.
 *
 * @param command the line of the case
 * @param ours our server's reply in the notation of case files, or an error
 * @param redis the expected reply
 */
record Difference(Case test, int protocol, String command, String ours, String redis) {
  private static final int SHOWN = 400;

  /** Fails with all differences, if there are any. */
  static void assertNone(List<Difference> differences) {
    if (!differences.isEmpty()) {
      throw new AssertionError(
          differences.stream().map(Difference::toString).collect(Collectors.joining("\n\n")));
    }
  }

  @Override
  public String toString() {
    int common = 0;
    int shorter = Math.min(ours.length(), redis.length());
    while (common < shorter && ours.charAt(common) == redis.charAt(common)) {
      common++;
    }
    return String.format(
        Locale.ROOT,
        "%s in RESP%d%n  %s%n    ours : %s%n    redis: %s",
        test.place(),
        protocol,
        command,
        around(ours, common),
        around(redis, common));
  }

  /** Shortens a long reply to the part around the difference. */
  private static String around(String reply, int difference) {
    if (reply.length() <= SHOWN) {
      return reply;
    }
    int from = Math.max(0, difference - SHOWN / 4);
    int to = Math.min(reply.length(), from + SHOWN);
    return (from > 0 ? "..." : "")
        + reply.substring(from, to)
        + (to < reply.length() ? "... (" + reply.length() + " characters)" : "");
  }
}
