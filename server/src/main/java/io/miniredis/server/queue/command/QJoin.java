package io.miniredis.server.queue.command;

import io.miniredis.server.command.shared.TimeoutArgument;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.blocking.TimeoutReply;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.queue.value.QueueValue;

/**
 * Waits until every job that was put is done or dead, and replies OK; nil when the timeout, in
 * milliseconds, has passed; without one, or with 0, it waits indefinitely. In a transaction and
 * from a script it does not wait.
 *
 * <p>Checked in this order: the timeout, whether the queue was deleted while the client waited
 * (NOQUEUE), that it exists (NOQUEUE) and is one.
 */
final class QJoin implements Command {
  static final CommandSpec Q_JOIN =
      CommandSpec.queue("Q.JOIN", -2, "key [TIMEOUT ms]")
          .reads(1)
          .flags(CommandFlag.BLOCKING, CommandFlag.FAST)
          .docs("0.1.0", "O(1)", "Waits until all jobs of a queue are done.");

  @Override
  public void execute(Call call) {
    long timeout = 0;
    if (call.argc() > 2) {
      if (call.argc() != 4 || !call.argIs(2, "TIMEOUT")) {
        throw CommandError.SYNTAX;
      }
      timeout = TimeoutArgument.millisArg(call, 3);
    }
    if (QueueArguments.existingOrGone(call).unfinished() == 0) {
      call.reply().simple("OK");
    } else {
      call.block()
          .onKeys(1, 1, QueueValue.TYPE)
          .kind(QueueValue.JOIN)
          .until(timeout, TimeoutReply.NIL);
    }
  }
}
