package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.queue.value.QueueEvents;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.ResultWaiters;
import io.miniredis.server.queue.value.jobs.FlowIndex;
import io.miniredis.server.queue.value.jobs.JobFlow;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueFlows;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.steps.ChildOutcome;
import io.miniredis.server.queue.value.steps.DeferredGather;
import io.miniredis.server.queue.value.steps.JobChildren;
import io.miniredis.server.queue.value.steps.JobParent;
import io.miniredis.server.queue.value.steps.JobStep;
import io.miniredis.server.value.bytes.Slice;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Does the part of {@link QueueFlows} that involves other queues: it reports finished children to
 * their parents, and cancels children whose parent is gone. Permissions were checked when the
 * children were gathered, and are not checked again.
 */
final class Flows {
  /**
   * A queue without blocked consumers counts as having no worker after this long without a
   * delivery.
   */
  private static final long NO_WORKER_MILLIS = 10_000;

  /**
   * The maximum number of reports and cancellations within one command; the timer does the rest.
   */
  private static final int AT_ONCE = 1000;

  private static final int MAX_ERROR_LENGTH = 256;

  private Flows() {}

  /**
   * Reports the jobs that a command has ended to their parents. Call it after logging the command's
   * own effects. The reports are part of the same commit, so no result can be lost.
   */
  static void settle(Call call, int key, QueueValue queue) {
    FlowIndex flows = queue.flowIndex();
    if (flows != null) {
      flows.lastFinish(queue.totals(), call.monotonicMillis().now());
    }
    if (queue.hasFlowWork()) {
      work(call, key, queue, Integer.MAX_VALUE, AT_ONCE);
    }
  }

  /**
   * Notifies the parents and cancels the children of purged jobs. It does a bounded amount now, and
   * leaves the rest to the queue's timer. After a crash, a child that was not yet reported counts
   * as {@code lost}.
   */
  static void settleAfterPurge(Call call, QueueValue queue) {
    if (queue.hasFlowWork()) {
      work(call, 1, queue, AT_ONCE, AT_ONCE);
    }
  }

  /**
   * Reports the outcomes of ended children to their parents. Unlike {@link #settle}, it does not
   * cancel the children of removed parents, so it is safe in the middle of a command.
   */
  static void reportOnly(Call call, QueueValue queue) {
    work(call, 1, queue, Integer.MAX_VALUE, 0);
  }

  /**
   * Does pending cross-queue work: reports ended children to their parents, and cancels the
   * children of removed parents. Handles at most {@code max} items, and returns their number.
   */
  static int step(Call call, QueueValue queue, int max) {
    return queue.hasFlowWork() ? Math.min(max, work(call, 1, queue, max, max)) : 0;
  }

  private static int work(Call call, int key, QueueValue queue, int maxReports, int maxOrphans) {
    if (call.isReplayed()) {
      queue.flows().dropReports(); // the log has what came of them
      return 0;
    }
    int n = report(call, key, queue.flows(), maxReports);
    return n + cancelOrphans(call, key, queue, maxOrphans);
  }

  // ---- from children to parents

  private static int report(Call call, int key, QueueFlows flows, int max) {
    int n = 0;
    for (; n < max; n++) {
      QueueFlows.Report report = flows.nextReport();
      JobParent parent = report == null ? null : report.child().flow().parent();
      if (report == null || parent == null || !call.hasLocked(parent.queue())) {
        break;
      }
      byte[] from = call.arg(key).toBytes();
      flows.delivered();
      call.onLinked(parent.queue(), other -> deliver(other, from, report, parent.token(), true));
    }
    return n;
  }

  /**
   * Delivers a child's outcome to its parent job, which is looked up by {@code token} in the queue
   * that {@code call} refers to. Does nothing if the parent is not found.
   *
   * @param from the key of the child's queue
   * @param token identifies the parent's gather
   * @param followsLetters whether to look for the parent in the dead-letter queue too
   */
  private static void deliver(
      Call call, byte[] from, QueueFlows.Report report, long token, boolean followsLetters) {
    QueueValue queue = queueOrNull(call);
    if (queue == null) {
      return;
    }
    QueueJob parent = queue.flows().parent(token);
    byte[] letters = queue.deadLetterKey();
    if (parent != null) {
      accept(call, queue, parent, from, report);
    } else if (followsLetters && letters.length > 0 && call.hasLocked(letters)) {
      call.onLinked(letters, other -> deliver(other, from, report, token, false));
    }
  }

