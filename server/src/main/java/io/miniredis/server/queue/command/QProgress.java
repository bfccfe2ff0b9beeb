package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.queue.value.QueueEvents;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.ResultWaiters;
import io.miniredis.server.queue.value.jobs.JobProgress;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.value.bytes.Slice;

/**
 * Stores the progress of a leased job, in percent and with a message, and replies OK. Q.JOB shows
 * it, and Q.FOLLOW waits for it. The next delivery of the job begins at 0 again.
 *
 * <p>Checked in this order: the percent, the options in their order, that the queue exists
 * (NOQUEUE) and is one, that the job is leased, with DELIVERY to this consumer (NOTLEASED).
 */
final class QProgress implements Command {
  private static final CommandError PERCENT =
      CommandError.of("ERR the progress must be an integer from 0 to 100");
  private static final CommandError MESSAGE =
      CommandError.of("ERR MESSAGE must have at most " + JobProgress.MAX_MESSAGE_LENGTH + " bytes");

  static final CommandSpec Q_PROGRESS =
      CommandSpec.queue("Q.PROGRESS", -4, "key id percent [MESSAGE text] [DELIVERY n]")
          .updates(1)
          .fast()
          .docs("0.1.0", "O(1)", "Reports the progress of a leased job.");

  @Override
  public void execute(Call call) {
    int percent = percent(call, 3);
    int message = 0;
    int delivery = 0;
    OptionReader options = call.options(4);
    while (options.hasNext()) {
      if (options.option("MESSAGE")) {
        message = options.value();
        checkMessage(call, message);
      } else if (options.option("DELIVERY")) {
        delivery = options.value();
        QueueArguments.integer(call, delivery, "DELIVERY");
      } else {
        throw QueueArguments.unexpected(options.word());
      }
    }
    QueueValue queue = QueueArguments.existing(call);
    QueueJob job = QueueArguments.find(call, queue, 2, delivery);
    if (job == null || job.state() != JobState.LEASED) {
      throw QueueArguments.notLeased(call.arg(2).toString());
    }
    if (delivery == 0) {
      LateWorkers.checkId(call, queue, job);
    }
    Slice text = message == 0 ? new Slice() : History.affordable(call, call.arg(message));
    QueueOperations.PROGRESS.apply(call, queue, job, percent, text);
    ResultWaiters.wake(call, job);
    call.reply().simple("OK");
    call.changed(1, QueueEvents.PROGRESS);
  }

  private static int percent(Call call, int arg) {
    Slice text = call.arg(arg);
    if (!text.isLong() || text.asLong() < 0 || text.asLong() > 100) {
      throw PERCENT;
    }
    return (int) text.asLong();
  }

  private static void checkMessage(Call call, int arg) {
    if (call.length(arg) > JobProgress.MAX_MESSAGE_LENGTH) {
      throw MESSAGE;
    }
  }
}
