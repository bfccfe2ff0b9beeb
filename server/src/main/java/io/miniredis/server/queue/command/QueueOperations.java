package io.miniredis.server.queue.command;

import static io.miniredis.server.engine.spec.KeyspaceEvent.UNNAMED;
import static io.miniredis.server.queue.command.OperationReader.Jobs.ANY;
import static io.miniredis.server.queue.command.OperationReader.Jobs.DEAD;
import static io.miniredis.server.queue.command.OperationReader.Jobs.DELAYED;
import static io.miniredis.server.queue.command.OperationReader.Jobs.HELD;
import static io.miniredis.server.queue.command.OperationReader.Jobs.LEASED;
import static io.miniredis.server.queue.command.OperationReader.Jobs.NEWEST;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Right;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.queue.command.OperationReader.Jobs;
import io.miniredis.server.queue.value.CronExpression;
import io.miniredis.server.queue.value.JobAttribute;
import io.miniredis.server.queue.value.JobOrigin;
import io.miniredis.server.queue.value.JobOutcome;
import io.miniredis.server.queue.value.JobProgress;
import io.miniredis.server.queue.value.JobState;
import io.miniredis.server.queue.value.QueueConsumer;
import io.miniredis.server.queue.value.QueueJob;
import io.miniredis.server.queue.value.QueueOptions;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.RepeatSchedule;
import io.miniredis.server.queue.value.RepeatingJob;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The operations of {@link QApply}. A command changes a queue, and then logs the change with the
 * operation's {@code write} method: with ids and absolute times, whatever its client sent. Times
 * are milliseconds since the epoch, and 0 stands for none.
 *
 * <p>To add an operation, register a constant here. One whose arguments are a job, a job and a
 * time, or a number takes a single statement; any other needs a subclass of {@link QueueOperation}.
 */
final class QueueOperations {
  private static final List<QueueOperation> ALL = new ArrayList<>(); // searched in this order

  private QueueOperations() {}

  private static <T extends QueueOperation> T register(T operation) {
    ALL.add(operation);
    return operation;
  }

  static List<QueueOperation> all() {
    return List.copyOf(ALL);
  }

  static @Nullable QueueOperation named(Slice name) {
    for (int i = 0; i < ALL.size(); i++) {
      if (name.is(ALL.get(i).name)) {
        return ALL.get(i);
      }
    }
    return null;
  }

  // ---- putting and changing jobs

  /** A job with an automatic id is put. */
  static final Put PUT = register(new Put("PUT", false));

  /** A job with a given id is put, and may replace another. */
  static final Put PUTID = register(new Put("PUTID", true));

  static final class Put extends QueueOperation {
    private final boolean hasGivenId;

    private Put(String name, boolean hasGivenId) {
      super(name + " id payload put due priority", QueueEvents.PUT);
      this.hasGivenId = hasGivenId;
    }

    void write(Call call, QueueJob job, long due) {
      begin(call, 1)
          .id(job)
          .payload(job)
          .number(job.putAt())
          .number(due)
          .number(job.priority())
          .end();
    }

    @Override
    void replay(OperationReader in) {
      Slice id = hasGivenId ? in.text() : null;
      long number = hasGivenId ? 0 : in.number(1, Long.MAX_VALUE);
      Slice payload = in.text();
      long putAt = in.time();
      long due = in.time();
      long priority = in.number();
      if (!hasGivenId) {
        in.queue().lastId(number - 1);
      }
      in.continueFrom(putAt);
      in.queue().put(id, payload, priority, due, putAt, putAt);
    }
  }

  /** The next automatic id follows this one, which may come from a deleted queue. */
  static final OfNumber LASTID =
      register(new OfNumber("LASTID n", UNNAMED, Long.MAX_VALUE, QueueValue::lastId));

  /** A ready or delayed job gets another payload, time and priority. */
  static final Update UPDATE = register(new Update("UPDATE id payload due priority", true));

  /** The same, with the payload that it has. */
  static final Update RESCHEDULE = register(new Update("RESCHEDULE id due priority", false));