  private static void accept(
      Call call, QueueValue queue, QueueJob parent, byte[] from, QueueFlows.Report report) {
    QueueJob child = report.child();
    int index = child.flow().index();
    ChildOutcome known = outcomeIn(call, parent, from, child);
    ChildOutcome outcome = report.outcome();
    if (!mayChange(known)
        || known == outcome
        || (outcome == ChildOutcome.UNFINISHED && !parent.flow().awaitsChildren())) {
      return;
    }
    if (outcome == ChildOutcome.DONE) {
      queue.mark(child, storeResult(call, queue, parent, index, report.result()));
    } else {
      store(
          call,
          queue,
          parent,
          index,
          outcome,
          outcome == ChildOutcome.DEAD ? errorOf(call, child) : null);
    }
  }

  /**
   * Returns the outcome that {@code parent} has recorded for {@code child}; null if the child does
   * not belong to its current gather.
   *
   * @param from the key of the child's queue
   */
  private static @Nullable ChildOutcome outcomeIn(
      Call call, QueueJob parent, byte[] from, QueueJob child) {
    JobChildren children = parent.flow().open();
    int index = child.flow().index();
    return children != null
            && index < children.count()
            && Arrays.equals(children.queue(index), from)
            && children.id(index) == child.id(call.scratch()).asLong()
        ? children.outcome(index)
        : null;
  }

  private static boolean mayChange(@Nullable ChildOutcome known) {
    return known != null && known != ChildOutcome.DONE && known != ChildOutcome.TIMEOUT;
  }

  /**
   * The parent that still waits for this child, even if it has become a dead letter; null if there
   * is none.
   */
  static @Nullable QueueJob parentOf(Call call, QueueJob child) {
    JobParent link = child.origin() == null ? child.flow().parent() : null;
    QueueValue queue = link == null ? null : linked(call, link.queue());
    if (link == null || queue == null) {
      return null;
    }
    QueueJob parent = queue.flows().parent(link.token());
    byte[] key = queue.deadLetterKey();
    QueueValue letters = parent != null || key.length == 0 ? null : linked(call, key);
    return letters == null ? parent : letters.flows().parent(link.token());
  }

  /**
   * Throws OOM if there is currently no memory to store a result of {@code length} bytes with the
   * parent of each of these jobs.
   */
  static void admitResult(Call call, QueueValue queue, List<QueueJob> jobs, int length) {
    long bytes = 0;
    for (int i = 0; i < jobs.size() && length > FlowAdmission.FREE_LENGTH; i++) {
      QueueJob child = jobs.get(i);
      QueueJob parent = parentOf(call, child);
      if (parent != null && refusal(call, parent, length) == null) {
        call.memory().reserveWorking(length);
        long freed = child.payload(call.scratch()).length() + child.flow().size();
        bytes += length - freed;
        FlowAdmission.admitStore(call, queue, child, FlowAdmission.Stage.RESULT, bytes);
      }
    }
  }

  /**
   * Whether the result of a finished child was stored with its parent, so that the child's own
   * queue need not keep it too.
   */
  static boolean hasPassedOn(QueueValue queue, QueueJob job) {
    return queue.mark(job, false); // which the report has set
  }

  /**
   * Returns an error message if a child's result of this length can never be stored with its
   * parent; else null.
   */
  static @Nullable String refusal(Call call, QueueJob parent, int length) {
    if (length > 0 && parent.flow().size() + length > JobFlow.MAX_SIZE) {
      return "with its result, the steps of its parent would exceed " + JobFlow.MAX_SIZE + " bytes";
    }
    return length > FlowAdmission.FREE_LENGTH
        ? FlowAdmission.neverFits(call, parent, length)
        : null;
  }

  /**
   * Stores a child's result with its parent. If the result is too large, it records the child as
   * dead instead, and returns false.
   */
  static boolean storeResult(
      Call call, QueueValue queue, QueueJob parent, int index, byte @Nullable [] result) {
    String refusal = result == null ? null : refusal(call, parent, result.length);
    if (refusal == null) {
      store(call, queue, parent, index, ChildOutcome.DONE, result);
    } else {
      store(call, queue, parent, index, ChildOutcome.DEAD, Slice.of(refusal).toBytes());
    }
    return refusal == null;
  }

