package io.miniredis.server.net;

import io.miniredis.server.engine.clock.Scheduler;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** Adapts a Netty event loop to {@link Scheduler.Loop}. The network server shuts it down. */
public final class NettyLoop implements Scheduler.Loop {
  private final EventExecutor loop;

  private NettyLoop(EventExecutor loop) {
    this.loop = loop;
  }

  /**
   * Wraps a Netty event loop as a {@code Scheduler.Loop} whose timers use the scheduler's time
   * source.
   */
  public static Scheduler.Loop of(Scheduler scheduler, EventExecutor loop) {
    return scheduler.adopt(new NettyLoop(loop));
  }

  /** Runs a task on a loop, unless that has ended. */
  public static void executeIfOpen(EventExecutor loop, Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException e) {
      // the server is shutting down, and that loop has no clients left
    }
  }

  @Override
  public void execute(Runnable task) {
    executeIfOpen(loop, task);
  }

  @Override
  public Scheduler.Timer schedule(Runnable task, long delay, TimeUnit unit) {
    try {
      if (!loop.isShuttingDown()) {
        Future<?> scheduled = loop.schedule(task, delay, unit);
        return () -> scheduled.cancel(false);
      }
    } catch (RejectedExecutionException e) {
      // it has ended meanwhile
    }
    return () -> {};
  }

  @Override
  public boolean inLoop() {
    return loop.inEventLoop();
  }
}
