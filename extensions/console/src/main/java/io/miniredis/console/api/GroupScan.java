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
 * Scans the job groups of the queue {@code key} whose names match {@code pattern}. It keeps those
 * that an operator looks for: the ones that a dead job, a pause or a retry holds up, and then the
 * largest.
 */
final class GroupScan implements CursorWalk.Visitor {
  private static final String GROUPS_PER_STEP = "250";
  private static final int MAX_LISTED = 50;
  private static final int BYTES_PER_GROUP = 2048; // without its name
  private static final List<String> RISING_URGENCY = List.of("retry", "pause", "dead");

  private record Group(String name, int urgency, long jobs, RespValue reply) {}

  private final NavigableSet<Group> kept =
      new TreeSet<>(
          Comparator.comparingInt(Group::urgency)
              .thenComparingLong(Group::jobs)
              .reversed()
              .thenComparing(Group::name));
  private long count;

  private GroupScan() {}

  /** Streams the number of the groups, and the maps of the first ones. */
  static void find(UserRequest request) throws IOException {
    CursorWalk.run(request, cursor -> step(request.parameters(), cursor), new GroupScan());
  }

  private static List<String> step(Parameters parameters, String cursor) {
    List<String> command =
        new ArrayList<>(
            List.of("Q.GROUPS", parameters.text("key"), cursor, "COUNT", GROUPS_PER_STEP));
    if (!parameters.text("pattern").isEmpty()) {
      command.addAll(List.of("MATCH", parameters.text("pattern")));
    }
    return command;
  }

  @Override
  public void visit(List<RespValue> groups) {
    for (RespValue reply : groups) {
      count++;
      kept.add(parse(reply));
      if (kept.size() > MAX_LISTED) {
        kept.pollLast();
      }
    }
  }

  private static Group parse(RespValue reply) {
    String name = "";
    int urgency = -1;
    long jobs = 0;
    for (int i = 0; i + 1 < reply.elements().size(); i += 2) {
      RespValue value = reply.get(i + 1);
      switch (reply.get(i).text()) {
        case "name" -> name = value.text();
        case "waits-for" -> urgency = RISING_URGENCY.indexOf(value.text());
        case "ready", "delayed", "leased", "suspended", "dead" -> jobs += value.number();
        default -> {}
      }
    }
    return new Group(name, urgency, jobs, reply);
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
