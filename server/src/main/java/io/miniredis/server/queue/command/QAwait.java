package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.queue.value.QueueEvents;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.steps.JobStep;

/**
 * Suspends a leased job until Q.SEND has sent the value of a name, or for at most TIMEOUT
 * milliseconds. Replies with the state of the job: {@code suspended}; {@code ready} if the value is
 * there already, which also ends the delivery; or {@code leased} if the step has ended in an
 * earlier delivery. Q.STEPS then has its outcome. An obsolete job is released as by Q.SLEEP.
 *
 * <p>Checked in this order: the options, and then as in Q.STEP.
 */
final class QAwait implements Command {
  private static final int DELIVERY = 5;

  static final CommandSpec Q_AWAIT =
      CommandSpec.queue("Q.AWAIT", -6, "key id name DELIVERY n [TIMEOUT ms]")
          .updates(1)
          .denyOom()
          .fast()
          .followsLinks()
          .docs("0.1.0", "O(1)", "Suspends a leased job until it is sent a value.");

  @Override
  public boolean mayUseReserve(Call call) {
    return true;
  }

  @Override
  public void execute(Call call) {
    Flows.checkDelivery(call, DELIVERY);
    long until = 0;
    OptionReader options = call.options(DELIVERY + 1);
    while (options.hasNext()) {
      if (!options.option("TIMEOUT")) {
        throw QueueArguments.unexpected(options.word());
      }
      until =
          call.monotonicMillis().after(QueueArguments.millis(call, options.value(), "TIMEOUT", 1));
    }
    QueueValue queue = QueueArguments.existing(call);
    QueueJob job = QueueArguments.held(call, queue, 2, DELIVERY);
    Flows.checkStep(call, job, JobStep.Type.AWAIT, 0);
    if (job.flow().step(call.arg(3)) != null) {
      call.reply().simple(JobState.LEASED.label());
    } else if (!Flows.releaseIfObsolete(call, queue, job)) {
      QueueOperations.AWAIT.apply(
          call, queue, job, call.arg(3), call.monotonicMillis().now(), until);
      call.reply().simple(job.state().label());
      Flows.settle(call, 1, queue);
      call.changed(1, QueueEvents.SUSPEND);
    }
  }
}
