package io.miniredis.it.conformance;

import io.miniredis.testkit.Programs;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A named list of steps. Starts with empty servers and new connections.
 *
 * @param file the case file, {@code string/set}
 * @param line the first line in that file, from 1
 * @param since the first Redis version with this behaviour; an older real server is not compared
 * @param before the first Redis version without this behaviour; "" for none
 * @param differs the reason for an intended difference from Redis; "" for none
 * @param protocols the RESP versions for this case
 * @param settings settings for CONFIG SET before the case, which are restored after it
 */
record Case(
    String file,
    int line,
    String name,
    String since,
    String before,
    String differs,
    Set<Integer> protocols,
    Map<String, String> settings,
    List<Step> steps) {

  /** Whether a server of {@code version} ("7.0.15") should behave like this. */
  boolean appliesTo(String version) {
    return (since.isEmpty() || Programs.compareVersions(version, since) >= 0)
        && (before.isEmpty() || Programs.compareVersions(version, before) < 0);
  }
}
