package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Right;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.queue.value.CommandOperations;
import io.miniredis.server.queue.value.QueueEvents;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.jobs.JobOrigin;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.steps.ChildOutcome;
import io.miniredis.server.queue.value.steps.JobChildren;
import io.miniredis.server.queue.value.steps.JobParent;
import io.miniredis.server.queue.value.steps.JobStep;
import io.miniredis.server.value.bytes.Slice;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The checks and the changes of Q.RETRY for a list of jobs, of which those on disk are copies. */
final class Retries {
  private static final int MAX_DEPTH = 32; // of the descendants that are looked at
  private static final long EFFECT_BYTES = 40; // of a logged command, without key and id

  private Retries() {}

  /** Checks that the user may put jobs into the queues that these letters return to. */
  static void checkOrigins(Call call, List<QueueJob> jobs) {
    for (QueueJob job : jobs) {
      JobOrigin origin = job.origin();
      if (origin != null && job.state() != JobState.LEASED) {
        checkOrigin(call, Slice.of(origin.key()));
      }
    }
  }

  static void checkOrigin(Call call, Slice key) {
    call.permissions().require(key, false, true);
    call.permissions().require(Right.PUT_JOBS, key);
  }

  /**
   * Checks that the jobs can run FROM a step, or without one removes those that would only fail the
   * same way.
   *
   * @throws CommandError if a job cannot be rewound, or if all would fail
   */
  static void checkSteps(Call call, List<QueueJob> jobs, @Nullable Slice from) {
    if (from != null) {
      jobs.forEach(job -> checkRewind(job, from));
    } else if (!call.isReplayed()) {
      leaveOutFutile(call, jobs);
    }
  }

  /** Retries or wakes the jobs in this order, announces that, and returns their number. */
  static int apply(Call call, QueueValue queue, List<QueueJob> jobs, QRetryOptions options) {
    int n = 0;
    for (QueueJob copy : jobs) {
      QueueJob job = queue.find(copy.id(new Slice()));
      if (job != null && options.wakes) {
        QueueOperations.RESCHEDULE.apply(call, queue, job, 0, job.priority());
        n++;
      } else if (job != null && retry(call, queue, job, options.payload, options.step)) {
        n++;
      }
    }
    if (n > 0) {
      if (!options.wakes) {
        Flows.settle(call, 1, queue);
      }
      call.changed(1, QueueEvents.RETRY);
    }
    return n;
  }

  /**
   * Filters {@code jobs} down to those that failed in the named step. Also drops those that a later
   * checkpoint prevents from being rewound to it, unless that would leave none.
   */
  static void keepFailedIn(List<QueueJob> jobs, Slice step) {
    jobs.removeIf(job -> !job.flow().hasFailedIn(step));
    if (jobs.stream().anyMatch(job -> cursorPast(job, step) == null)) {
      jobs.removeIf(job -> cursorPast(job, step) != null);
    }
  }

  private static @Nullable JobStep cursorPast(QueueJob job, Slice name) {
    JobStep step = job.flow().step(name);
    return step == null ? null : job.flow().cursorPast(step);
  }

  private static void checkRewind(QueueJob job, Slice name) {
    if (job.state() != JobState.DEAD && job.origin() == null) {
      throw CommandError.of("ERR FROM needs a dead job, and this one is " + job.state().label());
    }
    if (!job.flow().hasFailedIn(name)) {
      QueueArguments.step(job, name);
    }
    JobStep cursor = cursorPast(job, name);
    if (cursor != null) {
      throw CommandError.of(
          "ERR the cursor "
              + Slice.of(cursor.name())
              + " was saved after the step "
              + name
              + ", so the job might not reach that step again: retry it FROM the cursor");
    }
  }

