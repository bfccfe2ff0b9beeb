package io.miniredis.client.internal.worker;

import static io.miniredis.client.internal.worker.WorkerSimulation.MS;
import static io.miniredis.client.internal.worker.WorkerState.NEVER;

import io.miniredis.client.NoSuchQueueException;
import io.miniredis.client.QueueShutDownException;
import io.miniredis.client.internal.RawJob;
import io.miniredis.client.internal.worker.WorkerHealth.Wait;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * The worker rules for fetching, leases and stopping, with the limits of the API's documentation,
 * as an observer. It sees a worker's events and actions, and nothing inside it. Every action needs
 * a rule that allows it. After every event, no action that a rule requires may be missing, and the
 * worker's timer must not be later than any deadline.
 */
final class WorkerRules implements WorkerActions {
  private enum Stage {
    QUEUED,
    BETWEEN_CALLS,
    IN_HANDLER,
    REPORTING,
    UNWANTED,
    OVER
  }

  /** What is known about one delivery. */
  private static final class Delivery {
    final LeasedJob job;
    final RawJob raw;
    final long arrivedAt;
    final long lease;
    Stage stage = Stage.QUEUED;
    long since;
    long calledAt;
    long leaseEnd = NEVER;
    long renewFrom = NEVER;
    long renewBy = NEVER;
    long limitAt = NEVER;
    long mayGiveUpSince;
    int retries;
    boolean hasRefusedWork;
    boolean paused;
    boolean lost;
    boolean hasStoppedWorker;

    Delivery(LeasedJob job, long now) {
      this.job = job;
      this.raw = job.raw;
      this.arrivedAt = now;
      this.lease = raw.leaseMillis() * MS;
    }

    boolean isUnstarted() {
      return stage == Stage.QUEUED || stage == Stage.BETWEEN_CALLS;
    }

    boolean isUnfinished() {
      return isUnstarted() || stage == Stage.IN_HANDLER;
    }

    boolean needsItsLease() {
      return lease > 0 && !lost && stage != Stage.OVER;
    }

    boolean mayBePoison() {
      return raw.deliveries() > 1 || raw.isolation() > 0;
    }
  }

  private static final class Pause {
    String queue;
    String group;
    long endsAt;
    boolean answered;

    boolean isOf(String queue, String group) {
      return this.queue.equals(queue) && Objects.equals(this.group, group);
    }
  }

  private final WorkerOptions options;
  private final AutoPrefetch autoPrefetch; // has its own test; here its inputs are checked
  private final Map<LeasedJob, Delivery> all = new LinkedHashMap<>();
  private final List<Delivery> held = new ArrayList<>();
  private final List<Delivery> queued = new ArrayList<>();
  private final List<Pause> pauses = new ArrayList<>();
  private final List<String> required = new ArrayList<>();
  private final List<Object> unparking = new ArrayList<>();
  private long now;
  private long wakeAt;

  private boolean declared;
  private Fetch fetch;
  private long fetches;
  private boolean mustCancel;
  private boolean cancelled;
  private long backoff = 16 * MS;
  private long fetchFrom;
  private long prefetchFrom;
  private boolean waitedInVain;
  private int releases;
  private long releasedAt;
  private int retries;

  private int threads;
  private int jobsInThreads;
  private int parked;
  private boolean threadStarting;
  private long threadFailedAt = NEVER;
  private long turns;

  private long beat = 250 * MS;
  private long beatSince;
  private boolean checking;
  private long checkSentAt = -NEVER / 2;
  private long checkedAt;

  private boolean stopped;
  private long graceEnd = NEVER;
  private long graceEndOfOthers = NEVER;
  private long abandonedAt = NEVER;
  private boolean wasCutShort;
  private boolean ended;
  private boolean toldClient;

  WorkerRules(WorkerOptions options) {
    this.options = options;
    this.autoPrefetch = new AutoPrefetch(options.concurrency());
  }

  static void rule(boolean holds, String text) {
    if (!holds) {
      throw new AssertionError(text);
    }
  }

  private void require(String action, Delivery job) {
    required.add(action + " " + job.job);
  }

  private void happened(String action, LeasedJob job) {
    rule(required.remove(action + " " + job), "no rule allows: " + action + " " + job);
  }

  /** Something that has not happened yet must happen by this time. */
  private void by(long deadline, String what) {
    if (now >= deadline || wakeAt > deadline) {
      throw new AssertionError(what + " at " + deadline / MS + " ms; the timer: " + wakeAt / MS);
    }
  }