  static final class Update extends QueueOperation {
    private final boolean hasPayload;

    private Update(String usage, boolean hasPayload) {
      super(usage, QueueEvents.UPDATE);
      this.hasPayload = hasPayload;
    }

    void write(Call call, QueueJob job) {
      OperationWriter out = begin(call, 1).id(job);
      if (hasPayload) {
        out.payload(job);
      }
      out.number(job.state() == JobState.DELAYED ? job.due() : 0).number(job.priority()).end();
    }

    @Override
    void replay(OperationReader in) {
      QueueJob job = in.job(Jobs.WAITING);
      Slice payload = hasPayload ? in.text() : job.payload(in.call().scratch());
      long due = in.time();
      long priority = in.number();
      in.queue().replace(job, payload, priority, due, in.now());
    }
  }

  /** The job that was put last with an id gets an attribute. */
  static final Attribute ATTRIBUTE = register(new Attribute());

  static final class Attribute extends QueueOperation {
    private static final JobAttribute[] NAMES = JobAttribute.values();

    private Attribute() {
      super("ATTRIBUTE id name value", UNNAMED);
    }

    void write(Call call, int key, QueueJob job, JobAttribute name, Slice value) {
      begin(call, key).id(job).constant(name).text(value).end();
    }

    @Override
    void replay(OperationReader in) {
      QueueJob job = in.job(NEWEST);
      JobAttribute name = in.constant(NAMES);
      Slice value = in.text();
      try {
        if (name == JobAttribute.ORIGIN) {
          Slice origin = Slice.of(JobOrigin.parse(value).key());
          in.call().permissions().require(origin, false, true);
          in.call().permissions().require(in.call().arg(1), true, true);
          in.call().permissions().require(Right.PUT_JOBS, origin);
        }
        if ((name == JobAttribute.PARENT || name == JobAttribute.STEP)
            && !in.call().permissions().mayAccessPrefix(new Slice(), true)) {
          throw in.error("only a user who may write all keys can set " + name);
        }
        in.queue().attribute(job, name, value);
      } catch (IllegalArgumentException e) {
        throw in.invalid("is invalid for " + name);
      }
    }
  }

  // ---- deliveries

  /** Ready jobs are leased, with consecutive delivery numbers. */
  static final DeliverTo DELIVERTO = register(new DeliverTo());

  static final class DeliverTo extends QueueOperation {
    private DeliverTo() {
      super("DELIVERTO consumer at until delivery id [id ...]", QueueEvents.GET);
    }

    /** The caller adds the ids, and ends the operation. */
    OperationWriter write(
        Call call, int key, QueueConsumer consumer, long at, long until, long firstDelivery) {
      return begin(call, key).text(consumer.name()).number(at).number(until).number(firstDelivery);
    }

    @Override
    void replay(OperationReader in) {
      Slice name = in.text(1, ConsumerName.MAX_LENGTH);
      long at = in.time();
      long until = in.time();
      long firstDelivery = in.number(1, QueueJob.MAX_DELIVERY);
      List<QueueJob> jobs = in.jobs(Jobs.READY);
      in.continueFrom(Math.max(at - 1, firstDelivery / QueueJob.DELIVERIES_PER_MILLI));
      QueueValue queue = in.queue();
      QueueConsumer consumer = queue.consumer(name, at);
      long now = in.now();
      for (int i = 0; i < jobs.size(); i++) {
        queue.deliver(jobs.get(i), consumer, at);
        queue.lease(jobs.get(i), firstDelivery + i, until, now);
      }
      in.call().monotonicMillis().stamp(queue.lastTick());
    }
  }

  /** Ready jobs are delivered without a lease, and are done. */
  static final TakeBy TAKEBY = register(new TakeBy());

  static final class TakeBy extends QueueOperation {
    private TakeBy() {
      super("TAKEBY consumer at kept id [id ...]", QueueEvents.GET);
    }

