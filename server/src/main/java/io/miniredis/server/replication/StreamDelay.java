package io.miniredis.server.replication;

import io.miniredis.server.engine.clock.Ticker;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/** The lag that a test gives a replica: the stream is paused, or its bytes wait for a while. */
public final class StreamDelay {
  private record Arrival(long nanos, long offset) {}

  private volatile boolean paused;
  private volatile long delayNanos;

  /** Stops or resumes the stream. No write that follows the call is applied while it is paused. */
  public void pause(boolean on) {
    paused = on;
  }

  public boolean isPaused() {
    return paused;
  }

  /** Sets the real time that bytes wait after their arrival. */
  public void delay(Duration delay) {
    delayNanos = delay.toNanos();
  }

  public Duration delay() {
    return Duration.ofNanos(delayNanos);
  }

  /** The times at which the bytes of one connection have arrived. For one thread. */
  final class Arrivals {
    private final Deque<Arrival> waiting = new ArrayDeque<>();
    private final Ticker ticker;
    private long received;
    private long due;

    Arrivals(Ticker ticker) {
      this.ticker = ticker;
    }

    /** Notes the offset that has arrived by now, and returns the one that may be applied. */
    long due(long offset) {
      long now = ticker.nanos();
      if (offset > received) {
        received = offset;
        waiting.add(new Arrival(now, offset));
      }
      while (!waiting.isEmpty() && now - waiting.element().nanos >= delayNanos) {
        due = waiting.remove().offset;
      }
      return due;
    }
  }
}