  private void move(Delivery job, Stage stage) {
    queued.remove(job);
    job.stage = stage;
    job.since = now;
    if (stage == Stage.OVER) {
      held.remove(job);
    }
  }

  private List<Delivery> where(Predicate<Delivery> condition) {
    List<Delivery> found = new ArrayList<>();
    for (Delivery job : held) {
      if (condition.test(job)) {
        found.add(job);
      }
    }
    return found;
  }

  private static List<LeasedJob> jobsOf(List<Delivery> deliveries) {
    return deliveries.stream().map(delivery -> delivery.job).toList();
  }

  // The course of an event

  void beforeEvent(long time) {
    now = time;
    for (Delivery job : where(job -> now >= deadlineOf(job))) {
      if (job.stage == Stage.IN_HANDLER) {
        outOfTime(job, Limit.OF_WORKER);
      } else {
        waitedInVain |= job.stage == Stage.QUEUED && now >= job.arrivedAt + maxWait();
        move(job, Stage.UNWANTED);
      }
    }
    applyGracePeriods();
  }

  private long maxWait() {
    return options.batchWaitNanos() + 1000 * MS;
  }

  private long deadlineOf(Delivery job) {
    return switch (job.stage) {
      case QUEUED -> job.lease == 0 ? NEVER : Math.min(job.arrivedAt + maxWait(), job.leaseEnd);
      case BETWEEN_CALLS -> job.leaseEnd;
      case IN_HANDLER ->
          options.timeLimit() == null ? NEVER : job.since + options.timeLimit().toNanos();
      default -> NEVER;
    };
  }

  void beforeActions() {
    for (Delivery job :
        where(job -> job.isUnstarted() && job.lease > 0 && (stopped || job.paused))) {
      move(job, Stage.UNWANTED);
    }
    if (hasSurplus() && now >= surplusDeadline()) {
      mustCancel = true;
      if (fetch == null) {
        autoPrefetch.startOver();
        while (hasSurplus()) {
          move(queued.get(queued.size() - 1), Stage.UNWANTED);
        }
      }
    }
    mustCancel |= stopped || !unwanted().isEmpty();
  }

  void afterActions(WorkerState worker) {
    wakeAt = worker.wakeAt();
    rule(required.isEmpty(), required.isEmpty() ? "" : "missing actions: " + required);
    rule(wakeAt > now, "the timer must not spin");
    rule(fetch == null || cancelled || !mustCancel, "the fetch must be cancelled");
    rule(unparking.isEmpty() || freeSlots() == 0, "a parked handler must get the free slot");
    rule(freeSlots() >= 0, "more handlers run than the concurrency allows");
    rule(!ended || !isAllAnswered() || toldClient, "the client must learn of the last reply");
    deadline(releaseTime(), "unwanted jobs must go back");
    deadline(threadTime(), "a thread must start");
    deadline(fetchTime(), "the worker must fetch");
    deadline(endTime(), "the worker must end");
    if (hasSurplus() && now < surplusDeadline()) {
      deadline(surplusDeadline(), "prefetched jobs must go back");
    }
    if (isDraining()) {
      deadline(Math.min(graceEnd, graceEndOfOthers), "the grace period must end");
    }
    for (Delivery job : held) {
      deadline(deadlineOf(job), "a job must go back or time out");
      if (job.needsItsLease()) {
        checkHeartbeat(job);
      }
    }
    rule(worker.hasEnded() == ended, "hasEnded() is wrong");
    rule(!ended || worker.endedInTime() != wasCutShort, "the result of the stop is wrong");
    rule(worker.hasTooManyRetries() == hasTooManyRetries(), "the bound of retries is wrong");
    rule(Objects.equals(worker.currentWait(now, -1), health()), "the health check is wrong");
  }

  private void deadline(long time, String what) {
    if (time != NEVER) {
      by(time, what);
    }
  }

  private Wait health() {
    if (stopped) {
      return null;
    } else if (threadStarting || threadFailedAt != NEVER) {
      return new Wait(WorkerHealth.NO_THREAD, turns);
    } else if (freeSlots() > 0) {
      return new Wait(WorkerHealth.NO_FETCH, -1);
    }
    int working = where(job -> job.stage == Stage.IN_HANDLER && now < job.leaseEnd).size();
    return working > parked ? null : new Wait(WorkerHealth.NO_SLOT, turns);
  }