    /**
     * The caller adds the ids, and ends the operation.
     *
     * @param kept whether the history keeps the jobs
     */
    OperationWriter write(Call call, int key, QueueConsumer consumer, long at, boolean kept) {
      return begin(call, key).text(consumer.name()).number(at).number(kept ? 1 : 0);
    }

    @Override
    void replay(OperationReader in) {
      Slice name = in.text(1, ConsumerName.MAX_LENGTH);
      long at = in.time();
      boolean kept = in.number(0, 1) == 1;
      List<QueueJob> jobs = in.jobs(Jobs.READY);
      in.continueFrom(at - 1);
      QueueValue queue = in.queue();
      QueueConsumer consumer = queue.consumer(name, at);
      for (int i = 0; i < jobs.size(); i++) {
        queue.deliver(jobs.get(i), consumer, at);
        if (kept) {
          queue.finish(jobs.get(i), JobOutcome.DONE, at);
        }
        queue.take(jobs.get(i));
      }
      in.call().monotonicMillis().stamp(queue.lastTick());
    }
  }

  /** A delivery without a lease is undone: the job is there again. */
  static final Untake UNTAKE = register(new Untake());

  static final class Untake extends QueueOperation {
    private Untake() {
      super("UNTAKE id payload put deliveries priority group", QueueEvents.RELEASE);
    }

    void write(
        Call call,
        int key,
        Slice id,
        Slice payload,
        long putAt,
        int deliveries,
        long priority,
        Slice group) {
      begin(call, key)
          .text(id)
          .text(payload)
          .number(putAt)
          .number(deliveries)
          .number(priority)
          .text(group)
          .end();
    }

    @Override
    void replay(OperationReader in) {
      Slice id = in.text();
      Slice payload = in.text();
      long putAt = in.time();
      int deliveries = (int) in.number(0, Integer.MAX_VALUE);
      long priority = in.number();
      in.queue().restoreTaken(id, payload, deliveries, priority, putAt, in.text());
    }
  }

  /** A lease ends at another time. */
  static final OfJobAndTime EXTEND =
      register(new OfJobAndTime("EXTEND id until", QueueEvents.EXTEND, HELD, QueueValue::extend));

  /** The delivery of a leased job is undone. */
  static final OfJob RELEASE =
      register(
          new OfJob("RELEASE", QueueEvents.RELEASE, HELD, (queue, job, now) -> queue.release(job)));

  /** A job that was released is delayed. */
  static final OfJobAndTime POSTPONE =
      register(new OfJobAndTime("POSTPONE id until", UNNAMED, Jobs.WAITING, QueueValue::postpone));

  /** A group waits for its rate limit until a time. */
  static final OfGroup THROTTLE =
      register(
          new OfGroup("THROTTLE group until", QueueEvents.THROTTLE, QueueValue::throttleGroup));

  /** That wait has ended. */
  static final OfGroup UNTHROTTLE =
      register(
          new OfGroup(
              "UNTHROTTLE group at",
              QueueEvents.READY,
              (queue, name, at) -> queue.throttleGroup(name, 0)));

  /** A group is paused until a time, unless it is paused for longer. */
  static final OfGroup PAUSEGROUP =
      register(new OfGroup("PAUSEGROUP group until", QueueEvents.PAUSE, QueueValue::pauseGroup));

  /** The pause of a group has ended. */
  static final OfGroup RESUMEGROUP =
      register(
          new OfGroup(
              "RESUMEGROUP group at",
              QueueEvents.RESUME,
              (queue, name, at) -> queue.resumeGroup(name)));

  /** The window of the queue's rate limit has moved. */
  static final OfNumber SLIDE =
      register(
          new OfNumber(
              "SLIDE at", QueueEvents.READY, OperationReader.LATEST, QueueValue::slideRate));

  /** The queue is paused until a time, unless it is paused for longer. */
  static final OfNumber PAUSE =
      register(
          new OfNumber(
              "PAUSE until", QueueEvents.PAUSE, OperationReader.LATEST, QueueValue::pauseUntil));

  /** The pause of the queue has ended. */
  static final OfNumber RESUME =
      register(
          new OfNumber(
              "RESUME at",
              QueueEvents.RESUME,
              OperationReader.LATEST,
              (queue, at) -> queue.pause(false)));

