package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.TimedWork;
import io.miniredis.server.engine.memory.BacklogLimiter;
import io.miniredis.server.queue.value.QueueValue;
import org.jspecify.annotations.Nullable;

/**
 * A queue command, after which waiting jobs move to disk if memory is short. Reads take part too,
 * since they bring jobs back.
 */
record MovingJobs(Command command) implements Command {
  @Override
  public void execute(Call call) {
    call.memory().backlog().cache().requireIntact();
    try {
      command.execute(call);
    } finally {
      if (call.peek(1) instanceof QueueValue queue) {
        settle(call, queue);
      }
    }
  }

  /** Moves jobs of the queue in argument 1. The caller must use none of its waiting jobs later. */
  static void settle(Call call, QueueValue queue) {
    settle(call, queue, queue);
  }

  /**
   * As {@link #settle(Call, QueueValue)}, for a queue that has got jobs from another. If those were
   * accepted on disk, they may return there even at its limit.
   */
  static void settle(Call call, QueueValue queue, QueueValue source) {
    BacklogLimiter backlog = call.memory().backlog();
    if (queue.mayMoveJobs() || backlog.movesEverything()) {
      backlog.cache().requireIntact();
      boolean isOnDisk = queue.cacheArea() != null || source.cacheArea() != null;
      queue.moveJobs(backlog.overflow(call.isReplayed(), isOnDisk));
      call.resized(1);
    }
  }

  @Override
  public boolean mayUseReserve(Call call) {
    return command.mayUseReserve(call);
  }

  @Override
  public boolean addsBacklog(Call call) {
    return command.addsBacklog(call);
  }

  @Override
  public @Nullable TimedWork timedWork() {
    return command.timedWork();
  }
}
