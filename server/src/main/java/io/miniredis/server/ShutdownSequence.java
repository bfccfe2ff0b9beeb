package io.miniredis.server;

import io.miniredis.server.cluster.ClusterNode;
import io.miniredis.server.command.shared.ClusterMode;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.net.NetworkServer;
import io.miniredis.server.persistence.FinalSaveResult;
import io.miniredis.server.persistence.Persistence;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends a server, by {@link MiniRedis#close}, SHUTDOWN or a signal: drains commands and replies,
 * writes the data, ends the threads. One thread at a time does this; other callers wait for its
 * outcome. An interrupt loses no data.
 *
 * <p>{@code shutdown-timeout} limits each step: a script or a command may take a third of it, and
 * the disk may stall for the rest. A slow disk that makes progress is not given up, since that
 * would lose intact data.
 */
final class ShutdownSequence {
  private static final Logger LOG = LoggerFactory.getLogger(ShutdownSequence.class);
  private static final long MIN_MILLIS = 1000;
  private static final long THREADS_MILLIS = 2000; // for the event loops to end
  private static final int PARTS = 3;

  private final Engine engine;
  private final NetworkServer network;
  private final Persistence persistence;
  private final ShutdownDrain shutdownDrain;
  private final AtomicReference<@Nullable CompletableFuture<Outcome>> current =
      new AtomicReference<>();
  private final ClusterMode cluster;
  private volatile Runnable last = () -> {};
  private volatile boolean ended;

  private enum Outcome {
    CANCELLED,
    /** Ended, with all data written. */
    SAVED,
    /** Ended, without all data written. */
    DATA_LOST
  }

  ShutdownSequence(
      Engine engine, NetworkServer network, Persistence persistence, ClusterMode cluster) {
    this.cluster = cluster;
    this.engine = engine;
    this.network = network;
    this.persistence = persistence;
    this.shutdownDrain =
        new ShutdownDrain(
            engine.sessionRegistry(), engine.pausedCommands(), engine.busy(), network.eventLoops());
  }

  /** Has an action run when everything else has ended. */
  void endWith(Runnable action) {
    Runnable earlier = last;
    last =
        () -> {
          earlier.run();
          action.run();
        };
  }

  /** Whether the server is ending now; it may still continue if its data cannot be saved. */
  boolean isUnderWay() {
    return current.get() != null;
  }

  /** Whether the server has ended, or is ending irrevocably. */
  boolean hasEnded() {
    return ended;
  }

  /** One shutdown with its deadline. */
  private final class Attempt {
    private final long millis;
    private final long deadline;

    Attempt(boolean hasTime) {
      long seconds = hasTime ? engine.config().integer(Settings.SHUTDOWN_TIMEOUT) : 0;
      millis = Math.max(MIN_MILLIS, TimeUnit.SECONDS.toMillis(seconds));
      deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** The time that a script or a command may take. */
    long scriptTimeoutMillis() {
      return millis / PARTS;
    }

    /** The time that the disk may stall. */
    long diskTimeoutMillis() {
      return Math.max(
          millis / PARTS,
          TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime()) - THREADS_MILLIS);
    }

    Outcome end(boolean quiet, boolean stuck) {
      if (!quiet) {
        LOG.error(
            "A script that has written did not finish within"
                + " shutdown-timeout: all changes since the last save are lost");
        persistence.abandon(diskTimeoutMillis());
      }
      ClusterNode node = cluster.node();
      if (node != null && quiet && !stuck) {
        node.resign();
      }
      shutdownDrain.commands(quiet && !stuck ? scriptTimeoutMillis() : 0);
      engine.busy().killForShutdown();
      network.close();
      engine.end();
      return persistence.end(diskTimeoutMillis()) && quiet ? Outcome.SAVED : Outcome.DATA_LOST;
    }
  }

  /** Ends the server. Returns false if not all data is written; the log has the cause. */
  boolean close() {
    Outcome outcome = Outcome.CANCELLED;
    while (outcome == Outcome.CANCELLED) { // a concurrent SHUTDOWN may be cancelled
      outcome = end(() -> drainAndEnd(new Attempt(true))).outcome();
    }
    return outcome == Outcome.SAVED;
  }

  /**
   * Ends the server unless its data cannot be saved.
   *
   * @param options some of save, nosave, now, force
   * @param then runs after a shutdown with all data written
   * @param otherwise runs after a shutdown without
   * @return false if the data could not be saved: the server runs on
   */
  boolean shutDown(Collection<String> options, Runnable then, Runnable otherwise) {
    End end = end(() -> begin(options));
    if (end.isOwn() && end.outcome() == Outcome.SAVED) {
      then.run();
    } else if (end.isOwn() && end.outcome() == Outcome.DATA_LOST) {
      otherwise.run();
    }
    return end.outcome() != Outcome.CANCELLED;
  }

  /**
   * The outcome of a shutdown.
   *
   * @param isOwn whether the caller did it, not another thread that came first
   */
  private record End(Outcome outcome, boolean isOwn) {}

  private End end(Supplier<Outcome> way) {
    CompletableFuture<Outcome> own = new CompletableFuture<>();
    CompletableFuture<Outcome> other = current.compareAndExchange(null, own);
    if (other != null) {
      return new End(other.join(), false);
    }
    boolean interrupted = Thread.interrupted();
    Outcome outcome = Outcome.CANCELLED;
    try {
      outcome = way.get();
      if (outcome != Outcome.CANCELLED) {
        last.run();
      }
    } finally {
      if (outcome == Outcome.CANCELLED) {
        current.set(null);
      }
      own.complete(outcome);
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
    return new End(outcome, true);
  }

  private Outcome drainAndEnd(Attempt attempt) {
    ended = true;
    if (engine.busy().isRunning() && !persistence.savesAtEnd() && !persistence.isAppending()) {
      return attempt.end(true, true); // in memory only: killing the script damages nothing
    }
    return attempt.end(shutdownDrain.script(attempt.scriptTimeoutMillis()), false);
  }

  /** Saves the data if requested, and ends the server. Writes are paused from the beginning. */
  private Outcome begin(Collection<String> options) {
    if (persistence.isWritingFirstAppendOnlyFile()
        && !options.contains("force")
        && !options.contains("nosave")) {
      LOG.error("Writing initial AOF, can't exit");
      return Outcome.CANCELLED;
    }
    Attempt attempt = new Attempt(!options.contains("now"));
    engine.pausedCommands().begin(Long.MAX_VALUE, true);
    if (!saves(options)) {
      persistence.disableSaveAtEnd();
      return drainAndEnd(attempt);
    }
    boolean quiet = shutdownDrain.script(attempt.scriptTimeoutMillis());
    FinalSaveResult saved =
        quiet ? persistence.saveAtEnd(attempt.diskTimeoutMillis()) : FinalSaveResult.DONE;
    if (saved == FinalSaveResult.FAILED && !options.contains("force")) {
      LOG.warn("Error trying to save the DB, can't exit");
      engine.pausedCommands().end();
      return Outcome.CANCELLED;
    }
    persistence.disableSaveAtEnd();
    ended = true;
    Outcome outcome = attempt.end(quiet, saved == FinalSaveResult.STUCK);
    return saved == FinalSaveResult.STUCK ? Outcome.DATA_LOST : outcome;
  }

  private boolean saves(Collection<String> options) {
    return !engine.loading().isOn()
        && (options.contains("save") || (!options.contains("nosave") && persistence.savesAtEnd()));
  }
}
