package io.miniredis.server.shutdown;

import io.miniredis.protocol.Docs;
import io.miniredis.server.command.shared.CurrentMode;
import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.net.NetworkServer;
import io.miniredis.server.persistence.FinalSaveResult;
import io.miniredis.server.persistence.Persistence;
import io.miniredis.server.replication.ReplicaFeeds;
import io.miniredis.server.settings.ConfigException;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends a server, by {@code MiniRedis.close()}, SHUTDOWN or a signal: waits for replicas, drains
 * commands and replies, writes the data, ends the threads. One thread at a time does this; other
 * callers wait for its outcome. An interrupt loses no data.
 *
 * <p>{@code shutdown-timeout} limits the wait for replicas, and then the other steps together: a
 * script or a command may take a third of it, and the disk may stall for the rest. It keeps waiting
 * for a slow disk that makes progress, since stopping would lose intact data.
 */
public final class ShutdownSequence {
  private static final Logger LOG = LoggerFactory.getLogger(ShutdownSequence.class);
  private static final long MIN_MILLIS = 1000;
  private static final long THREADS_MILLIS = 2000; // for the event loops to end
  private static final long TASKS_MILLIS = 5000; // for the background tasks to end
  private static final int PARTS = 3;
  private static final long CLOSE_MILLIS = 250; // for replicas, so that close() slows no test down
  private static final long EARLY_SAVE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Engine engine;
  private final NetworkServer network;
  private final Persistence persistence;
  private final ShutdownDrain shutdownDrain;
  private final AtomicReference<@Nullable CompletableFuture<Outcome>> current =
      new AtomicReference<>();
  private final CurrentMode cluster;
  private final ReplicaFeeds replicas;
  private final AtomicReference<@Nullable ReplicaWait> waiting = new AtomicReference<>();
  private final AtomicInteger hurries = new AtomicInteger(); // callers that end such a wait
  private volatile Runnable last = () -> {};
  private volatile boolean ended;

  private enum Outcome {
    CANCELLED,
    /** Ended, with all data written. */
    SAVED,
    /** Ended, without all data written. */
    DATA_LOST
  }

  public ShutdownSequence(ServerParts parts, NetworkServer network) {
    this.cluster = parts.cluster();
    this.engine = parts.engine();
    this.network = network;
    this.persistence = parts.persistence();
    this.replicas = parts.replication().feeds();
    this.shutdownDrain =
        new ShutdownDrain(
            engine.sessionRegistry(),
            engine.pausedCommands(),
            engine.busy(),
            network.eventLoops(),
            engine.ticker());
  }

  /**
   * Refuses Valkey's option {@code failover} from now on, for a single server. A member honors it,
   * since a leader always hands over before it exits.
   */
  public void refuseFailover() {
    for (var setting : List.of(Settings.SHUTDOWN_ON_SIGTERM, Settings.SHUTDOWN_ON_SIGINT)) {
      engine.config().follow(setting, ShutdownSequence::requireNoFailover);
    }
  }

  private static void requireNoFailover(List<String> options) {
    if (options.contains("failover")) {
      throw new ConfigException(
          "the option failover of shutdown-on-sigterm and shutdown-on-sigint needs a replication"
              + " group or a cluster: a single server promotes no replica. Remove the option, or"
              + " see "
              + Docs.URL
              + "docs/guides/high-availability.md");
    }
  }

  /** Registers an action that runs after everything else has stopped. */
  public void endWith(Runnable action) {
    Runnable earlier = last;
    last =
        () -> {
          earlier.run();
          action.run();
        };
  }

  /** Whether the server is ending now; it may still continue if its data cannot be saved. */
  public boolean isUnderWay() {
    return current.get() != null;
  }

  /** Whether the server has ended, or is ending irrevocably. */
  public boolean hasEnded() {
    return ended;
  }

  /**
   * The wait for replicas. The thread that removes it from {@link #waiting} decides how it ends.
   *
   * @param outcome of its shutdown
   */
  private record ReplicaWait(long deadline, CompletableFuture<Outcome> outcome) {}

  /** The milliseconds for which a shutdown still waits for replicas; -1 if none waits. */
  public long remainingMillis() {
    ReplicaWait wait = waiting.get();
    return wait == null
        ? -1
        : Math.max(0, TimeUnit.NANOSECONDS.toMillis(wait.deadline - engine.ticker().nanos()));
  }

