package io.miniredis.server.command.queue;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.queue.CronExpression;
import io.miniredis.server.value.queue.JobAttribute;
import io.miniredis.server.value.queue.JobOrigin;
import io.miniredis.server.value.queue.JobOutcome;
import io.miniredis.server.value.queue.JobState;
import io.miniredis.server.value.queue.QueueConsumer;
import io.miniredis.server.value.queue.QueueJob;
import io.miniredis.server.value.queue.QueueOptions;
import io.miniredis.server.value.queue.QueueValue;
import io.miniredis.server.value.queue.RepeatSchedule;
import io.miniredis.server.value.queue.RepeatingJob;
import io.miniredis.server.value.queue.RepeatingJobRegistry;
import org.jspecify.annotations.Nullable;

/**
 * Applies the propagated effect of another command to a queue ({@link QueuePropagation}): for logs
 * and replicas, not for clients. Times are milliseconds since the epoch; 0 is none.
 *
 * <pre>
 * PUT id payload put due priority       a job with an id of the queue's own
 * PUTID id payload put due priority     a job with an id that was given, which may replace another
 * UPDATE id payload due priority        a ready or delayed job is another one
 * RESCHEDULE id due priority            the same, with the payload that it has
 * DELIVERTO consumer at until n id [id ...]  ready jobs are leased, with delivery numbers from n on
 * TAKEBY consumer at kept id [id ...]   ready jobs are taken and done; kept is 1 for the history
 * UNTAKE id payload put deliveries priority  a job that was taken so is there again
 * DONE id [id ...]                      jobs are done
 * DONEAT at id [id ...]                 the same, and the history keeps them
 * FINISH id at outcome                  the history keeps a job that is removed next
 * FORGET id                             the history gives up a finished job
 * ATTEMPT id at error                   a job keeps its delivery, which fails next
 * PROGRESS id percent message           a consumer has reported
 * THROTTLE id until                     a ready job is delayed by the rate limit of its group
 * POSTPONE id until                     a job that was released is delayed
 * TOKEN token receipt until             a put had a token
 * KEEPTOKENS n, KEEPRESULTS n           the history gives up all but the newest ones
 * SWEEP at                              ids, results and tokens have expired
 * SLIDE at                              the window of the queue's rate limit has moved
 * CANCEL id                             a job is removed in any state
 * RESULT id result until [id ...]       jobs had a result
 * EXTEND id until                       a lease ends at another time
 * LASTID n                              the next automatic id follows n
 * RELEASE id                            a leased job was not delivered
 * ERROR id text                         why a job failed
 * FAIL id due, EXPIRE id due            a leased job comes back
 * ATTRIBUTE id name value               a rare fact of a job
 * STALE id                              nobody had begun a job in time
 * DISCARD id                            a dead job is deleted for its age or number
 * READY id                              a delay is over
 * DIE id why, MOVE id why               a job is dead, here or elsewhere: FAIL or EXPIRE
 * REPEAT name every cron at payload [id]  a job is repeated; the one that is there
 * REPEATMISSED ...                      the same with MISSED RUN
 * NEXT name at [id]                     it comes next at another time
 * SKIP name n                           it has skipped so many times
 * </pre>
 */
final class QApply implements Command {
  private static final CommandError NO_JOB = CommandError.of("ERR no such job in this state");
  private static final int FIRST = 3;

  static final CommandSpec Q_APPLY =
      CommandSpec.queue("Q.APPLY", -4, "key what argument [argument ...]")
          .updates(1)
          .flags(CommandFlag.DENYOOM, CommandFlag.ADMIN)
          .acl() // not @queue, which workers have
          .docs(
              "1.0.0",
              "O(N) for N jobs",
              "Replays a change of a queue, for the append-only file and replicas.");

  @Override
  public void execute(Call call) {
    QueueValue queue = call.findOrCreate(1, QueueValue.TYPE);
    boolean known =
        applyMany(call, queue)
            || applyPut(call, queue)
            || applyOne(call, queue)
            || applyHistory(call, queue);
    if (!known) {
      throw CommandError.SYNTAX;
    }
    call.reply().simple("OK");
    boolean dies = call.argIs(2, "DIE") || call.argIs(2, "MOVE");
    call.changed(1, QueueEvents.ofEffect(call.arg(dies ? 4 : 2)));
    if (dies) {
      call.changed(1, QueueEvents.DEAD);
    }
  }

