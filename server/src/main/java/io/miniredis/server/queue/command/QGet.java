package io.miniredis.server.queue.command;

import static io.miniredis.server.engine.spec.KeySpec.Use.ACCESS;
import static io.miniredis.server.engine.spec.KeySpec.Use.DELETE;
import static io.miniredis.server.engine.spec.KeySpec.Use.INCOMPLETE;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.TimedWork;
import io.miniredis.server.engine.blocking.TimeoutReply;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.clock.Downtime;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeySpec;
import io.miniredis.server.queue.value.Delivery;
import io.miniredis.server.queue.value.QueueEvents;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.ResultWaiters;
import io.miniredis.server.queue.value.jobs.JobGroup;
import io.miniredis.server.queue.value.jobs.JobIsolation;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.value.bytes.Slice;
import org.jspecify.annotations.Nullable;

/**
 * Takes up to COUNT jobs (default 1) from the first queues that have any. Replies with an array of
 * jobs, each an array of key, id, payload, number of deliveries so far (this one included), and the
 * unique number of this delivery. While all queues are empty or absent the client blocks, in order
 * of arrival. After the timeout in milliseconds (default 0: no timeout) the reply is a nil array.
 * With NOWAIT, in a transaction and in a script it does not block.
 *
 * <p>The job is leased to the client for LEASE milliseconds; the default is an option of the queue.
 * With LEASE 0 the job is done at once: it is delivered at most once, and its delivery number is 0.
 * The keys end at the first option, from the second key on.
 *
 * <p>FULL adds to each job the milliseconds of its lease, an array with the names and values of its
 * headers, the ordinal of its {@link JobIsolation}, and its group or nil. CONSUMER is the
 * {@linkplain ConsumerName name} for Q.INFO. A job that RATE, COSTRATE, its group, its isolation or
 * {@link FlowAdmission} holds back counts as absent.
 *
 * <p>PREFETCH adds up to that many jobs which will wait in the worker, and ends at the first that
 * {@linkplain QueueValue#mayWaitInWorker must not}, at 1 MiB, or if flows are short of memory. A
 * client that has blocked gets none, so that idle workers share new jobs. With PREFETCH, COUNT may
 * be 0: the command then never blocks, and its reply may be an empty array.
 *
 * <p>If a blocked client has disconnected before its jobs are sent, their delivery is undone.
 *
 * <p>Checked in this order: the options in their order, whether a queue was deleted while the
 * client waited (NOQUEUE), that the last of several keys is no timeout as BRPOP takes it, key by
 * key the type, that not all queues are shut down and empty (QUEUESHUTDOWN).
 */
final class QGet implements Command {
  private static final int LEASE_BYTES = 96; // the memory that a lease adds to a job
  private static final int MAX_NUMBER_LENGTH = 32;
  private static final int MAX_STALE_ON_DISK = 1000; // that one get drops
  private static final int UNCHECKED_BYTES = 4096; // of the reply, between two checks of the memory

  private final Clock clock;
  private final Downtime downtime;

  QGet(Clock clock, Downtime downtime) {
    this.clock = clock;
    this.downtime = downtime;
  }

  @Override
  public TimedWork timedWork() {
    return new QueueTimedWork(downtime);
  }

  static final CommandSpec Q_GET =
      CommandSpec.queue(
              "Q.GET",
              -2,
              "key [key ...] [COUNT n] [PREFETCH n] [LEASE ms] [CONSUMER name] [FULL]"
                  + " [TIMEOUT ms | NOWAIT]")
          .keys(KeySpec.readWrite(1, ACCESS, DELETE, INCOMPLETE).upTo(QGetOptions.WORDS))
          .flags(CommandFlag.WRITE, CommandFlag.BLOCKING, CommandFlag.FAST)
          .followsLinks()
          .docs(
              "0.1.0",
              "O(K+N) for K keys and N jobs, O(K+N log M) in queues of M priorities",
              "Dequeues jobs from one or more queues; blocks until one is ready.");

