package io.miniredis.server.command.queue;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.changelog.Effects;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.queue.JobAttribute;
import io.miniredis.server.value.queue.JobOrigin;
import io.miniredis.server.value.queue.JobState;
import io.miniredis.server.value.queue.QueueConsumer;
import io.miniredis.server.value.queue.QueueJob;
import io.miniredis.server.value.queue.QueueValue;
import io.miniredis.server.value.queue.RepeatingJob;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Propagates the changes of jobs as calls of {@link QApply}: with ids and times of the wall clock,
 * whatever the command said. Each is propagated after the change.
 */
final class QueuePropagation {
  private QueuePropagation() {}

  private static Effects begin(Call call, int key, String what) {
    return call.propagation().effect("Q.APPLY").add(call.arg(key)).add(what);
  }

  /**
   * Propagates a new job.
   *
   * @param due the time when it becomes ready; 0: at once
   */
  static void put(Call call, QueueJob job, boolean idWasGiven, long due) {
    if (call.propagation().isPropagated()) {
      begin(call, 1, idWasGiven ? "PUTID" : "PUT")
          .add(job.id(new Slice()))
          .add(job.payload(new Slice()))
          .add(job.putAt())
          .add(due)
          .add(job.priority())
          .end();
    }
  }

  /** Propagates an attribute of the job that was put last with its id. */
  static void attribute(Call call, int key, QueueJob job, JobAttribute attribute, Slice value) {
    if (call.propagation().isPropagated()) {
      begin(call, key, "ATTRIBUTE").add(job.id(new Slice())).add(attribute.name()).add(value).end();
    }
  }

  /** Propagates a change of a ready or delayed job; its payload only if that is new. */
  static void update(Call call, QueueJob job, boolean withPayload) {
    if (call.propagation().isPropagated()) {
      Effects effect = begin(call, 1, withPayload ? "UPDATE" : "RESCHEDULE");
      effect.add(job.id(new Slice()));
      if (withPayload) {
        effect.add(job.payload(new Slice()));
      }
      effect.add(job.state() == JobState.DELAYED ? job.due() : 0).add(job.priority()).end();
    }
  }

  /** Propagates a job that has moved to a dead letter queue. */
  static void deadLetter(Call call, QueueJob job, boolean keepsId) {
    put(call, job, keepsId, 0);
    byte[] error = job.error();
    if (call.propagation().isPropagated() && error != null) {
      begin(call, 1, "ERROR").add(job.id(new Slice())).add(Slice.of(error)).end();
    }
    Slice group = job.group(new Slice());
    if (group != null) {
      attribute(call, 1, job, JobAttribute.GROUP, group);
    }
    byte[] headers = job.headers();
    if (headers != null) {
      attribute(call, 1, job, JobAttribute.HEADERS, Slice.of(headers));
    }
    JobOrigin origin = job.origin();
    if (origin != null) {
      attribute(call, 1, job, JobAttribute.ORIGIN, Slice.of(origin.toString()));
    }
  }

  /**
   * Begins to propagate that jobs were taken and done: their ids are to follow, and the end. Null
   * if the call is not propagated.
   */
  static @Nullable Effects taken(
      Call call, int key, QueueConsumer consumer, long tick, boolean kept) {
    return call.propagation().isPropagated()
        ? begin(call, key, "TAKEBY").add(consumer.name()).add(tick).add(kept ? 1 : 0)
        : null;
  }

  /** As {@link #taken}, for jobs that are leased; {@code first} is the number of the first one. */
  static @Nullable Effects leased(
      Call call, int key, QueueConsumer consumer, long tick, long until, long first) {
    return call.propagation().isPropagated()
        ? begin(call, key, "DELIVERTO").add(consumer.name()).add(tick).add(until).add(first)
        : null;
  }

  /**
   * Propagates that jobs are done.
   *
   * @param keptAt the tick at which the history has got them; 0 if it has not
   * @param result the index of their result, or 0
   */
  static void done(Call call, List<QueueJob> jobs, long keptAt, int result, long resultUntil) {
    if (!call.propagation().isPropagated()) {
      return;
    }
    Slice id = call.scratch();
    Effects effect = keptAt == 0 ? begin(call, 1, "DONE") : begin(call, 1, "DONEAT").add(keptAt);
    for (int i = 0; i < jobs.size(); i++) {
      effect.add(jobs.get(i).id(id));
    }
    effect.end();
    if (result > 0) {
      effect =
          begin(call, 1, "RESULT").add(jobs.get(0).id(id)).add(call.arg(result)).add(resultUntil);
      for (int i = 1; i < jobs.size(); i++) {
        effect.add(jobs.get(i).id(id));
      }
      effect.end();
    }
  }

