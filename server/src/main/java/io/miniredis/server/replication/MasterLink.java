package io.miniredis.server.replication;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.AppendFsync;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.ServerControl;
import io.miniredis.server.engine.client.NoConnection;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.keyspace.ReplicationRole;
import io.miniredis.server.engine.memory.SnapshotLimiter;
import io.miniredis.server.persistence.Persistence;
import io.miniredis.server.persistence.SyncFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this replica in step with one master, on a thread of its own: it connects, synchronizes,
 * follows the stream, and begins again after a failure.
 *
 * <p>A broken connection is retried at once, and then every second. Data that this server cannot
 * take is retried after ever longer pauses, since each attempt costs the master a snapshot. After a
 * slow load the pause is longer still, so that clients are served for most of the time. The log
 * gets a reason once, until another one follows.
 */
public final class MasterLink {
  private static final Logger LOG = LoggerFactory.getLogger(MasterLink.class);
  private static final long RETRY_MILLIS = 1000;
  private static final long FIRST_RETRY_MILLIS = 50;
  private static final long MAX_RETRY_MILLIS = 300_000;
  private static final long PAUSE_PER_LOAD = 4; // as a multiple of its duration
  private static final long WAIT_MILLIS = 5;
  private static final long MAX_PARK_NANOS = 100_000_000; // the ticker need not show real time
  private static final long MORE_ROOM = 1 << 20;

  /** The steps of a link. ROLE has their names. */
  private enum State {
    CONNECT,
    CONNECTING,
    HANDSHAKE,
    SYNC,
    CONNECTED
  }

  private final String host;
  private final int port;
  private final Engine engine;
  private final Persistence persistence;
  private final ReplicaData data;
  private final ReplicaFeeds feeds;
  private final StreamDelay delay;
  private final LinkUptime uptime;
  private final AtomicLong currentAttempts = new AtomicLong();
  private final AtomicLong totalAttempts = new AtomicLong();
  private final ThreadFactory threads;
  private final Thread thread;
  private volatile boolean stopped;
  private volatile Attempt attempt = new Attempt();
  private volatile State state = State.CONNECT;
  private volatile boolean hasBeenUp;

  private volatile long unappliedBytes;
  private volatile String failure = "";
  private long backoffMillis = RETRY_MILLIS;
  private long retryMillis;
  private String lastPosition = ""; // in the history, at the last failure

  MasterLink(
      String host,
      int port,
      Engine engine,
      Persistence persistence,
      ReplicaData data,
      ReplicaFeeds feeds,
      StreamDelay delay,
      LinkUptime uptime) {
    this.host = host;
    this.port = port;
    this.engine = engine;
    this.persistence = persistence;
    this.data = data;
    this.feeds = feeds;
    this.delay = delay;
    this.uptime = uptime;
    threads = engine.tasks().threads("mini-redis-replica");
    thread = threads.newThread(this::run);
  }

  /** One connection, which is also a client in CLIENT LIST while it carries the stream. */
  private final class Attempt extends NoConnection {
    final Socket socket = new Socket(Proxy.NO_PROXY);
    final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    volatile @Nullable MasterConnection connection;
    long nextLoadNanos; // the earliest retry if the data is unusable

    boolean mayChangeData() {
      return !stopped && !closed.isDone() && !isHeld();
    }

    @Override
    public boolean isMaster() {
      return true;
    }

    @Override
    public String remoteAddress() {
      return address(socket.getInetAddress(), port);
    }

    @Override
    public String localAddress() {
      return address(socket.getLocalAddress(), socket.getLocalPort());
    }

    private static String address(InetAddress address, int port) {
      String text = address.getHostAddress();
      return (text.contains(":") ? "[" + text + "]" : text) + ":" + port;
    }

    @Override
    public void close() {
      closed.complete(true);
      try {
        socket.close();
      } catch (IOException e) {
        LOG.debug("closing the connection to the master", e);
      }
    }
  }

  void start() {
    thread.start();
  }

