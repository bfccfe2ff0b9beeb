package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.Right;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.queue.value.QueueEvents;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.jobs.JobAttribute;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.options.QueueOrder;
import io.miniredis.server.value.bytes.Slice;

/**
 * Changes the payload, priority or delay of a ready or delayed job. It keeps its deliveries, errors
 * and backoff, unless RESET is given. Replies with 1, or 0 if there is no such job. DELAY 0 makes a
 * delayed job ready. With IFDEQ, the job must have that {@linkplain JobDigest digest}.
 *
 * <p>Checked in this order: the options in their order, for PAYLOAD the right to put jobs (NOPERM),
 * the key's type, the job, that the queue has priorities if one is given.
 */
final class QUpdate implements Command {
  private static final int FIRST = 3;

  static final CommandSpec Q_UPDATE =
      CommandSpec.queue(
              "Q.UPDATE", -4, "key id <[PAYLOAD p] [PRIORITY p] [DELAY ms] [RESET]> [IFDEQ digest]")
          .updates(1)
          .denyOom()
          .fast()
          .docs(
              "0.1.0",
              "O(1), O(log N) in a priority queue",
              "Changes a job that is ready or delayed.");

  @Override
  public void execute(Call call) {
    int payload = 0;
    int priority = 0;
    long delay = -1;
    boolean reset = false;
    String digest = null;
    OptionReader options = call.options(FIRST);
    while (options.hasNext()) {
      if (options.option("PAYLOAD")) {
        payload = options.value();
        call.permissions().require(Right.PUT_JOBS, call.arg(1));
      } else if (options.option("PRIORITY")) {
        priority = options.value();
        QueueArguments.integer(call, priority, "PRIORITY");
      } else if (options.option("DELAY")) {
        delay = QueueArguments.millis(call, options.value(), "DELAY", 0);
      } else if (options.accept("RESET")) {
        reset = true;
      } else if (options.option("IFDEQ")) {
        digest = JobDigest.parse(call, options.value());
      } else {
        throw QueueArguments.unexpected(options.word());
      }
    }
    if (payload == 0 && priority == 0 && delay < 0 && !reset) {
      throw CommandError.SYNTAX;
    }
    QueueValue queue = call.find(1, QueueValue.TYPE);
    QueueJob job = queue == null ? null : JobDigest.find(call, queue, 2, digest);
    if (queue == null || job == null || !job.isWaiting()) {
      call.reply().integer(0);
      return;
    }
    if (priority > 0 && queue.options().order() != QueueOrder.PRIORITY) {
      throw QueueErrors.NO_PRIORITIES;
    }
    if (payload > 0) {
      DeadLetters.requireRightAtOrigin(call, job);
    }
    boolean endsBackoff = reset && job.awaitsRetry();
    long due = job.state() == JobState.DELAYED && !endsBackoff ? job.due() : 0;
    if (delay >= 0) {
      due = delay == 0 ? 0 : call.monotonicMillis().after(delay);
    }
    long newPriority = priority == 0 ? job.priority() : call.longArg(priority);
    if (payload == 0) {
      QueueOperations.RESCHEDULE.apply(call, queue, job, due, newPriority);
    } else {
      boolean hasLateWorker = job.hasLostLease();
      QueueOperations.UPDATE.apply(call, queue, job, call.arg(payload), due, newPriority);
      if (hasLateWorker) {
        LateWorkers.guard(call, queue, job);
      }
    }
    if (reset) {
      QueueOperations.ATTRIBUTE.apply(call, 1, queue, job, JobAttribute.RESET, new Slice());
    }
    call.reply().integer(1);
    call.changed(1, QueueEvents.UPDATE);
  }
}
