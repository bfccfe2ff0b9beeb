package io.miniredis.client.internal.worker;

import static io.miniredis.client.internal.worker.WorkerRules.rule;
import static io.miniredis.client.internal.worker.WorkerState.NEVER;

import io.miniredis.client.NoSuchQueueException;
import io.miniredis.client.QueueException;
import io.miniredis.client.QueueShutDownException;
import io.miniredis.client.internal.RawJob;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The life of one worker in virtual time: its {@link WorkerState} between a model of the server,
 * the network, handler threads and an application that pauses and stops it. The seed decides
 * everything. {@link WorkerRules} judges each event; this class judges what users would see.
 *
 * <p>A <em>calm</em> run has a quick network and no faults. In the others, faults end after some
 * seconds, so that all runs must finish their work.
 */
final class WorkerSimulation implements WorkerActions {
  static final long MS = 1_000_000;

  private static final long MAX_NANOS = 3_600_000 * MS;
  private static final int MAX_EVENTS = 200_000;
  private static final byte[] LARGE_RESULT = new byte[600_000];
  private static final List<Throwable> FETCH_ERRORS =
      List.of(new QueueException("refused"), new NoSuchQueueException("deleted"));
  private static final Throwable SHUT_DOWN = new QueueShutDownException("shut down");

  private record Task(long time, long order, Runnable action) {}

  /** A call of the handler, or a command that is being retried: it ends once. */
  private static final class Activity {
    List<LeasedJob> jobs;
    Runnable onEnd;
    boolean ignoresInterrupts;
    boolean isOver;

    void end() {
      if (!isOver) {
        isOver = true;
        onEnd.run();
      }
    }
  }

  private final SplittableRandom random;
  private final Consumer<String> trace;
  private final PriorityQueue<Task> tasks =
      new PriorityQueue<>(Comparator.comparingLong(Task::time).thenComparingLong(Task::order));
  private final boolean isCalm;
  private final long faultsEnd;
  private final int slowPercent;
  private final WorkerOptions options;
  private final SimulatedQueues server;
  private final WorkerRules rules;
  final WorkerState worker;
  private final List<Activity> calls = new ArrayList<>();
  private final List<Activity> retried = new ArrayList<>();
  private final Set<LeasedJob> aborted = new HashSet<>();
  private final Map<String, Integer> lastStarted = new HashMap<>();
  private long now;
  private long scheduled;
  private int events;
  private long lastCommandAt;
  private long lastReplyAt;
  private long cancelledFetch;
  private int plannedPuts;
  private boolean isShutDown;
  private boolean keepsOrder;
  private boolean stopped;
  private boolean ended;

  /** {@code trace} may be null. */
  WorkerSimulation(long seed, Consumer<String> trace) {
    this.random = new SplittableRandom(seed);
    this.trace = trace;
    isCalm = chance(30);
    faultsEnd = isCalm ? 0 : millis(1000, 3000, 8000);
    slowPercent = pick(0, 3, 3, 20, 70);
    int batchSize = pick(1, 1, 1, 3, 5);
    boolean isAutomatic = batchSize == 1 && chance(60);
    options =
        new WorkerOptions(
            "simulated",
            chance(2) ? 2500 : pick(1, 1, 2, 4),
            batchSize,
            batchSize == 1 ? 0 : millis(0, 100, 2000),
            isAutomatic ? 0 : pick(0, 2, 9),
            isAutomatic,
            0,
            chance(25) ? Duration.ofNanos(millis(20, 300, 1500)) : null,
            null,
            null,
            null,
            null,
            null,
            null);
    Map<String, Long> leases =
        Map.of("a", pick(400L, 1000L, 6000L, 30_000L, 0L), "b", pick(500L, 6000L, 0L));
    long timeLimit = chance(40) ? millis(450, 700, 1500, 4000, 7000) : MAX_NANOS;
    server = new SimulatedQueues(() -> now, leases, timeLimit);
    rules = new WorkerRules(options);
    worker = new WorkerState(options, this);
    keepsOrder = isCalm && isAutomatic && options.concurrency() == 1 && timeLimit == MAX_NANOS;
    log(() ->
        options
            + (isCalm ? ", calm" : "")
            + ", leases of a and b: "
            + leases.get("a")
            + " and "
            + leases.get("b")
            + " ms, TIMELIMIT "
            + timeLimit / MS);
  }