  // Fetching

  void declared() {
    declared = true;
  }

  private int capacity() {
    int prefetch = now < prefetchFrom ? 0 : options.prefetch();
    return options.concurrency() * options.batchSize() + prefetch;
  }

  private int room() {
    return capacity() - Math.max(0, queued.size() + jobsInThreads - parked + unparking.size());
  }

  private int prefetch() {
    return now < prefetchFrom ? 0 : autoPrefetch.wanted(Math.max(0, -room()));
  }

  private boolean hasTooManyRetries() {
    return retries >= 1000 + options.maxLeased();
  }

  private long fetchTime() {
    if (!declared || stopped || fetch != null || hasTooManyRetries() || !unwanted().isEmpty()) {
      return NEVER;
    }
    boolean slotLacksWork = freeSlots() > 0 && queued.size() < options.batchSize();
    boolean isHalfEmpty = !waitedInVain && room() >= options.maxLeased() / 2;
    boolean wantsJobs = prefetch() > 0 || (room() > 0 && (slotLacksWork || isHalfEmpty));
    return wantsJobs ? Math.max(fetchFrom, releases > 0 ? releasedAt + 1000 * MS : 0) : NEVER;
  }

  @Override
  public void fetch(Fetch sent) {
    rule(now >= fetchTime(), "no rule allows a fetch now");
    int count = Math.min(Math.max(room(), 0), 2000);
    Fetch right = new Fetch(++fetches, count, prefetch(), now, held.isEmpty() && releases == 0);
    rule(sent.equals(right), sent.equals(right) ? "" : "the fetch must be " + right);
    fetch = sent;
    mustCancel = false;
    cancelled = false;
    autoPrefetch.onFetchSent();
    pauses.removeIf(pause -> pause.answered); // the server applies those to this fetch
  }

  @Override
  public void cancelFetch(Fetch which) {
    rule(which.equals(fetch) && mustCancel && !cancelled, "no rule allows to cancel the fetch");
    cancelled = true;
  }

  void fetched(List<LeasedJob> jobs, List<LeasedJob> postponed, long replyNanos) {
    autoPrefetch.onRoundTrip(Math.min(now - fetch.sentAt(), replyNanos));
    autoPrefetch.onFetchAnswered(fetch.prefetch(), Math.max(0, jobs.size() - fetch.count()));
    fetch = null;
    backoff = 16 * MS;
    for (LeasedJob each : jobs) {
      Delivery job = new Delivery(each, now);
      all.put(each, job);
      held.add(job);
      queued.add(job.raw.isolation() > 0 && job.lease > 0 ? 0 : queued.size(), job);
      job.paused = isPaused(job);
      if (job.lease > 0) {
        leased(job, now, job.lease);
        if (job.lease / 10 < beat) {
          beat = job.lease / 10;
          beatSince = now;
        }
      }
      if (postponed.contains(each)) {
        move(job, Stage.REPORTING);
      }
    }
  }

  void fetchFailed(Throwable problem) {
    stopped |= problem instanceof QueueShutDownException && fetch.wasIdle();
    fetch = null;
    fetchFrom = now + backoff;
    backoff = problem instanceof NoSuchQueueException ? 16 * MS : Math.min(2 * backoff, 500 * MS);
  }

  void jobSuspended() {
    prefetchFrom = now + 10_000 * MS;
  }

  // Giving jobs back

  void pausing(String queue, String group, long nanos) {
    Pause pause = new Pause();
    pause.queue = queue;
    pause.group = group;
    pause.endsAt = now + nanos;
    for (Pause earlier : pauses) {
      pause.endsAt = Math.max(pause.endsAt, earlier.isOf(queue, group) ? earlier.endsAt : 0);
    }
    pauses.add(pause);
    held.forEach(job -> job.paused |= isPaused(job));
  }

  void pauseAnswered() {
    pauses.stream().filter(pause -> !pause.answered).findFirst().orElseThrow().answered = true;
    mustCancel = true;
  }

  void resumed(String queue, String group) {
    pauses.removeIf(pause -> pause.answered && pause.isOf(queue, group));
  }

  private boolean isPaused(Delivery job) {
    String queue = job.raw.queue();
    return pauses.stream()
        .filter(pause -> now < pause.endsAt)
        .anyMatch(pause -> pause.isOf(queue, null) || pause.isOf(queue, job.raw.group()));
  }

