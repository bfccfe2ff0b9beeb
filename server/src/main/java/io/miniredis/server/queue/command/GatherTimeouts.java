package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.queue.value.QueueEvents;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.steps.DeferredGather;
import org.jspecify.annotations.Nullable;

/**
 * The timeout of a gather that waits for room in its children's queues. It restarts whenever one of
 * those finishes a job, so it expires only if the backlog makes no progress.
 */
final class GatherTimeouts {
  private GatherTimeouts() {}

  /**
   * Returns {@code wait}, a gather that waits for room, with its deadline updated. The previous
   * deadline carries over, but the timeout restarts if the children's queues have finished a job
   * meanwhile.
   *
   * @param former the previous wait of the same gather; null for its first
   */
  static DeferredGather continued(
      Call call, QueueJob job, @Nullable DeferredGather former, DeferredGather wait) {
    long millis = wait.timeout().millis();
    if (millis == 0) {
      return wait;
    }
    long deadline = wait.timeout().deadline();
    if (former != null && former.timeout().millis() != 0) {
      Progress progress = progress(call, former);
      deadline = former.timeout().deadline();
      if (progress.finished != former.timeout().finished()) {
        deadline = Math.max(deadline, progress.at + millis - job.putAt());
      }
    }
    return wait.until(deadline, progress(call, wait).finished);
  }

  /** Extends the deadline of a waiting gather if the backlog ahead of it has made progress. */
  static void prolong(Call call, QueueValue queue, QueueJob job) {
    DeferredGather gather = job.flow().deferred();
    if (gather == null) {
      return;
    }
    DeferredGather.Timeout timeout = continued(call, job, gather, gather).timeout();
    if (timeout.deadline() != gather.timeout().deadline()) {
      QueueOperations.PROLONG.apply(call, queue, job, timeout.deadline(), timeout.finished());
      call.changed(1, QueueEvents.STEP);
    }
  }

  /** The number of jobs that the children's queues have finished, and the time of the last one. */
  private record Progress(long finished, long at) {}

  private static Progress progress(Call call, DeferredGather gather) {
    long finished = 0;
    long at = 0;
    for (byte[] key : gather.watchedQueues()) {
      QueueValue queue = Flows.linked(call, key);
      if (queue != null) {
        finished += queue.totals().finished();
        at =
            Math.max(
                at, queue.flows().index().lastFinish(queue.totals(), call.monotonicMillis().now()));
      }
    }
    return new Progress(finished, at);
  }
}
