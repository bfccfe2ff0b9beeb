package io.miniredis.async;

import org.jspecify.annotations.Nullable;

/**
 * Cancels its body after a deadline, and converts that cancellation to a {@link TimeoutError}.
 * Created by {@link Async#timeout} and {@link Async#timeoutAt}; {@link Async#moveOnAfter} creates
 * one that throws nothing.
 */
public final class Timeout implements AsyncContext<Timeout> {
  private enum State {
    CREATED("created"),
    ENTERED("active"),
    EXPIRING("expiring"),
    EXPIRED("expired"),
    EXITED("finished");

    private final String text;

    State(String text) {
      this.text = text;
    }
  }

  /** No deadline. */
  static final long NEVER = Long.MAX_VALUE;

  private State state = State.CREATED;
  private final boolean silent;
  private long when;
  private @Nullable Handle alarm;
  private @Nullable Task<?> task;
  private int cancelling;
  private @Nullable NonCancellable part;

  Timeout(long when) {
    this(when, false);
  }

  Timeout(long when, boolean silent) {
    this.when = when;
    this.silent = silent;
  }

  /** The deadline, in nanoseconds of {@link EventLoop#time()}; {@code Long.MAX_VALUE} for none. */
  public long when() {
    return when;
  }

  /**
   * Sets the deadline, in nanoseconds of {@link EventLoop#time()}; {@code Long.MAX_VALUE} for none.
   * One in the past expires at once.
   *
   * @throws RuntimeError if the timeout was not entered, or has ended
   */
  public void reschedule(long newWhen) {
    if (state == State.CREATED) {
      throw new RuntimeError("this timeout has not been entered: use it with Async.with");
    }
    if (state != State.ENTERED) {
      throw new RuntimeError("cannot change the time of a timeout that is " + state.text);
    }
    when = newWhen;
    Handle before = alarm;
    if (before != null) {
      before.cancel();
    }
    EventLoop loop = owner().loop;
    if (newWhen == NEVER) {
      alarm = null;
    } else if (newWhen <= loop.time()) {
      alarm = loop.callSoon(this::expire);
    } else {
      alarm = loop.callAt(newWhen, this::expire);
    }
  }

  /** Whether the deadline passed while the body ran. */
  public boolean expired() {
    return state == State.EXPIRING || state == State.EXPIRED;
  }

  @Override
  public Timeout aenter() {
    if (state != State.CREATED) {
      throw new RuntimeError("this timeout has already been entered: create a new one");
    }
    Task<?> current = EventLoop.getRunningLoop().scheduler.currentTask("a timeout");
    task = current;
    state = State.ENTERED;
    cancelling = current.cancelling();
    part = current.nonCancellable;
    reschedule(when);
    return this;
  }

  private Task<?> owner() {
    Task<?> owner = task;
    if (owner == null) {
      throw new RuntimeError("this timeout has not been entered: use it with Async.with");
    }
    return owner;
  }

  private void expire() {
    owner().cancelWithin(part, null);
    state = State.EXPIRING;
    alarm = null;
  }

  @Override
  public boolean aexit(@Nullable Throwable problem) {
    Handle before = alarm;
    if (before != null) {
      before.cancel();
      alarm = null;
    }
    if (state == State.EXPIRING) {
      state = State.EXPIRED;
      // A cancellation from elsewhere is thrown on unchanged.
      if (owner().withdraw(cancelling) && problem instanceof CancelledError) {
        if (silent) {
          owner().loop.errorReporter.reportSuppressed(problem, owner());
          return true;
        }
        throw new TimeoutError("timed out", problem);
      }
    } else if (state == State.ENTERED) {
      state = State.EXITED;
    }
    return false;
  }

  @Override
  public String toString() {
    return "<Timeout " + state.text + (state == State.ENTERED ? " when=" + when + ">" : ">");
  }
}
