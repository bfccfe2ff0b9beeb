package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.queue.value.QueueValue;

/**
 * Replies with a map that describes a job: id, state (ready, delayed, leased, suspended, dead),
 * payload, deliveries, priority, put (milliseconds since the epoch), due-in (in how many
 * milliseconds it becomes ready or its lease ends, else -1), error (of the last failure, or nil).
 * {@link JobReply} has the rarer fields. A finished job is described as long as the history has it.
 * Nil if there is no such job.
 *
 * <p>Checked: the key's type.
 */
final class QJob implements Command {
  static final CommandSpec Q_JOB =
      CommandSpec.queue("Q.JOB", 3, "key id")
          .reads(1)
          .fast()
          .docs("0.1.0", "O(1)", "Describes a job.");

  @Override
  public void execute(Call call) {
    QueueValue queue = call.find(1, QueueValue.TYPE);
    if (queue == null || !JobReply.describe(call, queue, call.arg(2))) {
      call.reply().nil();
    }
  }
}
