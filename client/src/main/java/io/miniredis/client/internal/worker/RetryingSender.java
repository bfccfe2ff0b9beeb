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
import io.miniredis.client.internal.queue.CommandName;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Sends the commands that store what the handlers of a {@link Worker} have done: steps, results,
 * acknowledgements, failures and suspensions.
 *
 * <p>Finished work must not be lost, so a command is retried after every transient error, while the
 * worker renews the leases of its jobs. The retries end with any other reply, with the loss of the
 * lease, or with {@link #giveUp}.
 */
final class RetryingSender {
  private final RequestRouter router;
  private final RateLimitedLog warnings;
  private final WorkerEvents events;
  private final Map<Request<?>, List<LeasedJob>> retrying = new ConcurrentHashMap<>();

  RetryingSender(RequestRouter router, RateLimitedLog warnings, WorkerEvents events) {
    this.router = router;
    this.warnings = warnings;
    this.events = events;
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
    request.onRetry(() -> {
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
    }
    boolean isFirst = retrying.put(request, jobs) == null;
    boolean holdsWork = request.command == CommandName.STEP || request.command == CommandName.DONE;
    events.send(state -> {
      if (isFirst) {
        state.onRetrying(jobs);
      }
      if (request.waitsForMemory()) {
        state.onServerFull(holdsWork ? jobs : List.of());
      }
    });
    if (isFirst) {
      request.result.whenComplete((reply, problem) -> {
        retrying.remove(request);
        events.send(state -> state.onRetryEnded(jobs));
      });
    }
  }

  /** Returns the commands of a job that are being retried, apart from Q.FAIL. */
  private Stream<Request<?>> retriesOf(LeasedJob job) {
    return retrying.entrySet().stream()
        .filter(each -> each.getKey().command != CommandName.FAIL && each.getValue().contains(job))
        .map(Map.Entry::getKey);
  }

  /** Explains the death of a job whose work was not stored before the named deadline. */
  DoNotRetryException reasonToGiveUp(LeasedJob job, String limit) {
    return new DoNotRetryException(
        "the work of the job could not be stored within "
            + limit
            + ", and a retry repeats it. "
            + retriesOf(job).map(RetryingSender::describe).findFirst().orElse(""));
  }

  private static String describe(Request<?> request) {
    RetryableError last = request.lastError();
    return request.command + (last == null ? " got no reply" : " was refused: " + last.message());
  }

  /** Stops retrying the commands that store a job's work, and fails them. */
  void giveUp(LeasedJob job, DoNotRetryException reason) {
    retriesOf(job).toList().forEach(request -> request.abandon(reason));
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
