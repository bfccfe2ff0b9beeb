package io.miniredis.client.internal.worker;

import io.miniredis.client.DoNotRetryException;
import io.miniredis.client.QueueCommandException;
import io.miniredis.client.QueueShutDownException;
import io.miniredis.client.Worker;
import io.miniredis.client.internal.LogText;
import io.miniredis.client.internal.Replies;
import io.miniredis.client.internal.connection.Request;
import io.miniredis.client.internal.connection.RequestRouter;
import io.miniredis.client.internal.connection.RetryableError;
import io.miniredis.client.internal.queue.Acknowledgements;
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
  private final Map<Request<?>, List<LeasedJob>> retrying = new ConcurrentHashMap<>();

  /**
   * Creates the sender of one worker.
   *
   * @param changed called when {@link #retryCount} changes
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
   * @param onRetry called on a network thread before each retry
   */
  <R> CompletableFuture<R> send(List<LeasedJob> jobs, Request<R> request, Runnable onRetry) {
    request.onRetry(
        () -> {
          beforeRetry(jobs, request);
          onRetry.run();
        });
    return router.send(Acknowledgements.untilAnswered(request));
  }

  private void beforeRetry(List<LeasedJob> jobs, Request<?> request) {
    if (request.waitsForMemory()) {
      if (jobs.stream().allMatch(job -> job.lost)) { // a full server does not check the lease
        request.abandon(jobs.get(0).notLeased());
        return;
      }
      if (request.retryableErrors() == 1) {
        warnings.warn(
            jobs.get(0) + " repeats " + request.command + " until the server has memory for it",
            null);
      }
      serverFull.run();
    }
    if (retrying.put(request, jobs) == null) {
      changed.run();
      request.result.whenComplete(
          (reply, problem) -> {
            retrying.remove(request);
            changed.run();
          });
    }
  }

  /** The number of commands that are being retried. */
  int retryCount() {
    return retrying.size();
  }

  /** Returns the jobs whose commands are being retried. */
  Set<LeasedJob> waitingJobs() {
    Set<LeasedJob> jobs = new HashSet<>();
    retrying.values().forEach(jobs::addAll);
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
    retrying.forEach(
        (request, jobs) -> {
          if (jobs.contains(job) && which.test(request)) {
            RetryableError last = request.lastError();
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

  /** Whether a command has failed with an error reply that no retry would change. */
  static boolean isPermanentError(Throwable problem) {
    return problem instanceof QueueCommandException || problem instanceof QueueShutDownException;
  }

  /**
   * Creates the exception that fails a job without a retry, because the server has permanently
   * refused one of its commands.
   *
   * @param what names what was refused, such as a step, for the message
   */
  static DoNotRetryException permanentFailure(String what, Throwable error) {
    String advice =
        Replies.hasCode(error, "CROSSSLOT")
            ? ": give both queues the same hash tag, as in {reports} and {reports}:pages"
            : "";
    return new DoNotRetryException(
        LogText.escape(what) + " was refused: " + error.getMessage() + advice);
  }
}
