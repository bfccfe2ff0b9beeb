package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.FeatureVersion;
import io.miniredis.server.queue.value.QueueJob;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.value.bytes.Slice;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a worker that has lost its lease from ending a later payload of its job, although it names
 * no delivery. The job is guarded for one delivery, which only the connection that fetched it may
 * end without DELIVERY.
 */
final class LateWorkers {
  private LateWorkers() {}

  /** Guards a job that has got a new payload after its lease was lost; null if it is gone. */
  static void guard(Call call, QueueValue queue, @Nullable QueueJob job) {
    if (job != null && job.isWaiting() && call.hasFeatures(FeatureVersion.JOB_GROUP_LIMITS)) {
      QueueOperations.GUARD.apply(call, queue, job);
    }
  }

  /** Checks a Q.DONE or Q.FAIL without DELIVERY. */
  static void check(Call call, QueueValue queue, QueueJob job) {
    if (queue.isGuardedFrom(job, call.session().id())) {
      throw CommandError.of(
          "NOTLEASED the job has a new payload since it lost a lease, and another connection has"
              + " fetched it; send DELIVERY to end it from here: "
              + job.id(new Slice()));
    }
  }
}
