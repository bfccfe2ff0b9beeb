package io.miniredis.server.testserver;

import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.blocking.EndlessWait;
import io.miniredis.server.engine.changelog.Effects;
import io.miniredis.server.engine.client.HoldReason;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.client.SessionTermination;
import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.metrics.LatencyMonitor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Resets an engine to an earlier state, step by step. Connections may stay open, but their
 * transactions, watches and blocked commands end. A connection with commands that have not run yet
 * (after a blocking one, or paused) is closed, as these belong to the old state. For one thread at
 * a time. Only {@link #replaceState} may run on an event loop.
 */
public final class EngineReset {
  private static final long TIMEOUT_SECONDS = 10; // an event loop may be at a very slow command
  private static final long MAX_HOLD_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Engine engine;

  public EngineReset(Engine engine) {
    this.engine = engine;
  }

  /** Ends the running script, even if it has written. */
  public void endScript() {
    engine.busy().forceKill();
  }

  /** Closes every connection, and waits until all are closed. */
  public void closeAll() throws InterruptedException {
    close(clients());
    engine.pausedCommands().end();
  }

  /** Closes the connections that have commands which did not run yet, and do not run soon. */
  public void closeLaggingClients() throws InterruptedException {
    Set<Session> stuck = awaitHeldCommands();
    close(clients().stream().filter(it -> stuck.contains(it) || isHeldByTheTest(it)).toList());
    engine.pausedCommands().end();
  }

  private static boolean isHeldByTheTest(Session session) {
    return session.waiter() != null
        ? session.clientConnection().inputBytes() > 0
        : session.holdReason() == HoldReason.PAUSE;
  }

  /**
   * Most holds are a part of normal work: each read on a follower waits for the leader, for
   * example. Returns the clients whose command is still held after a second.
   */
  private Set<Session> awaitHeldCommands() throws InterruptedException {
    Map<Session, Long> waiting = new ConcurrentHashMap<>(); // with the commands that each has run
    Consumer<Session> look =
        session -> {
          long commands = session.counters().commands();
          long before = waiting.computeIfAbsent(session, first -> commands);
          if (before != commands || !waitsForServer(session)) {
            waiting.remove(session);
          }
        };
    onTheirLoops(clients(), look); // other threads see no hold while a command is checked again
    long start = engine.ticker().nanos();
    while (!waiting.isEmpty() && engine.ticker().nanos() - start < MAX_HOLD_NANOS) {
      Thread.sleep(1);
      onTheirLoops(List.copyOf(waiting.keySet()), look);
    }
    return waiting.keySet();
  }

  private static boolean waitsForServer(Session session) {
    HoldReason reason = session.holdReason();
    return reason != null && reason != HoldReason.PAUSE && !session.closing();
  }

  /** All sessions but the one that has asked for the reset. */
  private List<Session> clients() {
    List<Session> clients = new ArrayList<>(engine.sessionRegistry().all());
    clients.removeIf(Session::isControlling);
    return clients;
  }

  private void close(List<Session> sessions) throws InterruptedException {
    SessionTermination sessionTermination = engine.sessionRegistry().sessionTermination();
    sessions.forEach(sessionTermination::kill);
    sessionTermination.await();
  }

  /**
   * Reads the state with all shards locked. Not for an event loop.
   *
   * @throws IllegalStateException if a script has been running for long
   */
  public <T> T readState(Supplier<T> reader) {
    T state = engine.shards().exclusivelyUnless(engine.busy(), reader);
    if (state == null) {
      throw new IllegalStateException("a script is running: wait for it to finish, or kill it");
    }
    return state;
  }

  /** The waits of clients that are blocked without a timeout. All shards are locked. */
  public Set<EndlessWait> endlessWaits() {
    return engine.sessionRegistry().all().stream()
        .map(EndlessWait::of)
        .filter(Objects::nonNull)
        .collect(Collectors.toUnmodifiableSet());
  }

  /**
   * Changes the state with all shards locked, so that no command sees half of it.
   *
   * @param kept the waits that continue; other blocked clients get the replies of their timeouts
   */
  public void replaceState(Set<EndlessWait> kept, Runnable change) {
    engine.changeExclusively(() -> {
      StreamListeners listeners = engine.streamHooks() instanceof StreamListeners it ? it : null;
      if (listeners != null) {
        listeners.reset();
      }
      for (Session session : engine.sessionRegistry().all()) {
        EndlessWait wait = EndlessWait.of(session);
        if (wait == null || !kept.contains(wait)) {
          engine.blockedClients().unblock(session, false);
        } else if (listeners != null) {
          listeners.staysBlocked(session);
        }
      }
      // The first deliveries of the next test must not get the numbers of earlier ones.
      engine.monotonicMillis().skipTo(engine.monotonicMillis().nextUnstamped());
      engine.downtime().forget();
      engine.monotonicMillis().forgetAdvances();
      change.run();
      engine.serverCron().activeExpiry().enable(true);
      engine.serverCron().pause(false);
    });
  }

  /**
   * Checks that the reset is complete.
   *
   * @throws IllegalStateException if the removal could not be passed on to replicas
   */
  public void check() {
    if (engine.cluster() != null
        && engine.changeLog().isOn()
        && (engine.config().nameOf("FLUSHALL").isEmpty()
            || engine.config().nameOf("FUNCTION").isEmpty())) {
      throw new IllegalStateException(
          "a node of a cluster or a replication group cannot be"
              + " reset if rename-command has disabled FLUSHALL or FUNCTION");
    }
  }

  /** Logs the removal of all data as FLUSHALL and FUNCTION FLUSH. Within {@link #replaceState}. */
  public void logRemoval() {
    if (engine.changeLog().isOn() && !engine.conditions().has(ServerConditions.REPLICA)) {
      Effects unit = engine.changeLog().unit();
      unit.begin(0, engine.config().nameOf("FLUSHALL")).end();
      unit.begin(0, engine.config().nameOf("FUNCTION")).add("FLUSH").end();
    }
  }

  /** Resets all statistics. */
  public void resetStats() {
    engine.resetStats();
    engine.slowCommandRecorder().slowLog().clear();
    engine.slowCommandRecorder().largeRequests().clear();
    engine.slowCommandRecorder().largeReplies().clear();
    LatencyMonitor events = engine.slowCommandRecorder().latencies();
    events.all().forEach(history -> events.forget(history.event()));
    engine.access().log().clear();
    engine.hotKeys().stop();
    engine.hotKeys().reset();
  }

  /**
   * Ends the transactions of all clients, and waits until that is done.
   *
   * @param fresh whether sessions are also reset as by RESET
   */
  public void renewSessions(boolean fresh) throws InterruptedException {
    onTheirLoops(clients(), fresh ? this::renew : this::leaveTransaction);
  }

  private static void onTheirLoops(List<Session> sessions, Consumer<Session> work)
      throws InterruptedException {
    CountDownLatch done = new CountDownLatch(sessions.size());
    for (Session session : sessions) {
      try {
        session.clientConnection().execute(() -> onItsLoop(work, session, done));
      } catch (RejectedExecutionException e) {
        done.countDown(); // its event loop has ended, and with it all its connections
      }
    }
    done.await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  private static void onItsLoop(Consumer<Session> work, Session session, CountDownLatch done) {
    try {
      work.accept(session);
    } finally {
      done.countDown();
    }
  }

  private void leaveTransaction(Session session) {
    engine.watchedKeys().discard(session);
    session.lastMillis(engine.clock().millis());
  }

  private void renew(Session session) {
    leaveTransaction(session);
    engine.clientSideCaching().stop(session);
    session.reset(engine.users());
  }
}
