package io.miniredis.client.internal;

import io.miniredis.client.DoNotRetryException;
import io.miniredis.client.QueueCommandException;
import io.miniredis.client.QueueShutDownException;
import io.miniredis.client.Worker;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Sends the commands that store what the handlers of a {@link Worker} have done: steps, results,
 * acknowledgements, failures and suspensions.
 *
 * <p>Finished work must not be lost, so a command is retried after every transient error, while
 * {@link LeaseRenewer} renews the leases of its jobs. The retries end with any other reply, with
 * the loss of the lease, or with {@link #giveUp}.
 */
final class RetryingSender {
  private final RequestRouter router;
  private final RateLimitedLog warnings;
  private final Runnable changed;
  private final Runnable serverFull;
  private final Map<Request<?>, List<LeasedJob>> repeated = new ConcurrentHashMap<>();

  /**
   * Creates the sender of one worker.
   *
   * @param changed called when {@link #repeatedCount} changes
   * @param serverFull called for each command that is refused for lack of memory
   */
  RetryingSender(
      RequestRouter router, RateLimitedLog warnings, Runnable changed, Runnable serverFull) {
    this.router = router;
    this.warnings = warnings;
    this.changed = changed;
    this.serverFull = serverFull;
  }

  <R> CompletableFuture<R> send(LeasedJob job, Request<R> request) {
    return send(List.of(job), request, () -> {});
  }

  /**
   * Sends a command on behalf of {@code jobs}, and retries it after transient errors.
   *
   * @param onRepeat called on a network thread before each retry
   */
  <R> CompletableFuture<R> send(List<LeasedJob> jobs, Request<R> request, Runnable onRepeat) {
    request.onRepeat =
        () -> {
          repeat(jobs, request);
          onRepeat.run();
        };
    return router.send(Acknowledgements.untilAnswered(request));
  }

  private void repeat(List<LeasedJob> jobs, Request<?> request) {
    if (request.waitsForMemory()) {
      if (jobs.stream().allMatch(job -> job.lost)) { // a full server does not check the lease
        request.abandon(jobs.get(0).notLeased());
        return;
      }
      if (request.refusals == 1) {
        warnings.warn(
            jobs.get(0) + " repeats " + request.command + " until the server has memory for it",
            null);
      }
      serverFull.run();
    }
    if (repeated.put(request, jobs) == null) {
      changed.run();
      request.result.whenComplete(
          (reply, problem) -> {
            repeated.remove(request);
            changed.run();
          });
    }
  }

  /** The number of commands that are being repeated. */
  int repeatedCount() {
    return repeated.size();
  }

  /** Returns the jobs whose commands are being retried. */
  Set<LeasedJob> waitingJobs() {
    Set<LeasedJob> jobs = new HashSet<>();
    repeated.values().forEach(jobs::addAll);
    return jobs;
  }

  /**
   * Stops retrying a job's commands, and fails them with a {@link DoNotRetryException}.
   *
   * @param limit names the deadline that has passed, for the message
   * @param which selects the commands
   * @param first receives the exception before the command fails
   */
  void giveUp(LeasedJob job, String limit, Predicate<Request<?>> which, Consumer<Throwable> first) {
    repeated.forEach(
        (request, jobs) -> {
          if (jobs.contains(job) && which.test(request)) {
            RetryableError last = request.lastRefusal;
            DoNotRetryException reason =
                new DoNotRetryException(
                    "the work of the job could not be stored within "
                        + limit
                        + ", and a retry repeats it. "
                        + request.command
                        + (last == null ? " got no reply" : " was refused: " + last.message()));
            first.accept(reason);
            request.abandon(reason);
          }
        });
  }

  /** Whether a command has failed with an error reply that no repetition would change. */
  static boolean isPermanentError(Throwable problem) {
    return problem instanceof QueueCommandException || problem instanceof QueueShutDownException;
  }

  /**
   * Creates the exception that fails a job without a retry, because the server has permanently
   * refused one of its commands.
   *
   * @param what names what was refused, such as a step, for the message
   */
  static DoNotRetryException refused(String what, Throwable refusal) {
    String advice =
        Replies.hasCode(refusal, "CROSSSLOT")
            ? ": give both queues the same hash tag, as in {reports} and {reports}:pages"
            : "";
    return new DoNotRetryException(
        LogText.escape(what) + " was refused: " + refusal.getMessage() + advice);
  }
}