  /** The delay of a job is over. */
  static final OfJob READY =
      register(
          new OfJob(
              "READY",
              QueueEvents.READY,
              DELAYED,
              (queue, job, now) -> queue.requeue(job, now, now)));

  /** A consumer has reported its progress. */
  static final Progress PROGRESS = register(new Progress());

  static final class Progress extends QueueOperation {
    private Progress() {
      super("PROGRESS id percent message", QueueEvents.PROGRESS);
    }

    void write(Call call, QueueJob job, int percent, Slice message) {
      begin(call, 1).id(job).number(percent).text(message).end();
    }

    @Override
    void replay(OperationReader in) {
      QueueJob job = in.job(LEASED);
      int percent = (int) in.number(0, 100);
      Slice message = in.text(0, JobProgress.MAX_MESSAGE_LENGTH);
      in.queue().progress(job, percent, message);
    }
  }

  // ---- success

  /** Leased jobs are done. */
  static final Done DONE = register(new Done("DONE id [id ...]", false));

  /** The same, and the history keeps them. */
  static final Done DONEAT = register(new Done("DONEAT at id [id ...]", true));

  static final class Done extends QueueOperation {
    private final boolean kept;

    private Done(String usage, boolean kept) {
      super(usage, QueueEvents.DONE);
      this.kept = kept;
    }

    void write(Call call, long at, List<QueueJob> jobs) {
      OperationWriter out = begin(call, 1);
      (kept ? out.number(at) : out).ids(jobs).end();
    }

    @Override
    void replay(OperationReader in) {
      long at = kept ? in.time() : 0;
      List<QueueJob> jobs = in.jobs(HELD);
      for (int i = 0; i < jobs.size(); i++) {
        QueueArguments.resume(in.call(), in.queue(), jobs.get(i));
        if (kept) {
          in.queue().finish(jobs.get(i), JobOutcome.DONE, at);
        }
        in.queue().done(jobs.get(i));
      }
    }
  }

  /** Jobs that are done have a result, which is kept until a time. */
  static final Result RESULT = register(new Result());

  static final class Result extends QueueOperation {
    private Result() {
      super("RESULT result until id [id ...]", UNNAMED);
    }

    void write(Call call, Slice result, long until, List<QueueJob> jobs) {
      begin(call, 1).text(result).number(until).ids(jobs).end();
    }

    @Override
    void replay(OperationReader in) {
      Slice result = in.text();
      long until = in.time();
      boolean isCurrent = until > in.now();
      while (isCurrent && in.hasNext()) {
        in.queue().result(in.word(), result, until);
      }
    }
  }

  // ---- failure

  /** A job records its current delivery as a failed attempt. */
  static final Attempt ATTEMPT = register(new Attempt());

  static final class Attempt extends QueueOperation {
    private Attempt() {
      super("ATTEMPT id at error", UNNAMED);
    }

    void write(Call call, QueueJob job, long at, Slice error) {
      begin(call, 1).id(job).number(at).text(error).end();
    }

    @Override
    void replay(OperationReader in) {
      QueueJob job = in.job(HELD);
      long at = in.time();
      Slice error = in.text();
      QueueArguments.resume(in.call(), in.queue(), job);
      in.queue().failedAttempt(job, at, error);
    }
  }

  /** A job gets the message of its last failure. */
  static final LastError ERROR = register(new LastError());

  static final class LastError extends QueueOperation {
    private LastError() {
      super("ERROR id text", UNNAMED);
    }

    void write(Call call, QueueJob job, Slice text) {
      begin(call, 1).id(job).text(text).end();
    }

    @Override
    void replay(OperationReader in) {
      QueueJob job = in.job(ANY);
      in.queue().error(job, in.text().toBytes());
    }
  }

  /** A delivery has failed, and the job is retried: at a time, or at once. */
  static final OfJobAndTime FAIL = retry("FAIL id due", QueueEvents.FAIL, false);