  private static boolean applyMany(Call call, QueueValue queue) {
    if (call.argIs(2, "DELIVERTO") && call.argc() > FIRST + 4) {
      applyDelivery(call, queue, FIRST + 4);
    } else if (call.argIs(2, "TAKEBY") && call.argc() > FIRST + 3) {
      applyDelivery(call, queue, FIRST + 3);
    } else if (call.argIs(2, "DONE")) {
      for (int i = FIRST; i < call.argc(); i++) {
        queue.done(leased(call, queue, i));
      }
    } else {
      return false;
    }
    return true;
  }

  /** Applies DELIVERTO or TAKEBY, whose ids begin at an argument. */
  private static void applyDelivery(Call call, QueueValue queue, int ids) {
    boolean leases = call.argIs(2, "DELIVERTO");
    long tick = QueueArguments.time(call, FIRST + 1);
    long untilOrKept = QueueArguments.time(call, FIRST + 2);
    long first = leases ? QueueArguments.within(call, FIRST + 3, 1, QueueJob.MAX_DELIVERY) : 0;
    continueFrom(call, Math.max(tick - 1, first / QueueJob.DELIVERIES_PER_MILLI));
    long now = call.monotonicMillis().now();
    QueueConsumer consumer = queue.consumer(ConsumerName.given(call, FIRST), tick);
    for (int i = ids; i < call.argc(); i++) {
      QueueJob job = job(call, queue, i, JobState.READY);
      queue.deliver(job, consumer, tick);
      if (leases) {
        queue.lease(job, first + i - ids, untilOrKept, now);
      } else {
        if (untilOrKept != 0) {
          queue.finish(job, JobOutcome.DONE, tick);
        }
        queue.take(job);
      }
    }
    call.monotonicMillis().stamp(queue.lastTick());
  }

  private static boolean applyHistory(Call call, QueueValue queue) {
    if (call.argIs(2, "DONEAT")) {
      long at = QueueArguments.time(call, FIRST);
      for (int i = FIRST + 1; i < call.argc(); i++) {
        QueueJob job = leased(call, queue, i);
        queue.finish(job, JobOutcome.DONE, at);
        queue.done(job);
      }
    } else if (call.argIs(2, "FINISH")) {
      argc(call, 6);
      JobOutcome outcome = call.arg(5).oneOf(JobOutcome.values());
      if (outcome == null) {
        throw CommandError.SYNTAX;
      }
      long at = QueueArguments.time(call, 4);
      queue.finish(job(call, queue, FIRST, null), outcome, at);
    } else if (call.argIs(2, "FORGET")) {
      queue.forgetFinished(call.arg(FIRST));
    } else if (call.argIs(2, "TOKEN")) {
      argc(call, 6);
      queue.history().token(call.arg(FIRST), call.arg(4), QueueArguments.time(call, 5));
    } else if (call.argIs(2, "KEEPTOKENS")) {
      queue.history().keepTokens(QueueArguments.within(call, FIRST, 0, Integer.MAX_VALUE));
    } else if (call.argIs(2, "KEEPRESULTS")) {
      queue.history().keepResults(QueueArguments.within(call, FIRST, 0, Integer.MAX_VALUE));
    } else if (call.argIs(2, "SWEEP")) {
      queue.history().expire(QueueArguments.time(call, FIRST), Integer.MAX_VALUE);
    } else if (call.argIs(2, "ATTEMPT")) {
      argc(call, 6);
      long at = QueueArguments.time(call, 4);
      queue.failedAttempt(leased(call, queue, FIRST), at, call.arg(5));
    } else if (call.argIs(2, "PROGRESS")) {
      argc(call, 6);
      int percent = QProgress.percent(call, 4);
      queue.progress(job(call, queue, FIRST, JobState.LEASED), percent, QProgress.message(call, 5));
    } else {
      return false;
    }
    return true;
  }

  /** Keeps the time from going back before that of a logged change. */
  private static void continueFrom(Call call, long tick) {
    if (call.isReplayed()) {
      call.monotonicMillis().continueFrom(tick);
    }
  }

