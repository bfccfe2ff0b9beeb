package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.queue.value.QueueEvents;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.steps.JobStep;

/**
 * Suspends a leased job for some milliseconds, once for each name. Replies with {@code suspended},
 * which ends the delivery, or with {@code leased} if the job has slept in this step already. A job
 * that was replaced, or whose queue was shut down immediately, is released instead, with the reply
 * of Q.FAIL.
 *
 * <p>Checked in this order: the duration, and then as in Q.STEP.
 */
final class QSleep implements Command {
  private static final int DELIVERY = 6;

  static final CommandSpec Q_SLEEP =
      CommandSpec.queue("Q.SLEEP", 7, "key id name ms DELIVERY n")
          .updates(1)
          .denyOom()
          .fast()
          .followsLinks()
          .docs("0.1.0", "O(1)", "Suspends a leased job for a time, as one of its steps.");

  @Override
  public boolean mayUseReserve(Call call) {
    return true;
  }

  @Override
  public void execute(Call call) {
    long millis = QueueArguments.millis(call, 4, "a sleep", 0);
    Flows.checkDelivery(call, DELIVERY);
    QueueValue queue = QueueArguments.existing(call);
    QueueJob job = QueueArguments.held(call, queue, 2, DELIVERY);
    boolean hasSlept = job.flow().step(call.arg(3)) != null;
    Flows.checkStep(call, job, JobStep.Type.SLEEP, hasSlept ? 0 : call.length(4));
    if (hasSlept) {
      call.reply().simple(JobState.LEASED.label());
    } else if (!Flows.releaseIfObsolete(call, queue, job)) {
      long until = call.monotonicMillis().after(millis);
      QueueOperations.SLEEP.apply(call, queue, job, call.arg(3), millis, until);
      call.reply().simple(JobState.SUSPENDED.label());
      Flows.settle(call, 1, queue);
      call.changed(1, QueueEvents.SUSPEND);
    }
  }
}
