package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.jobs.QueueJob;

/**
 * Replies with the state of each delivery: {@code held} if its consumer can still end it, {@code
 * overtime} if it has lasted for TIMELIMIT, {@code lost} if the job was cancelled, has ended or was
 * delivered again. It writes nothing, so a worker can ask several times a second.
 *
 * <p>Checked in this order: that each id has a number, the key's type.
 */
final class QCheck implements Command {
  static final CommandSpec Q_CHECK =
      CommandSpec.queue("Q.CHECK", -4, "key id delivery [id delivery ...]")
          .reads(1)
          .fast()
          .docs("0.1.0", "O(N) for N ids", "Checks whether a consumer still holds its jobs.");

  @Override
  public void execute(Call call) {
    if (call.argc() % 2 != 0) {
      throw CommandError.SYNTAX;
    }
    for (int i = 3; i < call.argc(); i += 2) {
      QueueArguments.integer(call, i, "the delivery");
    }
    QueueValue queue = call.find(1, QueueValue.TYPE);

    long now = call.monotonicMillis().now();
    call.reply().array(call.argc() / 2 - 1);
    for (int i = 2; i < call.argc(); i += 2) {
      QueueJob job = queue == null ? null : QueueArguments.find(call, queue, i, i + 1);
      if (queue == null || job == null) {
        call.reply().simple("lost");
      } else {
        long limit = queue.timeLimit(job);
        call.reply()
            .simple(
                limit > 0 && now - QueueArguments.timeLimitStart(call, job) >= limit
                    ? "overtime"
                    : "held");
      }
    }
  }
}