  void run() {
    plan();
    while (!tasks.isEmpty() || worker.wakeAt() != NEVER) {
      Task next = tasks.peek();
      if (next == null || worker.wakeAt() < next.time) {
        now = Math.max(now, worker.wakeAt());
        deliverDeadlines();
      } else {
        now = Math.max(now, next.time);
        tasks.remove().action.run();
      }
      rule(now < MAX_NANOS && events < MAX_EVENTS, "the work and the stop must end");
    }
    rule(ended, "every stop must end");
    rule(!isCalm || server.expiredLeases == 0, "no lease may expire without a fault");
    rule(!isCalm || !server.hasLeasedJobs(), "no job may stay leased after a stop");
  }

  /** Schedules what the application, its other clients and the machine do. */
  private void plan() {
    after(millis(0, 0, 0, 50), () -> send("declared", WorkerState::onDeclared, rules::declared));
    for (int i = pick(1, 2, 3); i > 0; i--) {
      plannedPuts++;
      after(chance(50) ? 0 : moment(), this::putJobs);
    }
    for (int i = pick(0, 0, 1, 3); i > 0; i--) {
      after(moment(), this::pause);
    }
    for (int i = pick(0, 0, 1, 1, 2, 3); i > 0; i--) {
      after(moment(), () -> stop(null));
    }
    isShutDown = chance(15);
    after(500 * MS, this::stopWhenAllIsDone);
    if (!isCalm) {
      sometimes(30, server::cancelOldest);
      sometimes(20, () -> now += millis(100, 600, 1500, 7000)); // the JVM stands still
      sometimes(30, () -> lastCommandAt = Math.max(lastCommandAt, now + millis(300, 1500, 7000)));
      sometimes(30, () -> lastReplyAt = Math.max(lastReplyAt, now + millis(230, 580, 1500)));
      sometimes(10, this::retryManyCommands);
    }
  }

  private void putJobs() {
    plannedPuts--;
    for (int i = pick(1, 4, 12, slowPercent < 20 ? 70 : 12); i > 0; i--) {
      int lostLeases = !isCalm && chance(5) ? pick(1, 2) : 0;
      server.put(
          chance(80) ? "a" : "b", pick(null, "g", "h"), !isCalm && chance(5) ? 1 : 0, lostLeases);
    }
  }

  private void stopWhenAllIsDone() {
    if (!stopped && !ended && plannedPuts == 0 && server.isEmpty() && !isShutDown) {
      stop(null);
    } else if (!stopped && !ended) {
      after(500 * MS, this::stopWhenAllIsDone);
    }
  }

  private void stop(List<LeasedJob> callers) {
    long grace = millis(0, 0, 50, 1000, 4000, 5000, 6000, 25_000);
    stopped = true;
    send(
        "stop with a grace of " + grace / MS + " ms" + (callers == null ? "" : " by " + callers),
        state -> {
          if (callers == null) {
            state.onStop(grace);
          } else {
            state.onStopByHandler(grace, callers.stream().map(job -> job.raw).toList());
          }
        },
        () -> rules.stop(grace, callers));
  }

  private void pause() {
    String queue = pick("a", "a", "b");
    String group = pick(null, "g");
    long nanos = millis(1, 30, 500, 3000);
    String scope = queue + "/" + group;
    keepsOrder &= group == null;
    send(
        "pause " + scope + " for " + nanos / MS + " ms",
        state -> state.onPause(queue, group, nanos),
        () -> rules.pausing(queue, group, nanos));
    command(() -> {
      server.pause(queue, group, nanos);
      return () ->
          send(
              "paused " + scope,
              state -> state.onPauseAnswered(queue, group),
              rules::pauseAnswered);
    });
    if (chance(40)) {
      after(millis(0, 2, 100), () -> resume(queue, chance(80) ? group : "h"));
    }
    keepsOrder &= nanos > 30 * MS; // a job that is on its way overtakes those that went back
  }

