package io.miniredis.server.persistence;

import io.miniredis.server.engine.clock.Scheduler;
import io.miniredis.server.persistence.disk.Disk;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Distinguishes a slow disk from a stuck one, which completes no operation. */
record StallDetector(Disk disk, Scheduler scheduler) {
  private static final Logger LOG = LoggerFactory.getLogger(StallDetector.class);

  /**
   * Runs work on a thread of its own, and waits for it, even if interrupted.
   *
   * @param loss the error to log if the work does not complete
   * @param timeoutMillis how long the disk may make no progress before it counts as stalled
   */
  FinalSaveResult runWithTimeout(BooleanSupplier work, String loss, long timeoutMillis) {
    FutureTask<Boolean> task = new FutureTask<>(work::getAsBoolean);
    scheduler.background("mini-redis-end").execute(task);
    boolean interrupted = false;
    try {
      long seen = disk.completedOperations();
      while (true) {
        try {
          return task.get(timeoutMillis, TimeUnit.MILLISECONDS)
              ? FinalSaveResult.DONE
              : FinalSaveResult.FAILED;
        } catch (InterruptedException e) {
          interrupted = true;
        } catch (TimeoutException e) {
          long now = disk.completedOperations();
          if (now == seen) {
            LOG.error("{}: nothing was written for {} ms", loss, timeoutMillis);
            return FinalSaveResult.STUCK;
          }
          seen = now;
        }
      }
    } catch (ExecutionException e) {
      LOG.error("{}", loss, e.getCause());
      return FinalSaveResult.FAILED;
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