  private boolean hasSurplus() {
    return room() < 0 && !queued.isEmpty() && queued.get(queued.size() - 1).lease > 0;
  }

  private long surplusDeadline() {
    if (now < prefetchFrom) {
      return now;
    }
    return options.prefetchesAutomatically()
        ? queued.get(0).arrivedAt + Math.min(autoPrefetch.maxWaitNanos(), 500 * MS)
        : NEVER;
  }

  private List<Delivery> unwanted() {
    return where(job -> job.stage == Stage.UNWANTED);
  }

  private long releaseTime() {
    long since = NEVER;
    for (Delivery job : unwanted()) {
      since = Math.min(since, job.since);
    }
    boolean mayBeOvertaken = fetch != null || pauses.stream().anyMatch(pause -> !pause.answered);
    return since != NEVER && mayBeOvertaken ? since + 500 * MS : since;
  }

  @Override
  public void release(List<LeasedJob> jobs) {
    rule(now >= releaseTime(), "no rule allows a release now");
    List<Delivery> right = unwanted();
    right.sort(Comparator.comparingLong(job -> job.raw.delivery()));
    rule(jobs.equals(jobsOf(right)), "these jobs must go back, in this order: " + jobsOf(right));
    right.forEach(job -> move(job, Stage.OVER));
    releases++;
    releasedAt = now;
  }

  void released() {
    releases--;
  }

  // Slots and handlers

  private int freeSlots() {
    return options.concurrency() - (threads - parked);
  }

  private long batchTime() {
    if (queued.isEmpty() || (now < prefetchFrom && hasSurplus())) {
      return NEVER; // prefetched jobs must not overtake one that wakes
    }
    boolean isReady =
        stopped || queued.size() >= options.batchSize() || queued.get(0).mayBePoison();
    return isReady ? now : queued.get(0).arrivedAt + options.batchWaitNanos();
  }

  private long threadTime() {
    if (threadStarting || freeSlots() == 0 || !unparking.isEmpty()) {
      return NEVER;
    } else if (threadFailedAt == NEVER) {
      return batchTime();
    }
    return stopped && queued.isEmpty() ? NEVER : threadFailedAt + 100 * MS;
  }

  @Override
  public void startThread() {
    rule(now >= threadTime(), "no rule allows a new thread now");
    threads++;
    threadStarting = true;
  }

  void threadNotStarted() {
    threads--;
    threadStarting = false;
    threadFailedAt = now;
    if (ended) {
      List.copyOf(queued).forEach(this::discard);
    }
  }

  void threadFree(List<LeasedJob> finished, List<LeasedJob> got) {
    if (finished.isEmpty()) {
      threadStarting = false;
      threadFailedAt = NEVER;
    } else if (options.prefetchesAutomatically()) {
      byte[] result = finished.get(0).result;
      long took = now - all.get(finished.get(0)).calledAt;
      autoPrefetch.onJobEnded(took, result == null ? 0 : result.length);
    }
    turns++;
    waitedInVain = false;
    jobsInThreads -= finished.size();
    List<Delivery> right = new ArrayList<>();
    if (unparking.isEmpty() && now >= batchTime()) {
      right.add(queued.get(0));
      for (Delivery job : queued.subList(1, queued.size())) {
        if (right.size() < options.batchSize()
            && !job.mayBePoison()
            && !right.get(0).mayBePoison()) {
          right.add(job);
        }
      }
    }
    call(right, got);
    jobsInThreads += got.size();
    threads -= got.isEmpty() ? 1 : 0;
  }

  private void call(List<Delivery> right, List<LeasedJob> got) {
    if (!got.equals(jobsOf(right))) {
      throw new AssertionError("the handler must get " + jobsOf(right) + ", not " + got);
    }
    for (Delivery job : right) {
      move(job, Stage.IN_HANDLER);
      job.calledAt = now;
    }
  }

  private List<Delivery> among(List<LeasedJob> jobs, Stage stage) {
    return jobs.stream().map(all::get).filter(job -> job.stage == stage).toList();
  }

  void batchSplit(List<LeasedJob> batch) {
    for (Delivery job : among(batch, Stage.IN_HANDLER)) {
      move(job, now >= job.leaseEnd ? Stage.UNWANTED : Stage.BETWEEN_CALLS);
    }
  }

  void partStarting(List<LeasedJob> part, List<LeasedJob> got) {
    call(among(part, Stage.BETWEEN_CALLS), got);
  }

