package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.queue.value.JobState;
import io.miniredis.server.queue.value.QueueValue;

/**
 * Replies with jobs in a state (READY), each as Q.JOB replies, and takes none: from number {@code
 * start} (0) on, {@code count} (10) of them. Ready jobs come in the order in which they will be
 * taken, delayed and leased ones in that of their times, dead ones in that of their deaths.
 * FINISHED lists the history, the newest first. With CURSOR, it {@linkplain JobSearch searches}
 * instead.
 *
 * <p>Checked in this order: the options in their order, the key's type.
 */
final class QPeek implements Command {
  private static final int COUNT = 10;

  static final CommandSpec Q_PEEK =
      CommandSpec.queue(
              "Q.PEEK",
              -2,
              "key [CURSOR cursor [GROUP name] [ORIGIN queue] [MATCH pattern] [COUNT count] [WITHDETAILS]]"
                  + " [STATE <READY | DELAYED | LEASED | SUSPENDED | DEAD | FINISHED>] [start count]")
          .reads(1)
          .docs(
              "0.1.0",
              "O(S+C) for a start of S and C jobs; O(N log N) for N delayed and leased ones; O(1) for a step with CURSOR",
              "Lists or searches the jobs of a queue without dequeuing them.");

  @Override
  public void execute(Call call) {
    if (call.argc() > 3 && call.argIs(2, "CURSOR")) {
      JobSearch.reply(call);
      return;
    }
    boolean finished = call.argc() > 3 && call.argIs(2, "STATE") && call.argIs(3, "FINISHED");
    JobState state = finished ? null : QueueArguments.parse(call, 2);
    int from = state == null && !finished ? 2 : 4;
    if (call.argc() != from && call.argc() != from + 2) {
      throw CommandError.SYNTAX;
    }
    boolean bounds = call.argc() > from;
    long start = bounds ? QueueArguments.within(call, from, 0, Integer.MAX_VALUE) : 0;
    long count = bounds ? QueueArguments.within(call, from + 1, 0, Integer.MAX_VALUE) : COUNT;
    QueueValue queue = call.find(1, QueueValue.TYPE);
    long array = call.reply().beginArray();
    int[] n = {0};
    if (queue != null && finished) {
      queue.forEachFinished(
          start,
          count,
          call.monotonicMillis().now(),
          job -> {
            JobReply.describe(call, job);
            n[0]++;
          });
    } else if (queue != null) {
      queue.forEach(
          state == null ? JobState.READY : state,
          start,
          count,
          job -> {
            JobReply.describe(call, queue, job);
            n[0]++;
          });
    }
    call.reply().endArray(array, n[0]);
  }
}
