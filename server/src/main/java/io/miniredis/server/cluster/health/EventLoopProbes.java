package io.miniredis.server.cluster.health;

import io.miniredis.server.engine.clock.Ticker;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds event loops that do not respond. Each loop has at most one probe at a time.
 *
 * <p>A loop may be late because it runs one slow command after another, and others may wait for its
 * locks. None of them has stalled as long as a late loop finishes commands.
 */
final class EventLoopProbes {
  private static final Logger LOG = LoggerFactory.getLogger(EventLoopProbes.class);
  private static final long PROBE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final class Probe {
    final Stall lag = new Stall(ticker);
    final Stall stall = new Stall(ticker);
    private final Executor loop;
    private final LongSupplier commands;
    private volatile boolean isUnderWay;
    private long sentNanos = ticker.nanos();
    private long lastCommands;

    Probe(Executor loop, LongSupplier commands) {
      this.loop = loop;
      this.commands = commands;
    }

    void tick() {
      boolean waits = isUnderWay;
      boolean wasLate = TimeUnit.MILLISECONDS.toNanos(lag.millis()) >= PROBE_NANOS;
      lag.update(waits, 0);
      if (waits || wasLate) { // it answers its probe right after its last slow command
        long finished = commands.getAsLong();
        progress += (wasLate || lag.millis() > 0) && finished != lastCommands ? 1 : 0;
        lastCommands = finished;
      }
      if (!waits && ticker.nanos() - sentNanos >= PROBE_NANOS) {
        send();
      }
      stall.update(waits, progress);
    }

    private void send() {
      isUnderWay = true;
      sentNanos = ticker.nanos();
      try {
        loop.execute(() -> isUnderWay = false);
      } catch (RejectedExecutionException e) {
        LOG.trace("An event loop has ended, and so counts as stalled", e);
      }
    }
  }

  private final Ticker ticker;
  private final List<Probe> probes = new CopyOnWriteArrayList<>();
  private long progress; // of the loops that are late

  EventLoopProbes(Ticker ticker) {
    this.ticker = ticker;
  }

  /** Adds a loop, with the number of commands that it has finished. For any thread. */
  void add(Executor loop, LongSupplier commands) {
    probes.add(new Probe(loop, commands));
  }

  /** Probes the loops that are due, and returns the longest stall in milliseconds. */
  long tick() {
    long longest = 0;
    for (Probe probe : probes) {
      probe.tick();
      longest = Math.max(longest, probe.stall.millis());
    }
    return longest;
  }

  /** Whether a probe has waited this long, with or without progress. */
  boolean isAnyLate(long millis) {
    return probes.stream().anyMatch(probe -> probe.lag.millis() >= millis);
  }
}