  /**
   * Returns the first line of a job's last error, truncated if it is long; null if the job has no
   * error.
   */
  private static byte @Nullable [] errorOf(Call call, QueueJob job) {
    byte[] error = job.error();
    if (error == null) {
      return null;
    }
    int length = 0;
    while (length < Math.min(error.length, MAX_ERROR_LENGTH) && error[length] != '\n') {
      length++;
    }
    return History.affordable(call, new Slice().wrap(error, 0, length)).toBytes();
  }

  private static void store(
      Call call,
      QueueValue queue,
      QueueJob parent,
      int index,
      ChildOutcome outcome,
      byte @Nullable [] value) {
    long now = call.monotonicMillis().now();
    boolean wakes = QueueOperations.CHILD.apply(call, queue, parent, index, outcome, now, value);
    ResultWaiters.wake(call, parent);
    call.changed(1, wakes ? QueueEvents.READY : QueueEvents.STEP);
  }

  // ---- from parents to children

  private static int cancelOrphans(Call call, int key, QueueValue queue, int max) {
    QueueFlows flows = queue.flows();
    int left = max;
    for (QueueFlows.Orphans orphans = flows.nextOrphans();
        orphans != null
            && left > 0
            && orphans.children().queues().stream().allMatch(call::hasLocked);
        orphans = flows.nextOrphans()) {
      byte[] from = call.arg(key).toBytes();
      JobChildren children = orphans.children();
      while (left > 0 && orphans.peek() >= 0) {
        QueueFlows.Orphans some = orphans;
        int[] budget = {left};
        call.onLinked(
            children.queue(some.peek()), other -> budget[0] = cancel(other, from, some, budget[0]));
        left = budget[0];
      }
      if (left > 0) {
        left--;
        QueueOperations.DISOWN.apply(call, key, queue, children.token());
        call.changed(key, QueueEvents.STEP);
      }
    }
    return max - left;
  }

  /**
   * Cancels up to {@code max} orphaned children that are in the call's queue, and returns the
   * unused part of {@code max}. The queue's timer cancels their descendants later.
   *
   * @param from the key of the former parent's queue
   */
  private static int cancel(Call call, byte[] from, QueueFlows.Orphans orphans, int max) {
    QueueValue queue = queueOrNull(call);
    JobChildren children = orphans.children();
    byte[] key = children.queue(orphans.peek());
    boolean changed = false;
    int left = max;
    for (;
        left > 0 && orphans.peek() >= 0 && Arrays.equals(children.queue(orphans.peek()), key);
        left--) {
      int index = orphans.next();
      QueueJob child = queue == null ? null : child(queue, from, children, index);
      if (queue != null && child != null && child.state() != JobState.DEAD) {
        QCancel.cancel(call, queue, child);
        changed = true;
      }
    }
    if (changed) {
      call.changed(1, QueueEvents.CANCEL);
    }
    return left;
  }

  /** Ends the wait of a suspended job of the call's queue. */
  static void wake(Call call, QueueValue queue, QueueJob job) {
    QueueOperations.WAKE.apply(call, 1, queue, job, call.monotonicMillis().now());
    call.changed(1, QueueEvents.READY);
  }

  /**
   * Handles the timer of a suspended job. At its deadline the job wakes; before that, this checks
   * for vanished children and for queues without a worker.
   *
   * @return the number of children recorded as lost, at most {@code max}
   */
  static int wakeOrCheck(Call call, QueueValue queue, QueueJob job, int max) {
    long now = call.monotonicMillis().now();
    if (job.deadline() <= now) {
      GatherTimeouts.prolong(call, queue, job);
    }
    if (job.deadline() <= now) {
      wake(call, queue, job);
      return 0;
    }
    int n = giveUpVanished(call, queue, job, max);
    if (job.state() == JobState.SUSPENDED) {
      long check = call.monotonicMillis().nextCheck(QueueFlows.CHECK_MILLIS);
      queue.reschedule(job, n == max ? now : QueueFlows.nextTimer(job, check), now);
      Objects.requireNonNull(queue.flowIndex()).noWorker(job, queueWithoutWorker(call, job));
    }
    return n;
  }

