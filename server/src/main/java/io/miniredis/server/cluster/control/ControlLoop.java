package io.miniredis.server.cluster.control;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.clock.Scheduler;
import io.miniredis.server.engine.clock.Ticker;
import io.miniredis.server.engine.keyspace.Shards;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.StableErrors;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one thread that runs a node's control logic: membership, heartbeats, bootstrap, handover,
 * alarms, consistency checks, feature versions, users and slot migration. Its events come from the
 * log, from messages and from timers.
 *
 * <p>The loop never waits: not for a lock of the data, the disk, another node or time. An operation
 * of several steps is a chain of futures, under one rule: <em>a future that a method of the control
 * logic returns completes on the loop</em>, and such methods are called only there, which the steps
 * assert. So every step runs on the loop, and the state between steps needs no synchronization.
 * Other threads enter by {@link #execute}, {@link #submit}, {@link #await} or {@link #offload}.
 * They may read control state only where it is published as an immutable value.
 *
 * <p>Slow work leaves the loop and returns as an event: by {@link #exclusively} if it needs the
 * locks of the data, which a script may hold for long, and by {@link #compute} otherwise.
 *
 * <p>Threads, time and randomness are injected, so a simulation can run nodes from a seed.
 */
public final class ControlLoop implements Executor, Ticker, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ControlLoop.class);
  private static final long RETRY_MILLIS = 20;
  private static final CommandError CLOSED =
      CommandError.of("ERR The node has shut down; " + StableErrors.OUTCOME_UNKNOWN);

  /** A step that is waiting for a condition; see {@link #when}. */
  private record Guard(BooleanSupplier condition, CompletableFuture<Boolean> result) {}

  private final Ticker ticker;
  private final Scheduler.OwnedLoop loop;
  private final Scheduler.OwnedLoop locks;
  private final Executor background;
  private final Shards shards;
  private final RandomGenerator random;
  private final List<Guard> guards = new ArrayList<>();
  private final Set<Runnable> atClose = ConcurrentHashMap.newKeySet();
  private volatile boolean hasGuards;
  private volatile boolean closed;

  /**
   * Creates the loop and its helper threads.
   *
   * @param random must be thread-safe
   */
  public ControlLoop(Scheduler scheduler, Shards shards, RandomGenerator random) {
    ticker = scheduler.ticker();
    loop = scheduler.newLoop("mini-redis-cluster");
    locks = scheduler.newLoop("mini-redis-cluster-locks");
    background = scheduler.background("mini-redis-cluster-worker");
    this.shards = shards;
    this.random = random;
  }

  // ---- for any thread

  @Override
  public long nanos() {
    return ticker.nanos();
  }

  /** Returns a random ID, for example for a request. */
  public long newId() {
    return random.nextLong();
  }

  /** Whether the caller runs on this loop. */
  public boolean inLoop() {
    return loop.inLoop();
  }

  /** Queues a task on the loop. It is dropped if the node has shut down. */
  @Override
  public void execute(Runnable event) {
    loop.execute(() -> handle(event));
  }

  /** Queues a task on the loop after a delay. */
  public Scheduler.Timer after(long millis, Runnable event) {
    return loop.schedule(() -> handle(event), millis);
  }

  /** Returns a future that completes on the loop after a delay. */
  public CompletableFuture<Boolean> delay(long millis) {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    after(millis, () -> result.complete(true));
    return result;
  }

  /** Runs a task on the loop periodically, starting after one period. */
  public void every(long millis, Runnable event) {
    after(
        millis,
        () -> {
          every(millis, event);
          event.run();
        });
  }

  /**
   * Makes the loop evaluate the conditions of {@link #when} again. It is cheap if none is pending.
   */
  public void wake() {
    if (hasGuards) {
      execute(() -> {});
    }
  }

  /** Starts an operation on the loop. The result fails if the node shuts down first. */
  public <T> CompletableFuture<T> submit(Supplier<CompletableFuture<T>> operation) {
    CompletableFuture<T> result = failingAtClose();
    execute(() -> Futures.relay(Futures.attempt(operation), result));
    return result;
  }

  /**
   * Runs an operation on the loop, and blocks until it has a result. Never call it on the control
   * loop or an event loop.
   */
  public <T> T await(Supplier<CompletableFuture<T>> operation) {
    requireOtherThread();
    return Futures.await(submit(operation));
  }

  /**
   * Runs an operation on the loop for a command, which is suspended meanwhile; see {@link
   * Call#offload}.
   */
  public <T> T offload(Call call, Supplier<CompletableFuture<T>> operation) {
    if (call.isResumed()) {
      return call.offloaded();
    }
    CompletableFuture<T> result = submit(operation);
    throw call.suspend(() -> Futures.await(result), task -> Futures.afterEnd(result, task), null);
  }

  /**
   * Returns a trigger that starts an operation on the loop. Runs do not overlap, and all triggers
   * during a run cause one more run.
   */
  public Runnable coalescing(Supplier<CompletableFuture<?>> operation) {
    return Futures.coalescing(this, operation);
  }

  /**
   * Starts a job that may block. Its future completes on an arbitrary thread. At shutdown the
   * future fails, and the job is interrupted or never starts.
   */
  public <T> CompletableFuture<T> inBackground(Supplier<T> job) {
    CompletableFuture<T> result = failingAtClose();
    FutureTask<Boolean> task = new FutureTask<>(() -> Futures.completeWith(job, result), true);
    Futures.afterEnd(
        result,
        () -> {
          if (closed) {
            task.cancel(true);
          }
        });
    background.execute(task);
    return result;
  }

  /** Asserts that the caller runs on this loop. Tests and the simulation enable assertions. */
  public void assertInLoop() {
    assert inLoop() : "not on the control loop: " + Thread.currentThread().getName();
  }

  /** Throws if it is called on the control loop. Methods that block call it first. */
  public void requireOtherThread() {
    if (inLoop()) {
      throw new IllegalStateException("the control loop must not block");
    }
  }

  // ---- steps of an operation: they are called on the loop, and their futures complete there

  /**
   * Completes with true once a condition holds, or with false at the timeout. The condition is
   * checked after each event, so code that changes it outside the loop must call {@link #wake}.
   */
  public CompletableFuture<Boolean> when(BooleanSupplier condition, long timeoutMillis) {
    assertInLoop();
    // Set the flag before checking the condition, so that a change after the check wakes the loop.
    hasGuards = true;
    if (condition.getAsBoolean()) {
      return CompletableFuture.completedFuture(true);
    }
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    guards.add(new Guard(condition, result));
    Scheduler.Timer timeout = after(timeoutMillis, () -> result.complete(condition.getAsBoolean()));
    Futures.afterEnd(result, timeout::cancel);
    return result;
  }

  /**
   * Moves the completion of a future from the bus or the log onto the loop, and converts any
   * failure to a {@link CommandError}.
   */
  public <T> CompletableFuture<T> adopt(CompletableFuture<T> foreign) {
    return adopt(foreign, Futures::asCommandError);
  }

  /**
   * Moves the completion of a future from the bus or the log onto the loop. {@code fallback}
   * converts the failures that are not a {@link CommandError}, such as a timeout.
   */
  public <T> CompletableFuture<T> adopt(
      CompletableFuture<T> foreign, Function<Throwable, CommandError> fallback) {
    return onLoop(
        foreign.exceptionally(failure -> {
          throw Futures.causeOf(failure) instanceof CommandError error
              ? error
              : fallback.apply(failure);
        }));
  }

  /** Retries a step after each transient error, until {@link #millis} reaches the deadline. */
  public <T> CompletableFuture<T> retry(
      Supplier<CompletableFuture<T>> step, Predicate<CommandError> isTransient, long deadline) {
    return Futures.recoverWith(
        step,
        error -> {
          if (!isTransient.test(error) || millis() - deadline >= 0) {
            throw error;
          }
          return delay(RETRY_MILLIS).thenCompose(later -> retry(step, isTransient, deadline));
        });
  }

  /** Runs work on a helper thread under the locks of all shards, in the order of these calls. */
  public CompletableFuture<Void> exclusively(Runnable work) {
    return onLoop(CompletableFuture.runAsync(() -> shards.exclusively(work::run), locks));
  }

  /** Runs work on a helper thread under the locks of all shards, and completes with its result. */
  public <T> CompletableFuture<T> computeExclusively(Supplier<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    return exclusively(() -> result.complete(work.get())).thenCompose(done -> result);
  }

  /** Runs a job that may block, such as disk access. */
  public <T> CompletableFuture<T> compute(Supplier<T> job) {
    return onLoop(inBackground(job));
  }

  /** Runs a job that may block and has no result, such as a write to disk, on a helper thread. */
  public CompletableFuture<Void> run(Runnable job) {
    return Futures.withoutResult(
        compute(() -> {
          job.run();
          return true;
        }));
  }

  private <T> CompletableFuture<T> onLoop(CompletableFuture<T> foreign) {
    assertInLoop();
    CompletableFuture<T> result = new CompletableFuture<>();
    Futures.afterEnd(foreign, () -> execute(() -> Futures.relay(foreign, result)));
    return result;
  }

  private <T> CompletableFuture<T> failingAtClose() {
    CompletableFuture<T> result = new CompletableFuture<>();
    Runnable fail = () -> result.completeExceptionally(CLOSED);
    atClose.add(fail);
    Futures.afterEnd(result, () -> atClose.remove(fail));
    if (closed) {
      fail.run();
    }
    return result;
  }

  private void handle(Runnable event) {
    try {
      event.run();
    } catch (CommandError e) {
      LOG.debug("A cluster task was aborted: {}", e.getMessage());
    } finally {
      passGuards();
    }
  }

  /**
   * Completes the futures of {@link #when} whose conditions now hold. It starts over after each,
   * because the resumed code may add conditions or satisfy earlier ones.
   */
  private void passGuards() {
    for (int i = 0; i < guards.size(); i++) {
      Guard guard = guards.get(i);
      if (guard.result.isDone() || guard.condition.getAsBoolean()) {
        guards.remove(i);
        guard.result.complete(true);
        i = -1;
      }
    }
    hasGuards = !guards.isEmpty();
  }

  /** Drops all events, and fails the operations that other threads wait for. */
  @Override
  public void close() {
    closed = true;
    loop.close();
    atClose.forEach(Runnable::run);
    locks.close();
  }
}