  @Override
  public void execute(Call call) {
    QGetOptions options = QGetOptions.parse(call);
    if (call.block().isValueLost()) {
      throw QueueErrors.GONE;
    }
    if (options.namesConsumer()) {
      NewNames.checkConsumer(call, options.keys, options.consumer);
    } else {
      checkLastKey(call, options.keys);
    }
    if (call.block().isServed()) {
      options.prefetch = 0;
    }
    int drained = 0;
    for (int key = 1; key <= options.keys; key++) {
      QueueValue queue = call.find(key, QueueValue.TYPE);
      QueueJob job = queue == null ? null : next(call, key, queue);
      if (queue != null && job != null) {
        deliver(call, options, key, queue, job);
        return;
      }
      drained += queue != null && queue.isDrained() ? 1 : 0;
    }
    if (drained == options.keys) {
      throw QueueErrors.SHUT_DOWN;
    }
    if (options.count == 0) {
      call.reply().array(0);
    } else if (options.noWait) {
      call.reply().nilArray();
    } else {
      call.memory().admitWait(options.keys);
      call.block()
          .onKeys(1, options.keys, QueueValue.TYPE)
          .kind(QueueValue.GET)
          .until(options.timeout, TimeoutReply.NIL_ARRAY);
    }
  }

  /**
   * Throws if the last of several keys is a number that names no queue, as in {@code Q.GET q 1}.
   * The user probably meant a timeout, and would block forever. The caller skips this check if
   * CONSUMER is given.
   *
   * @param last the argument index of the last key
   */
  private static void checkLastKey(Call call, int last) {
    if (last > 1
        && !call.block().isServed()
        && isNumber(call.arg(last))
        && call.find(last, QueueValue.TYPE) == null) {
      throw CommandError.of(
          "ERR there is no queue named "
              + call.arg(last)
              + ": for a timeout, write TIMEOUT and the milliseconds");
    }
  }

  /**
   * Whether a key looks like a decimal number. Unlike a parser of doubles, it allocates nothing.
   */
  private static boolean isNumber(Slice key) {
    int sign = !key.isEmpty() && key.array()[key.offset()] == '-' ? 1 : 0;
    int digits = 0;
    int points = 0;
    for (int i = 0; i < key.length() && i < MAX_NUMBER_LENGTH; i++) {
      byte b = key.array()[key.offset() + i];
      digits += b >= '0' && b <= '9' ? 1 : 0;
      points += b == '.' ? 1 : 0;
    }
    return digits > 0 && points <= 1 && sign + digits + points == key.length();
  }

  /**
   * Delivers the jobs of COUNT and PREFETCH and writes the reply, going through the queues in the
   * order of their keys.
   *
   * @param first the argument index of the key of {@code firstQueue}, the first queue with a job
   */
  private void deliver(
      Call call, QGetOptions options, int first, QueueValue firstQueue, QueueJob firstJob) {
    for (int key = first + 1; key <= options.keys && options.remaining(1) > 0; key++) {
      call.find(key, QueueValue.TYPE); // an error must come before any job is taken
    }
    QueueGetUndo undo = call.block().isServed() ? new QueueGetUndo() : null;
    long array = call.reply().beginArray();
    int taken = 0;
    for (int key = first; key <= options.keys && hasRoom(call, options, taken); key++) {
      QueueValue queue = key == first ? firstQueue : call.find(key, QueueValue.TYPE);
      int before = taken;
      while (queue != null && hasRoom(call, options, taken)) {
        QueueJob job = taken == 0 ? firstJob : next(call, key, queue);
        if (job == null) {
          break;
        }
        if (taken < options.count || admitPrefetch(call, options, queue, job)) {
          taken += deliverFromQueue(call, options, key, queue, job, taken, undo);
        }
      }
      if (queue != null && taken > before) {
        Flows.settle(call, key, queue);
        call.changed(key, QueueEvents.GET);
      }
    }
    call.reply().endArray(array, taken);
    if (undo != null) {
      call.block().ifUndelivered(undo);
    }
  }