  /**
   * Records children that no longer exist as lost, and returns their number. It stops at the first
   * existing one, for which the parent must wait anyway.
   */
  private static int giveUpVanished(Call call, QueueValue queue, QueueJob job, int max) {
    JobChildren children = job.flow().open();
    if (children == null) {
      return 0;
    }
    int n = 0;
    byte[] from = call.arg(1).toBytes();
    for (int i = children.nextUnfinished(0); i >= 0 && n < max; n++) {
      QueueValue theirs = linked(call, children.queue(i));
      QueueJob child = theirs == null ? null : child(theirs, from, children, i);
      if (theirs != null && theirs.hasFlowWork()) {
        break; // a report may be on its way
      } else if (child == null) {
        store(call, queue, job, i, ChildOutcome.LOST, null);
      } else if (child.state() == JobState.DEAD) { // as after a RESTORE of one of the queues
        store(call, queue, job, i, ChildOutcome.DEAD, errorOf(call, child));
      } else {
        break;
      }
      i = children.nextUnfinished(i + 1);
    }
    return n;
  }

  private static byte @Nullable [] queueWithoutWorker(Call call, QueueJob job) {
    DeferredGather deferred = job.flow().deferred();
    Slice full = deferred == null ? null : deferred.fullQueue();
    JobChildren children = job.flow().open();
    List<byte[]> awaited = children == null ? List.of() : children.awaitedQueues();
    boolean[] found = {false};
    for (byte[] key : full == null ? awaited : List.of(full.toBytes())) {
      call.onLinked(key, other -> found[0] = hasNoWorker(other));
      if (found[0]) {
        return key;
      }
    }
    return null;
  }

  /** Whether the call's queue has ready jobs that nobody works on or asks for. */
  private static boolean hasNoWorker(Call call) {
    QueueValue queue = queueOrNull(call);
    return queue != null
        && queue.canGet()
        && queue.count(JobState.LEASED) == 0
        && call.monotonicMillis().now() - queue.lastTick() >= NO_WORKER_MILLIS
        && call.block().waiting(1, QueueValue.TYPE, QueueValue.GET) == 0;
  }

  /**
   * Looks up one child of a gather in {@code queue}. Returns null if the child is gone, or an
   * unrelated job now has its id.
   *
   * @param from the key of the parent's queue
   */
  static @Nullable QueueJob child(QueueValue queue, byte[] from, JobChildren children, int index) {
    QueueJob job = queue.findInMemory(new Slice().number(children.id(index)));
    JobParent parent = job == null || job.origin() != null ? null : job.flow().parent();
    return job != null
            && parent != null
            && parent.token() == children.token()
            && job.flow().index() == index
            && Arrays.equals(parent.queue(), from)
        ? job
        : null;
  }

  /** The call's queue; null if the key is absent or has another type. */
  static @Nullable QueueValue queueOrNull(Call call) {
    return call.peek(1) instanceof QueueValue queue ? queue : null;
  }

  /**
   * Looks up another queue for reading; null if it does not exist, or this call has not locked its
   * key.
   */
  static @Nullable QueueValue linked(Call call, byte[] key) {
    @Nullable QueueValue[] found = {null};
    if (call.hasLocked(key)) {
      call.onLinked(key, other -> found[0] = queueOrNull(other));
    }
    return found[0];
  }

  // ---- commands for steps

  /**
   * Checks that the argument at index {@code delivery} is an integer, and follows the keyword
   * DELIVERY.
   */
  static void checkDelivery(Call call, int delivery) {
    if (!call.argIs(delivery - 1, "DELIVERY")) {
      throw QueueArguments.unexpected(call.arg(delivery - 1));
    }
    QueueArguments.integer(call, delivery, "DELIVERY");
  }

  /**
   * Throws a command error unless the job can store a step of this type with a value of {@code
   * size} bytes. The step's name is the command's argument at index 3.
   */
  static void checkStep(Call call, QueueJob job, JobStep.Type type, long size) {
    NewNames.checkStep(job.flow(), call.arg(3));
    try {
      job.flow().check(call.arg(3), type, size);
    } catch (IllegalArgumentException e) {
      throw CommandError.of("ERR " + e.getMessage());
    }
  }

  /**
   * Releases a job instead of suspending it, if a put has replaced it or its queue was shut down
   * immediately. In that case it writes the reply, and returns true.
   */
  static boolean releaseIfObsolete(Call call, QueueValue queue, QueueJob job) {
    boolean isObsolete = job.successor() != null || queue.isEmptied();
    if (isObsolete) {
      QFail.release(call, queue, job, 0);
    }
    return isObsolete;
  }
}
