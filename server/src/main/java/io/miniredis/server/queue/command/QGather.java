package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.Right;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeySpec;
import io.miniredis.server.queue.command.QGatherOptions.Section;
import io.miniredis.server.queue.value.CommandOperations;
import io.miniredis.server.queue.value.QueueEvents;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.history.FinishedJob;
import io.miniredis.server.queue.value.jobs.FlowIndex;
import io.miniredis.server.queue.value.jobs.JobAttribute;
import io.miniredis.server.queue.value.jobs.JobOrigin;
import io.miniredis.server.queue.value.jobs.JobOutcome;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueFlows;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.options.JobLimits;
import io.miniredis.server.queue.value.options.QueueOrder;
import io.miniredis.server.queue.value.steps.ChildOutcome;
import io.miniredis.server.queue.value.steps.DeferredGather;
import io.miniredis.server.queue.value.steps.JobChildren;
import io.miniredis.server.queue.value.steps.JobParent;
import io.miniredis.server.queue.value.steps.JobStep;
import io.miniredis.server.value.bytes.Slice;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Puts the children of a leased job, all or none, and suspends the job until none of them is
 * unfinished. They inherit its headers, its priority where their queue has priorities, and its
 * group where that does not order them, but not its cost. TIMEOUT, which starts when they are put,
 * cancels those that are unfinished by then.
 *
 * <p>While a queue of the children is at its MAXSIZE or memory is short, the job is suspended
 * without them, and gathers again when {@link FlowAdmission} has woken it. {@link GatherTimeouts}
 * bounds that wait.
 *
 * <p>Replies with the state of the job. That is {@code leased} if there is nothing to wait for, as
 * when a later delivery repeats the command, which needs only the DIGESTS of the payloads; any
 * other has ended the delivery. After Q.RETRY of the dead job, it repeats the children that have
 * failed: it retries dead ones, also from their dead-letter queue, and puts the others again. An
 * obsolete job is released as by Q.SLEEP.
 *
 * <p>Checked in this order: the arguments, the right to put the children (NOPERM), as in Q.STEP,
 * that a repetition has not mixed up the children, the type of their queue, that it is not shut
 * down (QUEUESHUTDOWN) and has leases, that it has priorities if one is given, that the children
 * are not in the ordered group of their parent.
 */
final class QGather implements Command {
  private static final int NAME = 3;
  private static final int DELIVERY = 5;

  /**
   * The estimated bytes of a child apart from its strings, both on the heap and in the change log.
   */
  private static final long CHILD_OVERHEAD = 480;

  private static final long COST_OVERHEAD = 128;

  private static final CommandError NO_LEASES =
      CommandError.of(
          "ERR the queue of the children has LEASE 0, so they would be done before they have run");
  private static final CommandError NEEDS_PAYLOADS =
      CommandError.of("ERR this gather has children to put, so it needs VALUES instead of DIGESTS");
  private static final CommandError DEADLOCK =
      CommandError.of(
          "ERR the children would wait for their parent, which has the turn in the same group");

  static final CommandSpec Q_GATHER =
      CommandSpec.queue(
              "Q.GATHER",
              -10,
              "key id name DELIVERY n INTO destination [GROUP name] [PRIORITY p]"
                  + " [COST n | COSTS count [cost [cost ...]]]"
                  + " [HEADER name value [HEADER name value ...]]"
                  + " <VALUES count [payload [payload ...]] | DIGESTS count [digest [digest ...]]>"
                  + " [INTO destination [argument [argument ...]]] [TIMEOUT ms]")
          .keys(
              KeySpec.readWrite(1, KeySpec.Use.ACCESS, KeySpec.Use.UPDATE),
              KeySpec.readWrite(
                      QGatherOptions.INTO,
                      KeySpec.Use.ACCESS,
                      KeySpec.Use.INSERT,
                      KeySpec.Use.INCOMPLETE)
                  .andEachAfter("INTO", QGatherOptions.WORDS))
          .flags(CommandFlag.WRITE)
          .followsLinks()
          .docs(
              "0.1.0",
              "O(N) for N children",
              "Enqueues the children of a leased job, and suspends it until they have ended.");

