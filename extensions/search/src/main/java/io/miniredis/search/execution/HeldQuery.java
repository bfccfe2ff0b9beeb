package io.miniredis.search.execution;

import io.miniredis.protocol.ReplySizeLimit;
import io.miniredis.protocol.ReplyWriter;
import io.miniredis.search.argument.SearchError;
import io.miniredis.search.index.IndexRights;
import io.miniredis.search.index.IndexView;
import io.miniredis.search.index.Indexes;
import io.miniredis.search.index.SearchIndex;
import io.miniredis.search.index.UnfinishedIndexException;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.clock.TimerQueue;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.engine.memory.MemoryReservation;
import io.miniredis.server.engine.spec.CommandError;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A query while its command is held back: on a worker, in the workers' queue, or before a build.
 */
final class HeldQuery implements Callable<HeldQuery> {
  private static final long MAX_TIMER_MILLIS = TimeUnit.DAYS.toMillis(365);

  /** The command's first arrival, in nanoseconds of the clock. */
  final long start;

  private final Indexes indexes;
  private final SearchIndex index;
  private final ThreadPoolExecutor workers;
  private final long timeoutMillis;
  private final long now;
  private final MemoryReservation memory;
  private final ReplyWriter reply = new ReplyWriter(new LeasedReply());

  /** The work of a worker; null while the query waits for a build. */
  private @Nullable Consumer<Deadline> work;

  private @Nullable IndexView view;
  private boolean inPlace;
  private boolean needsBuild;
  private long workNanos;
  private @Nullable CommandError failure;
  private Runnable task = () -> {};
  private volatile TimerQueue.@Nullable TimerHandle timer;
  private volatile boolean begun;
  private volatile boolean late;
  private volatile boolean abandoned;
  private volatile boolean ended;

  /** Makes a query that waits until the index has all its documents. */
  HeldQuery(Call call, SearchIndex index, long timeoutMillis, long start) {
    this.index = index;
    this.timeoutMillis = timeoutMillis;
    this.start = start;
    indexes = Indexes.of(call);
    workers = indexes.threads().workers();
    now = call.now();
    memory = indexes.memory().open(MemoryPurpose.WORKING);
    reply.protocol(call.reply().protocol());
    reply.bounded(true);
  }

  static CommandError unfinishedError(SearchIndex index) {
    return SearchError.TIMEOUT.of(
        Deadline.MESSAGE + ": the index is " + (int) (100 * index.progress()) + " % built");
  }

  /** Returns the same query, waiting for the build that it needs. */
  HeldQuery awaitingBuild(Call resumed) {
    index.prepare(); // after SWAPDB, only a query begins a small build
    return new HeldQuery(resumed, index, timeoutMillis, start);
  }

  /** Lets a worker follow the expiries, of which there are many. The query then restarts. */
  HeldQuery expiring() {
    work = deadline -> index.expire(now, deadline::spend);
    return this;
  }

  /** Lets a worker run a query, and close its view. */
  void running(Query query, @Nullable IndexView view) {
    this.view = view;
    query.options().heap.resume(this::reserve);
    work =
        deadline -> {
          if (view != null) {
            view.reportWorkTo(deadline::spend, inPlace, () -> {});
          }
          query.run(new QueryContext(indexes, index, view, query.options(), deadline, reply, now));
        };
  }

  // ---- waiting

  /**
   * Begins to wait.
   *
   * @param task calls {@link #call}, and then resumes the command
   * @throws CommandError if too many queries wait for a worker
   */
  void submit(Runnable task) {
    this.task = task;
    try {
      if (work == null) {
        index.whenAllDocuments(task);
      } else {
        workers.execute(task);
      }
    } catch (RejectedExecutionException | OutOfMemoryError e) {
      release();
      throw SearchError.LIMIT_OVER.of(
          "Too many concurrent queries: "
              + workers.getQueue().size()
              + " are waiting for a worker");
    }
    if (timeoutMillis > 0 && timeoutMillis < MAX_TIMER_MILLIS) {
      timer =
          indexes
              .timerQueue()
              .add(start + TimeUnit.MILLISECONDS.toNanos(timeoutMillis) + 1, this::stopWaiting);
    }
    if (begun) {
      cancelTimer();
    }
  }

