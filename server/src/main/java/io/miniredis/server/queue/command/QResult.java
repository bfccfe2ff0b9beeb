package io.miniredis.server.queue.command;

import io.miniredis.server.command.shared.TimeoutArgument;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.blocking.TimeoutReply;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.StableErrors;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.history.FinishedJob;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.value.bytes.Slice;

/**
 * Replies with the result of a job that Q.DONE has stored; blocks until the job is done. Nil means
 * that it is not done yet: after the timeout in milliseconds (default 0: no timeout), with NOWAIT,
 * in a transaction and in a script.
 *
 * <p>Checked in this order: the options, whether the queue was deleted while the client waited
 * (NOQUEUE), that it exists (NOQUEUE) and is one. A job without a result is an error that tells its
 * fate: JOBDEAD with the first line of its last error, also if it has moved to the dead-letter
 * queue; JOBDONE; JOBCANCELLED; and NORESULT if it is unknown.
 */
final class QResult implements Command {
  static final CommandSpec Q_RESULT =
      CommandSpec.queue("Q.RESULT", -3, "key id [TIMEOUT ms | NOWAIT]")
          .reads(1)
          .followsLinks()
          .flags(CommandFlag.BLOCKING, CommandFlag.FAST)
          .docs("0.1.0", "O(1)", "Returns the result of a job; blocks until it is done.");

  @Override
  public void execute(Call call) {
    boolean noWait = call.argc() == 4 && call.argIs(3, "NOWAIT");
    boolean timed = call.argc() == 5 && call.argIs(3, "TIMEOUT");
    if (call.argc() > 3 && !noWait && !timed) {
      throw CommandError.SYNTAX;
    }
    long timeout = timed ? TimeoutArgument.millisArg(call, 4) : 0;
    QueueValue queue = QueueArguments.existingOrGone(call);
    Slice id = call.arg(2);
    Slice result = queue.result(id, call.monotonicMillis().now(), call.scratch());
    QueueJob job = queue.find(id);
    if (result != null) {
      JobReply.bulk(call.reply(), result);
    } else if (job != null && job.state() == JobState.DEAD) {
      throw dead(job);
    } else if (job == null) {
      throw fate(call, queue);
    } else if (noWait) {
      call.reply().nil();
    } else {
      call.block()
          .onKeys(1, 1, QueueValue.TYPE)
          .part(id.toBytes())
          .kind(QueueValue.RESULT)
          .until(timeout, TimeoutReply.NIL);
    }
  }

  /** The error for a job that is not in the queue, and has no result. */
  private static CommandError fate(Call call, QueueValue queue) {
    FinishedJob finished = queue.finished(call.arg(2), call.monotonicMillis().now());
    if (finished == null) {
      QueueJob letter = DeadLetters.find(call, queue, call.arg(2));
      return letter == null ? QueueErrors.NO_RESULT : dead(letter);
    }
    return switch (finished.outcome()) {
      case DONE -> QueueErrors.JOB_DONE;
      case CANCELLED -> QueueErrors.JOB_CANCELLED;
      case STALE -> QueueErrors.JOB_STALE;
      case MOVED, DISCARDED -> dead(finished.error());
    };
  }

  private static CommandError dead(QueueJob job) {
    byte[] error = job.error();
    return dead(error == null ? new Slice() : Slice.of(error));
  }

  private static CommandError dead(Slice error) {
    return CommandError.of(
        StableErrors.JOB_DEAD
            + error.toString().lines().findFirst().map(line -> ": " + line).orElse(""));
  }
}
