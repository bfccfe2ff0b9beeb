package io.miniredis.async;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A part of a task that a cancellation from outside does not interrupt; see {@link
 * Async#nonCancellable}. It holds such requests until it ends. A timeout or a task group inside it
 * still cancels its own body.
 */
final class NonCancellable {
  private final Task<?> task;
  private final @Nullable NonCancellable outer;
  private final List<@Nullable String> held = new ArrayList<>();

  /** The requests from before. The body does not see them: a task group would act on them. */
  private int earlierRequests;

  private NonCancellable(Task<?> task) {
    this.task = task;
    this.outer = task.nonCancellable;
  }

  static <T extends @Nullable Object> T run(Awaitable<T> body) {
    NonCancellable part =
        new NonCancellable(EventLoop.getRunningLoop().scheduler.currentTask("nonCancellable"));
    part.begin();
    try {
      return Async.await(body);
    } finally {
      part.end();
    }
  }

  private void begin() {
    if (task.mustCancel) {
      held.add(task.cancelMessage);
      task.uncancel();
      task.mustCancel = false;
    }
    earlierRequests = task.cancelRequests;
    task.cancelRequests = 0;
    task.nonCancellable = this;
  }

  private void end() {
    task.nonCancellable = outer;
    task.cancelRequests += earlierRequests;
    held.forEach(message -> task.cancelWithin(outer, message));
  }

  /** Holds a request that comes from outside the outermost part within {@code from}. */
  void hold(@Nullable NonCancellable from, @Nullable String message) {
    NonCancellable enclosing = outer;
    if (enclosing == from || enclosing == null) {
      held.add(message);
    } else {
      enclosing.hold(from, message);
    }
  }
}