  /** Propagates the receipt of a put, whose token is at an argument. */
  static void token(Call call, int token, Slice receipt, long until) {
    if (call.propagation().isPropagated()) {
      begin(call, 1, "TOKEN").add(call.arg(token)).add(receipt).add(until).end();
    }
  }

  /** Propagates one of the {@link QApply} operations that take only a number. */
  static void of(Call call, String what, long number) {
    if (call.propagation().isPropagated()) {
      begin(call, 1, what).add(number).end();
    }
  }

  /** Propagates one of the {@link QApply} operations that take only an id. */
  static void of(Call call, int key, String what, QueueJob job) {
    if (call.propagation().isPropagated()) {
      begin(call, key, what).add(job.id(new Slice())).end();
    }
  }

  /**
   * Propagates one of the {@link QApply} operations that take an id, a number and perhaps a text.
   */
  static void of(Call call, int key, String what, QueueJob job, long number, @Nullable Slice text) {
    if (call.propagation().isPropagated()) {
      Effects effect = begin(call, key, what).add(job.id(new Slice())).add(number);
      (text == null ? effect : effect.add(text)).end();
    }
  }

  /** Propagates that the history has given up a finished job. */
  static void forget(Call call, Slice id) {
    if (call.propagation().isPropagated()) {
      begin(call, 1, "FORGET").add(id).end();
    }
  }

  /** Propagates a retry by id. In a replay, ALL could take the jobs in another order. */
  static void retry(Call call, QueueJob job, @Nullable Slice payload) {
    if (call.propagation().isPropagated()) {
      Effects effect =
          call.propagation().effect("Q.RETRY").add(call.arg(1)).add(job.id(new Slice()));
      (payload == null ? effect : effect.add("PAYLOAD").add(payload)).end();
    }
  }

  /** Propagates the last automatic id, which a queue may have taken over from a deleted one. */
  static void lastId(Call call, QueueValue queue) {
    if (call.propagation().isPropagated()) {
      begin(call, 1, "LASTID").add(queue.lastId()).end();
    }
  }

  /** Propagates a dead job: {@code DIE} or {@code MOVE}. */
  static void death(Call call, String what, QueueJob job, boolean leaseEnded) {
    if (call.propagation().isPropagated()) {
      begin(call, 1, what).add(job.id(new Slice())).add(leaseEnded ? "EXPIRE" : "FAIL").end();
    }
  }

  /** Propagates one of the {@link QApply} operations that take a time; 0 for none. */
  static void of(Call call, String what, QueueJob job, boolean timed) {
    if (call.propagation().isPropagated()) {
      begin(call, 1, what).add(job.id(new Slice())).add(timed ? job.due() : 0).end();
    }
  }

  /** Propagates the error of a failed job. */
  static void error(Call call, QueueJob job, Slice text) {
    if (call.propagation().isPropagated()) {
      begin(call, 1, "ERROR").add(job.id(new Slice())).add(text).end();
    }
  }

  /** A repeating job: its payload, its next time, and its pending job. */
  static void repeats(Call call, RepeatingJob repeat) {
    if (call.propagation().isPropagated()) {
      Effects effect =
          begin(call, 1, repeat.schedule().runsMissed() ? "REPEATMISSED" : "REPEAT")
              .add(repeat.name(new Slice()))
              .add(repeat.schedule().every())
              .add(repeat.schedule().cron())
              .add(repeat.at())
              .add(repeat.payload(new Slice()));
      endWithPending(effect, repeat);
    }
  }

  /** Propagates the next time and the pending job of a repeating job. */
  static void next(Call call, RepeatingJob repeat) {
    if (call.propagation().isPropagated()) {
      Effects effect = begin(call, 1, "NEXT").add(repeat.name(new Slice())).add(repeat.at());
      endWithPending(effect, repeat);
    }
  }

  /** Propagates that a repeating job has skipped so many times. */
  static void skipped(Call call, RepeatingJob repeat, long times) {
    if (call.propagation().isPropagated()) {
      begin(call, 1, "SKIP").add(repeat.name(new Slice())).add(times).end();
    }
  }

  private static void endWithPending(Effects effect, RepeatingJob repeat) {
    QueueJob pending = repeat.pending();
    if (pending != null) {
      effect.add(pending.id(new Slice()));
    }
    effect.end();
  }

  /** Propagates that the delivery of a job with LEASE 0 was undone. */
  static void putBack(
      Call call, int key, Slice id, Slice payload, long put, int deliveries, long priority) {
    if (call.propagation().isPropagated()) {
      begin(call, key, "UNTAKE").add(id).add(payload).add(put).add(deliveries).add(priority).end();
    }
  }
}
