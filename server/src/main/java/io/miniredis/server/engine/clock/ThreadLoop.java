package io.miniredis.server.engine.clock;

import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A loop on a daemon thread, in real time. */
final class ThreadLoop implements Scheduler.OwnedLoop {
  private final String name;
  private final ScheduledThreadPoolExecutor executor;
  private volatile @Nullable Thread thread;

  ThreadLoop(String name) {
    this.name = name;
    executor =
        new ScheduledThreadPoolExecutor(1, this::newThread, new ThreadPoolExecutor.DiscardPolicy());
    executor.setRemoveOnCancelPolicy(true);
    executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  private Thread newThread(Runnable worker) {
    Thread created = Thread.ofPlatform().daemon().name(name).unstarted(worker);
    thread = created;
    return created;
  }

  @Override
  public void execute(Runnable task) {
    executor.execute(() -> run(task));
  }

  @Override
  public Scheduler.Timer schedule(Runnable task, long delay, TimeUnit unit) {
    Future<?> scheduled = executor.schedule(() -> run(task), delay, unit);
    return () -> scheduled.cancel(false);
  }

  private void run(Runnable task) {
    try {
      if (!executor.isShutdown()) {
        task.run();
      }
    } catch (RuntimeException | Error e) { // the executor would hide it in a future
      Logger log = LoggerFactory.getLogger(ThreadLoop.class);
      if (executor.isShutdown()) { // what the task uses may be closed already
        log.debug("The last task of the thread {} failed", name, e);
      } else {
        log.error("A task of the thread {} failed", name, e);
      }
    }
  }

  @Override
  public boolean inLoop() {
    return Thread.currentThread().equals(thread);
  }

  @Override
  public void close() {
    executor.shutdown();
  }

  @Override
  public Optional<Thread> thread() {
    return Optional.ofNullable(thread);
  }
}