  private void resume(String queue, String group) {
    keepsOrder = false;
    command(() -> {
      server.pause(queue, group, 0);
      return () ->
          send(
              "resumed " + queue + "/" + group,
              state -> state.onResumed(queue, group),
              () -> rules.resumed(queue, group));
    });
  }

  private void retryManyCommands() {
    int count = 1000 + options.maxLeased() - pick(0, 1);
    send(
        count + " more retries",
        state -> repeat(count, () -> state.onRetrying(List.of())),
        () -> rules.retrying(List.of(), count));
    after(
        millis(100, 1000),
        () ->
            send(
                count + " retries end",
                state -> repeat(count, () -> state.onRetryEnded(List.of())),
                () -> rules.retrying(List.of(), -count)));
  }

  // Events

  private void send(String name, Consumer<WorkerState> event, Runnable toRules) {
    send(name, "", event, toRules);
  }

  private void send(String name, Object subject, Consumer<WorkerState> event, Runnable toRules) {
    ask(
        name,
        subject,
        state -> {
          event.accept(state);
          return "";
        },
        nothing -> toRules.run());
  }

  private <R> R ask(
      String name, Object subject, Function<WorkerState, R> event, Consumer<R> toRules) {
    if (now >= worker.wakeAt()) {
      deliverDeadlines(); // as an event of its own, so that the rules can tell the causes apart
    }
    return deliver(name, subject, event, toRules);
  }

  private void deliverDeadlines() {
    deliver("timer", "", state -> "", nothing -> {});
  }

  private <R> R deliver(
      String name, Object subject, Function<WorkerState, R> event, Consumer<R> toRules) {
    events++;
    worker.advanceTo(now);
    rules.beforeEvent(now);
    worker.advanceTo(now - millis(0, 0, 1)); // a thread reads the clock before it gets the lock
    R answer = event.apply(worker);
    log(() ->
        now / MS + " ms: " + name + " " + subject + ("".equals(answer) ? "" : " -> " + answer));
    toRules.accept(answer);
    rules.beforeActions();
    worker.decide().forEach(Runnable::run);
    rules.afterActions(worker);
    return answer;
  }

  private void logAction(String name, Object subject) {
    log(() -> "    " + name + " " + subject);
  }

  private void log(Supplier<String> line) {
    if (trace != null) {
      trace.accept(line.get());
    }
  }

  // The network

  /** Runs a command at the server, and then its reply. The shared connection keeps their order. */
  private void command(Supplier<Runnable> atServer) {
    lastCommandAt = Math.max(lastCommandAt, now + latency());
    at(
        lastCommandAt,
        () -> {
          Runnable reply = atServer.get();
          lastReplyAt = Math.max(lastReplyAt, now + latency());
          at(lastReplyAt, reply);
        });
  }

  private long latency() {
    return isFaulty(8) ? millis(20, 200, 600, 1200) : millis(0, 1, 1, 2);
  }

  @Override
  public void fetch(Fetch fetch) {
    logAction("send", fetch);
    rules.fetch(fetch);
    after(latency(), () -> serve(fetch));
  }

  private void serve(Fetch fetch) {
    boolean isOver = isShutDown && plannedPuts == 0 && server.isEmpty();
    if (fetch.count() > 0 && (isOver || isFaulty(faultsEnd == 1000 * MS ? 70 : 4))) {
      Throwable problem = isOver ? SHUT_DOWN : FETCH_ERRORS.get(pick(0, 0, 0, 1));
      after(
          latency(),
          () ->
              send(
                  "fetch fails",
                  problem,
                  state -> state.onFetchFailed(problem),
                  () -> rules.fetchFailed(problem)));
      return;
    }
    List<RawJob> jobs = server.get(fetch.count(), fetch.prefetch());
    if (jobs.isEmpty() && fetch.count() > 0 && cancelledFetch < fetch.number()) {
      after(25 * MS, () -> serve(fetch));
    } else if (!jobs.isEmpty() && isFaulty(2)) {
      logAction("the network loses the reply to", fetch);
      after(latency(), () -> serve(fetch));
    } else {
      after(isFaulty(3) ? millis(1500, 3000) : latency(), () -> receive(jobs));
    }
  }

