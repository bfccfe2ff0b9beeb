package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.FeatureVersion;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.queue.value.CommandOperations;
import io.miniredis.server.queue.value.QueueEvents;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.value.bytes.Slice;

/**
 * Removes the jobs in a state; without one, all that are not leased. GROUP restricts that to the
 * jobs of one group. Replies with how many. A client that has leased one of them gets NOTLEASED
 * when it ends it. 0 if the key does not exist.
 *
 * <p>ERASE also removes the group's leased jobs, its finished jobs with their steps, its results
 * and ids, and its pause.
 *
 * <p>Checked in this order: the options, the key's type.
 */
final class QPurge implements Command {
  static final CommandSpec Q_PURGE =
      CommandSpec.queue(
              "Q.PURGE",
              -2,
              "key [STATE <READY | DELAYED | LEASED | SUSPENDED | DEAD>] [GROUP name [ERASE]]")
          .deletesFrom(1)
          .followsLinks()
          .docs(
              "0.1.0",
              "O(N) for all N jobs of the queue, or of the group; with ERASE, also for its history",
              "Deletes jobs of a queue.");

  @Override
  public void execute(Call call) {
    JobState state = null;
    Slice group = null;
    boolean erases = false;
    OptionReader options = call.options(2);
    while (options.hasNext()) {
      if (state == null && options.option("STATE")) {
        state = QueueArguments.parse(call, options.value() - 1);
      } else if (group == null && options.option("GROUP")) {
        group = QueueArguments.groupName(call, options.value());
      } else if (!erases && options.accept("ERASE")) {
        erases = true;
      } else {
        throw QueueArguments.unexpected(options.word());
      }
    }
    if (erases) {
      if (group == null || state != null) {
        throw QueueErrors.ERASE;
      }
      erase(call, group);
      return;
    }
    QueueValue queue = call.find(1, QueueValue.TYPE);
    if (queue != null && state == JobState.LEASED) {
      LateWorkers.revokeAll(call, queue, group);
    }
    long n = queue == null ? 0 : CommandOperations.purge(call, queue, state, group);
    call.reply().integer(n);
    if (queue != null && n > 0) {
      Flows.settleAfterPurge(call, queue);
      call.changed(1, QueueEvents.PURGE);
    }
  }

  private static void erase(Call call, Slice group) {
    call.requireFeatures(FeatureVersion.JOB_GROUP_LIMITS, "ERASE");
    QueueValue queue = call.find(1, QueueValue.TYPE);
    if (queue != null) {
      LateWorkers.revokeAll(call, queue, group);
    }
    call.reply().integer(queue == null ? 0 : QueueOperations.ERASE.apply(call, queue, group));
    if (queue != null) {
      Flows.settleAfterPurge(call, queue);
      call.changed(1, QueueEvents.PURGE);
    }
  }
}
