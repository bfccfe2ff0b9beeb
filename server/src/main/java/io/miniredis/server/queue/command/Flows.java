package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.queue.value.ChildOutcome;
import io.miniredis.server.queue.value.JobChildren;
import io.miniredis.server.queue.value.JobFlow;
import io.miniredis.server.queue.value.JobParent;
import io.miniredis.server.queue.value.JobState;
import io.miniredis.server.queue.value.JobStep;
import io.miniredis.server.queue.value.QueueEvents;
import io.miniredis.server.queue.value.QueueFlows;
import io.miniredis.server.queue.value.QueueJob;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.value.bytes.Slice;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Does the work of {@link QueueFlows} that reaches other keys: tells parents of their children, and
 * cancels orphans. It follows these links on the authority of the user who has gathered.
 */
final class Flows {
  /** The milliseconds between two checks of a parent that its children still exist. */
  static final long CHECK_MILLIS = 10_000;

  /** The work that a command does at once for removed jobs; the timer does the rest. */
  private static final int AT_ONCE = 1000;

  private static final int MAX_ERROR_LENGTH = 256;

  /** A result of this length needs less memory than the end of its job frees. */
  private static final int FREE_RESULT_LENGTH = 128;

  private static final byte[] TOO_LARGE =
      ascii("with its result, the steps of its parent would exceed " + JobFlow.MAX_SIZE + " bytes");
  private static final byte[] NO_MEMORY = ascii("the server had no memory left for its result");

  private Flows() {}

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * Ends a command that may have ended jobs of the queue at an argument, after it has logged its
   * own effects. All reports are delivered in the same commit, so that no result is ever lost.
   */
  static void settle(Call call, int key, QueueValue queue) {
    if (queue.hasFlowWork()) {
      work(call, key, queue, Integer.MAX_VALUE, AT_ONCE);
    }
  }

  /**
   * As {@link #settle}, for a command that has removed any number of jobs. Reports that the timer
   * cannot deliver before a crash make their children {@code lost}.
   */
  static void settleAfterPurge(Call call, QueueValue queue) {
    if (queue.hasFlowWork()) {
      work(call, 1, queue, AT_ONCE, AT_ONCE);
    }
  }

  /** As {@link #settle}, but removes no job: for a command that has not finished yet. */
  static void reportOnly(Call call, QueueValue queue) {
    work(call, 1, queue, Integer.MAX_VALUE, 0);
  }

  /** Does at most {@code max} of the work of the queue at argument 1. Returns how much. */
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

