package io.miniredis.console.api;

import io.miniredis.console.http.Parameters;
import io.miniredis.console.http.Refusal;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Changes one page of the keys or jobs that the user has confirmed. The browser has got their names
 * from {@link KeyScan#names} or {@link JobScan#names}, and keeps them, so nothing else is changed,
 * and the server never holds more than a page.
 *
 * <p>Each name counts as {@code changed}, {@code skipped} (it is gone, or no longer the job that
 * was counted), {@code failed} or {@code unknown}. If the node can make no changes at present, the
 * reply is {@code stopped}, and may leave out the rest of the page. The browser must then send no
 * further page, which could overtake this one.
 */
final class BulkChange {
  /** An event loop runs a pipeline to its end, so its other clients wait for this many commands. */
  private static final int COMMANDS_PER_STEP = 500;

  private long changed;
  private long skipped;
  private long failed;
  private long unknown;
  private boolean stopped;
  private String error = "";

  private BulkChange() {}

  /** Deletes the keys {@code names}. */
  static void deleteKeys(UserRequest request) throws IOException {
    List<String> names = request.parameters().command("names");
    new BulkChange().run(request, names.stream().map(key -> List.of("UNLINK", key)).toList());
  }

  /**
   * Applies the {@code action} in order to the {@code jobs}, each of which is an id and a digest.
   */
  static void changeJobs(UserRequest request) throws IOException {
    Parameters parameters = request.parameters();
    String key = parameters.text("key");
    Function<List<String>, List<String>> command =
        switch (parameters.text("action")) {
          case "retry" -> job -> List.of("Q.RETRY", key, job.get(0), "IFDEQ", job.get(1));
          case "start" ->
              job -> List.of("Q.UPDATE", key, job.get(0), "DELAY", "0", "IFDEQ", job.get(1));
          case "cancel" -> job -> List.of("Q.CANCEL", key, job.get(0), "IFDEQ", job.get(1));
          default -> throw new Refusal(400, "The action must be retry, start or cancel.");
        };
    List<List<String>> jobs = parameters.commands("jobs");
    if (jobs.stream().anyMatch(job -> job.size() != 2)) {
      throw new Refusal(400, "Each job must be an id and a digest.");
    }
    new BulkChange().run(request, jobs.stream().map(command).toList());
  }

  private void run(UserRequest request, List<List<String>> commands) throws IOException {
    // Browsers repeat a request whose connection ends before the first byte of the response.
    request.exchange().emit(Map.of());
    try {
      // The first goes alone, since a replica closes the connection after its refusal.
      RespValue first = request.client().call(commands.get(0));
      count(first);
      boolean goesOn = !first.text().startsWith("READONLY");
      for (int from = 1; goesOn && from < commands.size(); from += COMMANDS_PER_STEP) {
        int to = Math.min(from + COMMANDS_PER_STEP, commands.size());
        request.client().pipeline(commands.subList(from, to)).forEach(this::count);
        request.exchange().keepAlive();
        goesOn = !stopped;
      }
    } catch (Refusal refusal) {
      throw refusal.withUnknownOutcome(); // whatever its cause, such as the end of the sign-in
    }
    request
        .exchange()
        .emit(
            Map.of(
                "changed", changed,
                "skipped", skipped,
                "failed", failed,
                "unknown", unknown,
                "stopped", stopped,
                "error", error,
                "complete", true));
  }

  private void count(RespValue reply) {
    if (!reply.isError()) {
      changed += reply.number();
      skipped += 1 - reply.number();
      return;
    }
    error = reply.text();
    if (error.endsWith("the outcome is unknown") || error.endsWith("The command may have run.")) {
      unknown++;
    } else {
      failed++;
    }
    // These errors concern one key or job, and all others the node.
    stopped |= unknown > 0 || !(error.startsWith("ERR") || error.startsWith("NOPERM"));
  }
}
