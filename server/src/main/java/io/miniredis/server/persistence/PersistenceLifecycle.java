package io.miniredis.server.persistence;

import java.util.concurrent.atomic.AtomicReference;

/**
 * The state of a server's {@link Persistence}, and its transitions. An event that does not apply to
 * the current state has no effect. Thread-safe.
 *
 * <pre>
 * start               IDLE -> LOADING -> RUNNING, or ABANDONED
 * SHUTDOWN            RUNNING -> FINAL_SAVE -> RUNNING -> DRAINING -> ENDED
 * on a stalled disk   RUNNING -> FINAL_SAVE -> STUCK -> ENDED
 * close()             RUNNING -> ENDING -> ENDED
 * </pre>
 *
 * <p>A server with a temporary directory loads nothing, and runs once that is created. A member of
 * a group stays idle.
 */
final class PersistenceLifecycle {
  enum State {
    /** No data file is open. */
    IDLE,
    /** The starting thread owns the files, and closes them if the server ends meanwhile. */
    LOADING,
    /** Background jobs run, and the data is saved at the end. */
    RUNNING,
    /**
     * A shutdown writes the final snapshot, so no job starts. If that fails, the server runs on.
     */
    FINAL_SAVE,
    /** The final snapshot is written, or not wanted. Jobs run until the last command has. */
    DRAINING,
    /** The disk has stalled during the final snapshot, whose thread still holds its job. */
    STUCK,
    /** The data is incomplete, as after a failed load or half a script, and must not be saved. */
    ABANDONED,
    /** No command runs any more, and the data is saved once the last job has ended. */
    ENDING,
    /** The files are closed, or being closed. */
    ENDED;

    boolean runsJobs() {
      return this == RUNNING || this == DRAINING;
    }

    boolean savesAtEnd() {
      return this == RUNNING || this == FINAL_SAVE || this == ENDING;
    }
  }

  private final AtomicReference<State> state = new AtomicReference<>(State.IDLE);

  State state() {
    return state.get();
  }

  /** Returns false if the server has ended. */
  boolean beginLoading() {
    return state.compareAndSet(State.IDLE, State.LOADING);
  }

  /** Returns false if the server has ended meanwhile. */
  boolean endLoading(boolean succeeded) {
    return state.compareAndSet(State.LOADING, succeeded ? State.RUNNING : State.ABANDONED);
  }

  void runWithoutLoading() {
    state.compareAndSet(State.IDLE, State.RUNNING);
  }

  void beginFinalSave() {
    state.compareAndSet(State.RUNNING, State.FINAL_SAVE);
  }

  void endFinalSave(FinalSaveResult result) {
    if (result == FinalSaveResult.STUCK) {
      fail(State.STUCK);
    } else {
      state.compareAndSet(State.FINAL_SAVE, State.RUNNING);
    }
  }

  void skipFinalSave() {
    state.compareAndSet(State.RUNNING, State.DRAINING);
  }

  void abandon() {
    fail(State.ABANDONED);
  }

  private void fail(State failure) {
    state.updateAndGet(now ->
        switch (now) {
          case IDLE, RUNNING, FINAL_SAVE, DRAINING, ABANDONED -> failure;
          case ENDING -> State.ENDED;
          case LOADING, STUCK, ENDED -> now;
        });
  }

  /** Returns the previous state. */
  State end() {
    return state.getAndUpdate(now -> now.savesAtEnd() ? State.ENDING : State.ENDED);
  }

  void finishEnding() {
    state.set(State.ENDED);
  }
}
