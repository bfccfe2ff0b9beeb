package io.miniredis.server.queue.value;

import static io.miniredis.server.engine.spec.KeyspaceEvent.UNNAMED;
import static io.miniredis.server.queue.value.OperationReader.Jobs.ANY;
import static io.miniredis.server.queue.value.OperationReader.Jobs.DELAYED;
import static io.miniredis.server.queue.value.OperationReader.Jobs.DISCARDABLE;
import static io.miniredis.server.queue.value.OperationReader.Jobs.HELD;
import static io.miniredis.server.queue.value.OperationReader.Jobs.LEASED;
import static io.miniredis.server.queue.value.OperationReader.Jobs.NEWEST;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Right;
import io.miniredis.server.engine.spec.FeatureVersion;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.queue.cron.CronExpression;
import io.miniredis.server.queue.value.OperationReader.Jobs;
import io.miniredis.server.queue.value.history.JobHistory;
import io.miniredis.server.queue.value.history.RevokedLeases;
import io.miniredis.server.queue.value.jobs.GuardedJobs;
import io.miniredis.server.queue.value.jobs.JobAttribute;
import io.miniredis.server.queue.value.jobs.JobLifecycle;
import io.miniredis.server.queue.value.jobs.JobOrigin;
import io.miniredis.server.queue.value.jobs.JobOutcome;
import io.miniredis.server.queue.value.jobs.JobProgress;
import io.miniredis.server.queue.value.jobs.QueueConsumer;
import io.miniredis.server.queue.value.jobs.QueueEntry;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.jobs.RepeatSchedule;
import io.miniredis.server.queue.value.options.JobLimits;
import io.miniredis.server.queue.value.options.QueueOptions;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changes of a queue. A command calls an operation's {@code apply} method, which changes the
 * queue and logs the change: with ids and absolute times, whatever its client sent. Times are
 * ticks, and 0 stands for none. The queue is that of argument 1, unless {@code apply} takes the
 * index of a {@code key}.
 *
 * <p>To add an operation, write the change as a package-private method of {@link QueueValue}, and
 * register a constant here, whose usage names the arguments in the log. One whose arguments are a
 * job, a job and a time, a group or a number takes a single statement, as {@link #EXTEND} does. Any
 * other needs a subclass of {@link QueueOperation}, such as {@link Progress}.
 *
 * <ul>
 *   <li>The result must depend only on the queue and the logged arguments. The parameter {@code
 *       now} is each server's own tick: pass it on to the timer wheel, but never compute a due time
 *       from it, or store it. If a job becomes ready or dead, get it from {@code loggedNow}.
 *   <li>Change a job only in {@link JobLifecycle}, which lets a running snapshot save it first.
 *   <li>New state must be saved. Make it a {@link JobAttribute} of a job or a {@link QueueEntry} of
 *       the queue, pass it to the visitor in {@code show} and {@code walk}, and restore it in
 *       {@code QueueJobs.attribute} or {@code QueueBuilder.entry}. If it contains a tick, shift
 *       that in {@link ShiftedQueueBuilder}. Count its heap in {@code bytes}. Add a row to
 *       QueueDigestTest, and a command to the fixtures' dataset.redis.
 *   <li>It needs a feature version: override {@code featureVersion}, apply it only if {@code
 *       call.hasFeatures}, and write shared-formats.tsv again. {@link GroupOperations} has
 *       examples. Never change what an existing operation does, since old logs have it.
 * </ul>
 *
 * <p>docs/internals/queue.md has the design, and {@link CommandOperations} the changes that are not
 * logged as {@code Q.APPLY}.
 */
public final class QueueOperations {
  private static final List<QueueOperation> ALL = new ArrayList<>(); // searched in this order

  private QueueOperations() {}

  private static <T extends QueueOperation> T register(T operation) {
    ALL.add(operation);
    return operation;
  }

  public static List<QueueOperation> all() {
    return List.copyOf(ALL);
  }

  public static @Nullable QueueOperation named(Slice name) {
    for (int i = 0; i < ALL.size(); i++) {
      if (name.is(ALL.get(i).name)) {
        return ALL.get(i);
      }
    }
    return null;
  }

  // ---- putting and changing jobs

  /** Puts a job with an automatically generated id into the queue. */
  public static final Put PUT = register(new Put("PUT", false));

  /** The form of {@link #PUT} for a job with a given id, which may replace another. */
  private static final Put PUTID = register(new Put("PUTID", true));

  public static final class Put extends QueueOperation {
    private final boolean hasGivenId;

    private Put(String name, boolean hasGivenId) {
      super(name + " id payload put due priority [at]", QueueEvents.PUT);
      this.hasGivenId = hasGivenId;
    }

    /**
     * Puts a job into the queue, logs the change, and returns the job.
     *
     * @param id null for the next free number
     * @param putAt the tick that is shown as the time of the put
     * @param due the tick at which the job becomes ready; 0 for at once
     * @param at the tick of the put, which the log may omit if it equals {@code putAt}
     */
    public QueueJob apply(
        Call call,
        QueueValue queue,
        @Nullable Slice id,
        Slice payload,
        long putAt,
        long due,
        long priority,
        long at) {
      queue.clock(at);
      QueueJob job = queue.put(id, payload, priority, due, at, putAt);
      OperationWriter out = (id == null ? PUT : PUTID).begin(call, 1).id(job).payload(job);
      out.number(job.putAt()).number(due).number(job.priority());
      (at == job.putAt() && !out.isBatching() ? out : out.number(at)).end();
      return job;
    }

    @Override
    void replay(OperationReader in) {
      Slice id = hasGivenId ? in.text() : null;
      long number = hasGivenId ? 0 : in.number(1, Long.MAX_VALUE);
      Slice payload = in.text();
      long putAt = in.time();
      long due = in.time();
      long priority = in.number();
      long at = in.hasNext() ? in.time() : putAt;
      if (!hasGivenId) {
        in.queue().lastId(number - 1);
      }
      in.continueFrom(putAt);
      apply(in.call(), in.queue(), id, payload, putAt, due, priority, at);
    }
  }

  /** Sets the queue's clock, which timestamps the jobs that become ready or dead afterwards. */
  static final OfNumber CLOCK =
      register(new OfNumber("CLOCK at", UNNAMED, QueueJob.LATEST, QueueValue::clock));

  /**
   * Records the server's {@code ClockOffset} after a step of the wall clock. It concerns all
   * queues, and changes none: any one of them carries it.
   */
  public static final ClockOperations.Offset OFFSET = register(new ClockOperations.Offset());

  /**
   * Sets the last generated id, so that a recreated queue does not repeat the ids of a deleted one.
   */
  public static final OfNumber LASTID =
      register(new OfNumber("LASTID n", UNNAMED, Long.MAX_VALUE, QueueValue::lastId));

  /** Changes the payload, due time and priority of a ready or delayed job. */
  public static final Update UPDATE = register(new Update());

  public static final class Update extends QueueOperation {
    private Update() {
      super("UPDATE id payload due priority", QueueEvents.UPDATE);
    }

    public void apply(
        Call call, QueueValue queue, QueueJob job, Slice payload, long due, long priority) {
      check(job, Jobs.WAITING);
      queue.replace(job, payload, priority, due, loggedNow(call, 1, queue));
      begin(call, 1).id(job).payload(job).number(due).number(priority).end();
    }

    @Override
    void replay(OperationReader in) {
      apply(in.call(), in.queue(), in.job(Jobs.WAITING), in.text(), in.time(), in.number());
    }
  }

  /** Changes the due time and priority of a ready or delayed job. */
  public static final Reschedule RESCHEDULE = register(new Reschedule());

  public static final class Reschedule extends QueueOperation {
    private Reschedule() {
      super("RESCHEDULE id due priority", QueueEvents.UPDATE);
    }

    public void apply(Call call, QueueValue queue, QueueJob job, long due, long priority) {
      check(job, Jobs.WAITING);
      queue.jobs.lifecycle.move(job, priority, due, loggedNow(call, 1, queue));
      begin(call, 1).id(job).number(due).number(priority).end();
    }

    @Override
    void replay(OperationReader in) {
      apply(in.call(), in.queue(), in.job(Jobs.WAITING), in.time(), in.number());
    }
  }

  /**
   * Sets an attribute of a job. If a put has replaced the job while it is leased, the pending
   * replacement gets the attribute.
   */
  public static final Attribute ATTRIBUTE = register(new Attribute());

  public static final class Attribute extends QueueOperation {
    /** The others are set only by operations of their own, or by a load. */
    private static final JobAttribute[] NAMES =
        EnumSet.complementOf(
                EnumSet.of(JobAttribute.GUARDED, JobAttribute.ACTIVE, JobAttribute.TURN))
            .toArray(JobAttribute[]::new);

    private Attribute() {
      super("ATTRIBUTE id name value", UNNAMED);
    }

    public void apply(
        Call call, int key, QueueValue queue, QueueJob job, JobAttribute name, Slice value) {
      queue.attribute(job, name, value);
      begin(call, key).id(job).constant(name).text(value).end();
    }

    @Override
    void replay(OperationReader in) {
      QueueJob job = in.job(NEWEST);
      JobAttribute name = in.constant(NAMES);
      Slice value = in.text();
      try {
        if (name == JobAttribute.LIMITS) {
          in.call().requireFeatures(JobLimits.parse(value).featureVersion(), "COST");
        }
        if (name == JobAttribute.ORIGIN) {
          Slice origin = Slice.of(JobOrigin.parse(value).key());
          in.call().permissions().require(origin, false, true);
          in.call().permissions().require(in.call().arg(1), true, true);
          in.call().permissions().require(Right.PUT_JOBS, origin);
        }
        if ((name == JobAttribute.PARENT
                || name == JobAttribute.STEP
                || name == JobAttribute.DEFERRED)
            && !in.call().permissions().mayAccessPrefix(new Slice(), true)) {
          throw in.error("only a user who may write all keys can set " + name);
        }
        apply(in.call(), 1, in.queue(), job, name, value);
      } catch (IllegalArgumentException e) {
        throw in.invalid("is invalid for " + name);
      }
    }
  }

  // ---- deliveries

  /** Ready jobs are leased, with consecutive delivery numbers. */
  public static final DeliverTo DELIVERTO = register(new DeliverTo());

  public static final class DeliverTo extends QueueOperation {
    private DeliverTo() {
      super("DELIVERTO consumer at until delivery id [id ...]", QueueEvents.GET);
    }

    /**
     * Begins leasing jobs to a consumer. The caller adds the jobs to the returned {@code Delivery},
     * and ends it.
     *
     * @param at the time of the delivery, rounded up to a millisecond
     * @param until the tick at which the leases end
     * @param firstDelivery the delivery number of the first job
     * @param now the current time, rounded down
     */
    public Delivery apply(
        Call call,
        int key,
        QueueValue queue,
        Slice consumer,
        long at,
        long until,
        long firstDelivery,
        long now) {
      return Delivery.begin(call, key, this, queue, consumer, at)
          .withLeases(until, firstDelivery, now);
    }

    @Override
    void replay(OperationReader in) {
      Slice name = in.text(1, QueueConsumer.MAX_NAME_LENGTH);
      long at = in.time();
      long until = in.time();
      long first = in.number(1, QueueJob.MAX_DELIVERY);
      List<QueueJob> jobs = in.jobs(Jobs.READY);
      in.continueFrom(Math.max(at - 1, first / QueueJob.DELIVERIES_PER_MILLI));
      Call call = in.call();
      deliver(call, apply(call, 1, in.queue(), name, at, until, first, now(call)), jobs);
    }
  }

  private static void deliver(Call call, Delivery delivery, List<QueueJob> jobs) {
    for (int i = 0; i < jobs.size(); i++) {
      delivery.add(jobs.get(i));
    }
    delivery.end(call);
  }

  /** Ready jobs are delivered without a lease, and are done. */
  public static final TakeBy TAKEBY = register(new TakeBy());

  public static final class TakeBy extends QueueOperation {
    private TakeBy() {
      super("TAKEBY consumer at kept id [id ...]", QueueEvents.GET);
    }

    /**
     * Begins a delivery without leases, which completes its jobs at once. The caller adds the jobs
     * to the returned {@code Delivery}, and ends it.
     *
     * @param kept whether the jobs are recorded in the history
     */
    public Delivery apply(
        Call call, int key, QueueValue queue, Slice consumer, long at, boolean kept) {
      return Delivery.begin(call, key, this, queue, consumer, at).withoutLeases(kept);
    }

    @Override
    void replay(OperationReader in) {
      Slice name = in.text(1, QueueConsumer.MAX_NAME_LENGTH);
      long at = in.time();
      boolean kept = in.number(0, 1) == 1;
      List<QueueJob> jobs = in.jobs(Jobs.READY);
      in.continueFrom(at - 1);
      deliver(in.call(), apply(in.call(), 1, in.queue(), name, at, kept), jobs);
    }
  }

  /** Undoes a delivery without a lease, by putting the job back into the queue. */
  public static final Untake UNTAKE = register(new Untake());

  public static final class Untake extends QueueOperation {
    private Untake() {
      super("UNTAKE id payload put deliveries priority group", QueueEvents.RELEASE);
    }

    /**
     * Puts a job that was delivered without a lease back at the head of the queue, and logs the
     * change. Returns the job; null if its id is now taken, or the queue was shut down immediately.
     */
    public @Nullable QueueJob apply(
        Call call,
        int key,
        QueueValue queue,
        Slice id,
        Slice payload,
        long putAt,
        int deliveries,
        long priority,
        Slice group) {
      QueueJob job = queue.restoreTaken(id, payload, deliveries, priority, putAt, group);
      begin(call, key)
          .text(id)
          .text(payload)
          .number(putAt)
          .number(deliveries)
          .number(priority)
          .text(group)
          .end();
      return job;
    }

    @Override
    void replay(OperationReader in) {
      Slice id = in.text();
      Slice payload = in.text();
      long putAt = in.time();
      int deliveries = (int) in.number(0, Integer.MAX_VALUE);
      long priority = in.number();
      apply(in.call(), 1, in.queue(), id, payload, putAt, deliveries, priority, in.text());
    }
  }

  /** Changes the time at which a job's lease expires. */
  public static final OfJobAndTime EXTEND =
      register(new OfJobAndTime("EXTEND id until", QueueEvents.EXTEND, HELD, QueueValue::extend));

  /** The delivery of a leased job is undone. */
  public static final OfJob RELEASE =
      register(
          new OfJob("RELEASE", QueueEvents.RELEASE, HELD, (queue, job, now) -> queue.release(job)));

  /** Delays a job that its consumer has just released, until the given time. */
  public static final OfJobAndTime POSTPONE =
      register(new OfJobAndTime("POSTPONE id until", UNNAMED, Jobs.WAITING, QueueValue::postpone));

  /** A group waits for its rate limit until a time. */
  public static final OfGroup THROTTLE =
      register(
          new OfGroup("THROTTLE group until", QueueEvents.THROTTLE, QueueValue::throttleGroup));

  /** A group's wait for its rate limit has ended. */
  public static final OfGroup UNTHROTTLE =
      register(
          new OfGroup(
              "UNTHROTTLE group at",
              QueueEvents.READY,
              (queue, name, at) -> queue.throttleGroup(name, 0)));

  /** A group is paused until a time, unless it is paused for longer. */
  public static final OfGroup PAUSEGROUP =
      register(new OfGroup("PAUSEGROUP group until", QueueEvents.PAUSE, QueueValue::pauseGroup));

  /** The pause of a group has ended. */
  public static final OfGroup RESUMEGROUP =
      register(
          new OfGroup(
              "RESUMEGROUP group at",
              QueueEvents.RESUME,
              (queue, name, at) -> queue.resumeGroup(name)));

  /** The settings of a group are replaced. */
  public static final GroupOperations.Alter ALTERGROUP = register(new GroupOperations.Alter());

  /**
   * Advances the rate limit windows, so that older deliveries no longer count. Logged only while a
   * rate limit holds back a job.
   */
  public static final OfNumber SLIDE =
      register(new OfNumber("SLIDE at", QueueEvents.READY, QueueJob.LATEST, QueueValue::slideRate));

  /**
   * Advances the rate limit windows while no job is held back by them. Unlike {@link #SLIDE}, it
   * does not announce a ready job.
   */
  public static final OfNumber LAPSE =
      register(new OfNumber("LAPSE at", UNNAMED, QueueJob.LATEST, QueueValue::slideRate));

  /** The deliveries that count for GROUPRATE at a time stay for the new, longer GROUPWINDOW. */
  public static final ClockOperations.Widen WIDEN = register(new ClockOperations.Widen());

  /** The queue is paused until a time or indefinitely, unless it is paused for longer. */
  public static final OfNumber PAUSE =
      register(
          new OfNumber("PAUSE until", QueueEvents.PAUSE, QueueJob.LATEST, QueueValue::pauseUntil));

  /** The pause of the queue has ended. */
  public static final OfNumber RESUME =
      register(
          new OfNumber(
              "RESUME at", QueueEvents.RESUME, QueueJob.LATEST, (queue, at) -> queue.unpause()));

  /** The delay of a job is over. */
  public static final OfJob READY =
      register(
          new OfJob(
              "READY", QueueEvents.READY, DELAYED, (queue, job, now) -> queue.delay(job, 0, now)));

  /** A consumer has reported its progress. */
  public static final Progress PROGRESS = register(new Progress());

  public static final class Progress extends QueueOperation {
    private Progress() {
      super("PROGRESS id percent message", QueueEvents.PROGRESS);
    }

    public void apply(Call call, QueueValue queue, QueueJob job, int percent, Slice message) {
      check(job, LEASED);
      queue.progress(job, percent, message);
      begin(call, 1).id(job).number(percent).text(message).end();
    }

    @Override
    void replay(OperationReader in) {
      QueueJob job = in.job(LEASED);
      int percent = (int) in.number(0, 100);
      Slice message = in.text(0, JobProgress.MAX_MESSAGE_LENGTH);
      apply(in.call(), in.queue(), job, percent, message);
    }
  }

  // ---- success

  /** Leased jobs are done. */
  public static final Done DONE = register(new Done("DONE id [id ...]"));

  /** The form of {@link #DONE} for jobs that the history keeps. */
  private static final Done DONEAT = register(new Done("DONEAT at id [id ...]"));

  public static final class Done extends QueueOperation {
    private Done(String usage) {
      super(usage, QueueEvents.DONE);
    }

    /**
     * Completes the jobs.
     *
     * @param at the time of completion for the history; 0 to keep no history
     * @param result is passed to the jobs' parents, whose queues log it separately
     */
    public void apply(
        Call call, QueueValue queue, long at, List<QueueJob> jobs, @Nullable Slice result) {
      for (int i = 0; i < jobs.size(); i++) {
        QueueJob job = jobs.get(i);
        prepare(call, queue, job, HELD);
        if (at != 0) {
          queue.finish(job, JobOutcome.DONE, at);
        }
        queue.done(job, result);
      }
      (at == 0 ? DONE.begin(call, 1) : DONEAT.begin(call, 1).number(at)).ids(jobs).end();
    }

    @Override
    void replay(OperationReader in) {
      apply(in.call(), in.queue(), this == DONEAT ? in.time() : 0, in.jobs(HELD), null);
    }
  }

  /** Stores the result of completed jobs until the given expiry time. */
  public static final Result RESULT = register(new Result());

  public static final class Result extends QueueOperation {
    private Result() {
      super("RESULT result until id [id ...]", UNNAMED);
    }

    public void apply(Call call, QueueValue queue, Slice result, long until, List<QueueJob> jobs) {
      for (int i = 0; i < jobs.size(); i++) {
        queue.result(jobs.get(i).id(call.scratch()), result, until);
      }
      begin(call, 1).text(result).number(until).ids(jobs).end();
    }

    /**
     * Replays the storing of a result. It uses the job ids without looking them up, since the jobs
     * have already left the queue.
     */
    @Override
    void replay(OperationReader in) {
      Slice result = in.text();
      long until = in.time();
      while (in.hasNext()) {
        in.queue().result(in.word(), result, until);
      }
    }
  }

  // ---- failure

  /** A job records its current delivery as a failed attempt. */
  public static final Attempt ATTEMPT = register(new Attempt());

  public static final class Attempt extends QueueOperation {
    private Attempt() {
      super("ATTEMPT id at error", UNNAMED);
    }

    public void apply(Call call, QueueValue queue, QueueJob job, long at, Slice error) {
      prepare(call, queue, job, HELD);
      queue.failedAttempt(job, at, error);
      begin(call, 1).id(job).number(at).text(error).end();
    }

    @Override
    void replay(OperationReader in) {
      apply(in.call(), in.queue(), in.job(HELD), in.time(), in.text());
    }
  }

  /** A job gets the message of its last failure. */
  public static final LastError ERROR = register(new LastError());

  public static final class LastError extends QueueOperation {
    private LastError() {
      super("ERROR id text", UNNAMED);
    }

    public void apply(Call call, QueueValue queue, QueueJob job, Slice text) {
      queue.error(job, text.toBytes());
      begin(call, 1).id(job).text(text).end();
    }

    @Override
    void replay(OperationReader in) {
      apply(in.call(), in.queue(), in.job(ANY), in.text());
    }
  }

  /** A delivery has failed, and the job is retried: at a time, or at once. */
  public static final OfJobAndTime FAIL = retry("FAIL id due", QueueEvents.FAIL, false);

  /** A lease has expired, and the job is retried: at a time, or at once. */
  public static final OfJobAndTime EXPIRE = retry("EXPIRE id due", QueueEvents.EXPIRE, true);

  private static OfJobAndTime retry(String usage, KeyspaceEvent event, boolean leaseEnded) {
    OfJobAndTime.TimedChange change =
        (queue, job, due, now) -> {
          queue.fail(job, leaseEnded);
          queue.delay(job, due, now);
        };
    return register(new OfJobAndTime(usage, event, HELD, change));
  }

  /** A job is dead, and stays in its queue. */
  public static final Death DIE = register(new Death("DIE", (queue, job, now) -> queue.bury(job)));

  /** A job is dead, and has moved to the dead-letter queue. */
  public static final Death MOVE =
      register(new Death("MOVE", (queue, job, now) -> queue.removeDead(job)));

  /** As {@link #MOVE}, but the job's id stays taken for the rest of the DEDUP window. */
  public static final Death MOVEKEEP =
      register(new Death("MOVEKEEP", (queue, job, now) -> queue.removeDeadKeepingId(job)));

  public static final class Death extends QueueOperation {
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

    @Override
    public int featureVersion() {
      return this == MOVEKEEP ? FeatureVersion.JOB_GROUP_LIMITS : FeatureVersion.FIRST;
    }

    public void apply(Call call, QueueValue queue, QueueJob job, boolean leaseEnded) {
      prepare(call, queue, job, HELD);
      queue.fail(job, leaseEnded);
      change.apply(queue, job, this == DIE ? loggedNow(call, 1, queue) : now(call));
      begin(call, 1).id(job).constant(leaseEnded ? Cause.EXPIRE : Cause.FAIL).end();
    }

    @Override
    void replay(OperationReader in) {
      QueueJob job = in.job(HELD);
      boolean leaseEnded = in.constant(CAUSES) == Cause.EXPIRE;
      apply(in.call(), in.queue(), job, leaseEnded);
      in.call().changed(1, leaseEnded ? QueueEvents.EXPIRE : QueueEvents.FAIL);
    }
  }

  // ---- removing jobs

  /** A job is removed in any state. */
  public static final OfJob CANCEL =
      register(
          new OfJob("CANCEL", QueueEvents.CANCEL, ANY, (queue, job, now) -> queue.cancel(job)));

  /** A job was not delivered within its TTL. */
  public static final OfJob STALE =
      register(
          new OfJob("STALE", QueueEvents.STALE, NEWEST, (queue, job, now) -> queue.dropStale(job)));

  /** A dead job or a dead letter is deleted because of DEADAGE or MAXDEAD. */
  public static final OfJob DISCARD =
      register(
          new OfJob(
              "DISCARD",
              QueueEvents.DISCARD,
              DISCARDABLE,
              (queue, job, now) -> queue.discard(job)));

  /** All that the queue has of a job group is removed. */
  public static final GroupOperations.Erase ERASE = register(new GroupOperations.Erase());

  /** A dead job gets a generated id, so that a new job can have its own. */
  public static final GroupOperations.Renumber RENUMBER = register(new GroupOperations.Renumber());

  /** A job becomes one of the {@link GuardedJobs}. */
  public static final GroupOperations.Guard GUARD = register(new GroupOperations.Guard());

  /** A job's lease becomes one of the {@link RevokedLeases}, just before the job is removed. */
  public static final ClockOperations.Revoke REVOKE = register(new ClockOperations.Revoke());

  // ---- steps

  /** A job stores the value of a step. */
  public static final StepOperations.Step STEP = register(new StepOperations.Step());

  /** A job is suspended until a time. */
  public static final StepOperations.Sleep SLEEP = register(new StepOperations.Sleep());

  /** A job waits for a value. */
  public static final StepOperations.Await AWAIT = register(new StepOperations.Await());

  /**
   * Passes a value from Q.SEND to the job's step that awaits it, or stores it until the job reaches
   * that step.
   */
  public static final StepOperations.Send SEND = register(new StepOperations.Send());

  /** Suspends a job whose gather must wait for memory, or for room in its children's queues. */
  public static final StepOperations.Defer DEFER = register(new StepOperations.Defer());

  /** The sleep of a job is over, its wait has timed out, or there is room for its children. */
  public static final OfJobAndTime WAKE =
      register(
          new OfJobAndTime(
              "WAKE id at",
              QueueEvents.READY,
              Jobs.SUSPENDED,
              (queue, job, at, now) -> queue.flows().wake(job, at)));

  /** The steps are reordered to match changed handler code. */
  public static final StepOperations.Reorder REORDER = register(new StepOperations.Reorder());

  /**
   * Extends the deadline of a gather that waits for room, because its children's queues have made
   * progress.
   */
  public static final StepOperations.Prolong PROLONG = register(new StepOperations.Prolong());

  /** Removes a step and all later steps from a job, so that they run again. */
  public static final StepOperations.Rewind REWIND = register(new StepOperations.Rewind());

  /** Links jobs of this queue as children to a parent job, which may be in another queue. */
  public static final StepOperations.Adopt ADOPT = register(new StepOperations.Adopt());

  /** A job waits for its children. */
  public static final StepOperations.Gather GATHER = register(new StepOperations.Gather());

  /** A job learns the outcome of a child, and is ready if none is unfinished. */
  public static final StepOperations.Child CHILD = register(new StepOperations.Child());

  /** Records that all children of a removed parent have been cancelled. */
  public static final StepOperations.Disown DISOWN = register(new StepOperations.Disown());

  // ---- the history

  /** A job is recorded in the history, just before the next operation removes it. */
  public static final Finish FINISH = register(new Finish());

  public static final class Finish extends QueueOperation {
    private static final JobOutcome[] OUTCOMES = JobOutcome.values();

    private Finish() {
      super("FINISH id at outcome", UNNAMED);
    }

    public void apply(
        Call call, int key, QueueValue queue, QueueJob job, long at, JobOutcome outcome) {
      queue.finish(job, outcome, at);
      begin(call, key).id(job).number(at).constant(outcome).end();
    }

    @Override
    void replay(OperationReader in) {
      apply(in.call(), 1, in.queue(), in.job(ANY), in.time(), in.constant(OUTCOMES));
    }
  }

  /** An id that is kept for DEDUP is assigned to a job group, with which it is erased. */
  public static final GroupOperations.AssignGroup IDGROUP =
      register(new GroupOperations.AssignGroup("IDGROUP", JobHistory::ids));

  /** As {@link #IDGROUP}, for a result. */
  public static final GroupOperations.AssignGroup RESULTGROUP =
      register(new GroupOperations.AssignGroup("RESULTGROUP", JobHistory::results));

  /** The history evicts a finished job. */
  public static final Forget FORGET = register(new Forget());

  public static final class Forget extends QueueOperation {
    private Forget() {
      super("FORGET id", UNNAMED);
    }

    public void apply(Call call, QueueValue queue, Slice id) {
      queue.forgetFinished(id);
      begin(call, 1).text(id).end();
    }

    @Override
    void replay(OperationReader in) {
      apply(in.call(), in.queue(), in.text());
    }
  }

  /**
   * Stores a put's receipt under its idempotency token, so that a repeated put gets the same reply.
   */
  public static final Token TOKEN = register(new Token());

  public static final class Token extends QueueOperation {
    private Token() {
      super("TOKEN token receipt until", UNNAMED);
    }

    public void apply(Call call, QueueValue queue, Slice token, Slice receipt, long until) {
      queue.history().token(token, receipt, until);
      begin(call, 1).text(token).text(receipt).number(until).end();
    }

    @Override
    void replay(OperationReader in) {
      apply(in.call(), in.queue(), in.text(), in.text(), in.time());
    }
  }

  /** The history evicts all but the newest tokens. */
  public static final OfNumber KEEPTOKENS =
      register(
          new OfNumber(
              "KEEPTOKENS n",
              UNNAMED,
              Integer.MAX_VALUE,
              (queue, n) -> queue.history().keepTokens(n)));

  /** The history evicts all but the newest results. */
  public static final OfNumber KEEPRESULTS =
      register(
          new OfNumber(
              "KEEPRESULTS n",
              UNNAMED,
              Integer.MAX_VALUE,
              (queue, n) -> queue.history().keepResults(n)));

  /**
   * Removes the deduplication ids, results, idempotency tokens, finished jobs and revoked leases
   * that have expired by the given time.
   */
  public static final OfNumber SWEEP =
      register(
          new OfNumber(
              "SWEEP at", UNNAMED, QueueJob.LATEST, (queue, at) -> queue.history().expire(at)));

  // ---- repeating jobs

  /**
   * Creates or replaces a repeating job, with the time of its next run and the unfinished job of
   * its latest run, if any.
   */
  public static final Repeat REPEAT = register(new Repeat());

  public static final class Repeat extends QueueOperation {
    private Repeat() {
      super(
          "REPEAT name payload every cron runs-missed group priority at [id]", QueueEvents.REPEAT);
    }

    /** Refuses a schedule that not all members of the group can read. */
    public void requireFeatures(Call call, RepeatSchedule schedule) {
      String feature = "A step of 60 or 24, or a range up to SUN, in five cron fields";
      call.requireFeatures(schedule.featureVersion(), feature);
    }

    /**
     * Creates or replaces a repeating job, and schedules its next run as {@link Next#apply} does.
     */
    public RepeatingJob apply(
        Call call,
        QueueValue queue,
        Slice name,
        Slice payload,
        RepeatSchedule schedule,
        long at,
        @Nullable QueueJob pending,
        long timer) {
      RepeatingJob repeat = queue.repeats().put(name, payload, schedule);
      queue.repeats().next(repeat, at, pending, timer, now(call));
      OperationWriter out = begin(call, 1).text(name).text(payload);
      out.number(schedule.every()).text(schedule.cron()).number(schedule.runsMissed() ? 1 : 0);
      out.text(schedule.groupName()).number(schedule.priority()).number(at);
      (pending == null ? out : out.id(pending)).end();
      return repeat;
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
      requireFeatures(in.call(), schedule);
      long at = in.time();
      apply(in.call(), in.queue(), name, payload, schedule, at, pending(in), now(in.call()));
    }
  }

  /**
   * Sets the time of a repeating job's next run, and optionally the unfinished job of its latest
   * run.
   */
  public static final Next NEXT = register(new Next());

  public static final class Next extends QueueOperation {
    private Next() {
      super("NEXT name at [id]", UNNAMED);
    }

    /**
     * Schedules the next run of a repeating job for the time {@code at}, and logs the change.
     *
     * @param pending the unfinished job of the latest run, or null
     * @param timer the tick for this server's timer. It is not logged: after a replay the timer is
     *     due at once, since the wall clock may have been adjusted meanwhile.
     */
    public void apply(
        Call call,
        QueueValue queue,
        RepeatingJob repeat,
        long at,
        @Nullable QueueJob pending,
        long timer) {
      queue.repeats().next(repeat, at, pending, timer, now(call));
      OperationWriter out = begin(call, 1).text(repeat.name(call.scratch())).number(at);
      (pending == null ? out : out.id(pending)).end();
    }

    @Override
    void replay(OperationReader in) {
      apply(in.call(), in.queue(), in.repeatingJob(), in.time(), pending(in), now(in.call()));
    }
  }

  private static @Nullable QueueJob pending(OperationReader in) {
    return in.hasNext() ? in.queue().find(in.word()) : null;
  }

  /** A repeating job has skipped runs. */
  public static final Skip SKIP = register(new Skip());

  public static final class Skip extends QueueOperation {
    private Skip() {
      super("SKIP name runs", UNNAMED);
    }

    public void apply(Call call, QueueValue queue, RepeatingJob repeat, long runs) {
      queue.skip(repeat, runs);
      begin(call, 1).text(repeat.name(call.scratch())).number(runs).end();
    }

    @Override
    void replay(OperationReader in) {
      apply(in.call(), in.queue(), in.repeatingJob(), in.number(0, QueueOptions.MAX_MILLIS));
    }
  }

  // ---- the common forms

  /** An operation whose argument is a job. */
  public static final class OfJob extends QueueOperation {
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

    public void apply(Call call, int key, QueueValue queue, QueueJob job) {
      prepare(call, queue, job, jobs);
      boolean readies = event.equals(QueueEvents.READY);
      change.apply(queue, job, readies ? loggedNow(call, key, queue) : now(call));
      begin(call, key).id(job).end();
    }

    @Override
    void replay(OperationReader in) {
      apply(in.call(), 1, in.queue(), in.job(jobs));
    }
  }

  /** An operation whose arguments are a job and a time. */
  public static final class OfJobAndTime extends QueueOperation {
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

    public void apply(Call call, int key, QueueValue queue, QueueJob job, long time) {
      prepare(call, queue, job, jobs);
      change.apply(queue, job, time, time == 0 ? loggedNow(call, key, queue) : now(call));
      begin(call, key).id(job).number(time).end();
    }

    @Override
    void replay(OperationReader in) {
      apply(in.call(), 1, in.queue(), in.job(jobs), in.time());
    }
  }

  /** An operation whose arguments are the name of a group and a time. */
  public static final class OfGroup extends QueueOperation {
    interface GroupChange {
      void apply(QueueValue queue, Slice name, long time);
    }

    private final GroupChange change;

    private OfGroup(String usage, KeyspaceEvent event, GroupChange change) {
      super(usage, event);
      this.change = change;
    }

    public void apply(Call call, int key, QueueValue queue, Slice name, long time) {
      change.apply(queue, name, time);
      begin(call, key).text(name).number(time).end();
    }

    @Override
    void replay(OperationReader in) {
      apply(in.call(), 1, in.queue(), in.text(), in.time());
    }
  }

  /** An operation whose argument is a number from 0 to a maximum. */
  public static final class OfNumber extends QueueOperation {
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

    public void apply(Call call, QueueValue queue, long number) {
      apply(call, 1, queue, number);
    }

    public void apply(Call call, int key, QueueValue queue, long number) {
      change.apply(queue, number);
      begin(call, key).number(number).end();
    }

    @Override
    void replay(OperationReader in) {
      apply(in.call(), in.queue(), in.number(0, max));
    }
  }
}