  /** Cancels a shutdown that waits for replicas; false if there is none. */
  public boolean abort() {
    ReplicaWait wait = waiting.getAndSet(null);
    if (wait == null) {
      return false;
    }
    LOG.info("Shutdown manually aborted.");
    wait.outcome.join();
    return true;
  }

  /**
   * Waits until the replicas have acknowledged all writes, for {@code shutdown-timeout} at most.
   * Writes are paused.
   *
   * <p>A supervisor may kill the process sooner: Docker's default grace period is as long as the
   * default timeout. So a long wait saves the data meanwhile.
   *
   * @return false if the shutdown was aborted
   */
  private boolean awaitReplicas(Collection<String> options) {
    long begin = engine.ticker().nanos();
    long timeout = TimeUnit.SECONDS.toNanos(engine.config().integer(Settings.SHUTDOWN_TIMEOUT));
    if (options.contains("now") || timeout == 0 || replicas.isEmpty()) {
      return true;
    }
    LOG.info("Waiting for replicas before shutting down.");
    ReplicaWait wait = new ReplicaWait(begin + timeout, Objects.requireNonNull(current.get()));
    waiting.set(wait);
    BooleanSupplier inSync = replicasAreInSync(!options.contains("nosave"));
    BooleanSupplier isOver =
        () -> waiting.get() == null || hurries.get() > 0 || inSync.getAsBoolean();
    if (!await(isOver, begin + Math.min(timeout, EARLY_SAVE_NANOS))) {
      if (saves(options) && persistence.savesAtEnd() && !engine.busy().isRunning()) {
        persistence.saveInBackground(true);
      }
      await(isOver, wait.deadline);
    }
    return waiting.compareAndSet(wait, null);
  }

  /**
   * The condition that the replicas have all writes, also those that were running when the pause
   * began.
   *
   * @param awaitsScript whether these include a slow script
   */
  private BooleanSupplier replicasAreInSync(boolean awaitsScript) {
    CountDownLatch idle = shutdownDrain.whenLoopsAreIdle();
    return () ->
        (engine.busy().isOn() ? !awaitsScript : idle.getCount() == 0) && replicas.askIfInSync();
  }

  private boolean await(BooleanSupplier condition, long deadline) {
    while (!condition.getAsBoolean()) {
      if (engine.ticker().nanos() - deadline >= 0) {
        return false;
      }
      ShutdownDrain.pause();
    }
    return true;
  }

  /** One shutdown with its deadline. */
  private final class Attempt {
    private final long millis;
    private final long deadline;

    Attempt(boolean hasTime) {
      long seconds = hasTime ? engine.config().integer(Settings.SHUTDOWN_TIMEOUT) : 0;
      millis = Math.max(MIN_MILLIS, TimeUnit.SECONDS.toMillis(seconds));
      deadline = engine.ticker().nanos() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** The time that a script or a command may take. */
    long scriptTimeoutMillis() {
      return millis / PARTS;
    }

    /** The time that the disk may stall. */
    long diskTimeoutMillis() {
      return Math.max(millis / PARTS, spareMillis());
    }

    private long spareMillis() {
      return TimeUnit.NANOSECONDS.toMillis(deadline - engine.ticker().nanos()) - THREADS_MILLIS;
    }

    Outcome end(boolean quiet, boolean stuck) {
      if (!quiet) {
        LOG.error(
            "A script that has written did not finish within"
                + " shutdown-timeout: all changes since the last save are lost, unless they are in"
                + " the append-only file");
        persistence.abandon(diskTimeoutMillis());
      }
      replicas.logLagging();
      if (quiet && !stuck) {
        cluster.get().resign();
      }
      shutdownDrain.commands(quiet && !stuck ? scriptTimeoutMillis() : 0);
      if (engine.busy().isRunning()) {
        replicas.closeAll(); // they must not get the first half of the script
      }
      engine.busy().killForShutdown();
      network.close();
      engine.end();
      boolean isSaved = persistence.end(diskTimeoutMillis());
      engine.tasks().close(Math.max(MIN_MILLIS, Math.min(TASKS_MILLIS, spareMillis())));
      return isSaved && quiet ? Outcome.SAVED : Outcome.DATA_LOST;
    }
  }

  /** Ends the server. Returns false if not all data is written; the log has the cause. */
  public boolean close() {
    Outcome outcome = Outcome.CANCELLED;
    while (outcome == Outcome.CANCELLED) { // a concurrent SHUTDOWN may be cancelled
      outcome = end(this::closeNow, true).outcome();
    }
    return outcome == Outcome.SAVED;
  }