  private void receive(List<RawJob> raw) {
    List<LeasedJob> jobs = raw.stream().map(job -> new LeasedJob(job, now)).toList();
    List<LeasedJob> postponed = jobs.stream().filter(job -> job.isSuspect() && chance(30)).toList();
    long replyNanos = isCalm ? MS : millis(0, 2, 2, 100);
    send(
        "fetched",
        jobs,
        state -> state.onFetched(jobs, postponed, replyNanos),
        () -> rules.fetched(jobs, postponed, replyNanos));
    postponed.forEach(job -> report(List.of(job), server::release));
  }

  @Override
  public void cancelFetch(Fetch fetch) {
    logAction("cancel", fetch);
    rules.cancelFetch(fetch);
    after(latency(), () -> cancelledFetch = Math.max(cancelledFetch, fetch.number()));
  }

  @Override
  public void renew(List<LeasedJob> jobs, long sentAt) {
    logAction("renew", jobs);
    rules.renew(jobs, sentAt);
    for (LeasedJob job : jobs) {
      command(() -> {
        if (isFaulty(15)) {
          return () ->
              send(
                  "renewal fails",
                  job,
                  state -> state.onRenewalFailed(job),
                  () -> rules.renewalFailed(job));
        }
        long granted = server.extend(job.raw);
        return granted < 0
            ? () -> loseLease(job)
            : () ->
                send(
                    "renewed for " + granted / MS + " ms",
                    job,
                    state -> state.onRenewed(job, sentAt, granted),
                    () -> rules.renewed(job, sentAt, granted));
      });
    }
  }

  private void loseLease(LeasedJob job) {
    send("lease lost", job, state -> state.onLeaseLost(job), () -> rules.leaseLost(job));
  }

  @Override
  public void check(List<LeasedJob> jobs) {
    logAction("check", jobs);
    rules.check(jobs);
    command(() -> {
      List<String> replies = jobs.stream().map(job -> server.check(job.raw)).toList();
      return () -> {
        for (int i = 0; i < jobs.size(); i++) {
          LeasedJob job = jobs.get(i);
          if (replies.get(i).equals("lost")) {
            loseLease(job);
          } else if (replies.get(i).equals("overtime")) {
            send("overtime", job, state -> state.onOvertime(job), () -> rules.overtime(job));
          }
        }
        send("checked", WorkerState::onChecked, rules::checked);
      };
    });
  }

  @Override
  public void release(List<LeasedJob> jobs) {
    logAction("release", jobs);
    rules.release(jobs);
    command(() -> {
      for (int i = jobs.size() - 1; i >= 0; i--) {
        server.release(jobs.get(i).raw);
      }
      return () -> send("released", WorkerState::onReleased, rules::released);
    });
  }

  private void report(List<LeasedJob> jobs, Consumer<RawJob> outcome) {
    Runnable store =
        () ->
            command(() -> {
              jobs.forEach(job -> outcome.accept(job.raw));
              return () -> forget(jobs);
            });
    if (isFaulty(10)) {
      after(latency(), () -> retry(jobs, chance(60), store));
    } else {
      store.run();
    }
  }

  private void forget(List<LeasedJob> jobs) {
    send("reported", jobs, state -> state.onReported(jobs), () -> rules.reported(jobs));
  }

