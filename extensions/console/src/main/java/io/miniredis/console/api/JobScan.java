package io.miniredis.console.api;

import io.miniredis.console.http.Parameters;
import io.miniredis.console.http.Refusal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Scans the jobs of the queue {@code key} that have the {@code state}, match {@code pattern}, and
 * belong to the {@linkplain ErrorGroups group} {@code error}. {@code group} and {@code origin}
 * select a job group, and the dead letters of one queue.
 *
 * <p>A scan has no order, and sorting a large queue would stall the server. So the order is made
 * here: of all jobs, only those up to the end of the requested page are kept.
 */
final class JobScan implements CursorWalk.Visitor {
  private static final String JOBS_PER_STEP = "250";
  private static final String JOBS_PER_SEARCH_STEP = "100"; // each may have a KiB of text
  private static final int MAX_LISTED = 100;
  private static final int BYTES_PER_JOB = 128; // without its id

  private record Job(String id, long priority, long rank) {}

  /** Automatic ids are numbers, so the shorter one is the older one. */
  private static final Comparator<Job> OLDEST_FIRST =
      Comparator.comparingLong(Job::priority)
          .thenComparingLong(Job::rank)
          .thenComparingInt(job -> job.id.length())
          .thenComparing(Job::id);

  private final Parameters parameters;
  private final boolean byPriority;
  private final boolean fromEnd;
  private final int skip;
  private final long maxKept;
  private final NavigableSet<Job> kept;
  private final ErrorGroups errors = new ErrorGroups();
  private long keptBytes;
  private long count;

  private JobScan(Parameters parameters) {
    String state = parameters.text("state");
    boolean newestFirst = state.equals("dead") || state.equals("finished");
    this.parameters = parameters;
    this.byPriority = state.equals("ready");
    this.fromEnd = parameters.isTrue("fromEnd");
    this.skip = parameters.number("skip");
    this.maxKept =
        (long) skip
            + (parameters.has("size")
                ? Math.min(parameters.number("size"), MAX_LISTED)
                : MAX_LISTED);
    this.kept = new TreeSet<>(newestFirst == fromEnd ? OLDEST_FIRST : OLDEST_FIRST.reversed());
  }

  /**
   * Streams the number of the jobs, their errors, and the ids of a page: {@code size} jobs after
   * the first {@code skip}, or with {@code fromEnd} before the last {@code skip}.
   */
  static void find(UserRequest request) throws IOException {
    CursorWalk.run(request, steps(request.parameters()), new JobScan(request.parameters()));
  }

  /** Applies the {@code action} to the jobs, and streams their number. */
  static void change(UserRequest request) throws IOException {
    Parameters parameters = request.parameters();
    String key = parameters.text("key");
    Function<String, List<String>> command =
        switch (parameters.text("action")) {
          case "retry" -> id -> List.of("Q.RETRY", key, id);
          case "start" -> id -> List.of("Q.UPDATE", key, id, "DELAY", "0");
          case "cancel" -> id -> List.of("Q.CANCEL", key, id);
          default -> throw new Refusal(400, "The action must be retry, start or cancel.");
        };
    CursorWalk.run(
        request,
        steps(parameters),
        new BulkChange(
            request, job -> isInGroup(parameters, errorOf(job)), job -> job.get(0), command));
  }

  private static Function<String, List<String>> steps(Parameters parameters) {
    String count = parameters.text("pattern").isEmpty() ? JOBS_PER_STEP : JOBS_PER_SEARCH_STEP;
    return cursor -> {
      List<String> command =
          new ArrayList<>(
              List.of(
                  "Q.PEEK",
                  parameters.text("key"),
                  "CURSOR",
                  cursor,
                  "COUNT",
                  count,
                  "WITHDETAILS"));
      if (!parameters.text("state").isEmpty()) {
        command.addAll(List.of("STATE", parameters.text("state")));
      }
      if (!parameters.text("pattern").isEmpty()) {
        command.addAll(List.of("MATCH", parameters.text("pattern")));
      }
      for (String filter : List.of("group", "origin")) {
        if (parameters.has(filter)) {
          command.addAll(List.of(filter, parameters.text(filter)));
        }
      }
      return command;
    };
  }

  private static String errorOf(RespValue job) {
    return ErrorGroups.nameOf(job.get(3).text());
  }

  private static boolean isInGroup(Parameters parameters, String error) {
    return !parameters.has("error") || ErrorGroups.isIn(parameters.text("error"), error);
  }

  @Override
  public void visit(List<RespValue> jobs) {
    for (RespValue job : jobs) {
      String error = errorOf(job);
      errors.add(error);
      if (isInGroup(parameters, error)) {
        count++;
        keep(new Job(job.get(0).text(), byPriority ? job.get(1).number() : 0, job.get(2).number()));
      }
    }
  }

  private void keep(Job job) {
    if (kept.add(job)) {
      keptBytes += BYTES_PER_JOB + job.id.length();
    }
    if (kept.size() > maxKept) {
      Job last = kept.last();
      kept.remove(last);
      keptBytes -= BYTES_PER_JOB + last.id.length();
    }
  }

  @Override
  public long heapBytes() {
    return keptBytes + errors.heapBytes();
  }

  @Override
  public Map<String, Object> report() {
    List<String> ids = new ArrayList<>(kept.stream().skip(skip).map(Job::id).toList());
    if (fromEnd) {
      Collections.reverse(ids);
    }
    return Map.of("count", count, "ids", ids, "errors", errors.largest(), "failed", errors.total());
  }
}