  /** The same for a lease that has expired. */
  static final OfJobAndTime EXPIRE = retry("EXPIRE id due", QueueEvents.EXPIRE, true);

  private static OfJobAndTime retry(String usage, KeyspaceEvent event, boolean leaseEnded) {
    OfJobAndTime.TimedChange change =
        (queue, job, due, now) -> {
          queue.fail(job, leaseEnded);
          queue.delay(job, due, now);
        };
    return register(new OfJobAndTime(usage, event, HELD, change));
  }

  /** A job is dead, and stays in its queue. */
  static final Death DIE = register(new Death("DIE", QueueValue::bury));

  /** A job is dead, and has moved to the dead-letter queue. */
  static final Death MOVE = register(new Death("MOVE", (queue, job, now) -> queue.removeDead(job)));

  static final class Death extends QueueOperation {
    private enum Cause {
      FAIL,
      EXPIRE
    }

    private static final Cause[] CAUSES = Cause.values();

    private final OfJob.JobChange change;

    private Death(String name, OfJob.JobChange change) {
      super(name + " id cause", QueueEvents.DEAD);
      this.change = change;
    }

    void write(Call call, QueueJob job, boolean leaseEnded) {
      begin(call, 1).id(job).constant(leaseEnded ? Cause.EXPIRE : Cause.FAIL).end();
    }

    @Override
    void replay(OperationReader in) {
      QueueJob job = in.job(HELD);
      boolean leaseEnded = in.constant(CAUSES) == Cause.EXPIRE;
      QueueArguments.resume(in.call(), in.queue(), job);
      in.queue().fail(job, leaseEnded);
      change.apply(in.queue(), job, in.now());
      in.call().changed(1, leaseEnded ? QueueEvents.EXPIRE : QueueEvents.FAIL);
    }
  }

  // ---- removing jobs

  /** A job is removed in any state. */
  static final OfJob CANCEL =
      register(
          new OfJob("CANCEL", QueueEvents.CANCEL, ANY, (queue, job, now) -> queue.cancel(job)));

  /** A job was not delivered within its TTL. */
  static final OfJob STALE =
      register(
          new OfJob("STALE", QueueEvents.STALE, NEWEST, (queue, job, now) -> queue.dropStale(job)));

  /** A dead job is deleted because of DEADAGE or MAXDEAD. */
  static final OfJob DISCARD =
      register(
          new OfJob("DISCARD", QueueEvents.DISCARD, DEAD, (queue, job, now) -> queue.discard(job)));

  // ---- steps

  /** A job stores the value of a step. */
  static final StepOperations.Step STEP = register(new StepOperations.Step());

  /** A job is suspended until a time. */
  static final StepOperations.Sleep SLEEP = register(new StepOperations.Sleep());

  /** The sleep of a job is over. */
  static final OfJob WAKE =
      register(new OfJob("WAKE", QueueEvents.READY, Jobs.SLEEPING, QueueValue::retry));

  /** Jobs become the children of a job in any queue. */
  static final StepOperations.Adopt ADOPT = register(new StepOperations.Adopt());

  /** A job waits for its children. */
  static final StepOperations.Gather GATHER = register(new StepOperations.Gather());

  /** A job learns the outcome of a child, and is ready if none is unfinished. */
  static final StepOperations.Child CHILD = register(new StepOperations.Child());

  /** The children of a job that is gone have been cancelled. */
  static final StepOperations.Disown DISOWN = register(new StepOperations.Disown());

  // ---- the history

  /** The history keeps a job that the next operation removes. */
  static final Finish FINISH = register(new Finish());

  static final class Finish extends QueueOperation {
    private static final JobOutcome[] OUTCOMES = JobOutcome.values();

    private Finish() {
      super("FINISH id at outcome", UNNAMED);
    }

    void write(Call call, int key, QueueJob job, long at, JobOutcome outcome) {
      begin(call, key).id(job).number(at).constant(outcome).end();
    }

    @Override
    void replay(OperationReader in) {
      QueueJob job = in.job(ANY);
      long at = in.time();
      JobOutcome outcome = in.constant(OUTCOMES);
      in.queue().finish(job, outcome, at);
    }
  }

