package io.miniredis.client.internal.connection;

import io.miniredis.client.QueueConnectionException;
import io.miniredis.client.QueueException;
import io.miniredis.client.internal.Futures;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A command that blocks at the server, on a connection of its own. If the connection is lost, it is
 * sent again on a new one, so it must be idempotent.
 *
 * <p>Each attempt has a TIMEOUT, and is renewed when that ends: the reply shows that the server is
 * alive. A client with many commands gives them longer, randomized timeouts. That bounds the total
 * cost of renewals, while one is always due soon. A reply that is overdue is asked for with CLIENT
 * UNBLOCK. That is enough for a server whose test clock stands still. If the server is frozen, the
 * {@link NodeConnection} of CLIENT UNBLOCK finds that out for all commands. Otherwise this
 * connection alone is broken, and is closed.
 *
 * <p>{@link #cancel} ends it with CLIENT UNBLOCK. This class handles the three races of that.
 * First, the server may have replied already: the reply then counts, and the caller returns what it
 * has taken. Second, CLIENT UNBLOCK travels on another connection and may overtake the command: it
 * is repeated until there is a reply. Third, it may arrive late: the connection is not reused
 * before CLIENT UNBLOCK was answered, too. Where CLIENT UNBLOCK cannot be sent safely, the
 * connection is closed instead. A command that {@linkplain CommandPolicy#consumes consumes} first
 * gets the time to reach its TIMEOUT.
 */
public final class BlockingCommand<R> implements Request.Sender {
  private static final Logger LOG = LoggerFactory.getLogger(BlockingCommand.class);

  private static final long MIN_TIMEOUT_MILLIS = 2000;
  private static final long MAX_TIMEOUT_MILLIS = 30_000;
  private static final long TIMEOUT_GRID_MILLIS = 1000;
  private static final long TIMEOUT_MILLIS_PER_COMMAND = 30;

  /**
   * A blocked command gets no reply, so after this long without an error it is assumed to be
   * waiting at the server.
   */
  private static final int TICKS_UNTIL_ACCEPTED = Ticks.of(500);

  private static final int TICKS_UNTIL_OVERDUE = Ticks.of(500);
  private static final int TICKS_UNTIL_SILENT = Ticks.of(2000);
  private static final int MAX_TICKS_OVERDUE = Ticks.of(10_000);

  /** How long a cancelled command that consumes may wait for its reply without CLIENT UNBLOCK. */
  private static final int TICKS_AFTER_CANCEL = Ticks.of(MIN_TIMEOUT_MILLIS) + TICKS_UNTIL_OVERDUE;

  private final Connections connections;
  private final Request<R> request;
  private final WaitArguments arguments;
  private final Runnable reconnected;
  private final ReentrantLock lock = new ReentrantLock();
  private final AtomicLong ticksWaited = new AtomicLong();
  private @Nullable BlockingConnection connection;
  private boolean sent;
  private boolean replied;
  private boolean cancelled;
  private boolean unblocking;
  private int failures;
  private volatile boolean accepted;
  private volatile @Nullable String lastKnownProblem;

  /** The latest failure since the command last waited at a server, for error messages; or null. */
  private @Nullable String lastError;

  private int errorTicks;
  private int ticks; // since the attempt was sent or has failed, or a part of its reply arrived
  private int dueTicks;
  private int lastTicks; // the connection is closed then

  private BlockingCommand(Connections connections, Request<R> request, Runnable reconnected) {
    this.connections = connections;
    this.request = request;
    this.arguments = (WaitArguments) request.arguments;
    this.reconnected = reconnected;
  }

  /**
   * Sends a request with {@link WaitArguments}. The request's timeout counts only the time in which
   * no server accepts it, not the time that it blocks.
   */
  public static <R> BlockingCommand<R> start(Connections connections, Request<R> request) {
    return start(connections, request, () -> {});
  }

  /**
   * Sends a blocking command.
   *
   * @param reconnected called before it is sent again after a failure
   */
  public static <R> BlockingCommand<R> start(
      Connections connections, Request<R> request, Runnable reconnected) {
    BlockingCommand<R> wait = new BlockingCommand<>(connections, request, reconnected);
    connections.pool.register(wait);
    wait.connect();
    return wait;
  }

  /**
   * Returns the future of the reply. After {@link #cancel}, it completes as for a nil reply, unless
   * the server has already answered.
   */
  public CompletableFuture<R> result() {
    return request.result;
  }

  private void connect() {
    if (!request.result.isDone()) {
      Node node = connections.topology.nodeOf(request);
      connections
          .pool
          .acquire(node)
          .whenComplete((established, problem) -> onConnected(node, established, problem));
    }
  }

  private void onConnected(
      Node node, @Nullable BlockingConnection established, @Nullable Throwable problem) {
    if (established == null) {
      request.forgetAsk();
      connections.topology.onUnreachable(node);
      onConnectFailed(node, Futures.cause(problem == null ? new NullPointerException() : problem));
      return;
    }
    boolean send;
    boolean again;
    lock.lock();
    try {
      send = !cancelled;
      again = lastError != null;
      if (send) {
        connection = established;
        sent = true;
        failures = 0;
        beginAttempt();
      }
    } finally {
      lock.unlock();
    }
    if (!send) {
      connections.pool.release(established);
      return;
    }
    if (again) {
      reconnected.run();
    }
    established.send(request, this);
  }

  private void beginAttempt() {
    long timeout = nextTimeoutMillis();
    arguments.timeoutMillis = timeout;
    ticks = 0;
    dueTicks = Ticks.of(timeout) + TICKS_UNTIL_OVERDUE;
    lastTicks = dueTicks + MAX_TICKS_OVERDUE;
  }

  private long nextTimeoutMillis() {
    long longest =
        Math.min(connections.pool.commands() * TIMEOUT_MILLIS_PER_COMMAND, MAX_TIMEOUT_MILLIS);
    if (longest <= MIN_TIMEOUT_MILLIS) {
      return MIN_TIMEOUT_MILLIS;
    }
    long timeout = ThreadLocalRandom.current().nextLong(MIN_TIMEOUT_MILLIS, longest);
    // Timeouts that end together wake the threads of the client and the server only once.
    long end = TimeUnit.NANOSECONDS.toMillis(System.nanoTime()) + timeout;
    return timeout - Math.floorMod(end, TIMEOUT_GRID_MILLIS);
  }

  private void onConnectFailed(Node node, Throwable problem) {
    if (connections.pool.isClosed() || Connector.isRejection(problem)) {
      request.result.completeExceptionally(Connector.cannotConnect(problem));
    } else {
      retry("cannot connect to " + node + ": " + Connector.describe(problem));
    }
  }

  private void retry(String reason) {
    lock.lock();
    try {
      if (!cancelled) {
        if (lastError == null) {
          LOG.debug("{} is repeated: {}", request.command, reason);
        }
        lastError = reason;
        accepted = false;
        connections
            .timer()
            .after(DelayedExecutor.backoff(request.retryableErrors + failures++), this::connect);
        return;
      }
    } finally {
      lock.unlock();
    }
    request.answerNil();
  }

  @Override
  public boolean renew() {
    BlockingConnection used;
    boolean moved;
    lock.lock();
    try {
      request.forgetLostAttempts();
      used = connection;
      if (cancelled || used == null) {
        return false;
      }
      request.retryableErrors = 0;
      accept();
      beginAttempt();
      moved = used.isStale() || !used.node().equals(connections.topology.nodeOf(request));
      if (moved) {
        connection = null;
        sent = false;
      }
    } finally {
      lock.unlock();
    }
    if (moved) {
      connections.pool.release(used);
      connect();
    } else {
      used.send(request, this);
    }
    return true;
  }

  private void accept() {
    accepted = true;
    lastError = null;
    errorTicks = 0;
  }

  @Override
  public void onReceiving() {
    lock.lock();
    try {
      ticks = Math.min(ticks, dueTicks - TICKS_UNTIL_OVERDUE);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void onUploading(int bytes) {
    lock.lock();
    try {
      dueTicks += Ticks.forUpload(bytes);
      lastTicks += Ticks.forUpload(bytes);
    } finally {
      lock.unlock();
    }
  }

  /** Checks for an overdue reply or an expired timeout. Called once per {@linkplain Ticks tick}. */
  void tick() {
    BlockingConnection used;
    boolean overdue;
    boolean broken;
    String timeoutReason = null;
    lock.lock();
    try {
      ticks++;
      if (!replied) {
        ticksWaited.incrementAndGet();
      }
      if (sent && !accepted && ticks >= TICKS_UNTIL_ACCEPTED) {
        accept();
      }
      used = sent ? connection : null;
      overdue = ticks == dueTicks;
      broken = ticks >= lastTicks;
      String reason = request.timeoutNanos == 0 ? null : currentProblem();
      if (reason != null && ++errorTicks * Ticks.NANOS >= request.timeoutNanos) {
        timeoutReason = reason;
        cancelled = true;
        request.uncertain |= sent;
      }
    } finally {
      lock.unlock();
    }
    if (timeoutReason != null) {
      request.expire(timeoutReason);
    }
    if (used != null && (broken || timeoutReason != null)) {
      closeSilent(used);
    } else if (used != null && overdue) {
      askForReply(used);
    }
  }

  private void askForReply(BlockingConnection used) {
    used.unblock()
        .whenComplete((count, problem) -> {
          if (problem == null && count.isEmpty()) {
            closeIfOverdue(used);
          } else {
            awaitReplyBriefly();
          }
        });
  }

  private void closeIfOverdue(BlockingConnection used) {
    boolean overdue;
    lock.lock();
    try {
      overdue = sent && used.equals(connection) && ticks >= dueTicks;
    } finally {
      lock.unlock();
    }
    if (overdue) {
      closeSilent(used);
    }
  }

  private void awaitReplyBriefly() {
    lock.lock();
    try {
      if (ticks >= dueTicks) {
        lastTicks = Math.min(lastTicks, ticks + TICKS_UNTIL_SILENT);
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Closes the command's connection if it leads to this node and has been quiet for half a second.
   */
  void closeIfSilent(Node node) {
    BlockingConnection used;
    lock.lock();
    try {
      used = sent && ticks >= TICKS_UNTIL_ACCEPTED ? connection : null;
    } finally {
      lock.unlock();
    }
    if (used != null && used.node().equals(node)) {
      connections.pool.close(used);
    }
  }

  private void closeSilent(BlockingConnection used) {
    LOG.info(
        "{} has not answered {} in time, closing the connection", used.node(), request.command);
    connections.pool.close(used);
  }

  /** Whether a server is believed to have accepted the command, so that it is now blocked there. */
  public boolean isAccepted() {
    return accepted;
  }

  /**
   * The number of timer ticks spent waiting for the reply. It stops growing if the timer that
   * watches the deadlines has died.
   */
  public long ticksWaited() {
    return ticksWaited.get();
  }

  /**
   * Returns why the command is not waiting at a server, or null. For health checks: never blocks.
   */
  public @Nullable QueueException failure() {
    if (lock.tryLock()) {
      try {
        lastKnownProblem = currentProblem();
      } finally {
        lock.unlock();
      }
    }
    String reason = lastKnownProblem;
    return reason == null ? null : new QueueConnectionException(reason, null);
  }

  private @Nullable String currentProblem() {
    boolean silent = !replied && ticks >= (sent ? dueTicks : 0) + TICKS_UNTIL_SILENT;
    return lastError == null && silent
        ? connections.topology.nodeOf(request) + " does not answer"
        : lastError;
  }

  @Override
  public void onAnswered(Request<?> done) {
    BlockingConnection free = null;
    lock.lock();
    try {
      sent = false;
      replied = true;
      accept();
      if (!unblocking) {
        free = connection;
        connection = null;
      }
    } finally {
      lock.unlock();
    }
    if (free != null) {
      connections.pool.release(free);
    }
  }

  @Override
  public void onRetryableError(Request<?> returned, RetryableError error) {
    BlockingConnection used = connection();
    if (used != null) {
      connections.topology.onRetryableError(used.node(), request, error);
    }
    onAttemptFailed(error.mayHaveRun(), error.message());
  }

  @Override
  public void onLost(Request<?> returned, boolean mayHaveRun) {
    onAttemptFailed(mayHaveRun, "the connection was lost");
  }

  private void onAttemptFailed(boolean mayHaveRun, String reason) {
    BlockingConnection old;
    lock.lock();
    try {
      request.uncertain |= mayHaveRun;
      old = connection;
      connection = null;
      sent = false;
      ticks = 0;
    } finally {
      lock.unlock();
    }
    if (old != null) {
      connections.pool.close(old);
    }
    if (connections.pool.isClosed()) {
      request.result.completeExceptionally(
          new QueueConnectionException("the client was closed", null));
    } else {
      retry(reason);
    }
  }

  /**
   * Unblocks the command at the server if it is still waiting. {@link #result} completes in any
   * case.
   */
  public void cancel() {
    boolean atServer;
    lock.lock();
    try {
      if (cancelled || replied) {
        return;
      }
      cancelled = true;
      atServer = sent;
      unblocking = sent;
    } finally {
      lock.unlock();
    }
    if (atServer) {
      unblock(0);
    } else {
      request.answerNil();
    }
  }

  private void unblock(int tries) {
    BlockingConnection target = connection();
    if (target == null) {
      return;
    }
    target.unblock().whenComplete((count, problem) -> onUnblockReply(tries, count, problem));
  }

  private void onUnblockReply(
      int tries, @Nullable OptionalLong count, @Nullable Throwable problem) {
    if (problem != null && !connections.pool.isClosed()) {
      LOG.warn("CLIENT UNBLOCK failed: {}", Futures.cause(problem).toString());
    }
    boolean refused = count == null || count.isEmpty();
    BlockingConnection free = null;
    boolean waiting;
    lock.lock();
    try {
      waiting = sent;
      if (waiting && count != null && count.orElse(0) > 0) {
        unblocking = false; // the reply is on its way and releases the connection
        return;
      }
      if (waiting && refused && request.command.consumes()) {
        unblocking = false; // if CLIENT UNBLOCK was lost, the connection is stale and is not reused
        lastTicks = Math.min(lastTicks, ticks + TICKS_AFTER_CANCEL);
        return;
      }
      if (!waiting) {
        unblocking = false;
        free = connection;
        connection = null;
      }
    } finally {
      lock.unlock();
    }
    if (free != null) {
      connections.pool.release(free);
    } else if (waiting && refused) {
      BlockingConnection stuck = connection();
      if (stuck != null) {
        connections.pool.close(stuck);
      }
    } else if (waiting) {
      connections.timer().after(DelayedExecutor.backoff(tries), () -> unblock(tries + 1));
    }
  }

  private @Nullable BlockingConnection connection() {
    lock.lock();
    try {
      return connection;
    } finally {
      lock.unlock();
    }
  }
}
