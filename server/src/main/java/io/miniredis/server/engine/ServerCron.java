package io.miniredis.server.engine;

import io.miniredis.server.engine.blocking.BlockedClient;
import io.miniredis.server.engine.blocking.BlockedClients;
import io.miniredis.server.engine.client.PausedCommands;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.clock.TimerQueue;
import io.miniredis.server.engine.cron.ActiveDefrag;
import io.miniredis.server.engine.cron.ActiveExpiry;
import io.miniredis.server.engine.cron.ClientTimeouts;
import io.miniredis.server.engine.cron.KeySizeSampler;
import io.miniredis.server.engine.cron.LoadSampler;
import io.miniredis.server.engine.keyspace.BusyScript;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Periodic work, about every 100 ms and in bounded steps: ends pauses, closes idle clients, expires
 * and evicts keys, and compacts tables and arenas. One thread at a time runs it: an event loop, or
 * a caller that advances a manual clock.
 */
public final class ServerCron {
  private final CommandDispatcher dispatcher;
  private final ValueTimerRunner valueTimerRunner;
  private final ActiveExpiry expiry;
  private final ActiveDefrag defrag;
  private final KeySizeSampler keySizes;
  private final ClientTimeouts clientTimeouts;
  private final LoadSampler sampler;
  private final Clock clock;
  private final BusyScript busy;
  private final TimerQueue timerQueue;
  private final PausedCommands pausedCommands;
  private final BlockedClients blockedClients;
  private final ReentrantLock lock = new ReentrantLock(); // also guards the dispatcher
  private final List<Runnable> others = new CopyOnWriteArrayList<>();
  private volatile boolean paused;

  /**
   * Creates the cron.
   *
   * @param dispatcher a dispatcher that belongs to no event loop
   */
  ServerCron(
      CommandDispatcher dispatcher,
      ValueTimerRunner valueTimerRunner,
      ActiveExpiry expiry,
      ActiveDefrag defrag,
      KeySizeSampler keySizes,
      ClientTimeouts clientTimeouts,
      LoadSampler sampler,
      Clock clock,
      BusyScript busy,
      TimerQueue timerQueue,
      PausedCommands pausedCommands,
      BlockedClients blockedClients) {
    this.dispatcher = dispatcher;
    this.valueTimerRunner = valueTimerRunner;
    this.expiry = expiry;
    this.defrag = defrag;
    this.keySizes = keySizes;
    this.clientTimeouts = clientTimeouts;
    this.sampler = sampler;
    this.clock = clock;
    this.busy = busy;
    this.timerQueue = timerQueue;
    this.pausedCommands = pausedCommands;
    this.blockedClients = blockedClients;
  }

  /** Runs the periodic work once. One event loop calls it about every 100 ms. */
  public void tick() {
    lock.lock(); // a caller that advances a manual clock may run it too
    try {
      if (!paused) {
        tickAlone();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Stops or resumes the periodic work (DEBUG PAUSE-CRON). */
  public void pause(boolean on) {
    paused = on;
  }

  /** Returns unused heap to the system, in a JVM that runs nothing but the server. */
  public void purgeHeap() {
    sampler.purgeHeap();
  }

  /** Returns the component that deletes expired keys in the background. */
  public ActiveExpiry activeExpiry() {
    return expiry;
  }

  /** The histograms of INFO keysizes. */
  public KeySizeSampler keySizes() {
    return keySizes;
  }

  /** Adds work for each tick. It must be quick. */
  public void alsoAtEachTick(Runnable work) {
    others.add(work);
  }

  private void tickAlone() {
    others.forEach(Runnable::run);
    if (busy.isOn()) {
      return; // keys do not expire while a script is slow
    }
    long now = clock.millis();
    valueTimerRunner.recordClockOffset();
    timerQueue.runDue(clock.nanos());
    pausedCommands.endIfOver(now);
    pausedCommands.tick();
    clientTimeouts.closeIdle(now);
    clientTimeouts.closeSlowReaders(now);
    runSlice();
    sampler.tick(now);
  }

  /**
   * Expires all due keys and runs all due timers, after a manual clock was advanced.
   *
   * @return whether event loops may have new work
   */
  public boolean runAllDue() {
    lock.lock();
    try {
      int waiting = blockedClients.waiting();
      expiry.expireAll();
      boolean more = timerQueue.runAllDue(clock::nanos);
      more |= pausedCommands.endIfOver(clock.millis());
      more |= clientTimeouts.closeIdle(clock.millis());
      return more || waiting != blockedClients.waiting();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Runs one time slice each of expiry, eviction, compaction and sampling.
   *
   * @return whether there is more to do, which should not wait for the next tick
   */
  public boolean runSlice() {
    lock.lock();
    try {
      if (paused || busy.isOn()) {
        return false;
      }
      expiry.expireDue();
      dispatcher.state().readClock();
      boolean evicting = dispatcher.state().memory().credit().evictInBackground();
      boolean counting = keySizes.runSlice();
      return defrag.runSlice() || evicting || counting || expiry.lags();
    } finally {
      lock.unlock();
    }
  }

  /** Runs the due timers of the values in a shard, such as those of delayed jobs. */
  void fireShardTimer(int shard) {
    lock.lock();
    try {
      valueTimerRunner.fire(shard);
    } finally {
      lock.unlock();
    }
  }

  /** Runs a blocked client's command again because time has passed. */
  void serveAgain(BlockedClient blockedClient) {
    lock.lock();
    try {
      dispatcher.blockedClientRunner().serveAgain(blockedClient);
    } finally {
      lock.unlock();
    }
  }

  /** Puts back popped elements of a client that disconnected before it got the reply. */
  void undoDelivery(BlockedClient blockedClient, DeliveryUndo undo) {
    lock.lock();
    try {
      dispatcher.blockedClientRunner().undoDelivery(blockedClient, undo);
    } finally {
      lock.unlock();
    }
  }
}
