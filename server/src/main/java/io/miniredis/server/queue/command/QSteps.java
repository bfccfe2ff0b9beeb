package io.miniredis.server.queue.command;

import io.miniredis.server.command.shared.ReplyMap;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.clock.MonotonicMillis;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.history.FinishedJob;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.steps.JobChildren;
import io.miniredis.server.queue.value.steps.JobStep;
import io.miniredis.server.value.bytes.Slice;

/**
 * Replies with the steps of a job in their order, each as a map: name, type, outcome, started and
 * ended (milliseconds since the epoch; -1 while it waits), and by type value (of a failed step, its
 * failure); duration; or queues, children, unfinished, failed, first-failed (an index, or -1) and
 * retries (1 if the next Q.GATHER repeats the failed children). Of a finished job, the history
 * keeps the first five, children and failed.
 *
 * <p>With the name of a gather it replies with {@code count} of its children from {@code start} on,
 * each as an array: id, outcome, the result or the error or nil, and queue.
 *
 * <p>The reply is nil if there is no such job or gather. With DELIVERY, the job must be held.
 *
 * <p>Checked in this order: the arguments, the key's type, the delivery (NOTLEASED).
 */
final class QSteps implements Command {
  static final CommandSpec Q_STEPS =
      CommandSpec.queue("Q.STEPS", -3, "key id [name start count] [DELIVERY n]")
          .reads(1)
          .docs(
              "0.1.0",
              "O(N) for N steps or children",
              "Returns the steps of a job, or the children of one of them.");

  @Override
  public void execute(Call call) {
    int more = call.argc() - 3;
    boolean ofChildren = more == 3 || more == 5;
    int delivery = more == 2 || more == 5 ? call.argc() - 1 : 0;
    if (more > 0 && !ofChildren && delivery == 0) {
      throw CommandError.SYNTAX;
    }
    long start = ofChildren ? QueueArguments.within(call, 4, 0, Integer.MAX_VALUE) : 0;
    long count = ofChildren ? QueueArguments.within(call, 5, 0, Integer.MAX_VALUE) : 0;
    if (delivery > 0) {
      Flows.checkDelivery(call, delivery);
    }
    QueueValue queue = call.find(1, QueueValue.TYPE);
    QueueJob job = queue == null ? null : queue.find(call.arg(2));
    if (delivery > 0 && (job == null || !job.isHeldBy(call.longArg(delivery)))) {
      throw QueueArguments.notLeased(call.arg(2).toString());
    }
    JobStep named = job == null || !ofChildren ? null : job.flow().step(call.arg(3));
    JobChildren children = named == null ? null : named.children();
    FinishedJob finished =
        queue == null || job != null || ofChildren
            ? null
            : queue.finished(call.arg(2), call.monotonicMillis().now());
    if (children != null) {
      list(call, children, start, Math.min(children.count(), start + count));
    } else if (finished != null) {
      call.reply().array(finished.steps().size());
      finished.steps().forEach(step -> describeFinished(call, finished, step));
    } else if (job == null || ofChildren) {
      call.reply().nil();
    } else {
      call.reply().array(job.flow().steps().size());
      job.flow().steps().forEach(step -> describe(call, job, step));
    }
  }

  private static ReplyMap begin(Call call, long putAt, JobStep.Summary step) {
    MonotonicMillis ticks = call.monotonicMillis();
    boolean waits = step.outcome() == JobStep.Outcome.WAITING;
    ReplyMap map = new ReplyMap(call.reply());
    map.put("name", step.name());
    map.put("type", step.type().label());
    map.put("outcome", step.outcome().label());
    map.put("started", ticks.toEpochMillis(putAt + step.started()));
    map.put(
        "ended", waits ? -1 : ticks.toEpochMillis(putAt + Math.max(step.started(), step.ended())));
    return map;
  }

  private static void describeFinished(Call call, FinishedJob job, JobStep.Summary step) {
    ReplyMap map = begin(call, job.putAt(), step);
    if (step.type() == JobStep.Type.GATHER) {
      map.put("children", step.children());
      map.put("failed", step.failed());
    }
    map.end();
  }

  private static void describe(Call call, QueueJob job, JobStep step) {
    ReplyMap map = begin(call, job.putAt(), step.summary());
    JobChildren children = step.children();
    if (children != null) {
      map.key("queues").array(children.queues().size());
      children.queues().forEach(key -> JobReply.bulk(call.reply(), Slice.of(key)));
      map.put("children", children.count());
      map.put("unfinished", children.unfinished());
      map.put("failed", children.failed());
      map.put("first-failed", children.firstFailed());
      map.put("retries", children.retries() ? 1 : 0);
    } else if (step.type() == JobStep.Type.SLEEP) {
      map.put("duration", Slice.of(step.value()).asLong());
    } else if (step.type() == JobStep.Type.AWAIT && step.outcome() != JobStep.Outcome.DONE) {
      map.key("value").nil();
    } else {
      JobReply.bulk(map.key("value"), Slice.of(step.value()));
    }
    map.end();
  }

  private static void list(Call call, JobChildren children, long start, long end) {
    call.reply().array((int) Math.max(0, end - start));
    for (int i = (int) start; i < end; i++) {
      call.reply().array(4);
      call.reply(call.scratch().number(children.id(i)));
      call.reply().bulk(children.outcome(i).label());
      byte[] value = children.value(i);
      call.reply(value == null ? null : Slice.of(value));
      call.reply(Slice.of(children.queue(i)));
    }
  }
}