  /** The server refuses a command for a while. */
  private void retry(List<LeasedJob> jobs, boolean isFull, Runnable then) {
    Activity command = new Activity();
    command.jobs = jobs;
    command.ignoresInterrupts = chance(20); // a refused batch is sent again in parts
    command.onEnd =
        () -> {
          retried.remove(command);
          send(
              "retry ends",
              jobs,
              state -> state.onRetryEnded(jobs),
              () -> rules.retrying(jobs, -1));
          then.run();
        };
    retried.add(command);
    send("retrying", jobs, state -> state.onRetrying(jobs), () -> rules.retrying(jobs, 1));
    if (isFull) {
      List<LeasedJob> withWork = chance(80) ? jobs : List.of();
      after(
          millis(0, 0, 0, 100, 500),
          () ->
              send(
                  "server full",
                  withWork,
                  state -> state.onServerFull(withWork),
                  () -> rules.serverFull(withWork)));
    }
    after(millis(10, 400, 400, 2500, 7000, 12_000), command::end);
  }

  // Handler threads

  @Override
  public void startThread() {
    logAction("start a thread", "");
    rules.startThread();
    if (isFaulty(faultsEnd == 3000 * MS ? 30 : 2) || (ended && chance(30))) {
      after(
          latency(),
          () -> send("no thread", WorkerState::onThreadNotStarted, rules::threadNotStarted));
    } else {
      after(latency(), () -> takeJobs(List.of()));
    }
  }

  private void takeJobs(List<LeasedJob> finished) {
    List<LeasedJob> batch =
        ask(
            "thread asks after",
            finished,
            state -> state.onThreadFree(finished),
            got -> rules.threadFree(finished, got));
    if (batch.isEmpty()) {
      return;
    }
    LeasedJob first = batch.get(0);
    int id = Integer.parseInt(first.raw.id());
    Integer previous = lastStarted.put(first.queue, id);
    rule(!keepsOrder || previous == null || previous < id, "a single handler must keep the order");
    Runnable next = () -> after(chance(3) ? millis(40, 1500) : 0, () -> takeJobs(batch)); // a hook
    if (batch.size() > 1 && chance(15)) {
      split(batch, next);
    } else {
      call(batch, next);
    }
  }

  private void split(List<LeasedJob> jobs, Runnable then) {
    send("split", jobs, state -> state.onBatchSplit(jobs), () -> rules.batchSplit(jobs));
    int middle = jobs.size() / 2;
    callPart(jobs.subList(0, middle), () -> callPart(jobs.subList(middle, jobs.size()), then));
  }

  private void callPart(List<LeasedJob> part, Runnable then) {
    List<LeasedJob> jobs =
        ask(
            "next part",
            part,
            state -> state.onPartStarting(part),
            got -> rules.partStarting(part, got));
    if (jobs.isEmpty()) {
      then.run();
    } else {
      call(jobs, then);
    }
  }

  private void call(List<LeasedJob> jobs, Runnable then) {
    rule(
        !stopped || jobs.stream().allMatch(job -> job.raw.isAtMostOnce()),
        "no handler may start after a stop");
    Activity call = new Activity();
    call.jobs = jobs;
    call.ignoresInterrupts = chance(30);
    call.onEnd =
        () -> {
          calls.remove(call);
          endCall(jobs, then);
        };
    boolean isSlow = chance(slowPercent);
    Runnable work =
        () -> {
          calls.add(call);
          after(isSlow ? millis(40, 300, 300, 1500, 1500, 8000) : millis(0, 1, 1, 3), call::end);
        };
    if (isSlow && chance(6)) {
      after(millis(0, 30), () -> stop(chance(90) ? jobs : List.of()));
    } else if (random.nextInt(150) == 0) {
      pause();
    }
    if (options.batchSize() == 1 && !jobs.get(0).raw.isAtMostOnce() && isFaulty(isSlow ? 25 : 3)) {
      runRefusedStep(jobs, work);
    } else {
      work.run();
    }
  }