  @Override
  public void execute(Call call) {
    Flows.checkDelivery(call, DELIVERY);
    QGatherOptions wanted = new QGatherOptions(call);
    wanted.queues.forEach(key -> call.permissions().require(Right.PUT_JOBS, Slice.of(key)));
    QueueValue queue = QueueArguments.existing(call);
    QueueJob job = QueueArguments.held(call, queue, 2, DELIVERY);
    JobStep step = job.flow().step(call.arg(NAME));
    Flows.checkStep(call, job, JobStep.Type.GATHER, JobChildren.size(wanted.queues, wanted.count));
    JobChildren former = repeated(call, wanted, step == null ? null : step.children());
    if (former != null && !former.retries()) {
      call.reply().simple(JobState.LEASED.label());
    } else if (wanted.hasDigests && wanted.count > 0) {
      throw NEEDS_PAYLOADS;
    } else if (!Flows.releaseIfObsolete(call, queue, job)) {
      new Gather(call, queue, job, wanted, former).run();
      call.reply().simple(job.state().label());
      Flows.settle(call, 1, queue);
      call.changed(1, wanted.count > 0 ? QueueEvents.SUSPEND : QueueEvents.STEP);
    }
  }

  /**
   * Returns {@code stored} if this command repeats the gather that created those children; null if
   * the gather is new, or replaces them after a rewind. Throws if it names other children and may
   * not replace them.
   */
  private static @Nullable JobChildren repeated(
      Call call, QGatherOptions wanted, @Nullable JobChildren stored) {
    if (stored == null) {
      return null;
    }
    long[] digests = GatherReplay.digests(call, wanted);
    String mismatch = GatherReplay.mismatch(wanted, stored, digests);
    if (stored.isReplaceable() && !wanted.hasDigests) {
      return mismatch == null && Arrays.equals(digests, stored.digests()) ? stored : null;
    }
    if (mismatch != null) {
      throw otherChildren(call, stored, mismatch);
    }
    return stored;
  }

  private static CommandError otherChildren(Call call, JobChildren stored, String mismatch) {
    return CommandError.of(
        "ERR the step "
            + call.arg(NAME)
            + " has gathered "
            + stored.count()
            + " children"
            + (stored.count() == 0 ? "" : " in " + Slice.of(stored.queue(0)))
            + ", and now names "
            + mismatch
            + ": compute the payloads in an earlier step. To gather the new ones, and to repeat"
            + " all later steps, retry the dead job with Q.RETRY ... FROM "
            + call.arg(NAME));
  }

  /**
   * One execution of Q.GATHER that puts children: all of them for a new gather, or only the failed
   * ones for a retry.
   */
  private static final class Gather {
    private final Call call;
    private final QueueValue queue;
    private final QueueJob job;
    private final QGatherOptions wanted;
    private final @Nullable JobChildren former;
    private final @Nullable DeferredGather deferred;
    private final long now;
    private final long started;
    private final long deadline;
    private final long[] ids;

    /**
     * The results of failed children that were retried individually and have succeeded since, by
     * position.
     */
    private final Map<Integer, byte @Nullable []> doneMeanwhile = new LinkedHashMap<>();

    Gather(
        Call call,
        QueueValue queue,
        QueueJob job,
        QGatherOptions wanted,
        @Nullable JobChildren former) {
      this.call = call;
      this.queue = queue;
      this.job = job;
      this.wanted = wanted;
      this.former = former;
      DeferredGather last = job.flow().deferred();
      deferred = last != null && last.name().contentEquals(call.arg(NAME)) ? last : null;
      now = call.monotonicMillis().now();
      deadline =
          wanted.timeout == 0
              ? JobStep.NEVER
              : call.monotonicMillis().after(wanted.timeout) - job.putAt();
      started = deferred == null ? now - job.putAt() : deferred.started();
      ids = new long[wanted.count];
      if (former != null) {
        Arrays.setAll(ids, former::id);
      }
    }