  private void stopWaiting() {
    if (work == null ? index.stopWaiting(task) : workers.remove(task)) {
      late = true;
      task.run();
    }
  }

  private void cancelTimer() {
    TimerQueue.TimerHandle set = timer;
    if (set != null) {
      indexes.timerQueue().remove(set);
    }
  }

  /** Ends the query, since no client takes its reply. */
  void abandon() {
    abandoned = true;
    stopWaiting();
    if (ended) {
      release();
    }
  }

  // ---- running

  @Override
  public HeldQuery call() {
    begun = true;
    cancelTimer();
    try {
      if (!late && !abandoned && work != null) {
        runMeasured();
      }
      return this;
    } finally {
      ended = true;
      if (abandoned) {
        release();
      }
    }
  }

  private void runMeasured() {
    long begin = indexes.clock().nanos();
    try {
      run();
    } catch (CommandError e) {
      failure = e;
    }
    workNanos = indexes.clock().nanos() - begin;
  }

  private void run() {
    boolean replied = false;
    try {
      if (work != null) {
        work.accept(new Deadline(indexes.clock(), start, timeoutMillis, this::checkWanted));
      }
      replied = reply.size() > 0;
    } catch (UnfinishedIndexException e) {
      needsBuild = true;
    } catch (CancellationException e) {
      // The command restarts, if it is still there.
    } catch (Deadline.Exceeded e) {
      throw Deadline.error();
    } catch (OutOfMemoryError e) {
      throw CommandError.OUT_OF_HEAP;
    } finally {
      closeView();
      if (!replied) {
        reply.clear();
        memory.close();
      }
    }
  }

  private void checkWanted() {
    if (abandoned || index.isDropped() || workers.isShutdown()) {
      throw new CancellationException();
    }
  }

  // ---- delivery

  /** Replies for the resumed command; false if the query must wait or restart. */
  boolean deliver(Call resumed) {
    try {
      if (failure != null) {
        throw failure;
      }
      if (index.isDropped()) {
        return false; // perhaps with writes that a cluster has lost
      }
      IndexRights.require(resumed, index.definition());
      if (work == null) {
        checkBuild();
      } else if (late) {
        inPlace = true;
        run(); // until its first look at the clock, so that it replies as at any timeout
      }
      if (reply.size() == 0) {
        return false;
      }
      memory.close(); // the loop's writer counts each chunk that it takes
      Deque<ByteBuffer> chunks = new ArrayDeque<>(reply.detach());
      for (ByteBuffer chunk = chunks.poll(); chunk != null; chunk = chunks.poll()) {
        resumed
            .reply()
            .raw(chunk.array(), chunk.arrayOffset() + chunk.position(), chunk.remaining());
      }
      return true;
    } finally {
      release();
    }
  }

  private void checkBuild() {
    if (late && !index.hasAllDocuments()) {
      throw unfinishedError(index);
    }
    index.checkContents();
  }

  /** The time on a worker. */
  long workNanos() {
    return workNanos;
  }

  /** Whether the query has met a field that is still being built. */
  boolean needsBuild() {
    return needsBuild && !index.isDropped();
  }

  // ---- memory

  private void reserve(long bytes) {
    if (!indexes.memory().makeRoom(bytes)) {
      throw CommandError.OUT_OF_HEAP;
    }
    memory.grow(bytes);
  }

  private void closeView() {
    if (view != null) {
      view.close();
    }
  }

  private void release() {
    closeView();
    memory.close();
  }

  /** Keeps the reply within the hard limit of the heap. */
  private final class LeasedReply implements ReplySizeLimit {
    private long allowed = MemoryBudget.LARGE;

    @Override
    public long grow(long size, boolean mayRefuse) {
      if (size >= allowed) {
        long more = size + MemoryBudget.LARGE - allowed;
        if (size > indexes.memory().limits().largestCopy() || !indexes.memory().makeRoom(more)) {
          return size - 1;
        }
        memory.grow(more);
        allowed += more;
      }
      return allowed;
    }

    @Override
    public void cleared() {}
  }
}