  private static boolean hasRoom(Call call, QGetOptions options, int taken) {
    return options.remaining(taken) > 0 && (taken == 0 || mayTakeMore(call, taken));
  }

  /**
   * Whether a job may be prefetched. If not, PREFETCH ends here, so that no job of a later queue
   * overtakes it.
   */
  private static boolean admitPrefetch(
      Call call, QGetOptions options, QueueValue queue, QueueJob job) {
    byte[] headers = job.headers();
    options.prefetchBytes -=
        job.payload(call.scratch()).length() + (headers == null ? 0L : headers.length);
    boolean admits =
        options.prefetchBytes >= 0
            && queue.mayWaitInWorker(job, options.leaseIn(queue), call.monotonicMillis().now())
            && FlowAdmission.isUnlimited(call, queue);
    if (!admits) {
      options.prefetch = 0;
    }
    return admits;
  }

  /**
   * The next job to take, or null. Jobs whose TTL has expired are dropped here, in case their
   * timers are late. Groups at their rate limit are throttled.
   */
  private static @Nullable QueueJob next(Call call, int key, QueueValue queue) {
    if (leasesFillMemory(call, queue)) {
      return null;
    }
    int dropped = 0;
    QueueJob first = FlowAdmission.next(call, key, queue);
    for (; first != null && first.hasConditions(); first = FlowAdmission.next(call, key, queue)) {
      long now = call.monotonicMillis().now();
      if (first.isStale(now)) {
        if (queue.jobsOnDisk() > 0 && ++dropped > MAX_STALE_ON_DISK) {
          return null; // the timer drops the others, in steps
        }
        QueueTimedWork.dropStale(call, key, queue, first);
      } else if (!throttle(call, key, queue, first, now)) {
        break;
      }
    }
    if ((queue.isThrottled() || (first != null && !queue.affords(first)))
        && !call.block().hasEarlierWaiters(key, QueueValue.TYPE, QueueValue.GET)) {
      // the timer that slides the rate limit's window may be late
      QueueTimedWork.relaxLimits(call, key, queue, call.monotonicMillis().now());
    }
    return first != null && queue.isOpen() && queue.affords(first) ? first : null;
  }

  /** Whether the queue must wait for the end of a lease before it takes more jobs from the disk. */
  private static boolean leasesFillMemory(Call call, QueueValue queue) {
    return queue.jobsOnDisk() > 0
        && queue.count(JobState.LEASED) > 0
        && queue.bytes() > call.memory().limit() / 8
        && call.memory().room(MemoryPurpose.JOBS) < 0;
  }

  /** Throttles the group of a job if it has reached its rate limit. Returns whether it has. */
  private static boolean throttle(Call call, int key, QueueValue queue, QueueJob job, long now) {
    long free = queue.groupFreeAt(job, now);
    Slice group = free == 0 ? null : job.group(new Slice());
    if (group != null) {
      QueueOperations.THROTTLE.apply(call, key, queue, group, free);
      call.changed(key, QueueEvents.THROTTLE);
    }
    return group != null;
  }

  /**
   * Whether delivering this job has brought its group to GROUPRATE while more of the group's jobs
   * are ready.
   */
  private static boolean exhaustsRate(QueueValue queue, QueueJob job, long now) {
    JobGroup group = job.group();
    return group != null && group.count(JobState.READY) > 0 && queue.groupFreeAt(job, now) > 0;
  }

  private static boolean mayTakeNext(QueueValue queue, long now) {
    return queue.canGet()
        && !queue.next().isStale(now)
        && queue.groupFreeAt(queue.next(), now) == 0;
  }