  /** Ends the link. It changes no data after the caller has unlocked all shards. */
  void stop() {
    stopped = true;
    uptime.down();
    attempt.close();
    LockSupport.unpark(thread);
  }

  /** Closes the connection, so that the link synchronizes again. All shards are locked. */
  void reconnect() {
    attempt.close();
  }

  // ---- figures

  /** The master as ROLE and INFO show it. */
  public ReplicationRole.Master describe() {
    return new ReplicationRole.Master(host, port, state().name().toLowerCase(Locale.ROOT));
  }

  /** A connection that was closed here is down at once, before the thread has noticed. */
  private State state() {
    return attempt.closed.isDone() ? State.CONNECT : state;
  }

  public boolean isUp() {
    return state() == State.CONNECTED;
  }

  /** Whether the link has been up since REPLICAOF. */
  public boolean hasBeenUp() {
    return hasBeenUp;
  }

  /** Whether a snapshot is being received or loaded. */
  public boolean isSynchronizing() {
    return state() == State.SYNC;
  }

  public LinkUptime uptime() {
    return uptime;
  }

  /** The attempts to connect since the link went down, including one that has succeeded. */
  public long currentAttempts() {
    return currentAttempts.get();
  }

  /** The attempts to connect since REPLICAOF. */
  public long totalAttempts() {
    return totalAttempts.get();
  }

  /** The seconds since the master has sent anything; -1 without a connection. */
  public long silentSeconds() {
    return figure(MasterConnection::silentSeconds);
  }

  /** The bytes of the snapshot; -1 if they are unknown. */
  public long snapshotSize() {
    return figure(MasterConnection::snapshotSize);
  }

  /** The bytes of the snapshot that have arrived. */
  public long snapshotReceived() {
    return Math.max(0, figure(MasterConnection::snapshotReceived));
  }

  private long figure(ToLongFunction<MasterConnection> figure) {
    MasterConnection connection = attempt.connection;
    return connection == null ? -1 : figure.applyAsLong(connection);
  }

  /** The bytes of the stream that have arrived and are not applied. */
  public long unappliedBytes() {
    return unappliedBytes;
  }

  /** The reason why the link is down; empty if it is up, or has not failed yet. */
  public String failure() {
    return failure;
  }

  // ---- the thread

  private void run() {
    // Only now, with the locks: the stream gets all of a transaction that has run REPLICAOF.
    data.runIf(() -> !stopped, feeds::unfollow);
    while (!stopped) {
      if (isHeld()) {
        pause(WAIT_MILLIS);
      } else {
        pause(runAttempt());
      }
    }
  }

  /** Whether CLIENT PAUSE, a shutdown or a test keeps the data as it is. */
  private boolean isHeld() {
    return engine.pausedCommands().isOn() || delay.isPaused();
  }

  private void pause(long millis) {
    long end = engine.ticker().nanos() + TimeUnit.MILLISECONDS.toNanos(millis);
    while (!stopped && end - engine.ticker().nanos() > 0) {
      LockSupport.parkNanos(Math.min(end - engine.ticker().nanos(), MAX_PARK_NANOS));
    }
  }

  private void pauseUntilDiskHasMoreRoom(long maxMillis) {
    long least = Long.MAX_VALUE;
    for (long waited = 0; waited < maxMillis && !stopped; waited += RETRY_MILLIS) {
      pause(RETRY_MILLIS); // first, as the temporary files are deleted in the background
      long usable = data.usableBytes();
      least = Math.min(least, usable);
      if (usable - least > Math.max(MORE_ROOM, least / 2)) {
        return;
      }
    }
  }

