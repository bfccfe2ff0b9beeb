package io.miniredis.client.internal.worker;

import io.miniredis.client.internal.connection.DelayedExecutor;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers events to a {@link WorkerState}. It has the worker's one lock, its clock and its one
 * timer. The calling thread runs the resulting actions, after it has released the lock.
 */
final class WorkerEvents {
  private static final Logger LOG = LoggerFactory.getLogger(WorkerEvents.class);

  private final WorkerState state;
  private final DelayedExecutor timer;
  private final long origin = System.nanoTime();
  private final ReentrantLock lock = new ReentrantLock();
  private long timerAt = WorkerState.NEVER;
  private Runnable cancelTimer = () -> {};

  WorkerEvents(WorkerState state, DelayedExecutor timer) {
    this.state = state;
    this.timer = timer;
  }

  long now() {
    return System.nanoTime() - origin;
  }

  void send(Consumer<WorkerState> event) {
    ask(locked -> {
      event.accept(locked);
      return true;
    });
  }

  /** Delivers an event that has an answer. */
  <R> R ask(Function<WorkerState, R> event) {
    long now = now();
    R answer;
    List<Runnable> actions;
    lock.lock();
    try {
      state.advanceTo(now);
      answer = event.apply(state);
      actions = state.decide();
      setTimer(state.wakeAt(), now);
    } finally {
      lock.unlock();
    }
    for (int i = 0; i < actions.size(); i++) {
      try {
        actions.get(i).run();
      } catch (RuntimeException | Error e) { // the other actions concern other jobs
        LOG.error("an action of a worker has failed unexpectedly", e);
      }
    }
    return answer;
  }

  private void setTimer(long time, long now) {
    if (time != timerAt) {
      cancelTimer.run();
      cancelTimer =
          time == WorkerState.NEVER ? () -> {} : timer.after(time - now, () -> send(due -> {}));
      timerAt = time;
    }
  }

  /** Reads the state without waiting. Returns {@code ifLocked} while another thread has it. */
  <R> @Nullable R peek(Function<WorkerState, @Nullable R> query, R ifLocked) {
    if (!lock.tryLock()) {
      return ifLocked;
    }
    try {
      return query.apply(state);
    } finally {
      lock.unlock();
    }
  }
}