  private static boolean applyPut(Call call, QueueValue queue) {
    boolean given = call.argIs(2, "PUTID");
    if (given || call.argIs(2, "PUT")) {
      argc(call, 8);
      long putAt = QueueArguments.time(call, 5);
      long due = QueueArguments.time(call, 6);
      if (!given) {
        queue.lastId(QueueArguments.within(call, 3, 1, Long.MAX_VALUE) - 1);
      }
      continueFrom(call, putAt);
      Slice id = given ? call.arg(3) : null;

      queue.put(id, call.arg(4), call.longArg(7), due, putAt, putAt);
      return true;
    }
    boolean withPayload = call.argIs(2, "UPDATE");
    if (withPayload || call.argIs(2, "RESCHEDULE")) {
      applyUpdate(call, queue, withPayload);
      return true;
    }
    if (call.argIs(2, "UNTAKE")) {
      argc(call, 8);
      long put = QueueArguments.time(call, 5);
      int deliveries = (int) QueueArguments.within(call, 6, 0, Integer.MAX_VALUE);
      queue.restoreTaken(call.arg(3), call.arg(4), deliveries, call.longArg(7), put);
      return true;
    }
    if (call.argIs(2, "RESULT") && call.argc() >= 6) {
      applyResult(call, queue);
      return true;
    }
    boolean missed = call.argIs(2, "REPEATMISSED");
    if ((missed || call.argIs(2, "REPEAT")) && call.argc() >= 8) {
      applyRepeat(call, queue, missed);
      return true;
    }
    if (call.argIs(2, "NEXT") && call.argc() >= 5) {
      scheduleNext(call, queue, repeat(call, queue), QueueArguments.time(call, 4), 5);
      return true;
    }
    if (call.argIs(2, "SKIP")) {
      argc(call, 5);
      queue.skip(repeat(call, queue), QueueArguments.within(call, 4, 0, QueueOptions.MAX_MILLIS));
      return true;
    }
    return false;
  }

  private static RepeatingJob repeat(Call call, QueueValue queue) {
    RepeatingJob repeat = queue.repeats().find(call.arg(FIRST));
    if (repeat == null) {
      throw QueueErrors.NO_REPEAT;
    }
    return repeat;
  }

  private static void applyUpdate(Call call, QueueValue queue, boolean withPayload) {
    int last = withPayload ? 6 : 5;
    argc(call, last + 1);
    QueueJob job = job(call, queue, FIRST, null);
    long due = QueueArguments.time(call, last - 1);
    long priority = call.longArg(last);
    Slice payload = withPayload ? call.arg(4) : job.payload(new Slice());
    queue.replace(job, payload, priority, due, call.monotonicMillis().now());
  }

  private static void applyResult(Call call, QueueValue queue) {
    long until = QueueArguments.time(call, 5);
    if (until > call.monotonicMillis().now()) {
      queue.result(call.arg(FIRST), call.arg(4), until);
      for (int i = 6; i < call.argc(); i++) {
        queue.result(call.arg(i), call.arg(4), until);
      }
    }
  }

  private static void applyRepeat(Call call, QueueValue queue, boolean missed) {
    long every = QueueArguments.within(call, 4, 0, QueueOptions.MAX_MILLIS);
    long at = QueueArguments.time(call, 6);
    String cron = call.arg(5).toString();
    if (every == 0 ? CronExpression.parse(cron) == null : !cron.isEmpty()) {
      throw QueueErrors.cron(call.arg(3));
    }
    RepeatSchedule schedule = new RepeatSchedule(every, cron, missed);
    RepeatingJob repeat = queue.repeats().put(call.arg(3), call.arg(7), schedule);
    scheduleNext(call, queue, repeat, at, 8);
  }

  private static void scheduleNext(
      Call call, QueueValue queue, RepeatingJob repeat, long at, int pending) {
    RepeatingJobRegistry repeats = queue.repeats();
    repeats.pending(repeat, call.argc() > pending ? queue.find(call.arg(pending)) : null);
    long now = call.monotonicMillis().now();
    repeats.next(repeat, at, now, now); // the wall clock may have been adjusted meanwhile
  }

