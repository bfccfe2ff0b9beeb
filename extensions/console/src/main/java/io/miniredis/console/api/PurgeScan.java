package io.miniredis.console.api;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds what a purge of some {@linkplain JobFilter jobs} takes from other queues: their dead
 * letters, and the unfinished children that are cancelled with their parents.
 */
final class PurgeScan implements CursorWalk.Visitor {
  private static final int MAX_NAMED = 10;
  private static final int MAX_NAME_BYTES = 1024;

  private final UserRequest request;
  private final JobFilter filter;
  private final Map<String, Long> origins = new TreeMap<>();
  private final Set<String> childQueues = new TreeSet<>();
  private long letters;
  private long children;

  private PurgeScan(UserRequest request) {
    this.request = request;
    this.filter = new JobFilter(request);
  }

  /** Streams the numbers of the letters and children, and the first names of their queues. */
  static void find(UserRequest request) throws IOException {
    PurgeScan scan = new PurgeScan(request);
    CursorWalk.run(request, scan.filter.steps("WITHDETAILS"), scan);
  }

  @Override
  public void visit(List<RespValue> jobs) throws IOException {
    boolean includesLeased = request.parameters().isTrue("erase");
    for (RespValue job : filter.describe(jobs)) {
      if (includesLeased || !job.field("state").text().equals("leased")) {
        countLetter(job.field("origin"));
        countChildren(job);
      }
    }
  }

  private void countLetter(RespValue origin) {
    if (!origin.isNil()) {
      letters++;
      if (origins.containsKey(origin.text()) || mayName(origin, origins.keySet())) {
        origins.merge(origin.text(), 1L, Long::sum);
      }
    }
  }

  private void countChildren(RespValue job) throws IOException {
    long unfinished = job.field("children-unfinished").number();
    children += unfinished;
    if (unfinished == 0) {
      return;
    }
    List<String> command =
        List.of("Q.STEPS", request.parameters().text("key"), job.field("id").text());
    if (request.permissions().mayRun(command)) {
      request.client().call(command).elements().stream()
          .filter(step -> step.field("unfinished").number() > 0)
          .flatMap(step -> step.field("queues").elements().stream())
          .filter(queue -> mayName(queue, childQueues))
          .forEach(queue -> childQueues.add(queue.text()));
    }
  }

  private boolean mayName(RespValue queue, Set<String> named) {
    return named.size() < MAX_NAMED
        && queue.text().length() + queue.omitted() <= MAX_NAME_BYTES
        && request.permissions().mayRead(queue.text());
  }

  @Override
  public Map<String, Object> report() {
    return Map.of(
        "letters",
        letters,
        "origins",
        origins.entrySet().stream().map(each -> List.of(each.getKey(), each.getValue())).toList(),
        "children",
        children,
        "childQueues",
        List.copyOf(childQueues));
  }
}
