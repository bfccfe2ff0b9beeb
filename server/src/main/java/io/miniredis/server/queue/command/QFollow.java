package io.miniredis.server.queue.command;

import io.miniredis.server.command.shared.TimeoutArgument;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.blocking.TimeoutReply;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueJob;

/**
 * Blocks until a job has another number of progress reports than the client has seen, or is dead or
 * finished. The end of a child counts as a report. Then replies as Q.JOB does. Nil after the
 * timeout in milliseconds (default 0: for ever), in a transaction and in a script.
 *
 * <p>Checked in this order: the number, the timeout, whether the queue was deleted while the client
 * waited (NOQUEUE), that it exists (NOQUEUE) and is one, that the job is known (NORESULT).
 */
final class QFollow implements Command {
  static final CommandSpec Q_FOLLOW =
      CommandSpec.queue("Q.FOLLOW", -4, "key id reports [TIMEOUT ms]")
          .reads(1)
          .followsLinks()
          .flags(CommandFlag.BLOCKING, CommandFlag.FAST)
          .docs("0.1.0", "O(1)", "Blocks until a job reports progress or finishes.");

  @Override
  public void execute(Call call) {
    long seen = QueueArguments.integer(call, 3, "the number of reports");
    boolean timed = call.argc() == 6 && call.argIs(4, "TIMEOUT");
    if (call.argc() > 4 && !timed) {
      throw QueueArguments.unexpected(call.arg(4));
    }
    long timeout = timed ? TimeoutArgument.millisArg(call, 5) : 0;
    QueueValue queue = QueueArguments.existingOrGone(call);
    QueueJob job = queue.find(call.arg(2));
    if (job != null
        && job.state() != JobState.DEAD
        && job.progressWithChildren().reports() == seen) {
      call.block()
          .onKeys(1, 1, QueueValue.TYPE)
          .part(call.arg(2).toBytes())
          .kind(QueueValue.RESULT)
          .until(timeout, TimeoutReply.NIL);
    } else if (!JobReply.describe(call, queue, call.arg(2))) {
      throw QueueErrors.NO_RESULT;
    }
  }
}