  /**
   * Removes from {@code jobs} those for which a plain retry is pointless, because it would replay
   * the stored failure of a step. If that removes all, throws an error that suggests Q.RETRY FROM.
   */
  private static void leaveOutFutile(Call call, List<QueueJob> jobs) {
    QueueJob first = jobs.isEmpty() ? null : jobs.get(0);
    jobs.removeIf(job -> isFutile(call, job, MAX_DEPTH));
    if (first != null && jobs.isEmpty()) {
      Slice step = Slice.of(Objects.requireNonNull(first.flow().failed()).name());
      throw CommandError.of(
          "ERR the job would fail the same way, since a plain retry keeps the outcome of its step "
              + step
              + ". To repeat that step and the later ones, send Q.RETRY "
              + call.arg(1)
              + " "
              + first.id(new Slice())
              + " FROM "
              + step);
    }
  }

  private static boolean isFutile(Call call, QueueJob job, int depth) {
    JobStep failed = job.flow().failed();
    JobChildren open = job.flow().open();
    if (failed == null
        || failed.outcome() == JobStep.Outcome.DONE
        || (job.state() != JobState.DEAD && job.origin() == null)) {
      return false;
    }
    if (open == null || open != failed.children()) {
      return true;
    }
    for (int i = 0; i < open.count() && depth > 0; i++) {
      QueueJob child = open.outcome(i) == ChildOutcome.DEAD ? deadChild(call, open, i) : null;
      if (child != null && isFutile(call, child, depth - 1)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Finds the child at {@code index} of a gather, in the child's queue or else in that queue's
   * dead-letter queue. Returns null if it is gone.
   */
  private static @Nullable QueueJob deadChild(Call call, JobChildren children, int index) {
    Call other = call.linked(children.queue(index));
    QueueValue queue = Flows.queueOrNull(other);
    if (queue == null) {
      return null;
    }
    Slice id = new Slice().number(children.id(index));
    QueueJob child = queue.find(id) == null ? DeadLetters.find(other, queue, id) : queue.find(id);
    JobParent parent = child == null ? null : child.flow().parent();
    return child != null
            && parent != null
            && parent.token() == children.token()
            && child.flow().index() == index
        ? child
        : null;
  }

  /** Reserves memory to log the retries. Each is a command of its own, with the queue's key. */
  static void reserveEffects(Call call, List<QueueJob> jobs, @Nullable Slice step) {
    long bytes = 0;
    for (QueueJob job : jobs) {
      long retry = EFFECT_BYTES + call.length(1) + job.id(call.scratch()).length();
      JobOrigin origin = job.origin();
      bytes += step == null ? retry : 2 * retry + step.length();
      bytes += origin == null ? 0 : EFFECT_BYTES + origin.queue().length();
      Slice group = origin == null ? null : job.group(call.scratch());
      bytes += group == null ? 0 : retry + group.length(); // to assign its id
    }
    call.memory().reserveEffects(bytes);
  }

  /** Whether Q.RETRY may act on a job: it is not leased, and if it is suspended, it only sleeps. */
  static boolean isIdle(QueueJob job) {
    return job.state() == JobState.SUSPENDED
        ? job.flow().waitsIn(JobStep.Type.SLEEP)
        : job.state() != JobState.LEASED;
  }

  private static boolean retry(
      Call call, QueueValue queue, QueueJob job, @Nullable Slice payload, @Nullable Slice from) {
    JobOrigin origin = job.origin();
    if (!isIdle(job)) {
      return false;
    }
    if (origin != null) {
      return DeadLetters.sendBack(call, queue, job, origin, payload, from);
    }
    if (job.state() == JobState.READY) {
      return false;
    }
    if (job.state() == JobState.SUSPENDED) {
      Flows.wake(call, queue, job);
      if (payload != null) {
        QueueOperations.UPDATE.apply(call, queue, job, payload, 0, job.priority());
      }
      return true;
    }
    if (from != null) {
      QueueOperations.REWIND.apply(call, queue, job, from);
    }
    boolean hasLateWorker = payload != null && job.hasLostLease();
    CommandOperations.retry(call, queue, job, payload);
    if (hasLateWorker) {
      LateWorkers.guard(call, queue, job);
    }
    return true;
  }
}
