package io.miniredis.server.command.queue;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.queue.QueueValue;

/**
 * Q.PAUSE and Q.RESUME: a paused queue accepts jobs, but delivers none until it is resumed. Both
 * reply OK. With FOR, the pause ends after that many milliseconds; it never shortens another one.
 *
 * <p>Checked in this order: the option, the type, that there is the queue. Q.RESUME does not undo
 * Q.SHUTDOWN: it refuses a queue that is shut down (QUEUESHUTDOWN), unless that is paused and so
 * cannot be drained. Both refuse a queue that is shut down and has no job left to deliver.
 */
final class QPause {
  private static final CommandError FINAL =
      CommandError.of(
          "QUEUESHUTDOWN the queue is shut down, not paused: delete it to use its key again");

  private QPause() {}

  static final CommandSpec Q_PAUSE =
      CommandSpec.queue("Q.PAUSE", -2, "key [FOR ms]")
          .frees()
          .updates(1)
          .fast()
          .docs("1.0.0", "O(1)", "Pauses the delivery of jobs.");

  static void qPause(Call call) {
    if (call.argc() == 2) {
      setPaused(call, /* pauses= */ true);
      return;
    }
    if (call.argc() != 4 || !call.argIs(2, "FOR")) {
      throw QueueArguments.unexpected(call.arg(2));
    }
    long millis = QueueArguments.millis(call, 3, "FOR", 1);
    QueueValue queue = QueueArguments.existing(call);
    QueueArguments.checkNotClosed(queue);
    long until = call.monotonicMillis().after(millis);
    queue.pauseUntil(until);
    QueueOperations.PAUSE.write(call, until);
    call.reply().simple("OK");
    call.changed(1, QueueEvents.PAUSE);
  }

  static final CommandSpec Q_RESUME =
      CommandSpec.queue("Q.RESUME", 2, "key")
          .frees()
          .updates(1)
          .fast()
          .docs("1.0.0", "O(1)", "Resumes the delivery of jobs.");

  static void qResume(Call call) {
    setPaused(call, /* pauses= */ false);
  }

  private static void setPaused(Call call, boolean pauses) {
    QueueValue queue = QueueArguments.existing(call);
    if (!pauses && queue.isShutDown() && !queue.isPaused()) {
      throw FINAL;
    }
    QueueArguments.checkNotClosed(queue);
    queue.pause(pauses);
    call.reply().simple("OK");
    call.changed(1, pauses ? QueueEvents.PAUSE : QueueEvents.RESUME);
  }
}
