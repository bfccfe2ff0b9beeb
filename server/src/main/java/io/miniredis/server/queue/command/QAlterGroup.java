package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.FeatureVersion;
import io.miniredis.server.queue.value.OperationReader;
import io.miniredis.server.queue.value.QueueEvents;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.jobs.JobGroup;
import io.miniredis.server.queue.value.options.GroupOption;
import io.miniredis.server.queue.value.options.GroupSettings;
import io.miniredis.server.value.bytes.Slice;

/**
 * Gives one job group limits of its own or a weight, and replies OK. Only the named settings
 * change, and RESET removes all. The group need not have jobs.
 *
 * <p>Checked in this order: the group's name, that the queue exists (NOQUEUE) and is one, the
 * options in their order, that the queue is not shut down with no job left to deliver
 * (QUEUESHUTDOWN), that a new name is UTF-8, the number of groups with settings.
 */
final class QAlterGroup implements Command {
  static final int MAX_GROUPS = 1_000_000;

  static final CommandSpec Q_ALTERGROUP =
      CommandSpec.queue(
              "Q.ALTERGROUP",
              -4,
              "key name <[GROUPLEASED n] [GROUPACTIVE n] [GROUPSIZE n] [GROUPRATE n] [WEIGHT n] | RESET>")
          .updates(1)
          .flags(CommandFlag.DENYOOM, CommandFlag.FAST)
          .featureVersion(FeatureVersion.GROUP_SHARES)
          .docs(
              "0.1.0",
              "O(log N) for N groups; O(N log N) for the first or last weight of a queue; O(M) for M jobs of a group that gets or loses GROUPACTIVE",
              "Changes the limits and the weight of one job group.");

  @Override
  public void execute(Call call) {
    Slice name = QueueArguments.groupName(call, 2);
    QueueValue queue = QueueArguments.existing(call);
    JobGroup group = queue.group(name);
    GroupSettings present = group == null ? GroupSettings.NONE : group.settings();
    boolean resets = call.argc() == 4 && call.argIs(3, "RESET");
    GroupSettings wanted = resets ? GroupSettings.NONE : settings(call, present);
    QueueArguments.checkNotClosed(queue);
    if (!wanted.equals(present)) {
      if (present.isEmpty()) {
        checkRoom(queue, name);
      }
      QueueOperations.ALTERGROUP.apply(call, queue, name, wanted);
      call.block().changedPart(1, name.toBytes()); // producers that wait for its GROUPSIZE
      call.changed(1, QueueEvents.ALTER);
    }
    call.reply().simple("OK");
  }

  private static GroupSettings settings(Call call, GroupSettings present) {
    GroupSettings settings = present;
    for (int i = 3; i < call.argc(); i += 2) {
      GroupOption option = call.arg(i).oneOf(GroupOption.values());
      if (call.argIs(i, "RESET")) {
        throw CommandError.of("ERR RESET takes no other option");
      } else if (option == null) {
        throw CommandError.of(
            "ERR a group has no option " + OperationReader.shortened(call.arg(i)));
      } else if (i + 1 == call.argc()) {
        throw CommandError.of("ERR " + option + " needs a value");
      }
      try {
        settings = settings.with(option, call.arg(i + 1));
      } catch (IllegalArgumentException e) {
        throw CommandError.of("ERR " + e.getMessage());
      }
    }
    return settings;
  }

  private static void checkRoom(QueueValue queue, Slice name) {
    NewNames.checkGroup(queue, name);
    if (queue.countAlteredGroups() >= MAX_GROUPS) {
      throw CommandError.of(
          "ERR a queue can have settings for at most "
              + MAX_GROUPS
              + " groups: reset some with Q.ALTERGROUP ... RESET");
    }
  }
}