  /** Delivers a report to the queue at argument 1, or else to its dead-letter queue. */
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
    JobChildren children = Objects.requireNonNull(parent.flow().open());
    QueueJob child = report.child();
    int index = child.flow().index();
    ChildOutcome outcome = report.outcome();
    if (index >= children.count()
        || !Arrays.equals(children.queue(), from)
        || children.id(index) != child.id(call.scratch()).asLong()
        || children.outcome(index) == outcome
        || children.outcome(index) == ChildOutcome.DONE
        || (outcome == ChildOutcome.UNFINISHED && parent.state() != JobState.SUSPENDED)) {
      return;
    }
    byte[] result = report.result();
    byte[] refusal = result == null ? null : refusal(call, parent, child, result.length);
    if (refusal != null) {
      store(call, queue, parent, index, ChildOutcome.DEAD, refusal);
    } else {
      byte[] value = outcome == ChildOutcome.DEAD ? errorOf(call, child) : result;
      store(call, queue, parent, index, outcome, value);
    }
  }

  /** Why a parent has no room for a result; null if it has. */
  private static byte @Nullable [] refusal(Call call, QueueJob parent, QueueJob child, int length) {
    if (length > 0 && parent.flow().size() + length > JobFlow.MAX_SIZE) {
      return TOO_LARGE;
    }
    boolean grows = length > FREE_RESULT_LENGTH + child.payload(call.scratch()).length();
    return (grows && !call.memory().hasReserveLeft()) || !call.memory().hasRoom(length)
        ? NO_MEMORY
        : null;
  }

  /** The start of the first line of a job's error. */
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
    boolean wakes = QueueOperations.CHILD.apply(call, queue, parent, index, outcome, value);
    call.changed(1, wakes ? QueueEvents.READY : QueueEvents.STEP);
  }

  // ---- from parents to children

  private static int cancelOrphans(Call call, int key, QueueValue queue, int max) {
    QueueFlows flows = queue.flows();
    int[] left = {max};
    QueueFlows.Orphans next = flows.nextOrphans();
    while (next != null && left[0] > 0 && call.hasLocked(next.children().queue())) {
      QueueFlows.Orphans orphans = next;
      byte[] from = call.arg(key).toBytes();
      call.onLinked(
          orphans.children().queue(), other -> left[0] = cancel(other, from, orphans, left[0]));
      if (left[0] > 0) {
        left[0]--;
        QueueOperations.DISOWN.apply(call, key, queue, orphans.children().token());
        call.changed(key, QueueEvents.STEP);
      }
      next = flows.nextOrphans();
    }
    return max - left[0];
  }

  /**
   * Cancels up to {@code max} orphans in the queue at argument 1, whose timer then cancels theirs.
   * Returns what is left of that number, which is 0 unless all are cancelled.
   */
  private static int cancel(Call call, byte[] from, QueueFlows.Orphans orphans, int max) {
    QueueValue queue = queueOrNull(call);
    int left = max;
    boolean changed = false;
    for (int index; queue != null && left > 0 && (index = orphans.next()) >= 0; left--) {
      QueueJob child = child(queue, from, orphans.children(), index);
      if (child != null && child.state() != JobState.DEAD) {
        QCancel.cancel(call, queue, child);
        changed = true;
      }
    }
    if (changed) {
      call.changed(1, QueueEvents.CANCEL);
    }
    return left;
  }

  /**
   * Handles the timer of a suspended job of the queue at argument 1: ends its sleep, or gives up
   * its first children if they have vanished. As long as one exists, the job has to wait anyway.
   *
   * @return the work done, beyond that for any timer
   */
  static int wakeOrCheck(Call call, QueueValue queue, QueueJob job, int max) {
    long now = call.monotonicMillis().now();
    JobChildren children = job.flow().open();
    if (children == null || children.unfinished() == 0) {
      QueueOperations.WAKE.apply(call, 1, queue, job);
      call.changed(1, QueueEvents.READY);
      return 0;
    }
    int[] n = {0};
    byte[] from = call.arg(1).toBytes();
    call.onLinked(
        children.queue(),
        other -> {
          QueueValue theirs = queueOrNull(other);
          if (theirs != null && theirs.hasFlowWork()) {
            return; // a report may be on its way
          }
          for (int i = children.nextUnfinished(0); i >= 0 && n[0] < max; n[0]++) {
            QueueJob child = theirs == null ? null : child(theirs, from, children, i);
            if (child == null) {
              store(call, queue, job, i, ChildOutcome.LOST, null);
            } else if (child.state() == JobState.DEAD) { // as after a RESTORE of one of the queues
              store(call, queue, job, i, ChildOutcome.DEAD, errorOf(call, child));
            } else {
              break;
            }
            i = children.nextUnfinished(i + 1);
          }
        });
    if (job.state() == JobState.SUSPENDED) {
      queue.reschedule(job, n[0] == max ? now : nextCheck(call), now); // not logged: any time does
    }
    return n[0];
  }

  static long nextCheck(Call call) {
    return call.monotonicMillis().nextCheck(CHECK_MILLIS);
  }

  /** A child of a parent in the queue {@code from}; null if its id is free, or another job's. */
  static @Nullable QueueJob child(QueueValue queue, byte[] from, JobChildren children, int index) {
    QueueJob job = queue.find(new Slice().number(children.id(index)));
    JobParent parent = job == null || job.origin() != null ? null : job.flow().parent();
    return job != null
            && parent != null
            && parent.token() == children.token()
            && job.flow().index() == index
            && Arrays.equals(parent.queue(), from)
        ? job
        : null;
  }

  /** The queue at argument 1; null if the key is absent or has another type. */
  static @Nullable QueueValue queueOrNull(Call call) {
    return call.peek(1) instanceof QueueValue queue ? queue : null;
  }

  // ---- commands for steps

  /** Checks that an argument is a number after the word DELIVERY. */
  static void checkDelivery(Call call, int delivery) {
    if (!call.argIs(delivery - 1, "DELIVERY")) {
      throw QueueArguments.unexpected(call.arg(delivery - 1));
    }
    QueueArguments.integer(call, delivery, "DELIVERY");
  }

  /** Checks that a job can store a step whose name is argument 3. */
  static void checkStep(Call call, QueueJob job, JobStep.Type type, long size) {
    try {
      job.flow().check(call.arg(3), type, size);
    } catch (IllegalArgumentException e) {
      throw CommandError.of("ERR " + e.getMessage());
    }
  }

  /**
   * Releases a job that is about to be suspended, if it has no future: a put has replaced it, or
   * its queue was shut down immediately. Returns whether it has done so, and replied.
   */
  static boolean releaseIfObsolete(Call call, QueueValue queue, QueueJob job) {
    boolean isObsolete = job.successor() != null || queue.isEmptied();
    if (isObsolete) {
      QFail.release(call, queue, job, 0);
    }
    return isObsolete;
  }
}