  /** The history evicts a finished job. */
  static final Forget FORGET = register(new Forget());

  static final class Forget extends QueueOperation {
    private Forget() {
      super("FORGET id", UNNAMED);
    }

    void write(Call call, Slice id) {
      begin(call, 1).text(id).end();
    }

    @Override
    void replay(OperationReader in) {
      in.queue().forgetFinished(in.text());
    }
  }

  /** The history keeps the receipt of a put under its {@linkplain PutToken token}. */
  static final Token TOKEN = register(new Token());

  static final class Token extends QueueOperation {
    private Token() {
      super("TOKEN token receipt until", UNNAMED);
    }

    void write(Call call, Slice token, Slice receipt, long until) {
      begin(call, 1).text(token).text(receipt).number(until).end();
    }

    @Override
    void replay(OperationReader in) {
      Slice token = in.text();
      Slice receipt = in.text();
      long until = in.time();
      in.queue().history().token(token, receipt, until);
    }
  }

  /** The history evicts all but the newest tokens. */
  static final OfNumber KEEPTOKENS =
      register(
          new OfNumber(
              "KEEPTOKENS n",
              UNNAMED,
              Integer.MAX_VALUE,
              (queue, n) -> queue.history().keepTokens(n)));

  /** The history evicts all but the newest results. */
  static final OfNumber KEEPRESULTS =
      register(
          new OfNumber(
              "KEEPRESULTS n",
              UNNAMED,
              Integer.MAX_VALUE,
              (queue, n) -> queue.history().keepResults(n)));

  /** Ids, results and tokens have expired. */
  static final OfNumber SWEEP =
      register(
          new OfNumber(
              "SWEEP at",
              UNNAMED,
              OperationReader.LATEST,
              (queue, at) -> queue.history().expire(at, Integer.MAX_VALUE)));

  // ---- repeating jobs

  /** A repeating job is created or replaced, with its next time and its pending job. */
  static final Repeat REPEAT = register(new Repeat());

  static final class Repeat extends QueueOperation {
    private Repeat() {
      super(
          "REPEAT name payload every cron runs-missed group priority at [id]", QueueEvents.REPEAT);
    }

    void write(Call call, RepeatingJob repeat) {
      RepeatSchedule schedule = repeat.schedule();
      OperationWriter out = begin(call, 1).text(repeat.name(call.scratch()));
      out.text(repeat.payload(call.scratch())).number(schedule.every()).text(schedule.cron());
      out.number(schedule.runsMissed() ? 1 : 0)
          .text(schedule.groupName())
          .number(schedule.priority());
      Next.writeTime(out, repeat);
    }

    @Override
    void replay(OperationReader in) {
      Slice name = in.text();
      Slice payload = in.text();
      long every = in.number(0, QueueOptions.MAX_MILLIS);
      String cron = in.word().toString();
      if (every == 0 ? CronExpression.parse(cron) == null : !cron.isEmpty()) {
        throw in.invalid("must be a cron expression if every is 0, and empty otherwise");
      }
      boolean runsMissed = in.number(0, 1) == 1;
      String group = in.word().toString();
      RepeatSchedule schedule = new RepeatSchedule(every, cron, runsMissed, group, in.number());
      long at = in.time();
      Next.schedule(in, in.queue().repeats().put(name, payload, schedule), at);
    }
  }

  /** A repeating job has another next time, and perhaps a pending job. */
  static final Next NEXT = register(new Next());

  static final class Next extends QueueOperation {
    private Next() {
      super("NEXT name at [id]", UNNAMED);
    }

    void write(Call call, RepeatingJob repeat) {
      writeTime(begin(call, 1).text(repeat.name(call.scratch())), repeat);
    }

    private static void writeTime(OperationWriter out, RepeatingJob repeat) {
      QueueJob pending = repeat.pending();
      out.number(repeat.at());
      (pending == null ? out : out.id(pending)).end();
    }