  private void runRefusedStep(List<LeasedJob> jobs, Runnable then) {
    if (chance(20)) {
      retry(jobs, false, () -> {}); // a step in another thread
    }
    if (chance(30)) {
      retry(jobs, false, then);
      return;
    }
    Runnable resume =
        () -> {
          logAction("unpark", jobs);
          rules.unparked(jobs);
          after(0, then);
        };
    retry(
        jobs,
        true,
        () ->
            send(
                "unparking",
                jobs,
                state -> state.onUnparking(resume),
                () -> rules.unparking(jobs)));
    send("parked", jobs, WorkerState::onParked, rules::parked);
  }

  private void endCall(List<LeasedJob> jobs, Runnable then) {
    if (jobs.size() > 1 && chance(20)) {
      split(jobs, then);
      return;
    }
    if (!isCalm && chance(aborted.contains(jobs.get(0)) ? 15 : 1)) {
      forget(jobs); // an Error prevents the report
      then.run();
      return;
    }
    List<LeasedJob> decisive =
        ask(
            "handler ends",
            jobs,
            state -> state.onHandlerEnded(jobs),
            got -> rules.handlerEnded(jobs, got));
    jobs.get(0).result = chance(2) ? LARGE_RESULT : null;
    if (random.nextInt(80) == 0) {
      send("job suspended", WorkerState::onJobSuspended, rules::jobSuspended);
      after(millis(9_999, 10_000), this::deliverDeadlines); // a cancelled timer may still fire
    }
    List<LeasedJob> leased = decisive.stream().filter(job -> !job.raw.isAtMostOnce()).toList();
    if (!leased.isEmpty()) {
      report(leased, server::finish);
    }
    then.run();
  }

  private void abort(LeasedJob job) {
    aborted.add(job);
    for (Activity call : calls) {
      if (!call.ignoresInterrupts && aborted.containsAll(call.jobs)) {
        after(millis(0, 1), call::end);
      }
    }
  }

  @Override
  public void interrupt(LeasedJob job) {
    logAction("interrupt", job);
    rules.interrupt(job);
    abort(job);
  }

  @Override
  public void interruptHooks() {
    logAction("interrupt hooks", "");
    rules.interruptHooks();
  }

  @Override
  public void abortLost(LeasedJob job) {
    logAction("abort the lost", job);
    rules.abortLost(job);
    abort(job);
  }

  @Override
  public void timeOut(LeasedJob job, Limit limit) {
    logAction("time out at the limit " + limit, job);
    rules.timeOut(job, limit);
    report(List.of(job), server::finish);
    abort(job);
  }

  @Override
  public void giveUp(LeasedJob job, Limit limit, boolean wasUnfinished) {
    logAction("give up at the limit " + limit, job);
    rules.giveUp(job, limit, wasUnfinished);
    for (Activity command : retried) {
      if (command.jobs.contains(job) && !command.ignoresInterrupts) {
        after(0, command::end);
      }
    }
    if (wasUnfinished) {
      report(List.of(job), server::finish);
      abort(job);
    }
  }

  @Override
  public void logDiscarded(LeasedJob job) {
    logAction("discard", job);
    rules.logDiscarded(job);
  }

  @Override
  public void end() {
    logAction("end", "");
    rules.end();
    rule(stopped || (isShutDown && server.isEmpty()), "only a stop or a shutdown ends a worker");
    ended = true;
  }

  @Override
  public void allAnswered() {
    rules.allAnswered();
  }

  // Time and chance

  private void at(long time, Runnable action) {
    tasks.add(new Task(time, scheduled++, action));
  }

  private void after(long nanos, Runnable action) {
    at(now + nanos, action);
  }

  private void sometimes(int percent, Runnable action) {
    while (chance(percent)) {
      after(moment(), action);
    }
  }

  private long moment() {
    return random.nextInt(pick(10, 100, 1000, 5000)) * MS;
  }

  private boolean isFaulty(int percent) {
    return now < faultsEnd && chance(percent);
  }

  private boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }

  private long millis(int... choices) {
    return choices[random.nextInt(choices.length)] * MS;
  }

  @SafeVarargs
  private <T> T pick(T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private static void repeat(int count, Runnable action) {
    for (int i = 0; i < count; i++) {
      action.run();
    }
  }
}
