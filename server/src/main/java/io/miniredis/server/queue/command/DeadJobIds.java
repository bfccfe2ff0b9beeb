package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.FeatureVersion;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.value.bytes.Slice;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a put does with the id of a dead job. Within DEDUP, it is a duplicate. Otherwise the
 * dead job stays under a generated id. Only a put that is meant to take its place deletes it: one
 * with REPLACE, or one into the group that it holds.
 */
final class DeadJobIds {
  private DeadJobIds() {}

  /** Whether a put must be refused as a duplicate. */
  static boolean isTaken(Call call, QueueValue queue, Slice id, QPutOptions put, long now) {
    if (put.replace) {
      return false;
    }
    QueueJob dead = staying(call, queue, queue.find(id), put);
    if (dead == null) {
      return queue.isTaken(id, now);
    }
    if (queue.isRecent(id, now)) {
      return true;
    }
    call.memory().reserveWorking(dead.payload(call.scratch()).length()); // a new id copies it
    return false;
  }

  /** Frees the id of {@code former} for a put, if that is a dead job that must stay. */
  static void free(Call call, QueueValue queue, @Nullable QueueJob former, QPutOptions put) {
    QueueJob dead = staying(call, queue, former, put);
    if (dead != null) {
      QueueOperations.RENUMBER.apply(call, queue, dead);
    }
  }

  private static @Nullable QueueJob staying(
      Call call, QueueValue queue, @Nullable QueueJob job, QPutOptions put) {
    return job != null
            && job.state() == JobState.DEAD
            && !put.replace
            && !holdsGroupOf(call, queue, job, put)
            && call.hasFeatures(FeatureVersion.JOB_GROUP_LIMITS)
        ? job
        : null;
  }

  /** Whether a dead job holds the group of a put. A put that names none goes into the job's. */
  static boolean holdsGroupOf(Call call, QueueValue queue, QueueJob job, QPutOptions put) {
    Slice group = job.group(new Slice());
    return group != null
        && job.state() == JobState.DEAD
        && queue.holdsGroupIfDead(job)
        && (put.group == 0 || group.contentEquals(call.arg(put.group, new Slice())));
  }

  /** The operation that removes a job for its dead-letter queue. */
  static QueueOperations.Death move(Call call, QueueValue queue, QueueJob job) {
    return queue.isRecent(job.id(new Slice()), call.monotonicMillis().now())
            && call.hasFeatures(FeatureVersion.JOB_GROUP_LIMITS)
        ? QueueOperations.MOVEKEEP
        : QueueOperations.MOVE;
  }
}
