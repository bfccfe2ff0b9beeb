package io.miniredis.server.command.queue;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.queue.JobState;
import io.miniredis.server.value.queue.QueueValue;

/**
 * Removes the jobs in a state; without one, all that are ready, delayed or dead. Replies with how
 * many. A client that has leased one of them gets NOTLEASED when it ends it. 0 if the key does not
 * exist.
 *
 * <p>Checked in this order: the option, the key's type.
 */
final class QPurge implements Command {
  static final CommandSpec Q_PURGE =
      CommandSpec.queue("Q.PURGE", -2, "key [STATE <READY | DELAYED | LEASED | DEAD>]")
          .deletesFrom(1)
          .docs("1.0.0", "O(N) for all N jobs of the queue", "Deletes jobs of a queue.");

  @Override
  public void execute(Call call) {
    JobState state = QueueArguments.parse(call, 2);
    if (call.argc() != (state == null ? 2 : 4)) {
      throw CommandError.SYNTAX;
    }
    QueueValue queue = call.find(1, QueueValue.TYPE);
    long n = 0;
    for (JobState each : JobState.values()) {
      if (queue != null && (state == null ? each != JobState.LEASED : each == state)) {
        n += queue.purge(each, job -> JobReply.notifyResultWaiters(call, job));
      }
    }
    call.reply().integer(n);
    if (n > 0) {
      call.changed(1, QueueEvents.PURGE);
    }
  }
}