  void handlerEnded(List<LeasedJob> call, List<LeasedJob> toReport) {
    List<Delivery> right = among(call, Stage.IN_HANDLER);
    rule(toReport.equals(jobsOf(right)), "exactly the outcomes of running jobs count");
    right.forEach(job -> move(job, job.lease > 0 ? Stage.REPORTING : Stage.OVER));
  }

  void reported(List<LeasedJob> jobs) {
    for (LeasedJob job : jobs) {
      if (all.get(job).stage != Stage.UNWANTED) {
        move(all.get(job), Stage.OVER);
      }
    }
  }

  void parked() {
    parked++;
  }

  void unparking(Object handler) {
    unparking.add(handler);
  }

  void unparked(Object handler) {
    rule(freeSlots() > 0 && unparking.remove(0).equals(handler), "it is not this handler's turn");
    parked--;
  }

  // Refusals

  void retrying(List<LeasedJob> jobs, int change) {
    retries += change;
    for (LeasedJob each : jobs) {
      Delivery job = all.get(each);
      job.retries += change;
      job.hasRefusedWork &= job.retries > 0;
      job.mayGiveUpSince = now;
    }
  }

  void serverFull(List<LeasedJob> withWork) {
    jobSuspended();
    for (LeasedJob each : withWork) {
      Delivery job = all.get(each);
      job.mayGiveUpSince = job.hasRefusedWork ? job.mayGiveUpSince : now;
      job.hasRefusedWork = job.retries > 0;
    }
  }

  private long lastRetryTime(Delivery job) {
    return job.retries == 0 || job.limitAt == NEVER
        ? NEVER
        : job.limitAt - Math.min(1000 * MS, job.lease / 2) + 1;
  }

  private long giveUpTime(Delivery job) {
    boolean mayDie = job.isUnfinished() || job.stage == Stage.REPORTING;
    long graceEnded = ended ? 0 : abandonedAt;
    return mayDie ? Math.min(lastRetryTime(job), job.hasRefusedWork ? graceEnded : NEVER) : NEVER;
  }

  @Override
  public void giveUp(LeasedJob which, Limit limit, boolean wasUnfinished) {
    Delivery job = all.get(which);
    String action = "giveUp " + limit + " " + wasUnfinished;
    if (!required.contains(action + " " + which) && !job.lost && now >= giveUpTime(job)) {
      outOfTime(job, now >= lastRetryTime(job) ? Limit.OF_SERVER : Limit.GRACE);
    }
    happened(action, which);
    job.mayGiveUpSince = now;
  }

  // Leases and time limits

  private void leased(Delivery job, long from, long nanos) {
    job.leaseEnd = from + nanos;
    job.renewFrom = from + job.lease * 2 / 5;
    job.renewBy = Math.max(from + job.lease / 2, now + beat);
  }

  private void checkHeartbeat(Delivery job) {
    deadline(job.renewBy, "a lease must be renewed");
    if (!checking) {
      long from = Math.max(Math.max(job.arrivedAt + 250 * MS, checkedAt), beatSince);
      deadline(from + beat, "a job must be checked");
    }
    if (giveUpTime(job) != NEVER) {
      long from = Math.max(Math.max(giveUpTime(job), job.mayGiveUpSince), beatSince);
      deadline(from + beat, "a job whose work is refused must be made dead");
    }
  }

  @Override
  public void renew(List<LeasedJob> jobs, long sentAt) {
    rule(sentAt == now && !jobs.isEmpty(), "a lease counts from its renewal");
    for (LeasedJob each : jobs) {
      Delivery job = all.get(each);
      rule(job.needsItsLease() && now >= job.renewFrom, "no rule allows this renewal");
      job.renewFrom = NEVER;
      job.renewBy = NEVER;
    }
  }

  void renewed(LeasedJob which, long sentAt, long granted) {
    Delivery job = all.get(which);
    leased(job, sentAt, granted);
    long margin = Math.min(500 * MS, job.lease / 10);
    if (granted < job.lease) {
      job.limitAt = sentAt + granted;
      job.mayGiveUpSince = now;
      if (granted <= margin) {
        outOfTime(job, Limit.OF_SERVER);
      } else {
        job.renewFrom = Math.min(job.renewFrom, now + granted - margin);
        job.renewBy = Math.min(job.renewBy, now + granted - margin);
      }
    }
    if (job.isUnstarted() && now >= job.leaseEnd) {
      move(job, Stage.UNWANTED);
    }
  }

