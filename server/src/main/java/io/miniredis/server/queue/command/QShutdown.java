package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.queue.value.CommandOperations;
import io.miniredis.server.queue.value.QueueEvents;
import io.miniredis.server.queue.value.QueueValue;

/**
 * Closes a queue to new jobs permanently, and replies OK. Producers get an error (QUEUESHUTDOWN),
 * blocked ones too. Consumers get the remaining jobs, then the same error. Leased jobs can still be
 * acknowledged, and failed ones are delivered again.
 *
 * <p>IMMEDIATE also drops the ready, delayed and suspended jobs, which count as done, as in
 * CPython's {@code Queue.shutdown(immediate=True)}; failed jobs are dropped too. Leased jobs can
 * still be acknowledged: Q.JOIN waits for them.
 *
 * <p>Checked in this order: the option, that the queue exists (NOQUEUE) and is one.
 */
final class QShutdown implements Command {
  static final CommandSpec Q_SHUTDOWN =
      CommandSpec.queue("Q.SHUTDOWN", -2, "key [IMMEDIATE]")
          .frees()
          .updates(1)
          .followsLinks()
          .docs("0.1.0", "O(1); O(N) for N jobs with IMMEDIATE", "Closes a queue to new jobs.");

  @Override
  public void execute(Call call) {
    boolean immediate = call.argc() == 3 && call.argIs(2, "IMMEDIATE");
    if (call.argc() > 2 && !immediate) {
      throw CommandError.SYNTAX;
    }
    QueueValue queue = QueueArguments.existing(call);
    CommandOperations.shutDown(call, queue, immediate);
    call.reply().simple("OK");
    Flows.settleAfterPurge(call, queue);
    call.changed(1, QueueEvents.SHUTDOWN);
  }
}
