package io.miniredis.console.api;

import io.miniredis.console.http.Parameters;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Scans the job groups of the queue {@code key} whose names match {@code pattern}; with {@code
 * altered}, only those with settings of their own. It keeps those that an operator looks for: the
 * ones that a dead job, a pause or a retry holds up, and then the largest.
 */
final class GroupScan implements CursorWalk.Visitor {
  private static final String GROUPS_PER_STEP = "250";
  private static final int MAX_LISTED = 50;
  private static final int BYTES_PER_GROUP = 2048; // without its name
  private static final List<String> RISING_URGENCY = List.of("retry", "pause", "dead");
  private static final List<String> STATES =
      List.of("ready", "delayed", "leased", "suspended", "dead");

  private record Group(String name, int urgency, long jobs, RespValue reply) {}

  private final NavigableSet<Group> kept =
      new TreeSet<>(
          Comparator.comparingInt(Group::urgency)
              .thenComparingLong(Group::jobs)
              .reversed()
              .thenComparing(Group::name));
  private final TextMatch text;
  private long count;

  private GroupScan(Parameters parameters) {
    text = new TextMatch(parameters);
  }

  /** Streams the number of the groups, and the maps of the first ones. */
  static void find(UserRequest request) throws IOException {
    CursorWalk.run(
        request, cursor -> step(request.parameters(), cursor), new GroupScan(request.parameters()));
  }

  private static List<String> step(Parameters parameters, String cursor) {
    List<String> command =
        new ArrayList<>(
            List.of("Q.GROUPS", parameters.text("key"), cursor, "COUNT", GROUPS_PER_STEP));
    if (!parameters.text("pattern").isEmpty()) {
      command.addAll(List.of("MATCH", parameters.text("pattern")));
    }
    if (parameters.isTrue("altered")) {
      command.add("ALTERED");
    }
    return command;
  }

  @Override
  public void visit(List<RespValue> groups) {
    for (RespValue reply : groups) {
      Group group = parse(reply);
      if (text.isIn(group.name)) {
        count++;
        kept.add(group);
      }
      if (kept.size() > MAX_LISTED) {
        kept.pollLast();
      }
    }
  }

  private static Group parse(RespValue reply) {
    return new Group(
        reply.field("name").text(),
        RISING_URGENCY.indexOf(reply.field("waits-for").text()),
        STATES.stream().mapToLong(state -> reply.field(state).number()).sum(),
        reply);
  }

  @Override
  public long heapBytes() {
    return kept.stream().mapToLong(group -> BYTES_PER_GROUP + group.name.length()).sum();
  }

  @Override
  public Map<String, Object> report() {
    return Map.of(
        "count", count, "groups", kept.stream().map(group -> group.reply.plain()).toList());
  }
}
