package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.queue.value.JobStep;
import io.miniredis.server.queue.value.QueueEvents;
import io.miniredis.server.queue.value.QueueJob;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueValue;

/**
 * Stores the value of a named step with a leased job, or overwrites it, and replies OK. Later
 * deliveries read it with Q.STEPS. It may use the reserve of a full server. OOM means that it can
 * be stored later.
 *
 * <p>Checked in this order: DELIVERY, that the queue exists (NOQUEUE) and is one, that this
 * delivery holds the job (NOTLEASED), the name, the type of a step of that name, the job's limits,
 * the memory.
 */
final class QStep implements Command {
  private static final int VALUE = 4;
  private static final int DELIVERY = 6;

  static final CommandSpec Q_STEP =
      CommandSpec.queue("Q.STEP", 7, "key id name value DELIVERY n")
          .updates(1)
          .denyOom()
          .fast()
          .followsLinks()
          .docs("0.1.0", "O(1)", "Stores the value of a step of a leased job.");

  @Override
  public boolean mayUseReserve(Call call) {
    return true;
  }

  @Override
  public void execute(Call call) {
    Flows.checkDelivery(call, DELIVERY);
    QueueValue queue = QueueArguments.existing(call);
    QueueJob job = QueueArguments.held(call, queue, 2, DELIVERY);
    Flows.checkStep(call, job, JobStep.Type.VALUE, call.length(VALUE));
    JobStep old = job.flow().step(call.arg(3));
    long growth = call.length(VALUE) - (old == null ? 0 : old.value().length);
    FlowAdmission.checkFits(call, job, growth);
    FlowAdmission.admitStore(call, queue, job, FlowAdmission.Stage.STEP, growth);
    long now = call.monotonicMillis().now();
    QueueOperations.STEP.apply(call, queue, job, call.arg(3), call.arg(VALUE), now);
    call.reply().simple("OK");
    call.changed(1, QueueEvents.STEP);
  }
}