    void run() {
      wanted.sections.forEach(this::check);
      long overhead = wanted.sections.stream().mapToLong(this::overhead).sum();
      long bytes = overhead + wanted.sections.stream().mapToLong(this::payloadBytes).sum();
      DeferredGather wait = wanted.count == 0 ? null : waitFor(bytes);
      wait = wait == null ? null : GatherTimeouts.continued(call, job, deferred, wait);
      boolean isLate = wait != null && now - job.putAt() >= wait.timeout().deadline();
      if (wait != null && !isLate) {
        QueueOperations.DEFER.apply(call, queue, job, wait);
        return;
      }
      long token =
          isLate && former != null
              ? former.token()
              : call.randomness().generator().nextLong() ^ job.delivery();
      if (!isLate) {
        call.memory().reserve(overhead, 0, overhead);
        putChildren(token);
      }
      ChildOutcome rest = isLate ? ChildOutcome.TIMEOUT : ChildOutcome.UNFINISHED;
      int childBytes = (int) (bytes / Math.max(1, wanted.count));
      JobChildren children =
          new JobChildren(
              wanted.queues,
              wanted.queueIndexes,
              ids,
              i -> isDone(i) ? ChildOutcome.DONE : rest,
              token,
              GatherReplay.digests(call, wanted),
              childBytes);
      QueueOperations.GATHER.apply(
          call, queue, job, call.arg(NAME), children, started, deadline, now);
      doneMeanwhile.forEach((index, result) -> Flows.storeResult(call, queue, job, index, result));
    }

    private boolean isDone(int index) {
      return former != null && former.outcome(index) == ChildOutcome.DONE;
    }

    /**
     * The number of children in this INTO clause that still have to run, because they are not done
     * yet.
     */
    private int missing(Section section) {
      return former == null
          ? section.count()
          : (int) IntStream.range(section.first(), section.end()).filter(i -> !isDone(i)).count();
    }

    private void check(Section section) {
      QueueValue target = call.find(section.key(), QueueValue.TYPE);
      if (section.group() > 0 && queue.group(call.arg(section.group())) == null) {
        NewNames.checkGroup(target, call.arg(section.group()));
      }
      if (target != null && target.isShutDown()) {
        throw QueueErrors.SHUT_DOWN;
      }
      if (target != null && target.options().lease() == 0) {
        throw NO_LEASES;
      }
      if (section.priority() > 0 && !hasPriorities(target)) {
        throw QueueErrors.NO_PRIORITIES;
      }
      Slice group =
          target == queue && section.group() > 0 && queue.options().ordersGroups()
              ? job.group(new Slice())
              : null;
      if (group != null && group.contentEquals(call.arg(section.group()))) {
        throw DEADLOCK;
      }
    }

    /** The estimated bytes of a section's children apart from their payloads. */
    private long overhead(Section section) {
      byte[] headers = section.packHeaders(call, job.headers());
      long texts =
          call.length(1)
              + call.length(2)
              + 3L * call.length(section.key())
              + group(section).length()
              + (section.costs().isGiven() ? COST_OVERHEAD : 0);
      return missing(section) * (CHILD_OVERHEAD + texts + (headers == null ? 0 : headers.length));
    }

    private long payloadBytes(Section section) {
      long bytes = 0;
      for (int i = section.first(); i < section.end(); i++) {
        bytes += isDone(i) ? 0 : section.payloadLength(call, i);
      }
      return bytes;
    }

