package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.Right;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes a dead job ready again, with its deliveries counted anew, or a delayed or sleeping one
 * ready at once; with ALL, all dead jobs. A dead letter that is not leased goes back to the queue
 * that it comes from. Replies with their number. With PAYLOAD, the job runs with that payload; a
 * job that is not retried keeps its own. With IFDEQ, the job must have that {@linkplain JobDigest
 * digest}.
 *
 * <p>GROUP restricts ALL to one job group, in the order of the deaths, and ORIGIN to the letters of
 * one queue. WAKE retries no dead job, but ends the backoff of the failed ones.
 *
 * <p>With FROM, a dead job runs that step and the later ones again; with ALL, each job that has
 * died in that step. Without FROM, a job that has died of a step whose outcome is final, or of such
 * a child, stays dead, since it would die the same way: if no other job is retried, the reply is an
 * error that says so.
 *
 * <p>ALL is atomic for as many jobs as a {@link RetrySelection} takes. Beyond that it is a {@link
 * SteppedRetry}, which a transaction or script cannot run.
 *
 * <p>Checked in this order: the options, for PAYLOAD the right to put jobs (NOPERM), that the queue
 * exists (NOQUEUE) and is one, that it was not shut down with IMMEDIATE (QUEUESHUTDOWN), since no
 * client could take the jobs, that a transaction or script needs no steps, that the user may put
 * jobs into the queues of all these letters (NOPERM), that there is room for the payload (OOM).
 */
final class QRetry implements Command {
  static final CommandSpec Q_RETRY =
      CommandSpec.queue(
              "Q.RETRY",
              -3,
              "key <id [FROM step] [PAYLOAD payload] [IFDEQ digest] | ALL [GROUP name] [WAKE] [ORIGIN queue] [FROM step]>")
          .updates(1)
          .locksAll() // letters come from any queue
          .docs(
              "0.1.0",
              "O(1); O(N) for N dead jobs with ALL; O(N log N) for N jobs of a GROUP",
              "Makes dead jobs ready again.");

  @Override
  public void execute(Call call) {
    QRetryOptions options = new QRetryOptions(call);
    if (call.mayWait() && call.isResumed()) {
      call.<SteppedRetry>offloaded().resume(call, options);
      return;
    }
    Slice payload = options.payload;
    if (payload != null) {
      call.permissions().require(Right.PUT_JOBS, call.arg(1));
    }
    QueueValue queue = QueueArguments.existing(call);
    if (queue.isEmptied()) {
      throw QueueErrors.SHUT_DOWN;
    }
    List<QueueJob> jobs =
        options.all ? RetrySelection.of(call, queue, options) : one(call, queue, options);
    if (jobs == null) {
      SteppedRetry.begin(call, queue, options);
      return;
    }
    if (!options.wakes) {
      Retries.checkOrigins(call, jobs);
      Retries.checkSteps(call, jobs, options.step);
    }
    if (payload != null && !jobs.isEmpty()) {
      call.memory().admitGrowth(payload.length());
    }
    Retries.reserveEffects(call, jobs, options.step);
    call.reply().integer(Retries.apply(call, queue, jobs, options));
  }

  private static List<QueueJob> one(Call call, QueueValue queue, QRetryOptions options) {
    QueueJob job = JobDigest.find(call, queue, 2, options.digest);
    return job == null ? new ArrayList<>() : new ArrayList<>(List.of(job));
  }
}
