package io.miniredis.server.queue.command;

import io.miniredis.server.command.shared.ReplyMap;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.jobs.WaitReason;
import io.miniredis.server.value.bytes.Slice;
import java.util.function.Supplier;

/**
 * Replies with a map of a queue's options, the number of jobs in each state, counters since its
 * creation, the numbers of blocked clients, and crash-loses: the jobs that a crash would lose. That
 * is {@code everything} without lasting files, {@code since-snapshot}, {@code since-fsync} if the
 * machine crashes with {@code appendfsync no}, or {@code nothing}. A pause with an end adds
 * resumes-in. Times are milliseconds. With GROUP the reply is the map of that group, as in
 * Q.GROUPS. With CONSUMERS it {@linkplain ConsumersReply lists those}.
 *
 * <p>Checked in this order: the option, that the queue exists (NOQUEUE) and is one.
 */
final class QInfo implements Command {
  private final Supplier<String> crashLoss;

  QInfo(Supplier<String> crashLoss) {
    this.crashLoss = crashLoss;
  }

  static final CommandSpec Q_INFO =
      CommandSpec.queue("Q.INFO", -2, "key [GROUP name | CONSUMERS]")
          .reads(1)
          .followsLinks()
          .fast()
          .docs(
              "0.1.0",
              "O(1); O(N log N) for N consumers",
              "Returns the options and statistics of a queue.");

  @Override
  public void execute(Call call) {
    if (call.argc() == 3 && call.argIs(2, "CONSUMERS")) {
      ConsumersReply.reply(call);
      return;
    }
    Slice group = QueueArguments.group(call, 2);
    QueueValue queue = QueueArguments.existing(call);
    if (group != null) {
      QGroups.describe(call, queue, group, queue.group(group));
      return;
    }
    ReplyMap reply = new ReplyMap(call.reply());
    QueueInfoReply.options(reply, queue.options());
    QueueInfoReply.jobs(call, reply, queue);
    QueueInfoReply.totals(reply, queue.totals());
    reply.put("waiting-gets", call.block().waiting(1, QueueValue.TYPE, QueueValue.GET));
    reply.put("waiting-puts", QueueCapacity.waitingPuts(call));
    reply.put("waiting-joins", call.block().waiting(1, QueueValue.TYPE, QueueValue.JOIN));
    QueueInfoReply.ends(reply, call, queue);
    reply.put("throttled", queue.isThrottled() || queue.waitsFor() == WaitReason.COST ? 1 : 0);
    if (queue.pauseEnd() != 0) {
      reply.put("resumes-in", Math.max(0, queue.pauseEnd() - call.monotonicMillis().now()));
    }
    reply.put("crash-loses", crashLoss.get());
    QueueInfoReply.groups(reply, queue);
    QueueInfoReply.flows(reply, queue);
    QueueInfoReply.disk(reply, queue);
    reply.end();
  }
}
