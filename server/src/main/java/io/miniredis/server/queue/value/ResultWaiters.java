package io.miniredis.server.queue.value;

import io.miniredis.server.engine.Call;
import io.miniredis.server.queue.value.jobs.QueueJob;

/** The clients that are blocked on one job, in Q.RESULT or Q.FOLLOW. */
public final class ResultWaiters {
  private ResultWaiters() {}

  /**
   * Wakes the clients that are blocked on a job, after it has made progress, finished, died or been
   * removed. The job's queue must be argument 1 of the call.
   */
  public static void wake(Call call, QueueJob job) {
    wake(call, 1, job);
  }

  /**
   * Wakes the clients that are blocked on a job.
   *
   * @param key the index of the argument that names the job's queue
   */
  public static void wake(Call call, int key, QueueJob job) {
    if (exist(call, key)) {
      call.block().changedPart(key, job.id(call.scratch()).toBytes());
    }
  }

  public static boolean exist(Call call, int key) {
    return call.block().partsAreWaitedFor(key, QueueValue.TYPE);
  }
}
