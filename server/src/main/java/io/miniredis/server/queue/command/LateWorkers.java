package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.FeatureVersion;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.value.bytes.Slice;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a worker that has lost its lease from ending a later payload of its job, although it names
 * no delivery. The job is guarded for one delivery, which only the connection that fetched it may
 * end without DELIVERY.
 *
 * <p>Likewise, a worker whose job was canceled or purged must not act on a later job with that id.
 * The id is guarded until the worker's lease would have ended.
 */
final class LateWorkers {
  private LateWorkers() {}

  /** Guards a job that has got a new payload after its lease was lost; null if it is gone. */
  static void guard(Call call, QueueValue queue, @Nullable QueueJob job) {
    if (job != null && job.isWaiting() && call.hasFeatures(FeatureVersion.JOB_GROUP_LIMITS)) {
      QueueOperations.GUARD.apply(call, queue, job);
    }
  }

  /** Guards the id of a job that is about to be removed, if it is leased. */
  static void revoke(Call call, QueueValue queue, QueueJob job) {
    if (job.state() == JobState.LEASED && call.hasFeatures(FeatureVersion.CLOCK_STEPS)) {
      QueueOperations.REVOKE.apply(call, queue, job);
    }
  }

  /** As {@link #revoke}, for the leased jobs of a group, or with null of the whole queue. */
  static void revokeAll(Call call, QueueValue queue, @Nullable Slice group) {
    if (call.hasFeatures(FeatureVersion.CLOCK_STEPS)) {
      queue.leased(group).forEach(job -> revoke(call, queue, job));
    }
  }

  /**
   * Checks a Q.EXTEND or Q.PROGRESS without DELIVERY. A worker whose renewals succeeded would go on
   * beyond the end of the guard.
   */
  static void checkId(Call call, QueueValue queue, QueueJob job) {
    if (queue.hasRevokedLeases()
        && queue.isRevokedFor(
            job.id(call.scratch()), call.session().id(), call.monotonicMillis().now())) {
      throw CommandError.of(
          "NOTLEASED a leased job with this id was canceled or purged, and another connection has"
              + " fetched the new one; send DELIVERY to use it from here: "
              + job.id(new Slice()));
    }
  }

  /** Checks a Q.DONE or Q.FAIL without DELIVERY. */
  static void check(Call call, QueueValue queue, QueueJob job) {
    checkId(call, queue, job);
    if (queue.isGuardedFrom(job, call.session().id())) {
      throw CommandError.of(
          "NOTLEASED the job has a new payload since it lost a lease, and another connection has"
              + " fetched it; send DELIVERY to end it from here: "
              + job.id(new Slice()));
    }
  }
}
