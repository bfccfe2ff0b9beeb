package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.jobs.JobGroup;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.value.bytes.Slice;

/**
 * Replies with the number of ready and delayed jobs, of the queue or of a group; 0 if the key does
 * not exist. It corresponds to asyncio's {@code qsize}.
 *
 * <p>Checked in this order: the option, the key's type.
 */
final class QLen implements Command {
  static final CommandSpec Q_LEN =
      CommandSpec.queue("Q.LEN", -2, "key [GROUP name]")
          .inspects(1)
          .fast()
          .docs("0.1.0", "O(1)", "Counts the ready and delayed jobs of a queue.");

  @Override
  public void execute(Call call) {
    Slice name = QueueArguments.group(call, 2);
    QueueValue queue = call.find(1, QueueValue.TYPE);
    if (queue == null || name == null) {
      call.reply().integer(queue == null ? 0 : queue.waiting());
      return;
    }
    JobGroup group = queue.group(name);
    call.reply()
        .integer(group == null ? 0 : group.count(JobState.READY) + group.count(JobState.DELAYED));
  }
}