  private Outcome closeNow() {
    if (!replicas.isEmpty()) {
      engine.pausedCommands().pauseWritesForShutdown(true);
      await(
          replicasAreInSync(false),
          engine.ticker().nanos() + TimeUnit.MILLISECONDS.toNanos(CLOSE_MILLIS));
    }
    return drainAndEnd(new Attempt(true));
  }

  /**
   * Ends the server unless its data cannot be saved.
   *
   * @param options some of save, nosave, now, force
   * @param then runs after a shutdown with all data written
   * @param otherwise runs after a shutdown without
   * @return false if the data could not be saved, or the shutdown was aborted: the server runs on
   */
  public boolean shutDown(Collection<String> options, Runnable then, Runnable otherwise) {
    End end = end(() -> begin(options), options.contains("now"));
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

  /**
   * Ends the server in this way, or waits for the outcome of the thread that came first.
   *
   * @param hurry whether that thread is to stop waiting for replicas
   */
  private End end(Supplier<Outcome> way, boolean hurry) {
    engine.tasks().detachCaller();
    CompletableFuture<Outcome> own = new CompletableFuture<>();
    CompletableFuture<Outcome> other = current.compareAndExchange(null, own);
    if (other != null) {
      hurries.addAndGet(hurry ? 1 : 0);
      Outcome outcome = other.join();
      hurries.addAndGet(hurry ? -1 : 0);
      return new End(outcome, false);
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
        waiting.set(null);
        engine.pausedCommands().pauseWritesForShutdown(false);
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
    if (persistence.savesAtEnd() && !persistence.admitFinalSave()) {
      persistence.disableSaveAtEnd();
    }
    if (engine.busy().isRunning()
        && !persistence.savesAtEnd()
        && !persistence.log().isAppending()) {
      return attempt.end(true, true); // in memory only: killing the script damages nothing
    }
    return attempt.end(shutdownDrain.script(attempt.scriptTimeoutMillis()), false);
  }

  /** Saves the data if requested, and ends the server. Writes are paused from the beginning. */
  private Outcome begin(Collection<String> options) {
    engine.pausedCommands().pauseWritesForShutdown(true);
    if (!awaitReplicas(options)) {
      return Outcome.CANCELLED;
    }
    // A server that did not ask for the file stops with a snapshot, which its next start loads.
    if (persistence.log().isWritingFirstBase()
        && !(engine.config().appendsByDefault() && saves(options))
        && !options.contains("force")
        && !options.contains("nosave")) {
      LOG.error("Writing initial AOF, can't exit");
      return failed();
    }
    Attempt attempt = new Attempt(!options.contains("now"));
    if (!saves(options)) {
      persistence.disableSaveAtEnd();
      if (options.contains("nosave") && engine.busy().isOn() && persistence.log().isAppending()) {
        ended = true;
        persistence.abandon(attempt.diskTimeoutMillis()); // before half of the script gets in
        return attempt.end(true, true);
      }
      return drainAndEnd(attempt);
    }
    if (!persistence.admitFinalSave()) {
      persistence.disableSaveAtEnd();
      Outcome outcome = drainAndEnd(attempt);
      return options.contains("save") && !options.contains("force") ? Outcome.DATA_LOST : outcome;
    }
    boolean quiet = shutdownDrain.script(attempt.scriptTimeoutMillis());
    FinalSaveResult saved =
        quiet ? persistence.saveAtEnd(attempt.diskTimeoutMillis()) : FinalSaveResult.DONE;
    if (saved == FinalSaveResult.FAILED
        && !options.contains("force")
        && (options.contains("save") || !persistence.log().keepsAllWrites())) {
      LOG.warn("Error trying to save the DB, can't exit");
      return failed();
    }
    persistence.disableSaveAtEnd();
    ended = true;
    Outcome outcome = attempt.end(quiet, saved == FinalSaveResult.STUCK);
    return saved == FinalSaveResult.STUCK ? Outcome.DATA_LOST : outcome;
  }

  private static Outcome failed() {
    LOG.warn(
        "Errors trying to shut down the server. Fix the cause, or shut down without saving:"
            + " SHUTDOWN NOSAVE");
    return Outcome.CANCELLED;
  }

  private boolean saves(Collection<String> options) {
    return !engine.loading().isOn()
        && (options.contains("save") || (!options.contains("nosave") && persistence.savesAtEnd()));
  }
}
