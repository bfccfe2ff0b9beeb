package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.StableErrors;
import io.miniredis.server.queue.value.QueueEvents;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.history.FinishedJob;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.steps.JobStep;
import io.miniredis.server.value.bytes.Slice;

/**
 * Sends a job the value that it awaits under a name, now or later, and replies with 1. The first
 * value counts: the reply to its repetition is 1 again, and to any other 0. The history keeps no
 * values, so for a finished job that had one it is always 0. The job may be dead, or in its
 * dead-letter queue. It may use the reserve of a full server.
 *
 * <p>Checked in this order: that the queue exists (NOQUEUE) and is one, the job (NOJOB), that no
 * put is replacing it (TRYAGAIN), that the wait has not timed out (TIMEDOUT), the name, the type of
 * a step of that name, the job's limits, the right to write a dead letter (NOPERM).
 */
final class QSend implements Command {
  private static final int NAME = 3;
  private static final int VALUE = 4;

  private static final CommandError NO_JOB =
      CommandError.of("NOJOB there is no such job, or it has finished without this value");
  private static final CommandError TIMED_OUT =
      CommandError.of("TIMEDOUT the job has stopped waiting for this value");
  private static final CommandError REPLACED = CommandError.of(StableErrors.AWAITS_REPLACEMENT);

  static final CommandSpec Q_SEND =
      CommandSpec.queue("Q.SEND", 5, "key id name value")
          .insertsInto(1)
          .denyOom()
          .fast()
          .followsLinks()
          .docs("0.1.0", "O(1)", "Sends a job a value that it awaits.");

  @Override
  public boolean mayUseReserve(Call call) {
    return true;
  }

  @Override
  public void execute(Call call) {
    QueueValue queue = QueueArguments.existing(call);
    QueueJob own = queue.find(call.arg(2));
    QueueJob job = own == null ? DeadLetters.find(call, queue, call.arg(2)) : own;
    if (job == null) {
      FinishedJob finished = queue.finished(call.arg(2), call.monotonicMillis().now());
      if (finished == null || finished.steps().stream().noneMatch(step -> hasValue(call, step))) {
        throw NO_JOB;
      }
      call.reply().integer(0);
      return;
    }
    if (job.successor() != null) {
      throw REPLACED;
    }
    JobStep step = job.flow().step(call.arg(NAME));
    JobStep first = step == null ? job.flow().sent(call.arg(NAME)) : step;
    if (first != null && (step == null || hasValue(call, step.summary()))) {
      call.reply().integer(Slice.of(first.value()).contentEquals(call.arg(VALUE)) ? 1 : 0);
      return;
    }
    Flows.checkStep(call, job, JobStep.Type.AWAIT, call.length(VALUE));
    if (own == null) {
      call.permissions().require(Slice.of(queue.deadLetterKey()), false, true);
    }
    Call where = own == null ? call.linked(queue.deadLetterKey()) : call;
    long now = call.monotonicMillis().now();
    QueueOperations.SEND.apply(
        where, QueueArguments.existing(where), job, call.arg(NAME), call.arg(VALUE), now);
    call.reply().integer(1);
    where.changed(1, step == null ? QueueEvents.STEP : QueueEvents.READY);
  }

  /**
   * Whether {@code step} is an await for the name given in this Q.SEND, and has already received
   * its value. Throws TIMEDOUT if that await has timed out.
   */
  private static boolean hasValue(Call call, JobStep.Summary step) {
    if (step.type() != JobStep.Type.AWAIT || !step.name().contentEquals(call.arg(NAME))) {
      return false;
    }
    if (step.outcome() == JobStep.Outcome.TIMEOUT) {
      throw TIMED_OUT;
    }
    return step.outcome() != JobStep.Outcome.WAITING && step.outcome() != JobStep.Outcome.CANCELLED;
  }
}
