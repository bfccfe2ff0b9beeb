package io.miniredis.client.internal.queue;

import io.miniredis.client.QueueFullException;
import io.miniredis.client.internal.Replies;
import io.miniredis.client.internal.connection.BlockingCommand;
import io.miniredis.client.internal.connection.Connections;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The puts into one queue that may wait for room. A put is first tried with NOWAIT on the shared
 * connection. If the queue is full, it joins a local FIFO queue, as do all later puts. Only the
 * head of that queue blocks at the server, so any number of waiting puts need one connection.
 *
 * <p>A put whose job group is full fails here, and waits in {@link GroupPuts}.
 */
final class PendingPuts {
  private static final long GROUP_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final Connections connections;
  private final Runnable mayBeIdle;
  private final ReentrantLock lock = new ReentrantLock();
  private final LinkedHashSet<WaitingPut> putters = new LinkedHashSet<>();
  private int trying; // puts on the shared connection
  private @Nullable WaitingPut first;
  private @Nullable BlockingCommand<?> wait;

  /**
   * Creates an empty list of waiting puts for one queue.
   *
   * @param mayBeIdle called when a put has ended
   */
  PendingPuts(Connections connections, Runnable mayBeIdle) {
    this.connections = connections;
    this.mayBeIdle = mayBeIdle;
  }

  /**
   * Puts as soon as the queue has room. {@link WaitingPut#abortWait} ends the wait and reports
   * whether the put succeeded at the last moment.
   */
  WaitingPut put(DefaultPut put) {
    WaitingPut putter = new WaitingPut(put, this::abort);
    lock.lock();
    try {
      if (!putters.isEmpty()) {
        putters.add(putter);
        return putter;
      }
      trying++;
    } finally {
      lock.unlock();
    }
    connections
        .router()
        .send(put.request(true))
        .whenComplete((answer, problem) -> onNowaitReply(putter, answer, problem));
    return putter;
  }

  private void end(WaitingPut putter, @Nullable List<String> answer, @Nullable Throwable problem) {
    putter.finish(answer, problem);
    mayBeIdle.run();
  }

  static QueueFullException noRoom() {
    return new QueueFullException("QUEUEFULL the queue was still full at the timeout");
  }

  boolean isIdle() {
    lock.lock();
    try {
      return trying == 0 && putters.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  private void onNowaitReply(
      WaitingPut putter, @Nullable List<String> answer, @Nullable Throwable problem) {
    boolean isFull = isQueueFull(problem);
    boolean waits;
    lock.lock();
    try {
      trying--;
      waits = isFull && !putter.isAborted();
      if (waits) {
        putters.add(putter);
      }
    } finally {
      lock.unlock();
    }
    if (waits) {
      sendOldest();
    } else {
      end(putter, answer, isFull ? noRoom() : problem);
    }
  }

  private static boolean isQueueFull(@Nullable Throwable problem) {
    return Replies.isFull(problem) && !Replies.isGroupLimit(problem);
  }

  /** Sends the oldest waiting put as a blocking command, unless one is in flight. */
  private void sendOldest() {
    WaitingPut putter;
    lock.lock();
    try {
      if (first != null || putters.isEmpty()) {
        return;
      }
      putter = putters.getFirst();
      first = putter;
    } finally {
      lock.unlock();
    }
    if (putter.put.options().group() == null) {
      block(putter);
      return;
    }
    connections
        .router()
        .send(putter.put.request(true))
        .whenComplete((answer, problem) -> {
          if (isQueueFull(problem)) {
            block(putter);
          } else {
            onBlockingReply(putter, answer, problem);
          }
        });
  }

  private void block(WaitingPut putter) {
    BlockingCommand<List<String>> started =
        BlockingCommand.start(connections, putter.put.request(false));
    lock.lock();
    try {
      wait = started;
    } finally {
      lock.unlock();
    }
    if (putter.isAborted()) {
      started.cancel();
    }
    AtomicReference<@Nullable Throwable> groupFull = new AtomicReference<>();
    if (putter.put.options().group() != null) {
      watchGroup(putter.put, started, groupFull);
    }
    started
        .result()
        .whenComplete((answer, problem) -> {
          Throwable refusal = Replies.isFull(problem) ? groupFull.get() : null;
          onBlockingReply(putter, answer, refusal == null ? problem : refusal);
        });
  }

  /** Unblocks a put whose job group has filled up meanwhile, which the server does not report. */
  private void watchGroup(
      DefaultPut put, BlockingCommand<?> blocked, AtomicReference<@Nullable Throwable> groupFull) {
    Runnable check =
        () -> {
          if (blocked.result().isDone()) {
            return;
          }
          if (!hasFollowers() && put.runningJob() == null) {
            watchGroup(put, blocked, groupFull);
            return;
          }
          connections
              .router()
              .send(put.roomCheck())
              .whenComplete((room, problem) -> {
                if (Replies.isGroupLimit(problem)) {
                  groupFull.set(problem);
                  blocked.cancel();
                } else {
                  watchGroup(put, blocked, groupFull);
                }
              });
        };
    connections.timer().after(GROUP_CHECK_NANOS, check);
  }

  private boolean hasFollowers() {
    lock.lock();
    try {
      return putters.size() > 1;
    } finally {
      lock.unlock();
    }
  }

  private void onBlockingReply(
      WaitingPut putter, @Nullable List<String> answer, @Nullable Throwable problem) {
    List<WaitingPut> unsent = new ArrayList<>();
    lock.lock();
    try {
      putters.remove(putter);
      wait = null;
      first = null;
      if (problem != null
          && problem.getCause()
              instanceof TimeoutException) { // the others would each time out in turn
        unsent.addAll(putters);
        putters.clear();
      }
    } finally {
      lock.unlock();
    }
    end(putter, answer, problem);
    for (WaitingPut later : unsent) {
      end(later, null, Replies.timedOut("no node accepted the put before this one in time"));
    }
    sendOldest();
  }

  /**
   * Aborts a put that waits for room in the queue. One that waits locally fails at once; one that
   * is blocked at the server is unblocked, and may still succeed.
   */
  private void abort(WaitingPut putter) {
    BlockingCommand<?> atServer = null;
    boolean removed = false;
    lock.lock();
    try {
      if (first == putter) {
        atServer = wait;
      } else {
        removed = putters.remove(putter);
      }
    } finally {
      lock.unlock();
    }
    if (atServer != null) {
      atServer.cancel();
    } else if (removed) {
      end(putter, null, noRoom());
    }
  }
}
