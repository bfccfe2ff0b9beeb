package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.queue.value.QueueEvents;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.ResultWaiters;
import io.miniredis.server.queue.value.jobs.JobOutcome;
import io.miniredis.server.queue.value.jobs.QueueJob;

/**
 * Removes jobs in any state, and replies with their number. Their ids are free again, also in a
 * queue with DEDUP. A consumer that has leased one of them gets NOTLEASED at its next Q.EXTEND,
 * Q.DONE or Q.FAIL, also if a later job has the id: see {@link LateWorkers}. Their unfinished
 * children are cancelled too. With IFDEQ, it removes one job, and only if that has this {@linkplain
 * JobDigest digest}.
 *
 * <p>Checked in this order: the digest, the key's type.
 */
final class QCancel implements Command {
  static final CommandSpec Q_CANCEL =
      CommandSpec.queue("Q.CANCEL", -3, "key <id [id ...] | id IFDEQ digest>")
          .deletesFrom(1)
          .fast()
          .followsLinks()
          .docs("0.1.0", "O(N) for N ids", "Removes jobs from a queue in any state.");

  @Override
  public void execute(Call call) {
    String digest = call.argc() == 5 && call.argIs(3, "IFDEQ") ? JobDigest.parse(call, 4) : null;
    int end = digest == null ? call.argc() : 3;
    QueueValue queue = call.find(1, QueueValue.TYPE);
    int n = 0;
    for (int i = 2; queue != null && i < end; i++) {
      QueueJob job = JobDigest.find(call, queue, i, digest);
      if (job != null) {
        cancel(call, queue, job);
        n++;
      }
    }
    call.reply().integer(n);
    if (queue != null && n > 0) {
      Flows.settle(call, 1, queue);
      call.changed(1, QueueEvents.CANCEL);
    }
  }

  /**
   * Cancels a job, records that in the history, and wakes the clients that wait for its result. The
   * caller must publish the keyspace notification.
   */
  static void cancel(Call call, QueueValue queue, QueueJob job) {
    LateWorkers.revoke(call, queue, job);
    History.finish(call, 1, queue, job, JobOutcome.CANCELLED);
    QueueOperations.CANCEL.apply(call, 1, queue, job);
    ResultWaiters.wake(call, job);
  }
}
