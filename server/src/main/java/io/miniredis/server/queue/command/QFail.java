package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.queue.value.QueueEvents;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.ResultWaiters;
import io.miniredis.server.queue.value.jobs.JobAttribute;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.value.bytes.Slice;

/**
 * Returns a failed job to its queue, and replies with its new state: {@code ready} after the
 * others, {@code delayed} for DELAY milliseconds or by the queue's BACKOFF and JITTER, {@code dead}
 * after MAXDELIVERIES deliveries or with DEAD; {@code dropped} if the queue was shut down at once,
 * or if a put with REPLACE RESET takes its place. ERROR stores the reason for Q.JOB: a line, and
 * perhaps a stack trace, of at most 8 KiB together. STEP names the step whose failure this is, so
 * that Q.RETRY can tell whether it would recur. The job shows that name until its next delivery.
 *
 * <p>RELEASE undoes the delivery instead: the job is the next one to be taken, or with DELAY waits
 * that long, and nothing counts as a failure. DELIVERY requires that the job has not been delivered
 * again, and suffices also after the end of the lease.
 *
 * <p>Checked in this order: the options in their order, that the queue exists (NOQUEUE) and is one,
 * that the job is leased (NOTLEASED), that a new step's name is UTF-8, that the user may write the
 * dead-letter queue of a job that dies (NOPERM).
 */
final class QFail implements Command {
  static final CommandSpec Q_FAIL =
      CommandSpec.queue(
              "Q.FAIL",
              -3,
              "key id [DELAY ms] [ERROR text] [STEP name] [DEAD | RELEASE] [DELIVERY n]")
          .updates(1)
          .fast()
          .followsLinks()
          .docs(
              "0.1.0",
              "O(1), O(log N) in a priority queue",
              "Reports a job as failed, so that it is retried or becomes a dead letter.");

  @Override
  public void execute(Call call) {
    QFailOptions options = QFailOptions.parse(call);
    QueueValue queue = QueueArguments.existing(call);
    checkLink(call, queue, options);
    QueueJob job = QueueArguments.held(call, queue, 2, options.delivery);
    if (options.delivery == 0) {
      LateWorkers.check(call, queue, job);
    }
    if (options.release) {
      release(call, queue, job, options.delay);
      return;
    }
    if (options.step > 0) {
      NewNames.checkStep(job.flow(), call.arg(options.step));
    }
    Slice error =
        options.error > 0 ? History.affordableError(call, call.arg(options.error)) : new Slice();
    History.failedAttempt(call, queue, job, error);
    if (options.error > 0) {
      QueueOperations.ERROR.apply(call, queue, job, error);
    }
    if (options.step > 0
        && job.successor() == null
        && (job.hasFlow() || call.memory().room(MemoryPurpose.STEP) >= 0)) {
      QueueOperations.ATTRIBUTE.apply(
          call, 1, queue, job, JobAttribute.FAILED_STEP, call.arg(options.step));
    }
    if (options.dead || queue.isSpent(job)) {
      DeadLetters.deadLetter(call, queue, job, false);
      call.reply().simple("dead");
      Flows.settle(call, 1, queue);
      call.changed(1, QueueEvents.FAIL);
      call.changed(1, QueueEvents.DEAD);
      return;
    }
    long delay =
        options.delay >= 0
            ? options.delay
            : queue.options().backoff(job.countedDeliveries(), call.randomness().generator());
    long due = delay == 0 ? 0 : call.monotonicMillis().after(delay);
    QueueOperations.FAIL.apply(call, 1, queue, job, due);
    reply(call, job);
    Flows.settle(call, 1, queue);
    call.changed(1, QueueEvents.FAIL);
  }

  /** Undoes the delivery of a leased job, and replies with its state. */
  static void release(Call call, QueueValue queue, QueueJob job, long delay) {
    QueueOperations.RELEASE.apply(call, 1, queue, job);
    if (delay > 0 && !job.hasEnded()) {
      long until = Math.max(call.monotonicMillis().after(delay), job.heldUntil());
      QueueOperations.POSTPONE.apply(call, 1, queue, job, until);
    }
    reply(call, job);
    Flows.settle(call, 1, queue);
    call.changed(1, QueueEvents.RELEASE);
  }

  /**
   * Throws if this Q.FAIL would move the job to a dead-letter queue to which the user may not
   * write.
   */
  private static void checkLink(Call call, QueueValue queue, QFailOptions options) {
    if (options.release || queue.deadLetterKey().length == 0 || call.permissions().isUnlimited()) {
      return;
    }
    QueueJob job = QueueArguments.find(call, queue, 2, options.delivery);
    if (job != null && !queue.holdsGroupIfDead(job) && (options.dead || queue.isSpent(job))) {
      call.permissions().require(Slice.of(queue.deadLetterKey()), false, true);
    }
  }

  private static void reply(Call call, QueueJob job) {
    if (job.hasEnded()) {
      ResultWaiters.wake(call, job);
      call.reply().simple("dropped");
    } else {
      call.reply().simple(job.state().label());
    }
  }
}
