package io.miniredis.client.internal.worker;

import io.lettuce.core.protocol.CommandArgs;
import io.miniredis.client.NotLeasedException;
import io.miniredis.client.internal.Fields;
import io.miniredis.client.internal.Futures;
import io.miniredis.client.internal.Replies;
import io.miniredis.client.internal.Utf8;
import io.miniredis.client.internal.connection.Request;
import io.miniredis.client.internal.connection.RequestRouter;
import io.miniredis.client.internal.queue.Acknowledgements;
import io.miniredis.client.internal.queue.CommandName;
import io.miniredis.client.internal.queue.QueueCommands;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Sends the commands that keep and check leases, and turns their replies into events. */
final class LeaseRenewer {
  private final RequestRouter router;
  private final WorkerOptions options;
  private final WorkerEvents events;

  LeaseRenewer(RequestRouter router, WorkerOptions options, WorkerEvents events) {
    this.router = router;
    this.options = options;
    this.events = events;
  }

  void renew(List<LeasedJob> jobs, long sentAt) {
    router.sendAll(jobs.stream().map(job -> renewal(job, sentAt)).toList());
  }

  private Request<Long> renewal(LeasedJob job, long sentAt) {
    Request<Long> request =
        Acknowledgements.extend(
            job.raw.key(), job.raw.id(), job.raw.delivery(), job.raw.leaseMillis());
    request.result.whenComplete((millis, problem) -> {
      if (problem == null) {
        events.send(state -> state.onRenewed(job, sentAt, TimeUnit.MILLISECONDS.toNanos(millis)));
      } else if (problem instanceof NotLeasedException) {
        events.send(state -> state.onLeaseLost(job));
      } else {
        events.send(state -> state.onRenewalFailed(job));
      }
    });
    return request;
  }

  void check(List<LeasedJob> jobs) {
    Map<String, List<LeasedJob>> byQueue =
        jobs.stream().collect(Collectors.groupingBy(job -> job.queue));
    Futures.allOf(byQueue.values().stream().map(this::checkQueue))
        .whenComplete((nothing, problem) -> events.send(WorkerState::onChecked));
  }

  /** Sends Q.CHECK. It replies {@code held}, {@code overtime} or {@code lost} for each job. */
  private CompletableFuture<Void> checkQueue(List<LeasedJob> ofOneQueue) {
    CommandArgs<byte[], byte[]> arguments = Request.arguments().addKey(ofOneQueue.get(0).raw.key());
    for (LeasedJob job : ofOneQueue) {
      arguments.add(Utf8.bytes(job.raw.id())).add(job.raw.delivery());
    }
    return router
        .send(new Request<>(CommandName.CHECK, arguments, true, Replies::texts))
        .thenAccept(states -> {
          for (int i = 0; i < states.size(); i++) {
            LeasedJob job = ofOneQueue.get(i);
            if (states.get(i).equals("lost")) {
              events.send(state -> state.onLeaseLost(job));
            } else if (states.get(i).equals("overtime")) {
              events.send(state -> state.onOvertime(job));
            }
          }
        });
  }

  /** Aborts a job whose lease is lost, and logs the reason. */
  void abortLost(LeasedJob job) {
    options.listener().leaseLost(job);
    job.abort();
    router
        .send(QueueCommands.job(job.raw.key(), job.raw.id(), LeaseRenewer::reason))
        .thenApply(reason -> reason.orElse("it was cancelled, purged or done elsewhere"))
        .exceptionally(problem -> "its lease is lost")
        .thenAccept(
            reason -> options.warnings().alwaysWarn(job + " was interrupted: " + reason, null));
  }

  private static String reason(Fields job) {
    return (job.get("finished") == null ? "its lease has expired" : "it is " + job.text("state"))
        + job.optional("error")
            .map(error -> ", " + error.lines().findFirst().orElse(""))
            .orElse("");
  }
}
