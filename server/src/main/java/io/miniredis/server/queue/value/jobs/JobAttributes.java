package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.queue.value.options.JobLimits;
import io.miniredis.server.value.bytes.Slice;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What only some jobs have: a group, a TTL, headers, limits, progress and past attempts. */
public final class JobAttributes {
  private final QueueJobs jobs;
  private final JobLifecycle lifecycle;

  JobAttributes(QueueJobs jobs, JobLifecycle lifecycle) {
    this.jobs = jobs;
    this.lifecycle = lifecycle;
  }

  /**
   * Sets an optional attribute of a job.
   *
   * @throws IllegalArgumentException if the value is invalid
   */
  public void attribute(QueueJob job, JobAttribute attribute, Slice value) {
    switch (attribute) {
      case EXPIRY -> {
        if (!value.isLong()) {
          throw new IllegalArgumentException("a job has the expiry " + value);
        }
        lifecycle.details(job, details -> details.expiry = new JobExpiry(job, value.asLong()));
        updateExpiry(job);
      }
      case GROUP, WAITING_GROUP -> joinGroup(job, value, attribute == JobAttribute.WAITING_GROUP);
      case CONSUMER -> lifecycle.restoreConsumer(job, name(value));
      case PROGRESS -> progress(job, JobProgress.parse(value));
      case ATTEMPTS -> attempts(job, JobAttempt.unpack(value.toBytes()));
      case HEADERS -> {
        byte[] packed = value.toBytes();
        headers(job, JobHeaders.unpack(packed).isEmpty() ? null : packed);
      }
      case THROTTLED -> {
        if (job.state != JobState.DELAYED || !jobs.isIndexed(job)) {
          throw new IllegalArgumentException("a job that is not delayed is throttled");
        }
        lifecycle.restorePostponed(job);
      }
      case ISOLATION -> restoreIsolation(job, value);
      case LIMITS -> limits(job, JobLimits.parse(value));
      case ACTIVE -> restoreActive(job);
      case TURN -> GroupTurns.restore(job, value);
      case RESET -> lifecycle.reset(job);
      case GUARDED -> lifecycle.guard(inQueue(job), true);
      case PARENT, STEP, FLOW, SENT, DEFERRED, FAILED_STEP ->
          jobs.flows().restore(inQueue(job), attribute, value);
      case ORIGIN -> {
        JobOrigin origin = JobOrigin.parse(value);
        jobs.countLetter(job, -1);
        lifecycle.changeFlow(job, details -> details.origin = origin);
        jobs.countLetter(job, 1);
      }
    }
  }

  /** Removes the TTL, limits, headers and steps of a job that gets a new payload. */
  public void clearPutOptions(QueueJob job) {
    clearSteps(job);
    clearExpiry(job);
    headers(job, null);
    if (!job.limits().isEmpty()) {
      limits(job, JobLimits.NONE);
    }
  }

  private void limits(QueueJob job, JobLimits limits) {
    lifecycle.details(job, details -> details.limits = limits);
    jobs.featureVersion = Math.max(jobs.featureVersion, limits.featureVersion());
    jobs.ready.reprice(job.group());
  }

  private void restoreActive(QueueJob job) {
    if (job.member() == null || job.state == JobState.DEAD || !jobs.isIndexed(job)) {
      throw new IllegalArgumentException("a job cannot count for GROUPACTIVE");
    }
    jobs.ready.reorder(job, () -> lifecycle.activate(job, true));
  }

  void clearSteps(QueueJob job) {
    if (job.hasFlow()) {
      jobs.flows().clearSteps(job);
    }
  }

  /** Sets the message of the last failure. */
  public void error(QueueJob job, byte @Nullable [] error) {
    if (error != null || job.details != null) {
      lifecycle.details(job, details -> details.error = error);
    }
  }

  private void headers(QueueJob job, byte @Nullable [] packed) {
    if (packed != null || job.details != null) {
      lifecycle.details(job, details -> details.headers = packed);
    }
  }

  public void progress(QueueJob job, JobProgress progress) {
    lifecycle.details(job, details -> details.progress = progress);
  }

  public void attempts(QueueJob job, List<JobAttempt> attempts) {
    if (!attempts.isEmpty() || job.details != null) {
      lifecycle.details(job, details -> details.attempts = JobAttempt.pack(attempts));
    }
  }

