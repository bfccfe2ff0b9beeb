package io.miniredis.client;

import io.lettuce.core.protocol.CommandArgs;
import java.util.LinkedHashSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The puts into one queue. A put is tried without blocking on the shared connection. If the queue
 * is full, it waits, and later puts wait after it; only the first one blocks at the server.
 */
final class PendingPuts {
  private final ClientContext context;
  private final Consumer<PendingPuts> onIdle;
  private final ReentrantLock lock = new ReentrantLock();
  private final LinkedHashSet<Putter<?>> putters = new LinkedHashSet<>();
  private int trying; // puts on the shared connection
  private @Nullable Putter<?> first;
  private @Nullable BlockingCommand<?> wait;

  /**
   * @param onIdle called when no put waits or is running
   */
  PendingPuts(ClientContext clientContext, Consumer<PendingPuts> onIdle) {
    this.context = clientContext;
    this.onIdle = onIdle;
  }

  /** A put in both forms: one that fails if the queue is full, and one that waits. */
  record PutCommand<R>(
      Keyword keyword,
      Function<Boolean, CommandArgs<byte[], byte[]>> arguments,
      boolean repeatable,
      Request.Reader<R> reader) {
    Request<R> request(boolean nowait) {
      return new Request<>(keyword, arguments.apply(nowait), repeatable, reader);
    }
  }

  /**
   * Puts as soon as the queue has room. {@link Putter#giveUp} ends the wait and reports whether the
   * put succeeded at the last moment; cancelling the future does not report it.
   */
  <R> Putter<R> put(PutCommand<R> put) {
    Putter<R> putter = new Putter<>(this, put);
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
    context
        .link()
        .send(put.request(true))
        .whenComplete((answer, problem) -> tried(putter, answer, problem));
    return putter;
  }

  /** Returns a completed put, for an empty batch. */
  <R> Putter<R> completed(R answer) {
    Putter<R> putter =
        new Putter<>(
            this,
            new PutCommand<>(
                Keyword.PUT, nowait -> Request.arguments(), true, (reply, repeated) -> answer));
    end(putter, answer, null);
    return putter;
  }

  private <R> void end(Putter<R> putter, @Nullable R answer, @Nullable Throwable problem) {
    putter.finish(answer, problem);
    dropIfUnused();
  }

  static QueueFullException noRoom() {
    return new QueueFullException("QUEUEFULL the queue was still full at the timeout");
  }

  private void dropIfUnused() {
    boolean unused;
    lock.lock();
    try {
      unused = trying == 0 && putters.isEmpty();
    } finally {
      lock.unlock();
    }
    if (unused) {
      onIdle.accept(this);
    }
  }

  private <R> void tried(Putter<R> putter, @Nullable R answer, @Nullable Throwable problem) {
    boolean isFull = problem != null && Connector.cause(problem) instanceof QueueFullException;
    boolean waits;
    lock.lock();
    try {
      trying--;
      waits = isFull && !putter.ended();
      if (waits) {
        putters.add(putter);
      }
    } finally {
      lock.unlock();
    }
    if (waits) {
      next();
    } else if (isFull) {
      dropIfUnused();
    } else {
      end(putter, answer, problem);
    }
  }

  /** Lets the first put wait at the server, unless one does already. */
  private void next() {
    Putter<?> putter;
    lock.lock();
    try {
      if (wait != null || putters.isEmpty()) {
        return;
      }
      putter = putters.iterator().next();
      first = putter;
      wait = BlockingCommand.start(context, putter.waiting());
    } finally {
      lock.unlock();
    }
    putter.listen();
  }

  private <R> void answered(Putter<R> putter, @Nullable R answer, @Nullable Throwable problem) {
    lock.lock();
    try {
      putters.remove(putter);
      wait = null;
      first = null;
    } finally {
      lock.unlock();
    }
    end(putter, answer, problem);
    next();
  }

  /**
   * Removes a waiting put. For the one that blocks at the server, the server's reply decides the
   * outcome.
   */
  private void leave(Putter<?> putter) {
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
   * #giveUp}.
   */
  static final class Putter<R> extends CompletableFuture<R> {
    private final PendingPuts owner;
    private final PutCommand<R> put;
    private @Nullable Request<R> waiting;
    private volatile boolean givenUp;

    private Putter(PendingPuts owner, PutCommand<R> put) {
      this.owner = owner;
      this.put = put;
    }

    private Request<R> waiting() {
      Request<R> request = put.request(false);
      waiting = request;
      return request;
    }

    private void listen() {
      Request<R> request = waiting;
      if (request != null) {
        request.result.whenComplete((answer, problem) -> owner.answered(this, answer, problem));
      }
    }

    private boolean ended() {
      if (givenUp && !isDone()) {
        finish(null, noRoom());
      }
      return isDone();
    }

    private void finish(@Nullable R answer, @Nullable Throwable problem) {
      if (problem != null) {
        completeExceptionally(Connector.cause(problem));
      } else {
        complete(answer);
      }
    }

    /** Ends the wait. The future completes soon, with the reply if the put succeeded after all. */
    void giveUp() {
      givenUp = true;
      owner.leave(this);
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
      boolean cancelled = super.cancel(mayInterruptIfRunning);
      giveUp();
      return cancelled;
    }
  }
}
