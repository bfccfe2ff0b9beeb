package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.queue.value.QueueEvents;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.jobs.QueueJob;

/**
 * Sets the remaining lease of a job in milliseconds, and replies with it. DELIVERY requires that
 * the job has not been delivered again, and suffices also after the end of the lease, unless
 * MAXLEASED or GROUPLEASED other jobs are leased by then.
 *
 * <p>All extensions together end TIMELIMIT after the delivery: then the job is retried.
 *
 * <p>Checked in this order: the milliseconds, the options, that the queue exists (NOQUEUE) and is
 * one, that the job is leased (NOTLEASED).
 */
final class QExtend implements Command {
  private static final int DELIVERY = 4;

  static final CommandSpec Q_EXTEND =
      CommandSpec.queue("Q.EXTEND", -4, "key id ms [DELIVERY n]")
          .frees()
          .updates(1)
          .fast()
          .docs("0.1.0", "O(1)", "Extends the lease of a job.");

  @Override
  public void execute(Call call) {
    long millis = QueueArguments.millis(call, 3, "the lease", 1);
    boolean fenced = call.argc() == DELIVERY + 2 && call.argIs(DELIVERY, "DELIVERY");
    if (call.argc() > DELIVERY && !fenced) {
      throw QueueArguments.unexpected(call.arg(DELIVERY));
    }
    if (fenced) {
      QueueArguments.integer(call, DELIVERY + 1, "DELIVERY");
    }
    QueueValue queue = QueueArguments.existing(call);
    QueueJob job = QueueArguments.find(call, queue, 2, fenced ? DELIVERY + 1 : 0);
    long now = call.monotonicMillis().now();
    long latest =
        job == null ? now : queue.latestEnd(job, QueueArguments.timeLimitStart(call, job));
    if (job == null || latest <= now || !queue.hasRoomToLease(job)) {
      throw QueueArguments.notLeased(call.arg(2).toString());
    }
    if (!fenced) {
      LateWorkers.checkId(call, queue, job);
    }
    long start = call.monotonicMillis().endOfAdvance(call.monotonicMillis().after(0));
    QueueOperations.EXTEND.apply(call, 1, queue, job, Math.min(start + millis, latest));
    call.reply().integer(Math.min(millis, latest - now));
    call.changed(1, QueueEvents.EXTEND);
  }
}