  /**
   * Leases jobs of one queue, beginning with {@code first}, and writes them to the reply. Returns
   * their number. The {@link Delivery} changes the queue, and logs the change.
   *
   * @param before the number of jobs that the reply has already
   */
  private int deliverFromQueue(
      Call call,
      QGetOptions options,
      int key,
      QueueValue queue,
      QueueJob first,
      int before,
      @Nullable QueueGetUndo undo) {
    long max = FlowAdmission.isUnlimited(call, queue) ? options.remaining(before) : 1;
    long lease = options.leaseIn(queue);
    long nanos = clock.nanos();
    long now = call.monotonicMillis().at(nanos);
    long tick = call.monotonicMillis().after(nanos, 0);
    long until = lease == 0 ? 0 : call.monotonicMillis().endOfAdvance(tick) + lease;
    Slice consumer = options.consumer(call);
    Delivery delivery =
        lease == 0
            ? QueueOperations.TAKEBY.apply(
                call, key, queue, consumer, tick, History.isKept(call, queue))
            : QueueOperations.DELIVERTO.apply(
                call, key, queue, consumer, tick, until, queue.nextDelivery(now), now);
    if (options.full && options.namesConsumer()) {
      delivery.consumerRenews();
    }
    int taken = 0;
    QueueJob exhausting = null;
    for (long checked = call.reply().size();
        taken == 0 || (taken < max && exhausting == null && mayTakeNext(queue, now));
        taken++) {
      if (call.reply().size() - checked > UNCHECKED_BYTES) {
        if (!mayTakeMore(call, taken) || (queue.jobsOnDisk() > 0 && !mayThawMore(call))) {
          break;
        }
        checked = call.reply().size();
      }
      QueueJob job = taken == 0 ? first : queue.next();
      if (taken > 0
          && before + taken >= options.count
          && !admitPrefetch(call, options, queue, job)) {
        break;
      }
      delivery.add(job);
      queue.fetchedBy(job, call.session().id());
      if (lease == 0) {
        ResultWaiters.wake(call, key, job);
        queue.completions().add(job, now);
      }
      reply(call, key, job, options, lease);
      if (undo != null) {
        undo.add(key, job);
      }
      exhausting = exhaustsRate(queue, job, now) ? job : null;
    }
    delivery.end(call);
    if (exhausting != null) {
      // Not left to the next get, which might then have to throttle a million groups.
      throttle(call, key, queue, exhausting, now);
    }
    return taken;
  }

  /**
   * Whether there is memory for one more job in the reply. A full server delivers fewer jobs than
   * COUNT asks for.
   */
  private static boolean mayTakeMore(Call call, int taken) {
    return call.memory().mayDeliver((long) LEASE_BYTES * taken);
  }

  /** Jobs from the disk take as much memory as their reply. */
  private static boolean mayThawMore(Call call) {
    long thawed = call.reply().size();
    return thawed < MemoryBudget.LARGE
        || (thawed < call.memory().room(MemoryPurpose.JOBS) && call.memory().mayDeliver(thawed));
  }

  /**
   * Writes one delivered job to the reply: its queue's key, id, payload, delivery count and
   * delivery number. The full form adds the lease, headers, isolation and group.
   *
   * @param key the argument index of the queue's key
   */
  private static void reply(Call call, int key, QueueJob job, QGetOptions options, long lease) {
    ReplyWriter reply = call.reply();
    reply.array(options.full ? 9 : 5);
    call.reply(call.arg(key));
    Slice text = call.scratch();
    JobReply.bulk(reply, job.id(text));
    JobReply.bulk(reply, job.payload(text));
    reply.integer(job.deliveries());
    reply.integer(job.delivery());
    if (options.full) {
      reply.integer(lease);
      JobReply.headers(reply, job);
      reply.integer(job.isolation().ordinal());
      Slice group = job.group(text);
      if (group == null) {
        reply.nil();
      } else {
        JobReply.bulk(reply, group);
      }
    }
  }
}