  private void restoreIsolation(QueueJob job, Slice name) {
    JobIsolation isolation = name.oneOf(JobIsolation.values());
    if (isolation == null
        || !jobs.isIndexed(job)
        || (job.state == JobState.READY && job.member() != null)) {
      throw new IllegalArgumentException("a job has the isolation " + name);
    }
    if (job.state == JobState.READY) {
      lifecycle.unlink(job);
      lifecycle.isolate(job, isolation);
      jobs.ready.restore(job);
    } else {
      lifecycle.isolate(job, isolation);
    }
  }

  private QueueJob inQueue(QueueJob job) {
    if (!jobs.isIndexed(job)) {
      throw new IllegalArgumentException("a successor has a step, a parent or a guard");
    }
    return job;
  }

  private static Slice name(Slice consumer) {
    if (consumer.length() > Short.MAX_VALUE) {
      throw new IllegalArgumentException("the name of a consumer is too long");
    }
    return consumer;
  }

  // ---- the group

  private void joinGroup(QueueJob job, Slice name, boolean waits) {
    if (waits && !job.isWaiting()) {
      throw new IllegalArgumentException("a leased or dead job waits for its group " + name);
    }
    if (job.member() != null && jobs.isRestoring()) {
      throw new IllegalArgumentException("a job has a second group " + name);
    }
    if (isInGroup(job, name)) {
      return; // keeps its place
    }
    boolean hasPlace = jobs.isIndexed(job);
    boolean moves = hasPlace && job.state == JobState.READY && job.member() != null;
    if (moves) {
      lifecycle.unlink(job);
    }
    JobMembership member = changeGroup(job, name);
    if (moves) {
      jobs.groups().ready(member, false);
    } else if (hasPlace && jobs.isRestoring()) {
      jobs.groups().restore(member, !waits);
    } else if (hasPlace && job.state == JobState.READY) {
      jobs.groups().adopt(member);
    } else if (hasPlace) {
      jobs.groups().placed(member);
    }
  }

  /**
   * Gives a new job the front position in {@code group}, where the dead job that it replaces was
   * blocking the others. Does nothing if the new job belongs to a different group.
   */
  public void inheritTurn(QueueJob job, Slice group) {
    if (job.member() == null) {
      changeGroup(job, group);
    }
    JobMembership member = job.member();
    if (member != null && isInGroup(job, group)) {
      jobs.groups().move(member, JobMembership.Place.HEIR);
    }
  }

  public boolean isInGroup(QueueJob job, Slice name) {
    Slice group = job.group(new Slice());
    return group != null && group.contentEquals(name);
  }

  /** Moves a job to the named group. The caller must then place it there according to its state. */
  JobMembership changeGroup(QueueJob job, Slice name) {
    lifecycle.beforeChange(job);
    leaveGroup(job);
    JobMembership member = jobs.groups().join(name, job);
    lifecycle.details(job, details -> details.member = member);
    return member;
  }

  void leaveGroup(QueueJob job) {
    JobMembership member = job.member();
    if (member != null) {
      lifecycle.activate(job, false);
      jobs.groups().leave(member);
    }
  }

  void placedInGroup(QueueJob job) {
    JobMembership member = job.member();
    if (member != null) {
      jobs.groups().placed(member);
    }
  }

  // ---- the TTL

  /** Stops the timer of a job's expiry. */
  static void stopExpiry(QueueJob job) {
    JobDetails details = job.details;
    if (details != null && details.expiry != null) {
      details.expiry.leave();
    }
  }

  /** Removes the expiry of a job. */
  public void clearExpiry(QueueJob job) {
    if (job.details != null) {
      stopExpiry(job);
      lifecycle.details(job, details -> details.expiry = null);
    }
  }

  /** Keeps the TTL timer running only while the job is ready or delayed. */
  void updateExpiry(QueueJob job) {
    JobDetails details = job.details;
    JobExpiry expiry = details == null ? null : details.expiry;
    if (expiry == null) {
      return;
    }
    if (job.isWaiting()) {
      if (expiry.isAlone()) {
        jobs.timed(expiry, expiry.due, 0);
      }
      return;
    }
    if (job.state == JobState.LEASED) {
      expiry.leave();
    } else {
      clearExpiry(job);
    }
  }
}
