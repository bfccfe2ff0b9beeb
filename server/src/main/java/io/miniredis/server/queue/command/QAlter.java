package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.FeatureVersion;
import io.miniredis.server.engine.spec.KeySpec;
import io.miniredis.server.queue.value.CommandOperations;
import io.miniredis.server.queue.value.QueueEvents;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.options.QueueOption;
import io.miniredis.server.queue.value.options.QueueOptions;

/**
 * Changes the named options of a queue, if any, and replies OK.
 *
 * <p>Checked in this order: that the queue exists (NOQUEUE) and is one, the options in their order,
 * the rights for a new DEADLETTER or IDLE (NOPERM).
 */
final class QAlter implements Command {
  static final CommandSpec Q_ALTER =
      CommandSpec.queue("Q.ALTER", -2, "key " + QCreate.OPTIONS)
          .keys(
              KeySpec.readWrite(1, KeySpec.Use.UPDATE),
              KeySpec.readWrite(2, KeySpec.Use.INSERT).afterKeyword("DEADLETTER"))
          .flags(CommandFlag.WRITE, CommandFlag.FAST)
          .docs(
              "0.1.0",
              "O(1); O(N log N) for N jobs with another ORDER, or N groups with other GROUP options",
              "Changes options of a queue.");

  @Override
  public void execute(Call call) {
    QueueValue queue = QueueArguments.existing(call);
    QueueOptions wanted = QueueArguments.options(call, call.argc(), queue.options());
    long formerWindow = queue.options().value(QueueOption.GROUPWINDOW);
    CommandOperations.alter(call, queue, QueueArguments.permitted(call, queue.options(), wanted));
    if (wanted.value(QueueOption.GROUPWINDOW) > formerWindow
        && queue.countsGroupDeliveries()
        && call.hasFeatures(FeatureVersion.CLOCK_STEPS)) {
      QueueOperations.WIDEN.apply(call, queue, call.monotonicMillis().now());
    }
    call.block().changedAllParts(1, QueueValue.TYPE); // their groups may have room
    call.reply().simple("OK");
    call.changed(1, QueueEvents.ALTER);
  }
}
