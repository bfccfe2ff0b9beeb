package io.miniredis.client.internal.queue;

import io.miniredis.client.QueueFullException;
import io.miniredis.client.internal.Futures;
import io.miniredis.client.internal.Replies;
import io.miniredis.client.internal.connection.BlockingCommand;
import io.miniredis.client.internal.connection.Connections;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The puts into one queue that may wait for room. A put is first tried with NOWAIT on the shared
 * connection. If the queue is full, it joins a local FIFO queue, as do all later puts. Only the
 * head of that queue blocks at the server, so any number of waiting puts need one connection.
 */
final class PendingPuts {
  private final Connections connections;
  private final Runnable mayBeIdle;
  private final ReentrantLock lock = new ReentrantLock();
  private final LinkedHashSet<Putter> putters = new LinkedHashSet<>();
  private int trying; // puts on the shared connection
  private @Nullable Putter first;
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
   * Puts as soon as the queue has room. {@link Putter#abortWait} ends the wait and reports whether
   * the put succeeded at the last moment.
   */
  Putter put(DefaultPut put) {
    Putter putter = new Putter(this, put);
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

  private void end(Putter putter, @Nullable List<String> answer, @Nullable Throwable problem) {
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
      Putter putter, @Nullable List<String> answer, @Nullable Throwable problem) {
    boolean isFull = problem != null && Futures.cause(problem) instanceof QueueFullException;
    boolean waits;
    lock.lock();
    try {
      trying--;
      waits = isFull && !putter.endIfAborted();
      if (waits) {
        putters.add(putter);
      }
    } finally {
      lock.unlock();
    }
    if (waits) {
      sendOldest();
    } else if (isFull) {
      mayBeIdle.run();
    } else {
      end(putter, answer, problem);
    }
  }

  /** Sends the oldest waiting put as a blocking command, unless one is in flight. */
  private void sendOldest() {
    Putter putter;
    BlockingCommand<List<String>> started;
    lock.lock();
    try {
      if (wait != null || putters.isEmpty()) {
        return;
      }
      putter = putters.iterator().next();
      first = putter;
      started = BlockingCommand.start(connections, putter.put.request(false));
      wait = started;
    } finally {
      lock.unlock();
    }
    started.result().whenComplete((answer, problem) -> onBlockingReply(putter, answer, problem));
  }

  private void onBlockingReply(
      Putter putter, @Nullable List<String> answer, @Nullable Throwable problem) {
    List<Putter> unsent = new ArrayList<>();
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
    for (Putter later : unsent) {
      end(later, null, Replies.timedOut("no node accepted the put before this one in time"));
    }
    sendOldest();
  }

  /**
   * Aborts a put that waits for room in the queue. One that waits locally fails at once; one that
   * is blocked at the server is unblocked, and may still succeed.
   */
  private void abort(Putter putter) {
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

  /**
   * A running put. Completes with the reply, or with {@link QueueFullException} after {@link
   * #abortWait}.
   */
  static final class Putter extends CompletableFuture<List<String>> {
    private final PendingPuts owner;
    private final DefaultPut put;
    private volatile boolean aborted;

    private Putter(PendingPuts owner, DefaultPut put) {
      this.owner = owner;
      this.put = put;
    }

    private boolean endIfAborted() {
      if (aborted && !isDone()) {
        finish(null, noRoom());
      }
      return isDone();
    }

    private void finish(@Nullable List<String> answer, @Nullable Throwable problem) {
      if (problem != null) {
        completeExceptionally(Futures.cause(problem));
      } else {
        complete(answer);
      }
    }

    /**
     * Stops waiting for room in the queue. The future completes soon: with the reply if the put
     * succeeded after all, or else with a {@code QueueFullException}.
     */
    void abortWait() {
      aborted = true;
      owner.abort(this);
    }
  }
}
