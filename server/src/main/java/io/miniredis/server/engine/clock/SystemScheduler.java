package io.miniredis.server.engine.clock;

import java.util.concurrent.Executor;

/**
 * Real time and real threads. Background jobs are few and slow, so each gets a thread of its own:
 * no idle pool outlives a server.
 */
enum SystemScheduler implements Scheduler, Ticker {
  INSTANCE;

  @Override
  public long nanos() {
    return System.nanoTime();
  }

  @Override
  public Ticker ticker() {
    return this;
  }

  @Override
  public OwnedLoop newLoop(String threadName) {
    return new ThreadLoop(threadName);
  }

  @Override
  public Executor background(String threadName) {
    return job -> Thread.ofPlatform().daemon().name(threadName).start(job);
  }
}