  /** Runs one connection to its end, and returns the milliseconds until the next. */
  private long runAttempt() {
    Attempt current = new Attempt();
    current.nextLoadNanos = engine.ticker().nanos();
    attempt = current;
    try {
      if (!stopped) {
        connect(current);
      }
      return down(current, "the connection was closed by this replica", false);
    } catch (SyncFile.StorageException e) {
      String reason =
          "its snapshot cannot be stored here (" + e.getMessage() + "); free disk space";
      pauseUntilDiskHasMoreRoom(down(current, reason, true));
      return 0;
    } catch (UnusableDataException e) {
      return down(current, String.valueOf(e.getMessage()), true);
    } catch (IOException e) {
      return down(current, Objects.requireNonNullElse(e.getMessage(), e.toString()), false);
    } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
      LOG.debug("The link to the master has failed", e);
      return down(current, e.toString(), true);
    }
  }

  private long down(Attempt current, String cause, boolean isDataUnusable) {
    String reason = current.closed.isDone() ? "Connection with master lost" : cause;
    current.close();
    boolean wasUp = state == State.CONNECTED;
    if (wasUp) {
      boolean wasStable = TimeUnit.SECONDS.toMillis(uptime.upSeconds()) > MAX_RETRY_MILLIS;
      backoffMillis = wasStable ? RETRY_MILLIS : backoffMillis;
      currentAttempts.set(0);
    }

    data.runIf(
        () -> !stopped,
        () -> {
          uptime.down();
          engine.role().linkIsUp(false);
          if (wasUp && isDataUnusable) {
            feeds.endHistory();
          }
        });
    state = State.CONNECT;
    unappliedBytes = 0;
    if (!stopped && !reason.equals(failure)) {
      LOG.warn("The link to MASTER {}:{} is down: {}", host, port, reason);
    }
    failure = reason;
    if (isDataUnusable) {
      backoffMillis = Math.min(MAX_RETRY_MILLIS, 2 * backoffMillis);
      return Math.max(backoffMillis, awaitRestoredIndexes(current));
    }
    String position = feeds.backlog.id() + feeds.backlog.offset();
    retryMillis =
        position.equals(lastPosition)
            ? Math.min(RETRY_MILLIS, 2 * retryMillis)
            : FIRST_RETRY_MILLIS;
    lastPosition = position;
    return retryMillis;
  }

  /**
   * Waits for the search indexes of restored data, whose rebuild counts as part of the failed load.
   * Returns the milliseconds for which clients are served before the next load.
   */
  private long awaitRestoredIndexes(Attempt current) {
    long begin = engine.ticker().nanos();
    while (data.isRebuildingRestored() && !stopped) {
      pause(WAIT_MILLIS);
    }
    long rebuild = engine.ticker().nanos() - begin;
    return TimeUnit.NANOSECONDS.toMillis(current.nextLoadNanos - begin + PAUSE_PER_LOAD * rebuild);
  }

  private void connect(Attempt current) throws IOException {
    if (failure.isEmpty()) {
      LOG.info("Connecting to MASTER {}:{}", host, port);
    }
    currentAttempts.incrementAndGet();
    totalAttempts.incrementAndGet();
    state = State.CONNECTING;
    Config config = engine.config();
    try (MasterConnection master =
        new MasterConnection(current.socket, host, port, config, engine.stats(), engine.ticker())) {
      current.connection = master;
      state = State.HANDSHAKE;
      ServerControl server = engine.serverControl();
      boolean usesTls = config.isOn(Settings.TLS_REPLICATION) && server.tlsPort() != 0;
      master.greet(usesTls ? server.tlsPort() : server.port());
      MasterConnection.Start start = master.requestStream(feeds.backlog);
      if (start.isFull() && !synchronize(current, master, start)) {
        return;
      }
      Session session =
          engine.sessionRegistry().make(current, engine.users(), engine.clock().millis());
      try {
        if (data.runIf(() -> !stopped && !current.closed.isDone(), () -> up(start, session))) {
          follow(current, master, session);
        }
      } finally {
        engine.sessionRegistry().closed(session);
      }
    }
  }

  private boolean synchronize(
      Attempt current, MasterConnection master, MasterConnection.Start start) throws IOException {
    LOG.info("Full resync from master: {}:{}", start.id(), start.offset());
    state = State.SYNC;
    long takenNanos = engine.clock().nanos(); // a master replies as it begins the snapshot
    try (SyncFile file = data.newFile()) {
      // The disk must hold the jobs twice: in this file, and in the cache.
      master.download(file, 2 * engine.memory().hardLimit(), data.usableBytes() / 2);
      CompletableFuture<Boolean> loaded = new CompletableFuture<>();
      Thread keeper = threads.newThread(() -> keepAlive(master, loaded));
      keeper.start();
      try {
        while (isHeld() && !current.closed.isDone()) {
          pause(WAIT_MILLIS);
        }
        boolean isLoaded = load(current, file, start, takenNanos);
        while (isLoaded && lacksPromisedDurability() && !current.closed.isDone()) {
          pause(WAIT_MILLIS);
        }
        return isLoaded;
      } finally {
        loaded.complete(true);
        LockSupport.unpark(keeper);
      }
    }
  }

  private boolean load(
      Attempt current, SyncFile file, MasterConnection.Start start, long takenNanos)
      throws IOException {
    long begin = engine.ticker().nanos();
    try {
      return data.load(file, start, takenNanos, current.closed, current::mayChangeData);
    } finally {
      long end = engine.ticker().nanos();
      current.nextLoadNanos = end + PAUSE_PER_LOAD * (end - begin);
    }
  }

  /** Whether a crash after a promotion would lose writes, in spite of {@code appendfsync}. */
  private boolean lacksPromisedDurability() {
    return engine.config().get(Settings.APPENDFSYNC) == AppendFsync.ALWAYS
        && persistence.log().isWritingFirstBase();
  }

  private static void keepAlive(MasterConnection master, CompletableFuture<Boolean> loaded) {
    try {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
      while (!loaded.isDone()) {
        master.keepAlive();
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
      }
    } catch (IOException e) {
      LOG.debug("The master disconnected while its snapshot was loading", e);
    }
  }

  private void up(MasterConnection.Start start, Session session) {
    if (start.isFull()) {
      LOG.info("MASTER <-> REPLICA sync: Finished with success");
    } else {
      LOG.info("Successful partial resynchronization with master.");
      if (!start.id().equals(feeds.backlog.id())) {
        LOG.info("Master replication ID changed to {}", start.id());
        feeds.rename(start.id());
      }
    }
    session.authenticate(engine.users().unlimited());
    engine.sessionRegistry().admit(Long.MAX_VALUE);
    engine.sessionRegistry().opened(session);
    failure = "";
    uptime.up();
    engine.role().linkIsUp(true); // first: whoever sees the link up may read
    hasBeenUp = true;
    state = State.CONNECTED;
  }

  private void follow(Attempt current, MasterConnection master, Session session)
      throws IOException {
    Backlog backlog = feeds.backlog;
    Acknowledgements acknowledgements = new Acknowledgements(master, persistence, engine.ticker());
    StreamDelay.Arrivals arrivals = delay.new Arrivals(engine.ticker());
    long offset = backlog.offset();
    master.expectStream();
    try (MasterStream stream =
        new MasterStream(engine.commands(), engine.config(), engine.memory())) {
      while (!current.closed.isDone()) {
        acknowledgements.update(offset, false);
        if (isHeld()
            || engine.changeLog().isOverloaded()
            || (engine.memory().disk().isSpent() && !engine.writeRefusal().isLogFull())
            || isHeldBySnapshot()
            || !persistence.log().limitBacklog()) {
          pause(WAIT_MILLIS);
          master.expectStream();
          continue;
        }
        ByteBuffer units = stream.units((int) (arrivals.due(offset + stream.size()) - offset));
        unappliedBytes = stream.size();
        if (!units.hasRemaining()) {
          stream.receive(master);
        } else if (data.apply(units, current::mayChangeData)) {
          offset += units.remaining();
          session.lastMillis(engine.clock().millis());
          acknowledgements.update(offset, stream.consume());
        }
      }
    }
  }

  /** Like a script, the master's stream may change any key. */
  private boolean isHeldBySnapshot() {
    SnapshotLimiter snapshots = engine.snapshotLimiter();
    return snapshots.holdsWrites() || snapshots.holdsChangeOfAnyKey();
  }
}
