package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.queue.value.QueueEvents;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.value.bytes.Slice;

/**
 * Q.PAUSE and Q.RESUME: a paused queue accepts jobs, but delivers none until it is resumed. Both
 * reply OK. With FOR, the pause ends after that many milliseconds; it never shortens another one.
 * GROUP pauses or resumes one job group instead, which need not have jobs yet.
 *
 * <p>Checked in this order: the options, the type, that there is the queue. Q.RESUME does not undo
 * Q.SHUTDOWN: it refuses a queue that is shut down (QUEUESHUTDOWN), unless that is paused and so
 * cannot be drained. Both refuse a queue that is shut down and has no job left to deliver.
 */
final class QPause {
  private static final CommandError FINAL =
      CommandError.of(
          "QUEUESHUTDOWN the queue is shut down, not paused: delete it to use its key again");

  private QPause() {}

  static final CommandSpec Q_PAUSE =
      CommandSpec.queue("Q.PAUSE", -2, "key [GROUP name] [FOR ms]")
          .frees()
          .updates(1)
          .fast()
          .docs("0.1.0", "O(1)", "Pauses the delivery of jobs.");

  static void qPause(Call call) {
    Slice group = null;
    long millis = 0;
    OptionReader options = call.options(2);
    while (options.hasNext()) {
      if (group == null && options.option("GROUP")) {
        group = QueueArguments.groupName(call, options.value());
      } else if (millis == 0 && options.option("FOR")) {
        millis = QueueArguments.millis(call, options.value(), "FOR", 1);
      } else {
        throw QueueArguments.unexpected(options.word());
      }
    }
    QueueValue queue = QueueArguments.existing(call);
    QueueArguments.checkNotClosed(queue);
    long until = millis == 0 ? 0 : call.monotonicMillis().after(millis);
    if (group != null) {
      if (queue.group(group) == null) {
        NewNames.checkGroup(queue, group);
        call.memory().admitGrowth(group.length());
      }
      QueueOperations.PAUSEGROUP.apply(call, 1, queue, group, until);
    } else {
      QueueOperations.PAUSE.apply(call, queue, until);
    }
    call.reply().simple("OK");
    call.changed(1, QueueEvents.PAUSE);
  }

  static final CommandSpec Q_RESUME =
      CommandSpec.queue("Q.RESUME", -2, "key [GROUP name]")
          .frees()
          .updates(1)
          .fast()
          .docs("0.1.0", "O(1)", "Resumes the delivery of jobs.");

  static void qResume(Call call) {
    Slice group = QueueArguments.group(call, 2);
    QueueValue queue = QueueArguments.existing(call);
    if (group == null && queue.isShutDown() && !queue.isPaused()) {
      throw FINAL;
    }
    QueueArguments.checkNotClosed(queue);
    long now = call.monotonicMillis().now();
    if (group == null) {
      QueueOperations.RESUME.apply(call, queue, now);
    } else {
      QueueOperations.RESUMEGROUP.apply(call, 1, queue, group, now);
    }
    call.reply().simple("OK");
    call.changed(1, QueueEvents.RESUME);
  }
}
