package io.miniredis.server.queue.command;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.command.shared.ReplyMap;
import io.miniredis.server.engine.Call;
import io.miniredis.server.queue.value.GroupOrder;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.history.FinishedJob;
import io.miniredis.server.queue.value.jobs.JobAttempt;
import io.miniredis.server.queue.value.jobs.JobFlow;
import io.miniredis.server.queue.value.jobs.JobGroup;
import io.miniredis.server.queue.value.jobs.JobHeaders;
import io.miniredis.server.queue.value.jobs.JobOrigin;
import io.miniredis.server.queue.value.jobs.JobProgress;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueConsumer;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.jobs.WaitReason;
import io.miniredis.server.queue.value.steps.DeferredGather;
import io.miniredis.server.queue.value.steps.JobChildren;
import io.miniredis.server.queue.value.steps.JobParent;
import io.miniredis.server.queue.value.steps.JobStep;
import io.miniredis.server.value.bytes.Slice;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes the description of a job, for Q.JOB and similar commands. */
final class JobReply {
  private JobReply() {}

  /**
   * Writes a job as a map: id, state, payload, deliveries, priority, when it was put (milliseconds
   * since the epoch), in how many milliseconds it becomes ready or its lease ends (-1 if neither),
   * and the last error or nil. A job of a group also has group, and if it is dead, perhaps
   * holds-group. A ready one that is held back has waits-for, and perhaps blocked-by. One with
   * headers, limits or a cost has headers, maxdeliveries, timelimit or cost; a dead letter has
   * origin, the key of the queue that it comes from, origin-deliveries and origin-id. A leased job
   * has consumer; {@link #history} has the rest.
   */
  static void describe(Call call, QueueValue queue, QueueJob job) {
    fields(call, queue, job).end();
  }

  static void describeWithDigest(Call call, QueueValue queue, QueueJob job) {
    ReplyMap map = fields(call, queue, job);
    map.put("digest", JobDigest.of(job));
    map.key("retry-order").array(2);
    call.reply().integer(GroupOrder.retryRank(queue, job));
    call.reply().integer(GroupOrder.retryTieBreaker(job));
    map.end();
  }

  private static ReplyMap fields(Call call, QueueValue queue, QueueJob job) {
    Slice text = call.scratch();
    ReplyMap map = new ReplyMap(call.reply());
    map.put("id", job.id(text));
    map.put("state", job.state().label());
    bulk(map.key("payload"), job.payload(text));
    map.put("deliveries", job.deliveries());
    map.put("priority", job.priority());
    map.put("put", call.monotonicMillis().toEpochMillis(job.putAt()));
    long due = job.state() == JobState.SUSPENDED ? job.deadline() : job.due();
    map.put(
        "due-in",
        job.isTimed() && due != JobStep.NEVER
            ? Math.max(0, due - call.monotonicMillis().now())
            : -1);
    map.put("error", job.error());
    JobGroup group = job.group();
    if (group != null) {
      map.put("group", group.name(text));
    }
    if (job.state() == JobState.READY) {
      QGroups.describeWait(map, queue, group, waitsFor(call, queue, job));
    } else if (job.state() == JobState.DEAD && queue.holdsGroupIfDead(job)) {
      map.put("holds-group", 1);
    }
    if (job.limits().maxDeliveries() > 0) {
      map.put("maxdeliveries", job.limits().maxDeliveries());
    }
    if (job.limits().timeLimit() > 0) {
      map.put("timelimit", job.limits().timeLimit());
    }
    if (job.cost() > 1) {
      map.put("cost", job.cost());
    }
    if (job.headers() != null) {
      headers(map.key("headers"), job);
    }
    JobOrigin origin = job.origin();
    if (origin != null) {
      map.put("origin", origin.key());
      map.put("origin-deliveries", origin.deliveries());
      map.put("origin-id", origin.idOf(job));
    }
    flow(call, map, job);
    if (job.state() == JobState.SUSPENDED) {
      suspension(map, job.flow());
    }
    QueueConsumer consumer = job.consumer();
    if (consumer != null) {
      map.put("consumer", consumer.name());
    }
    history(call, map, job.putAt(), job.progressWithChildren(), job.attempts());
    return map;
  }

  /** Why a ready job is held back; null if it only awaits its turn. */
  private static @Nullable WaitReason waitsFor(Call call, QueueValue queue, QueueJob job) {
    WaitReason reason = queue.holdsBack(job);
    return reason == null && FlowAdmission.holdsBack(call, queue, job) ? WaitReason.MEMORY : reason;
  }