    @Override
    void replay(OperationReader in) {
      RepeatingJob repeat = in.repeatingJob();
      schedule(in, repeat, in.time());
    }

    /** The timer is due at once, since the wall clock may have been adjusted meanwhile. */
    private static void schedule(OperationReader in, RepeatingJob repeat, long at) {
      QueueValue queue = in.queue();
      queue.repeats().pending(repeat, in.hasNext() ? queue.find(in.word()) : null);
      long now = in.now();
      queue.repeats().next(repeat, at, now, now);
    }
  }

  /** A repeating job has skipped runs. */
  static final Skip SKIP = register(new Skip());

  static final class Skip extends QueueOperation {
    private Skip() {
      super("SKIP name runs", UNNAMED);
    }

    void write(Call call, RepeatingJob repeat, long runs) {
      begin(call, 1).text(repeat.name(call.scratch())).number(runs).end();
    }

    @Override
    void replay(OperationReader in) {
      RepeatingJob repeat = in.repeatingJob();
      in.queue().skip(repeat, in.number(0, QueueOptions.MAX_MILLIS));
    }
  }

  // ---- the common forms

  /** An operation whose argument is a job. */
  static final class OfJob extends QueueOperation {
    interface JobChange {
      void apply(QueueValue queue, QueueJob job, long now);
    }

    private final Jobs jobs;
    private final JobChange change;

    private OfJob(String name, KeyspaceEvent event, Jobs jobs, JobChange change) {
      super(name + " id", event);
      this.jobs = jobs;
      this.change = change;
    }

    void write(Call call, int key, QueueJob job) {
      begin(call, key).id(job).end();
    }

    @Override
    void replay(OperationReader in) {
      QueueJob job = in.job(jobs);
      if (jobs == HELD) {
        QueueArguments.resume(in.call(), in.queue(), job);
      }
      change.apply(in.queue(), job, in.now());
    }
  }

  /** An operation whose arguments are a job and a time. */
  static final class OfJobAndTime extends QueueOperation {
    interface TimedChange {
      void apply(QueueValue queue, QueueJob job, long time, long now);
    }

    private final Jobs jobs;
    private final TimedChange change;

    private OfJobAndTime(String usage, KeyspaceEvent event, Jobs jobs, TimedChange change) {
      super(usage, event);
      this.jobs = jobs;
      this.change = change;
    }

    void write(Call call, int key, QueueJob job, long time) {
      begin(call, key).id(job).number(time).end();
    }

    @Override
    void replay(OperationReader in) {
      QueueJob job = in.job(jobs);
      long time = in.time();
      if (jobs == HELD) {
        QueueArguments.resume(in.call(), in.queue(), job);
      }
      change.apply(in.queue(), job, time, in.now());
    }
  }

  /** An operation whose arguments are the name of a group and a time. */
  static final class OfGroup extends QueueOperation {
    interface GroupChange {
      void apply(QueueValue queue, Slice name, long time);
    }

    private final GroupChange change;

    private OfGroup(String usage, KeyspaceEvent event, GroupChange change) {
      super(usage, event);
      this.change = change;
    }

    /** Changes the queue at an argument, and logs the change. */
    void apply(Call call, int key, QueueValue queue, Slice name, long time) {
      change.apply(queue, name, time);
      begin(call, key).text(name).number(time).end();
      call.changed(key, event);
    }

    @Override
    void replay(OperationReader in) {
      Slice name = in.text();
      change.apply(in.queue(), name, in.time());
    }
  }

  /** An operation whose argument is a number from 0 to a maximum. */
  static final class OfNumber extends QueueOperation {
    interface QueueChange {
      void apply(QueueValue queue, long number);
    }

    private final long max;
    private final QueueChange change;

    private OfNumber(String usage, KeyspaceEvent event, long max, QueueChange change) {
      super(usage, event);
      this.max = max;
      this.change = change;
    }

    void write(Call call, long number) {
      begin(call, 1).number(number).end();
    }

    @Override
    void replay(OperationReader in) {
      change.apply(in.queue(), in.number(0, max));
    }
  }
}
