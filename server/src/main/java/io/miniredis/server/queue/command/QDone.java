package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.clock.MonotonicMillis;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.queue.value.QueueEvents;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.ResultWaiters;
import io.miniredis.server.queue.value.history.FinishedJob;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Acknowledges leased jobs, all or none, and replies with their number. RESULT stores a result for
 * Q.RESULT, or that of a child with its parent. DELIVERY, with a number for each id, requires that
 * the job has not been delivered again, and suffices also after the end of the lease. The ids end
 * at the first option, from the second id on.
 *
 * <p>With REPEATABLE a job that this delivery has completed already counts as acknowledged, as long
 * as the history has it. So a client can repeat a command whose reply was lost.
 *
 * <p>Checked in this order: the options in their order, that the queue exists (NOQUEUE) and is one,
 * that all jobs are leased (NOTLEASED names the others), and that their parents can take the result
 * now (OOM).
 */
final class QDone implements Command {
  private static final int FIRST = 2;
  private static final int KEPT = 4096; // delivery numbers for which the room is reused

  /** Reusable buffers for the jobs and the delivery numbers given in one Q.DONE. */
  private static final class Named {
    final List<QueueJob> jobs = new ArrayList<>();
    long[] deliveries = new long[1];

    void parseDeliveries(Call call, int first, int count) {
      if (count > deliveries.length || deliveries.length > Math.max(count, KEPT)) {
        deliveries = new long[count];
      }
      for (int i = 0; i < count; i++) {
        deliveries[i] = QueueArguments.integer(call, first + i, "DELIVERY");
      }
    }
  }

  static final CommandSpec Q_DONE =
      CommandSpec.queue(
              "Q.DONE", -3, "key id [id ...] [RESULT r] [DELIVERY n [n ...]] [REPEATABLE]")
          .deletesFrom(1)
          .fast()
          .followsLinks()
          .docs("0.1.0", "O(N) for N ids", "Acknowledges leased jobs.");

  @Override
  public void execute(Call call) {
    int end = FIRST + 1;
    while (end < call.argc() && !call.argIs(end, "RESULT") && !call.argIs(end, "DELIVERY")) {
      end++;
    }
    int result = 0;
    int delivery = 0;
    boolean repeatable = false;
    for (int i = end; i < call.argc(); ) {
      if (call.argIs(i, "RESULT") && i + 1 < call.argc()) {
        result = i + 1;
        i += 2;
      } else if (call.argIs(i, "DELIVERY") && i + end - FIRST < call.argc()) {
        delivery = i + 1;
        i += 1 + end - FIRST;
      } else if (call.argIs(i, "REPEATABLE")) {
        repeatable = true;
        i++;
      } else {
        throw QueueArguments.unexpected(call.arg(i));
      }
    }
    if (repeatable && delivery == 0) {
      throw QueueErrors.REPEATABLE;
    }
    Named named = call.reusable(Named.class, Named::new);
    if (delivery > 0) {
      named.parseDeliveries(call, delivery, end - FIRST);
    }
    QueueValue queue = QueueArguments.existing(call);
    try {
      find(call, queue, end, delivery == 0 ? null : named.deliveries, repeatable, named.jobs);
      for (int i = 0; i < named.jobs.size() && delivery == 0; i++) {
        LateWorkers.check(call, queue, named.jobs.get(i));
      }
      if (result > 0 && named.jobs.size() > 1) {
        call.memory().reserveWorking((named.jobs.size() - 1L) * call.length(result)); // a copy each
      }
      if (result > 0) {
        Flows.admitResult(call, queue, named.jobs, call.length(result));
      }
      call.reply().integer(end - FIRST);
      if (!named.jobs.isEmpty()) {
        complete(call, queue, named.jobs, result);
      }
    } finally {
      named.jobs.clear(); // the list lives as long as the event loop
    }
  }

  /**
   * Marks the jobs as done, stores their result, and notifies their parents and waiting clients.
   *
   * @param result the index of the command argument with the result; 0 if there is none
   */
  private static void complete(Call call, QueueValue queue, List<QueueJob> jobs, int result) {
    long keptAt = keptAt(call, queue, jobs.size());
    QueueOperations.DONE.apply(call, queue, keptAt, jobs, result == 0 ? null : call.arg(result));
    long now = keptAt == 0 ? call.monotonicMillis().now() : keptAt;
    for (int i = 0; i < jobs.size(); i++) {
      queue.completions().add(jobs.get(i), now);
    }
    if (ResultWaiters.exist(call, 1)) {
      for (int i = 0; i < jobs.size(); i++) {
        ResultWaiters.wake(call, jobs.get(i));
      }
    }
    boolean endsFlows = jobs.get(0).hasFlow() || queue.hasFlowWork();
    Flows.settle(call, 1, queue);
    if (endsFlows) {
      History.yieldToFlows(call, queue, jobs.size());
      jobs.removeIf(job -> Flows.hasPassedOn(queue, job));
    }
    if (result > 0 && !jobs.isEmpty()) {
      QueueOperations.RESULT.apply(call, queue, call.arg(result), resultUntil(call, queue), jobs);
      History.assignResults(call, queue, jobs);
      History.evictResults(call, queue, (long) jobs.size() * call.length(result));
    }
    call.changed(1, QueueEvents.DONE);
  }

  /**
   * Returns the tick at which a result stored now expires, according to the RESULTS option. If a
   * test is advancing the clock, the time counts from the end of that advance, so that the test can
   * still read the result.
   */
  private static long resultUntil(Call call, QueueValue queue) {
    MonotonicMillis ticks = call.monotonicMillis();
    return ticks.endOfAdvance(ticks.now()) + queue.options().results();
  }

  /**
   * Returns the current tick as the finish time for the history. If finished jobs are not being
   * kept, evicts up to {@code jobs} older ones instead, and returns 0.
   */
  private static long keptAt(Call call, QueueValue queue, int jobs) {
    if (History.isKept(call, queue)) {
      return call.monotonicMillis().now();
    }
    History.evictFinished(call, queue, jobs);
    return 0;
  }

  private static boolean isDone(Call call, QueueValue queue, Slice id, long delivery) {
    FinishedJob finished = queue.finished(id, call.monotonicMillis().now());
    return finished != null && finished.wasDoneBy(delivery);
  }

  /**
   * Fills {@code jobs} with the jobs whose ids are the arguments before index {@code end}. Throws
   * NOTLEASED with the ids that are not leased or are given twice.
   *
   * @param repeatable whether to skip jobs that the same delivery has already completed
   */
  private static void find(
      Call call,
      QueueValue queue,
      int end,
      long @Nullable [] deliveries,
      boolean repeatable,
      List<QueueJob> jobs) {
    StringBuilder wrong = null;
    Slice id = call.scratch();
    for (int i = FIRST; i < end; i++) {
      QueueJob job = queue.find(call.arg(i, id));
      if (job != null
          && (deliveries == null
              ? job.state() == JobState.LEASED
              : job.isHeldBy(deliveries[i - FIRST]))
          && queue.mark(job, true)) {
        jobs.add(job);
      } else if (!repeatable
          || deliveries == null
          || !isDone(call, queue, id, deliveries[i - FIRST])) {
        wrong = wrong == null ? new StringBuilder() : wrong;
        QueueArguments.appendId(wrong, call.arg(i));
      }
    }
    for (int i = 0; i < jobs.size(); i++) {
      queue.mark(jobs.get(i), false);
    }
    if (wrong != null) {
      throw QueueArguments.notLeased(wrong.toString());
    }
  }
}
