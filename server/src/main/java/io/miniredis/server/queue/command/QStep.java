package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.queue.value.QueueEvents;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.steps.JobStep;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Stores the value of a named step with a leased job, or overwrites it, and replies OK. Later
 * deliveries read it with Q.STEPS. It may use the reserve of a full server. OOM means that it can
 * be stored later. The first value of a name renews the job's attempts, also one that describes how
 * the work has FAILED, unless it is a CURSOR.
 *
 * <p>AFTER stores no value, which must be empty: the handler has reached this stored step, of any
 * type, after the named ones. They move before it, so that a retry from it keeps them.
 *
 * <p>Checked in this order: DELIVERY, the options, that the queue exists (NOQUEUE) and is one, that
 * this delivery holds the job (NOTLEASED), the name, the type of a step of that name, the job's
 * limits, the memory.
 */
final class QStep implements Command {
  private static final int VALUE = 4;
  private static final int DELIVERY = 6;
  private static final int OPTION = 7;

  static final CommandSpec Q_STEP =
      CommandSpec.queue(
              "Q.STEP",
              -7,
              "key id name value DELIVERY n [CURSOR | FAILED | AFTER step [step ...]]")
          .updates(1)
          .denyOom()
          .fast()
          .followsLinks()
          .docs(
              "0.1.0",
              "O(1); O(N) for N steps with AFTER",
              "Stores the value of a step of a leased job.");

  @Override
  public boolean mayUseReserve(Call call) {
    return true;
  }

  @Override
  public void execute(Call call) {
    Flows.checkDelivery(call, DELIVERY);
    if (call.argc() > OPTION + 1 && call.argIs(OPTION, "AFTER") && call.length(VALUE) == 0) {
      reorder(call);
    } else {
      store(call, content(call));
    }
    call.reply().simple("OK");
    call.changed(1, QueueEvents.STEP);
  }

  private static JobStep.Content content(Call call) {
    if (call.argc() == OPTION) {
      return JobStep.Content.RESULT;
    }
    boolean isCursor = call.argIs(OPTION, "CURSOR");
    if (call.argc() > OPTION + 1 || !(isCursor || call.argIs(OPTION, "FAILED"))) {
      throw CommandError.SYNTAX;
    }
    return isCursor ? JobStep.Content.CURSOR : JobStep.Content.FAILED;
  }

  private static void reorder(Call call) {
    QueueValue queue = QueueArguments.existing(call);
    QueueJob job = QueueArguments.held(call, queue, 2, DELIVERY);
    JobStep reached = QueueArguments.step(job, call.arg(3));
    Set<JobStep> passed = new LinkedHashSet<>();
    for (int i = OPTION + 1; i < call.argc(); i++) {
      passed.add(QueueArguments.step(job, call.arg(i)));
    }
    QueueOperations.REORDER.apply(call, queue, job, reached, passed);
  }

  private static void store(Call call, JobStep.Content content) {
    QueueValue queue = QueueArguments.existing(call);
    QueueJob job = QueueArguments.held(call, queue, 2, DELIVERY);
    Flows.checkStep(call, job, JobStep.Type.VALUE, call.length(VALUE));
    JobStep old = job.flow().step(call.arg(3));
    long growth = call.length(VALUE) - (old == null ? 0 : old.value().length);
    FlowAdmission.checkFits(call, job, growth);
    FlowAdmission.admitStore(call, queue, job, FlowAdmission.Stage.STEP, growth);
    long now = call.monotonicMillis().now();
    QueueOperations.STEP.apply(call, queue, job, call.arg(3), call.arg(VALUE), now, content);
  }
}
