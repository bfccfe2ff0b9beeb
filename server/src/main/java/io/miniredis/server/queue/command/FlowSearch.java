package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.jobs.FlowIndex;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.steps.DeferredGather;
import java.util.Collection;
import java.util.Iterator;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds a job that {@link FlowAdmission} lets go on, while memory is short. If that is not the next
 * one, it is one of an old flow, of a group that holds less memory, or of no flow.
 */
record FlowSearch(Call call, QueueValue queue, FlowIndex flows) {
  private static final int MAX_PASSED_OVER = 64; // jobs of one line

  /**
   * Returns a job to deliver, or null. Old flows and small groups alternate, so neither starves.
   * Children that are in no group take no turns, so they alternate even if the first is admitted.
   *
   * @param first the job that is next in the queue's order
   */
  @Nullable QueueJob delivery(QueueJob first) {
    boolean groupsFirst = queue.totals().delivered() % 2 == 0;
    if (FlowAdmission.mayDeliver(call, queue, first)) {
      boolean yields =
          groupsFirst
              && first.group() == null
              && first.flow().parent() != null
              && FlowAdmission.isGroupAtThreshold(call, queue, first);
      QueueJob other = yields ? inLinesOfGroups() : null;
      return other == null || other.priority() > first.priority() ? first : other;
    }
    QueueJob job = groupsFirst ? ofSmallGroup() : null;
    job = job == null ? ofOldFlow() : job;
    job = job == null && !groupsFirst ? ofSmallGroup() : job;
    return job == null ? admitted(queue.firstOutsideFlows()) : job;
  }

  private @Nullable QueueJob ofOldFlow() {
    for (FlowIndex.Line line : flows.readyLines()) {
      for (long flow : candidates(line, 0)) {
        QueueJob job = firstAdmitted(line.from(flow));
        if (job != null) {
          return job;
        }
      }
    }
    return null;
  }

  private @Nullable QueueJob ofSmallGroup() {
    QueueJob plain = queue.countGroups() == 0 ? null : queue.firstOutsideFlowsAndGroups();
    QueueJob job = firstAmongGroups(queue.offers(), this::admitted);
    if (plain != null && (job == null || plain.rank() < job.rank()) && admitted(plain) != null) {
      return plain;
    }
    return job == null ? inLinesOfGroups() : job;
  }

  private @Nullable QueueJob inLinesOfGroups() {
    for (FlowIndex.Line line : flows.readyLines()) {
      QueueJob job = firstAmongGroups(line.firstOfEachGroup(), this::admitted);
      if (job != null) {
        return job;
      }
    }
    return null;
  }

  private @Nullable QueueJob firstAdmitted(Collection<QueueJob> ready) {
    Iterator<QueueJob> jobs = ready.iterator();
    for (int i = 0; i < MAX_PASSED_OVER && jobs.hasNext(); i++) {
      QueueJob wanted = jobs.next();
      if (queue.deliverableFor(wanted) != null) {
        return admitted(wanted);
      }
    }
    return null;
  }

  /** The job to deliver so that a ready one makes progress; null if that must wait. */
  private @Nullable QueueJob admitted(@Nullable QueueJob wanted) {
    QueueJob job = wanted == null ? null : queue.deliverableFor(wanted);
    return wanted != null && job != null && FlowAdmission.mayDeliver(call, queue, wanted)
        ? job
        : null;
  }

  /**
   * Returns a parent that waits in a line for memory, and whose children now fit; or null. It tries
   * the flows that have precedence, the second flow in line, which may need less than the first,
   * and then the other groups.
   */
  @Nullable QueueJob gather(FlowIndex.Line line) {
    long first = Objects.requireNonNull(line.first()).flow().number();
    for (long flow : candidates(line, first + 1)) {
      Collection<QueueJob> jobs = line.from(flow);
      QueueJob job = jobs.isEmpty() ? null : withRoomForChildren(jobs.iterator().next());
      if (job != null) {
        return job;
      }
    }
    return firstAmongGroups(line.firstOfEachGroup(), this::withRoomForChildren);
  }

  private @Nullable QueueJob withRoomForChildren(QueueJob job) {
    DeferredGather gather = job.flow().deferred();
    return gather != null && FlowAdmission.admitsChildren(call, queue, job, gather.childrenBytes())
        ? job
        : null;
  }

  /**
   * Tries one job of each group in order. After a refusal, it asks only for groups that hold less,
   * and ends if none can.
   */
  private @Nullable QueueJob firstAmongGroups(
      Iterable<QueueJob> jobs, Function<QueueJob, @Nullable QueueJob> admit) {
    long refused = Long.MAX_VALUE;
    for (QueueJob wanted : jobs) {
      if (wanted.state() == JobState.READY && queue.deliverableFor(wanted) == null) {
        continue;
      }
      FlowIndex top = flowsOfRoot(wanted);
      QueueJob root = top == null ? null : top.rootOf(wanted);
      long held = top == null || root == null ? 0 : top.heldByGroup().ofGroup(root);
      if (held < refused) {
        QueueJob job = admit.apply(wanted);
        if (job != null || top == null || held <= top.heldByGroup().average()) {
          return job;
        }
        refused = held;
      }
    }
    return null;
  }

  /**
   * Returns the numbers of the flows whose waiting jobs should be tried, in order: those that have
   * priority for memory, and then the flow number {@code other}.
   */
  private long[] candidates(FlowIndex.Line line, long other) {
    QueueJob any = line.first();
    FlowIndex top = any == null ? null : flowsOfRoot(any);
    return LongStream.concat(top == null ? LongStream.empty() : top.turns(), LongStream.of(other))
        .toArray();
  }

  private @Nullable FlowIndex flowsOfRoot(QueueJob job) {
    QueueValue top = FlowAdmission.queueOfRoot(call, queue, job);
    return top == null ? null : top.flowIndex();
  }
}