  void renewalFailed(LeasedJob which) {
    all.get(which).renewFrom = now + beat;
    all.get(which).renewBy = now + 2 * beat;
  }

  @Override
  public void check(List<LeasedJob> jobs) {
    List<Delivery> right = where(job -> job.needsItsLease() && now >= job.arrivedAt + 250 * MS);
    rule(!checking && now >= checkSentAt + beat, "the worker checks too often");
    rule(!jobs.isEmpty() && jobs.equals(jobsOf(right)), "Q.CHECK has the wrong jobs");
    checking = true;
    checkSentAt = now;
  }

  void checked() {
    checking = false;
    checkedAt = now;
  }

  void overtime(LeasedJob job) {
    outOfTime(all.get(job), Limit.OF_SERVER);
  }

  private void outOfTime(Delivery job, Limit limit) {
    boolean wasUnfinished = job.isUnfinished();
    if (job.retries > 0 && (wasUnfinished || job.stage == Stage.REPORTING)) {
      require("giveUp " + limit + " " + wasUnfinished, job);
    } else if (wasUnfinished) {
      require("timeOut " + limit, job);
    }
    if (wasUnfinished) {
      move(job, Stage.REPORTING);
    }
  }

  @Override
  public void timeOut(LeasedJob job, Limit limit) {
    happened("timeOut " + limit, job);
  }

  void leaseLost(LeasedJob which) {
    Delivery job = all.get(which);
    job.lost = true;
    rule(which.lost, "the steps and retries of a job must see that its lease is lost");
    if (job.isUnfinished()) {
      require("abortLost", job);
    }
    if (job.stage != Stage.REPORTING) {
      move(job, Stage.OVER);
    }
  }

  @Override
  public void abortLost(LeasedJob job) {
    happened("abortLost", job);
  }

  // Stopping

  /** {@code callers} is null unless a thread of the worker has stopped it. */
  void stop(long grace, List<LeasedJob> callers) {
    stopped = true;
    if (callers != null) {
      callers.forEach(job -> all.get(job).hasStoppedWorker = true);
      graceEndOfOthers = Math.min(graceEndOfOthers, now + grace);
    }
    graceEnd = Math.min(graceEnd, now + (callers == null ? grace : Math.max(grace, 5000 * MS)));
    where(job -> job.isUnstarted() && job.lease > 0).forEach(job -> move(job, Stage.UNWANTED));
    applyGracePeriods();
  }

  private boolean isDraining() {
    return stopped && !ended && abandonedAt == NEVER;
  }

  private void applyGracePeriods() {
    if (isDraining() && now >= graceEnd) {
      abandonedAt = now;
      wasCutShort = true;
      required.add("interruptHooks null");
      where(job -> job.hasRefusedWork).forEach(job -> outOfTime(job, Limit.GRACE));
      where(job -> job.stage == Stage.IN_HANDLER).forEach(this::cutShort);
      where(Delivery::isUnstarted).forEach(this::discard);
    } else if (isDraining() && now >= graceEndOfOthers) {
      graceEndOfOthers = NEVER;
      where(job -> job.stage == Stage.IN_HANDLER && !job.hasStoppedWorker && job.retries == 0)
          .forEach(this::cutShort);
    }
  }

  private void cutShort(Delivery job) {
    wasCutShort = true;
    require("interrupt", job);
    move(job, job.lease > 0 ? Stage.UNWANTED : Stage.OVER);
  }

  private void discard(Delivery job) {
    require("discard", job);
    move(job, Stage.OVER);
  }

  @Override
  public void interrupt(LeasedJob job) {
    happened("interrupt", job);
  }

  @Override
  public void interruptHooks() {
    happened("interruptHooks", null);
  }

  @Override
  public void logDiscarded(LeasedJob job) {
    happened("discard", job);
  }

  private boolean isAllAnswered() {
    return held.isEmpty() && fetch == null && releases == 0;
  }

  private long endTime() {
    if (!stopped || ended) {
      return NEVER;
    } else if (abandonedAt != NEVER) {
      return isAllAnswered() ? now : abandonedAt + 1000 * MS;
    }
    return isAllAnswered() && threads == 0 ? now : NEVER;
  }

  @Override
  public void end() {
    rule(now >= endTime(), "the worker must not end now");
    ended = true;
  }

  @Override
  public void allAnswered() {
    rule(ended && isAllAnswered(), "the worker still needs its connections");
    toldClient = true;
  }
}
