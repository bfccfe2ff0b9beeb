package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.Right;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.queue.value.ChildOutcome;
import io.miniredis.server.queue.value.CommandOperations;
import io.miniredis.server.queue.value.GroupOrder;
import io.miniredis.server.queue.value.JobChildren;
import io.miniredis.server.queue.value.JobGroup;
import io.miniredis.server.queue.value.JobOrigin;
import io.miniredis.server.queue.value.JobParent;
import io.miniredis.server.queue.value.JobState;
import io.miniredis.server.queue.value.JobStep;
import io.miniredis.server.queue.value.QueueEvents;
import io.miniredis.server.queue.value.QueueJob;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Makes a dead job ready again, with its deliveries counted anew, or a delayed or sleeping one
 * ready at once; with ALL, all dead jobs. A dead letter that is not leased goes back to the queue
 * that it comes from. Replies with their number. With PAYLOAD, the job runs with that payload; a
 * job that is not retried keeps its own. With IFDEQ, the job must have that {@linkplain JobDigest
 * digest}.
 *
 * <p>GROUP restricts ALL to one job group, in the order of the deaths, and ORIGIN to the letters of
 * one queue. WAKE retries no dead job, but ends the backoff of the group's failed ones.
 *
 * <p>With FROM, a dead job runs that step and the later ones again; with ALL, each job that has
 * died in that step. Without FROM, a job that has died of a step whose outcome is final, or of such
 * a child, stays dead, since it would die the same way: if no other job is retried, the reply is an
 * error that says so.
 *
 * <p>Checked in this order: the options, for PAYLOAD the right to put jobs (NOPERM), that the queue
 * exists (NOQUEUE) and is one, that it was not shut down with IMMEDIATE (QUEUESHUTDOWN), since no
 * client could take the jobs, that the user may put jobs into the queues of all these letters
 * (NOPERM), that there is room for the payload (OOM).
 */
final class QRetry implements Command {
  private static final int MAX_DEPTH = 32; // of the descendants that are looked at
  private static final long EFFECT_BYTES = 40; // of a logged command, without key and id

  static final CommandSpec Q_RETRY =
      CommandSpec.queue(
              "Q.RETRY",
              -3,
              "key <id [FROM step] [PAYLOAD payload] [IFDEQ digest] | ALL [GROUP name [WAKE]] [ORIGIN queue] [FROM step]>")
          .updates(1)
          .locksAll() // letters come from any queue
          .docs(
              "0.1.0",
              "O(1); O(N) for N dead jobs with ALL; O(N log N) for N jobs of a GROUP",
              "Makes dead jobs ready again.");

  @Override
  public void execute(Call call) {
    QRetryOptions options = new QRetryOptions(call);
    Slice payload = options.payload;
    Slice step = options.step;
    if (payload != null) {
      call.permissions().require(Right.PUT_JOBS, call.arg(1));
    }
    QueueValue queue = QueueArguments.existing(call);
    if (queue.isEmptied()) {
      throw QueueErrors.SHUT_DOWN;
    }
    if (options.wakes) {
      wake(call, queue, Objects.requireNonNull(options.group));
      return;
    }
    QueueJob job = options.all ? null : JobDigest.find(call, queue, 2, options.digest);
    List<QueueJob> jobs = options.all ? select(queue, options) : new ArrayList<>();
    if (job != null) {
      jobs.add(job);
    }
    checkOrigins(call, jobs);
    if (step != null) {
      for (QueueJob each : jobs) {
        checkRewind(each, step);
      }
    } else if (!call.isReplayed()) {
      leaveOutFutile(call, jobs);
    }
    if (payload != null && job != null) {
      call.memory().admitGrowth(payload.length());
    }
    reserveEffects(call, jobs, step);
    int n = 0;
    for (QueueJob each : jobs) {
      QueueJob found = queue.find(each.id(new Slice())); // it may be a copy
      if (found != null && retry(call, queue, found, payload, step)) {
        n++;
      }
    }
    call.reply().integer(n);
    if (n > 0) {
      Flows.settle(call, 1, queue);
      call.changed(1, QueueEvents.RETRY);
    }
  }

  /** The jobs of ALL, in the order in which they are retried. */
  private static List<QueueJob> select(QueueValue queue, QRetryOptions options) {
    List<QueueJob> jobs = new ArrayList<>();
    if (options.group == null) {
      queue.forEach(JobState.DEAD, 0, Integer.MAX_VALUE, jobs::add);
      reverseHolders(queue, jobs);
      queue.forEach(JobState.DELAYED, 0, Integer.MAX_VALUE, each -> addLetter(each, jobs));
      queue.forEach(JobState.READY, 0, Integer.MAX_VALUE, each -> addLetter(each, jobs));
    } else {
      JobGroup group = queue.group(options.group);
      jobs.addAll(group == null ? List.of() : GroupOrder.byDeath(queue, group));
      reverseHolders(queue, jobs);
    }
    String origin = options.origin;
    if (origin != null) {
      jobs.removeIf(job -> !comesFrom(job, origin));
    }
    if (options.step != null) {
      keepFailedIn(jobs, options.step);
    }
    return jobs;
  }

  private static boolean comesFrom(QueueJob job, String queue) {
    JobOrigin origin = job.origin();
    return origin != null && origin.queue().equals(queue);
  }

  /** Jobs that hold their group return to its front, so they go last and in reverse. */
  private static void reverseHolders(QueueValue queue, List<QueueJob> jobs) {
    Predicate<QueueJob> holds = job -> GroupOrder.returnsToFront(queue, job);
    Deque<QueueJob> holding = new ArrayDeque<>();
    jobs.stream().filter(holds).forEach(holding::push);
    jobs.removeIf(holds);
    jobs.addAll(holding);
  }

  /** Ends the backoff of a group's failed jobs, and replies with their number. */
  private static void wake(Call call, QueueValue queue, Slice name) {
    JobGroup group = queue.group(name);
    List<QueueJob> jobs = new ArrayList<>();
    if (group != null) {
      GroupOrder.forEach(queue, group, JobState.DELAYED, 0, Long.MAX_VALUE, jobs::add);
    }
    jobs.removeIf(job -> !job.awaitsRetry());
    jobs.sort(Comparator.comparingLong(QueueJob::putAt));
    reserveEffects(call, jobs, null);
    for (QueueJob copy : jobs) {
      QueueJob job = Objects.requireNonNull(queue.find(copy.id(new Slice())));
      QueueOperations.RESCHEDULE.apply(call, queue, job, 0, job.priority());
    }
    call.reply().integer(jobs.size());
    if (!jobs.isEmpty()) {
      call.changed(1, QueueEvents.RETRY);
    }
  }

  /**
   * Filters {@code jobs} down to those that failed in the named step. Also drops those that a later
   * checkpoint prevents from being rewound to it, unless that would leave none.
   */
  private static void keepFailedIn(List<QueueJob> jobs, Slice step) {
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

  private static void checkOrigins(Call call, List<QueueJob> jobs) {
    for (QueueJob job : jobs) {
      JobOrigin origin = job.origin();
      if (origin != null && job.state() != JobState.LEASED) {
        call.permissions().require(Slice.of(origin.key()), false, true);
        DeadLetters.requireRightAtOrigin(call, job);
      }
    }
  }

  /** Reserves memory to log the retries. Each is a command of its own, with the queue's key. */
  private static void reserveEffects(Call call, List<QueueJob> jobs, @Nullable Slice step) {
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

  private static void addLetter(QueueJob job, List<QueueJob> letters) {
    if (job.origin() != null) {
      letters.add(job);
    }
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
