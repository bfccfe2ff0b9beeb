package io.miniredis.server.net;

import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Background work on an event loop in small steps, a millisecond apart, so that clients are served
 * in between. Used by the loop's thread only.
 */
final class IncrementalTask {
  private static final Logger LOG = LoggerFactory.getLogger(IncrementalTask.class);

  private final EventExecutor loop;
  private final BooleanSupplier step;
  private boolean underWay;

  /**
   * @param step does a part of the work; returns whether there is more
   */
  IncrementalTask(EventExecutor loop, BooleanSupplier step) {
    this.loop = loop;
    this.step = step;
  }

  /** Starts the steps, unless they are running. */
  void start() {
    if (!underWay) {
      step();
    }
  }

  private void step() {
    underWay = false;
    try {
      underWay = step.getAsBoolean() && !loop.isShuttingDown();
    } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
      LOG.error("A periodic server task failed", e);
    }
    if (underWay) {
      loop.schedule(this::step, 1, TimeUnit.MILLISECONDS);
    }
  }
}