    /**
     * Checks whether the children, which need {@code bytes} of memory, can be put now. Returns null
     * if so, or else a description of the wait for memory or for a full queue.
     */
    private @Nullable DeferredGather waitFor(long bytes) {
      FlowAdmission.checkFits(call, job, bytes);
      Slice name = Slice.of(call.arg(NAME).toBytes());
      DeferredGather.Timeout timeout =
          wanted.timeout == 0
              ? DeferredGather.Timeout.NONE
              : new DeferredGather.Timeout(wanted.timeout, wanted.queues, deadline, 0);
      if (!FlowAdmission.admitsChildren(call, queue, job, bytes)) {
        return new DeferredGather(name, null, 0, 0, bytes, started, timeout);
      }
      int[] counts = new int[wanted.queues.size()];
      wanted.sections.forEach(
          section -> counts[wanted.queueIndexes[section.first()]] += missing(section));
      FlowIndex flows = queue.flowIndex();
      for (int i = 0; i < counts.length; i++) {
        Slice key = Slice.of(wanted.queues.get(i));
        QueueValue target = counts[i] == 0 ? null : Flows.linked(call, wanted.queues.get(i));
        if (target != null) {
          long delivered = deliveredBeforeWait(i, target);
          boolean othersFirst = deferred == null && flows != null && flows.waitsForQueue(key);
          if (othersFirst
              || FlowAdmission.isFull(
                  target, FlowAdmission.isShared(call, job, key), 0, delivered)) {
            return new DeferredGather(name, key, counts[i], delivered, bytes, started, timeout);
          }
        }
      }
      return null;
    }

    /**
     * Returns the total deliveries of {@code target} when this gather began to wait for room in it,
     * or the current total if it has not waited for it. Returns -1 if the gather has moved on to
     * wait for a later queue.
     *
     * @param position the index of {@code target} among the children's queues
     */
    private long deliveredBeforeWait(int position, QueueValue target) {
      Slice waitedFor = deferred == null ? null : deferred.fullQueue();
      for (int i = position;
          deferred != null && waitedFor != null && i < wanted.queues.size();
          i++) {
        if (waitedFor.contentEquals(wanted.queues.get(i))) {
          return i == position ? deferred.delivered() : -1;
        }
      }
      return target.totals().delivered();
    }

    /**
     * Returns the job group for the children of an INTO clause: the one that it names, else that of
     * the parent or its nearest ancestor with a group. Empty if there is none.
     */
    private Slice group(Section section) {
      Slice group =
          section.group() > 0 ? call.arg(section.group(), new Slice()) : job.group(new Slice());
      JobParent above = job.flow().parent();
      return group != null ? group : above == null ? new Slice() : Slice.of(above.group());
    }

    private long priority(Section section) {
      if (section.priority() > 0) {
        return call.longArg(section.priority());
      }
      JobParent above = job.flow().parent();
      return above == null || hasPriorities(queue) ? job.priority() : above.priority();
    }

    /**
     * Puts the children into their queues, and records their ids. A retried gather skips those that
     * are already done.
     */
    private void putChildren(long token) {
      JobChildren failed = former;
      if (failed != null) {
        call.forEachLinked(wanted.queues, other -> takeBackLetters(other, failed));
      }
      JobParent above = job.flow().parent();
      Slice root = above == null ? call.arg(1, new Slice()) : Slice.of(above.root());
      for (Section section : wanted.sections) {
        byte[] key = wanted.queues.get(wanted.queueIndexes[section.first()]);
        boolean isShared = FlowAdmission.isShared(call, job, Slice.of(key));
        JobParent parent =
            new JobParent(
                call.arg(1, new Slice()),
                job.id(new Slice()),
                token,
                root,
                QueueFlows.numberOf(job),
                group(section),
                priority(section),
                isShared);
        if (missing(section) > 0) {
          call.onLinked(key, other -> putSection(other, section, parent));
        }
      }
    }

