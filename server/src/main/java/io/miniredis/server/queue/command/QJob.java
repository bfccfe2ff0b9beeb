package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.jobs.QueueJob;

/**
 * Replies with a map that describes a job: id, state (ready, delayed, leased, suspended, dead),
 * payload, deliveries, priority, put (milliseconds since the epoch), due-in (in how many
 * milliseconds it becomes ready or its lease ends, else -1), error (of the last failure, or nil).
 * {@link JobReply} has the rarer fields. A finished job is described as long as the history has it.
 * Nil if there is no such job. WITHDIGEST adds the {@linkplain JobDigest digest} of an unfinished
 * job, and its retry-order, as in {@link JobSearch}.
 *
 * <p>Checked in this order: the option, the key's type.
 */
final class QJob implements Command {
  static final CommandSpec Q_JOB =
      CommandSpec.queue("Q.JOB", -3, "key id [WITHDIGEST]")
          .reads(1)
          .followsLinks()
          .fast()
          .docs("0.1.0", "O(1)", "Describes a job.");

  @Override
  public void execute(Call call) {
    boolean withDigest = call.argc() > 3 && call.argIs(3, "WITHDIGEST");
    int end = withDigest ? 4 : 3;
    if (call.argc() > end) {
      throw QueueArguments.unexpected(call.arg(end));
    }
    QueueValue queue = call.find(1, QueueValue.TYPE);
    QueueJob job = withDigest && queue != null ? queue.find(call.arg(2)) : null;
    if (queue != null && job != null) {
      JobReply.describeWithDigest(call, queue, job);
    } else if (queue == null || !JobReply.describe(call, queue, call.arg(2))) {
      call.reply().nil();
    }
  }
}