  /**
   * Writes parent-queue and parent-id of a child. A job with steps has their number and the name of
   * the last; if that is a gather, also children, children-unfinished and children-failed. A dead
   * one may have failed-step, and any may have sent: the names of values that it has not awaited
   * yet.
   */
  private static void flow(Call call, ReplyMap map, QueueJob job) {
    JobParent parent = job.flow().parent();
    if (parent != null) {
      map.put("parent-queue", parent.queue());
      map.put("parent-id", parent.id());
    }
    JobStep last = job.flow().last();
    if (last != null) {
      map.put("steps", job.flow().steps().size());
      map.put("last-step", last.name());
    }
    JobChildren children = job.flow().open();
    if (children != null) {
      map.put("children", children.count());
      map.put("children-unfinished", children.unfinished());
      map.put("children-failed", children.failed());
    }
    Slice failed = job.flow().failedName();
    if (failed != null) {
      map.put("failed-step", failed);
    }
    if (!job.flow().sent().isEmpty()) {
      map.key("sent").array(job.flow().sent().size());
      job.flow().sent().forEach(value -> bulk(call.reply(), Slice.of(value.name())));
    }
  }

  /**
   * Writes the fields of a suspended job: {@code waits-for}, {@code waits-in} (the step's name),
   * and if they apply, {@code full-queue} and {@code no-worker}.
   */
  private static void suspension(ReplyMap map, JobFlow flow) {
    DeferredGather deferred = flow.deferred();
    JobStep last = flow.last();
    if (deferred != null) {
      map.put("waits-for", deferred.fullQueue() == null ? "memory" : "maxsize");
      map.put("waits-in", deferred.name());
      if (deferred.fullQueue() != null) {
        map.put("full-queue", deferred.fullQueue());
      }
    } else if (last != null) {
      map.put(
          "waits-for",
          switch (last.type()) {
            case GATHER -> "children";
            case SLEEP -> "sleep";
            case AWAIT, VALUE -> "value";
          });
      map.put("waits-in", last.name());
    }
    if (flow.noWorker() != null) {
      map.put("no-worker", flow.noWorker());
    }
  }

  /**
   * Writes the description of the job with this id, from the queue or its history. Returns false if
   * neither has it.
   */
  static boolean describe(Call call, QueueValue queue, Slice id) {
    QueueJob job = queue.find(id);
    FinishedJob finished = job == null ? queue.finished(id, call.monotonicMillis().now()) : null;
    if (job != null) {
      describe(call, queue, job);
    } else if (finished != null) {
      describe(call, finished);
    }
    return job != null || finished != null;
  }

  /**
   * Writes a finished job as a map with the usual job fields. Its {@code state} is its outcome, its
   * {@code payload} is nil, and {@code finished} is its end time in milliseconds since the epoch.
   */
  static void describe(Call call, FinishedJob job) {
    ReplyMap map = new ReplyMap(call.reply());
    map.put("id", job.id());
    map.put("state", job.outcome().label());
    map.key("payload").nil();
    map.put("deliveries", job.deliveries());
    map.put("priority", job.priority());
    map.put("put", call.monotonicMillis().toEpochMillis(job.putAt()));
    map.put("due-in", -1);
    map.put("error", job.error().isEmpty() ? null : job.error());
    map.put("finished", call.monotonicMillis().toEpochMillis(job.finishedAt()));
    if (!job.group().isEmpty()) {
      map.put("group", job.group());
    }
    if (!job.steps().isEmpty()) {
      map.put("steps", job.steps().size());
    }
    if (!job.consumer().isEmpty()) {
      map.put("consumer", job.consumer());
    }
    history(call, map, job.putAt(), job.progress(), job.attempts());
    map.end();
  }

  /**
   * Writes a job's progress and attempts, if it has any. The fields are {@code progress}, {@code
   * progress-message}, {@code progress-reports} and {@code attempts}. Each attempt is a map of
   * {@code started} (milliseconds since the epoch), {@code duration} and {@code error}.
   */
  private static void history(
      Call call, ReplyMap map, long putAt, JobProgress progress, List<JobAttempt> attempts) {
    if (progress.reports() > 0) {
      map.put("progress", progress.percent());
      map.put("progress-message", progress.message().getBytes(StandardCharsets.ISO_8859_1));
      map.put("progress-reports", progress.reports());
    }
    if (!attempts.isEmpty()) {
      map.key("attempts").array(attempts.size());
    }
    for (JobAttempt attempt : attempts) {
      ReplyMap one = new ReplyMap(call.reply());
      one.put("started", call.monotonicMillis().toEpochMillis(putAt + attempt.startedAfter()));
      one.put("duration", attempt.millis());
      one.put(
          "error",
          attempt.error().isEmpty() ? null : attempt.error().getBytes(StandardCharsets.ISO_8859_1));
      one.end();
    }
  }

  /** Writes the names and values of a job's headers as one array. */
  static void headers(ReplyWriter reply, QueueJob job) {
    byte[] packed = job.headers();
    if (packed == null) {
      reply.array(0);
      return;
    }
    List<Slice> texts = JobHeaders.unpack(packed);
    reply.array(texts.size());
    texts.forEach(text -> bulk(reply, text));
  }

  static void bulk(ReplyWriter reply, Slice text) {
    reply.element(text.array(), text.offset(), text.length());
  }
}
