package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.Right;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.queue.value.OperationReader;
import io.miniredis.server.queue.value.QueueOperation;
import io.miniredis.server.queue.value.QueueOperations;

/**
 * Replays a change of a queue, and replies OK: for the append-only file and replicas, not for
 * clients. {@link QueueOperations} lists the operations. One that omits no argument may be followed
 * by another. An operation that fails leaves the queue as it was, and ends the command.
 *
 * <p>Checked in this order: the right to put jobs (NOPERM), the operations and the numbers of their
 * arguments, the key's type, the arguments in their order.
 */
final class QApply implements Command {
  static final CommandSpec Q_APPLY =
      CommandSpec.queue("Q.APPLY", -4, "key operation argument [argument ...]")
          .updates(1)
          .flags(CommandFlag.DENYOOM, CommandFlag.ADMIN)
          .acl() // not @queue, which workers have
          .docs(
              "0.1.0",
              "O(N) for N jobs",
              "Replays a change of a queue, for the append-only file and replicas.");

  @Override
  public void execute(Call call) {
    call.permissions().require(Right.PUT_JOBS, call.arg(1));
    for (int name = 2; name < call.argc(); ) {
      name = operation(call, name).end(call, name + 1);
    }
    OperationReader reader = call.reusable(OperationReader.class, OperationReader::new);
    for (int name = 2; name < call.argc(); ) {
      QueueOperation operation = operation(call, name);
      name = reader.replay(call, operation, name + 1);
      call.changed(1, operation.event);
    }
    call.reply().simple("OK");
  }

  private static QueueOperation operation(Call call, int name) {
    QueueOperation operation = QueueOperations.named(call.arg(name));
    if (operation == null) {
      throw CommandError.of(
          "ERR Q.APPLY has no operation " + OperationReader.shortened(call.arg(name)));
    }
    call.requireFeatures(operation.featureVersion(), operation.name);
    return operation;
  }
}