    private void putSection(Call other, Section section, JobParent parent) {
      QueueValue found = Flows.queueOrNull(other);
      QueueValue target = found == null ? QCreate.implicitly(other) : found;
      byte[] headers = section.packHeaders(call, job.headers());
      boolean joinsGroup =
          section.group() > 0 || (parent.group().length > 0 && !target.options().ordersGroups());
      long[] adopted = new long[section.count()];
      for (int i = section.first(); i < section.end(); i++) {
        QueueJob child = former == null ? null : Flows.child(target, parent.queue(), former, i);
        if (isDone(i) || (child == null && wasDoneMeanwhile(target, i))) {
          continue;
        }
        if (child == null) {
          child =
              QueueOperations.PUT.apply(
                  other,
                  target,
                  null,
                  section.payload(call, i),
                  QueueArguments.putTime(call, now),
                  0,
                  parent.priority(),
                  now);
          ids[i] = target.lastId();
          if (joinsGroup) {
            QueueOperations.ATTRIBUTE.apply(
                other, 1, target, child, JobAttribute.GROUP, Slice.of(parent.group()));
          }
          if (headers != null) {
            QueueOperations.ATTRIBUTE.apply(
                other, 1, target, child, JobAttribute.HEADERS, Slice.of(headers));
          }
          int cost = section.costs().of(call, i - section.first());
          if (cost > 1) {
            QueueOperations.ATTRIBUTE.apply(
                other, 1, target, child, JobAttribute.LIMITS, new JobLimits(0, 0, cost).text());
          }
        } else if (child.state() == JobState.DEAD) {
          Slice from = former == null ? null : stepToRepeat(former, child);
          if (from != null) {
            QueueOperations.REWIND.apply(other, target, child, from);
          }
          CommandOperations.retry(other, target, child, null);
        }
        adopted[i - section.first()] = ids[i];
      }
      QueueOperations.ADOPT.apply(other, target, parent, section.first(), adopted);
      other.changed(1, QueueEvents.PUT);
    }

    /**
     * Returns whether the child at {@code index}, recorded as dead, has since been retried and
     * completed according to the history of {@code target}. If so, saves its result in {@link
     * #doneMeanwhile}.
     */
    private boolean wasDoneMeanwhile(QueueValue target, int index) {
      JobStep step = job.flow().step(call.arg(NAME));
      if (former == null || step == null || former.outcome(index) != ChildOutcome.DEAD) {
        return false;
      }
      Slice id = new Slice().number(ids[index]);
      FinishedJob finished = target.finished(id, now);
      Slice result = target.result(id, now, new Slice());
      if (finished == null
          || finished.outcome() != JobOutcome.DONE
          || finished.putAt() - job.putAt()
              > step.summary().ended() + 1 // in a new queue of that key
          || (result != null && Flows.refusal(call, job, result.length()) != null)) {
        return false;
      }
      doneMeanwhile.put(index, result == null ? null : result.toBytes());
      return true;
    }
  }

  /**
   * Returns the name of the step to which a dead child is rewound before it runs again. That is its
   * failed step if the parent was rewound to this gather with Q.RETRY FROM; otherwise null.
   */
  private static @Nullable Slice stepToRepeat(JobChildren children, QueueJob child) {
    JobStep failed = children.isReplaceable() ? child.flow().failed() : null;
    return failed == null || failed.outcome() == JobStep.Outcome.DONE
        ? null
        : Slice.of(failed.name());
  }

  private static boolean hasPriorities(@Nullable QueueValue queue) {
    return queue != null && queue.options().order() == QueueOrder.PRIORITY;
  }

  /**
   * Before a gather is retried, moves its failed children back from the dead-letter queue, so that
   * they resume with their stored steps.
   */
  private static void takeBackLetters(Call call, JobChildren children) {
    QueueValue queue = Flows.queueOrNull(call);
    Call other =
        queue == null || queue.deadLetterKey().length == 0
            ? null
            : call.linked(queue.deadLetterKey());
    QueueValue letters = other == null ? null : Flows.queueOrNull(other);
    if (queue == null || other == null || letters == null) {
      return;
    }
    for (QueueJob letter : letters.flows().letters(children.token())) {
      JobOrigin origin = letter.origin();
      if (origin != null
          && Retries.isIdle(letter)
          && call.arg(1).contentEquals(origin.key())
          && queue.find(origin.idOf(letter)) == null
          && DeadLetters.sendBack(
              other, letters, letter, origin, null, stepToRepeat(children, letter))) {
        other.changed(1, QueueEvents.RETRY);
      }
    }
  }
}
