package io.miniredis.console.api;

import io.miniredis.console.http.Parameters;
import io.miniredis.console.http.Refusal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Scans the jobs of the queue {@code key} that have the {@code state} and match {@code pattern}.
 */
final class JobScan implements CursorWalk.Visitor {
  private static final String JOBS_PER_STEP = "250";
  private static final int MAX_LISTED = 50;

  /** Automatic ids are numbers, so the shorter one is the older one. */
  private final NavigableSet<String> firstIds =
      new TreeSet<>(
          Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()));

  private long count;

  private JobScan() {}

  /** Streams the number of the jobs, and the ids of the first ones. */
  static void find(UserRequest request) throws IOException {
    CursorWalk.run(request, steps(request.parameters()), new JobScan());
  }

  /** Applies the {@code action} to the jobs, and streams their number. */
  static void change(UserRequest request) throws IOException {
    String key = request.parameters().text("key");
    Function<String, List<String>> command =
        switch (request.parameters().text("action")) {
          case "retry" -> id -> List.of("Q.RETRY", key, id);
          case "start" -> id -> List.of("Q.UPDATE", key, id, "DELAY", "0");
          case "cancel" -> id -> List.of("Q.CANCEL", key, id);
          default -> throw new Refusal(400, "The action must be retry, start or cancel.");
        };
    CursorWalk.run(
        request, steps(request.parameters()), new BulkChange(request, id -> true, command));
  }

  private static Function<String, List<String>> steps(Parameters parameters) {
    return cursor -> {
      List<String> command =
          new ArrayList<>(
              List.of("Q.SCAN", parameters.text("key"), cursor, "COUNT", JOBS_PER_STEP));
      if (!parameters.text("state").isEmpty()) {
        command.addAll(List.of("STATE", parameters.text("state")));
      }
      if (!parameters.text("pattern").isEmpty()) {
        command.addAll(List.of("MATCH", parameters.text("pattern")));
      }
      return command;
    };
  }

  @Override
  public void visit(List<RespValue> ids) {
    count += ids.size();
    for (RespValue id : ids) {
      firstIds.add(id.text());
      if (firstIds.size() > MAX_LISTED) {
        firstIds.pollLast();
      }
    }
  }

  @Override
  public long heapBytes() {
    return firstIds.stream().mapToLong(String::length).sum();
  }

  @Override
  public Map<String, Object> report() {
    return Map.of("count", count, "ids", List.copyOf(firstIds));
  }
}