  private static boolean applyOne(Call call, QueueValue queue) {
    long now = call.monotonicMillis().now();
    if (call.argIs(2, "EXTEND")) {
      argc(call, 5);
      queue.extend(leased(call, queue, FIRST), QueueArguments.time(call, 4), now);
    } else if (call.argIs(2, "LASTID")) {
      queue.lastId(QueueArguments.within(call, FIRST, 0, Long.MAX_VALUE));
    } else if (call.argIs(2, "RELEASE")) {
      queue.release(leased(call, queue, FIRST));
    } else if (call.argIs(2, "ERROR")) {
      argc(call, 5);
      queue.error(job(call, queue, FIRST, null), call.arg(4).toBytes());
    } else if (call.argIs(2, "ATTRIBUTE")) {
      argc(call, 6);
      applyAttribute(call, queue);
    } else if (call.argIs(2, "CANCEL")) {
      queue.cancel(job(call, queue, FIRST, null));
    } else if (call.argIs(2, "SLIDE")) {
      queue.slideRate(QueueArguments.time(call, FIRST));
    } else if (call.argIs(2, "THROTTLE") || call.argIs(2, "POSTPONE")) {
      argc(call, 5);
      long until = QueueArguments.time(call, 4);
      QueueJob job = job(call, queue, FIRST, JobState.READY);
      if (job.waitsForGroup() && call.argIs(2, "THROTTLE")) {
        throw NO_JOB;
      }
      queue.throttle(job, until, now);
    } else if (call.argIs(2, "STALE")) {
      queue.dropStale(last(call, queue));
    } else if (call.argIs(2, "DISCARD")) {
      queue.discard(job(call, queue, FIRST, JobState.DEAD));
    } else if (call.argIs(2, "FAIL") || call.argIs(2, "EXPIRE")) {
      argc(call, 5);
      long due = QueueArguments.time(call, 4);
      QueueJob job = leased(call, queue, FIRST);
      queue.fail(job, call.argIs(2, "EXPIRE"));
      if (due == 0) {
        queue.requeue(job, now, now);
      } else {
        queue.delay(job, due, now);
      }
    } else if (call.argIs(2, "READY")) {
      queue.requeue(job(call, queue, FIRST, JobState.DELAYED), now, now);
    } else if (call.argIs(2, "DIE")) {
      queue.bury(failed(call, queue), now);
    } else if (call.argIs(2, "MOVE")) {
      queue.removeDead(failed(call, queue));
    } else {
      return false;
    }
    return true;
  }

  private static void applyAttribute(Call call, QueueValue queue) {
    JobAttribute attribute = call.arg(4).oneOf(JobAttribute.values());
    if (attribute == null) {
      throw CommandError.SYNTAX;
    }
    try {
      if (attribute == JobAttribute.ORIGIN) {
        call.permissions().require(Slice.of(JobOrigin.parse(call.arg(5)).key()), false, true);
        call.permissions().require(call.arg(1), true, true);
      }
      queue.attribute(last(call, queue), attribute, call.arg(5));
    } catch (IllegalArgumentException e) {
      throw CommandError.SYNTAX;
    }
  }

  private static QueueJob failed(Call call, QueueValue queue) {
    argc(call, 5);
    QueueJob job = leased(call, queue, FIRST);
    queue.fail(job, call.argIs(4, "EXPIRE"));
    return job;
  }

  /** The job that a consumer has, perhaps still after the end of its lease. */
  private static QueueJob leased(Call call, QueueValue queue, int arg) {
    QueueJob job = job(call, queue, arg, null);
    if (!job.isHeld()) {
      throw NO_JOB;
    }
    queue.resume(job, call.monotonicMillis().now());
    return job;
  }

  /** The job that was put last with the id at argument 3: perhaps the successor of another. */
  private static QueueJob last(Call call, QueueValue queue) {
    QueueJob job = job(call, queue, FIRST, null);
    QueueJob next = job.successor();
    return next == null ? job : next;
  }

  /** The job that an operation changes. The clients that wait for it look at it again. */
  private static QueueJob job(Call call, QueueValue queue, int arg, @Nullable JobState state) {
    Slice id = call.arg(arg);
    QueueJob job = queue.find(id);
    if (job == null || (state != null && job.state() != state)) {
      throw NO_JOB;
    }
    JobReply.notifyResultWaiters(call, job);
    return job;
  }

  private static void argc(Call call, int argc) {
    if (call.argc() != argc) {
      throw CommandError.SYNTAX;
    }
  }
}
