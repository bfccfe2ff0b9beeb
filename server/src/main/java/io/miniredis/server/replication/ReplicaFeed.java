package io.miniredis.server.replication;

import io.miniredis.server.engine.client.OutputSource;
import io.miniredis.server.engine.client.ReplicaOptions;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.clock.Ticker;
import io.miniredis.server.engine.keyspace.ReplicationRole;
import io.miniredis.server.engine.stats.ServerStats;
import io.miniredis.server.outbound.RespConnection;
import io.miniredis.server.persistence.SyncFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection to one replica, after PSYNC or SYNC. It sends a snapshot if the replica needs one,
 * and then the replication stream from the {@link Backlog}.
 */
final class ReplicaFeed implements OutputSource {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaFeed.class);
  private static final int PIECE = 64 * 1024;
  private static final int MAX_QUEUED = 16 * PIECE;
  private static final byte[] END_OF_SNAPSHOT = {};

  /** The steps of a feed, with their names in INFO. */
  enum State {
    WAITS_FOR_SNAPSHOT("wait_bgsave"),
    SNAPSHOT_RUNS("wait_bgsave"),
    SENDS_SNAPSHOT("send_bulk"),
    ONLINE("online");

    final String label;

    State(String label) {
      this.label = label;
    }
  }

  final Session session;
  final ReplicaOptions options;
  final long createdNanos;

  private final boolean knowsPsync;
  private final ServerStats stats;
  private final Ticker ticker;
  private final Consumer<ReplicaFeed> onChange;
  private final String host;
  private final String name;
  private final Queue<byte[]> lines = new ConcurrentLinkedQueue<>();
  private final AtomicReference<@Nullable SyncFile> snapshot = new AtomicReference<>();
  private final AtomicLong queuedBytes = new AtomicLong(); // of `lines`
  private final SyncBackoff backoff;
  private final int delaySeconds;
  private final AtomicBoolean closed = new AtomicBoolean();
  private volatile @Nullable CompletableFuture<@Nullable String> confirmation;
  private volatile Runnable wake = () -> {};
  private volatile State state = State.WAITS_FOR_SNAPSHOT;
  private volatile Backlog.@Nullable Cursor cursor;
  private volatile boolean owesNewline;
  private volatile boolean isDiskless;
  private volatile boolean hasWholeSnapshot; // a diskless one, sent or queued
  private volatile boolean isUnconfirmed; // from the moment of its snapshot until it has the data
  private volatile long acknowledged = -1;
  private volatile long fsynced = -1;
  private volatile long contactNanos;
  private long received; // for the periodic check

  // for the event loop
  private @Nullable ByteBuffer piece;
  private long snapshotSent;
  private long snapshotSize;

  /**
   * @param knowsPsync false for SYNC, whose client gets no offset and acknowledges none
   * @param onChange runs when the feed has come online, and when it is closed
   */
  ReplicaFeed(
      Session session,
      boolean knowsPsync,
      ServerStats stats,
      Ticker ticker,
      SyncBackoff backoff,
      Consumer<ReplicaFeed> onChange) {
    this.session = session;
    this.options = session.replicaOptions();
    this.knowsPsync = knowsPsync;
    this.stats = stats;
    this.ticker = ticker;
    createdNanos = ticker.nanos();
    contactNanos = createdNanos;
    this.onChange = onChange;
    this.backoff = backoff;
    host = hostOf(session);
    name = nameOf(session);
    delaySeconds = backoff.delaySeconds(name, createdNanos);
  }

  private static String hostOf(Session session) {
    String announced = session.replicaOptions().host;
    return announced.isEmpty()
        ? session.clientConnection().remoteAddress().replaceAll("^\\[|]?:\\d+$", "")
        : announced;
  }

  /** The address of a replica, for the log. */
  static String nameOf(Session session) {
    int port = session.replicaOptions().port;
    return hostOf(session) + ":" + (port == 0 ? "<unknown-replica-port>" : port);
  }

  @Override
  public String toString() {
    return name;
  }

  /** Takes the output of the connection over. */
  void start() {
    wake = session.clientConnection().sendFrom(this);
    session.feed(this);
  }

  /** Sends nothing until the data is confirmed, and ends the connection if it is refused. */
  void holdUntil(CompletableFuture<@Nullable String> refusal) {
    confirmation = refusal;
    var unused = refusal.thenRun(this::wake);
  }

  State state() {
    return state;
  }

  boolean isClosed() {
    return closed.get();
  }

  /** Whether it has the data and follows the stream. */
  boolean isOnline() {
    return state == State.ONLINE && !options.snapshotOnly && !isClosed();
  }

  /** The seconds that its snapshot is delayed by, since earlier ones have failed. */
  int delaySeconds() {
    return delaySeconds;
  }

  /** Whether that delay has passed. */
  boolean isDue() {
    return ticker.nanos() - createdNanos >= TimeUnit.SECONDS.toNanos(delaySeconds);
  }

  /** Whether the snapshot that is being written may be its own. */
  boolean needsRunningSnapshot() {
    State now = state;
    return now == State.SNAPSHOT_RUNS || (now == State.SENDS_SNAPSHOT && isDiskless);
  }

  // ---- the steps

  /** Continues the stream without a snapshot. */
  void resume(String id, Backlog.Cursor from) {
    queue(line(options.takesNewId ? "+CONTINUE " + id : "+CONTINUE"));
    cursor = from;
    state = State.ONLINE;
  }

  /** Notes the moment of its snapshot, which is the end of the backlog. */
  void snapshotBegan(Backlog backlog) {
    if (knowsPsync) {
      queue(line("+FULLRESYNC " + backlog.id() + " " + backlog.offset()));
    }
    cursor = options.snapshotOnly ? null : backlog.cursorAt(backlog.offset());
    isUnconfirmed = options.wantsKeys;
    state = State.SNAPSHOT_RUNS;
    wake();
  }

  /** Sends a snapshot, and closes it afterwards. */
  void send(SyncFile file) {
    snapshot.set(file);
    contactNanos = ticker.nanos();
    state = State.SENDS_SNAPSHOT;
    if (isClosed()) {
      releaseSnapshot();
    }
    wake();
  }

  /** Sends a short snapshot from the heap. */
  void send(byte[] rdb) {
    queue(line("$" + rdb.length));
    queue(rdb);
    state = State.ONLINE;
  }

  /** Begins a snapshot whose bytes follow by {@link #enqueue}, and end with a mark. */
  void beginDiskless(String mark) {
    isDiskless = true;
    contactNanos = ticker.nanos();
    state = State.SENDS_SNAPSHOT; // first: no newline may follow the header
    enqueue(line("$EOF:" + mark));
  }

  /** Sends bytes of a diskless snapshot, which other feeds may share. */
  void enqueue(byte[] bytes) {
    if (!isClosed()) {
      queue(bytes);
      wake();
    }
  }

  /** Whether a diskless snapshot must wait until the replica has read more. */
  boolean isSaturated() {
    return queuedBytes.get() >= MAX_QUEUED && !isClosed();
  }

  void endDiskless(String mark) {
    hasWholeSnapshot = true;
    enqueue(RespConnection.ascii(mark));
    enqueue(END_OF_SNAPSHOT);
  }

  private void queue(byte[] bytes) {
    queuedBytes.addAndGet(bytes.length);
    lines.add(bytes);
  }

  private static byte[] line(String text) {
    return RespConnection.ascii(text + "\r\n");
  }

  /** Shows a replica that waits for its snapshot that the master lives. */
  void keepAlive() {
    owesNewline = true;
    wake();
  }

  /** Reports that there is more to send. */
  void wake() {
    wake.run();
  }

  /** Reports that the stream has grown. */
  void streamGrew() {
    if (state == State.ONLINE) {
      wake();
    }
  }

  // ---- the output

  @Override
  public @Nullable ByteBuffer next() throws IOException {
    CompletableFuture<@Nullable String> held = confirmation;
    if (held != null && !held.isDone()) {
      return null;
    }
    if (held != null && held.join() != null) {
      close();
      return null;
    }
    State now = state; // before the lines, which precede the next state's bytes
    byte[] line = lines.poll();
    if (line == END_OF_SNAPSHOT) {
      snapshotIsSent();
      return next();
    }
    if (line != null) {
      queuedBytes.addAndGet(-line.length);
      if (isDiskless) {
        contactNanos = ticker.nanos();
      }
    }
    ByteBuffer bytes = line != null ? ByteBuffer.wrap(line) : next(now);
    if (bytes == null || isClosed()) { // after the read: the bytes may be the reason
      return null;
    }
    stats.replicationOutputBytes.add(bytes.remaining());
    return bytes;
  }

  private @Nullable ByteBuffer next(State now) throws IOException {
    if (now == State.SENDS_SNAPSHOT) {
      return nextOfSnapshot();
    }
    if (now != State.ONLINE) {
      boolean owes = owesNewline;
      owesNewline = false;
      return owes ? ByteBuffer.wrap(new byte[] {'\n'}) : null;
    }
    if (options.snapshotOnly && !session.closing()) {
      session.dismiss();
    }
    if (isDiskless && acknowledged < 0) {
      return null; // a Redis finds the mark only at the end of what it has read
    }
    Backlog.Cursor from = cursor;
    return from == null ? null : from.next();
  }

  private @Nullable ByteBuffer nextOfSnapshot() throws IOException {
    SyncFile file = snapshot.get();
    if (file == null) {
      return null;
    }
    contactNanos = ticker.nanos();
    ByteBuffer buffer = piece;
    if (buffer == null) {
      piece = ByteBuffer.allocate(PIECE);
      snapshotSize = file.size();
      return ByteBuffer.wrap(line("$" + snapshotSize));
    }
    file.read(buffer.clear(), snapshotSent);
    snapshotSent += buffer.position();
    if (snapshotSent == snapshotSize) {
      piece = null;
      releaseSnapshot();
      snapshotIsSent();
    }
    return buffer.flip();
  }

  private void snapshotIsSent() {
    state = State.ONLINE;
    if (!knowsPsync || options.snapshotOnly) {
      confirm(); // it acknowledges nothing
    }
    LOG.info("Synchronization with replica {} succeeded", this);
    onChange.accept(this);
  }

  private void confirm() {
    isUnconfirmed = false;
    backoff.succeeded(name);
  }

  private void releaseSnapshot() {
    SyncFile file = snapshot.getAndSet(null);
    if (file != null) {
      file.close();
    }
  }

  @Override
  public long unsentBytes() {
    Backlog.Cursor from = cursor;
    return from == null ? 0 : from.lag();
  }

  /** The heap of the stream that it has not been sent. */
  long heapBytes() {
    Backlog.Cursor from = cursor;
    return from == null ? 0 : from.heapBytes();
  }

  /** The heap of the snapshot's bytes that it has not been sent. */
  long snapshotBytes() {
    return queuedBytes.get() + (snapshot.get() == null ? 0 : PIECE);
  }

  /** Whether other feeds may have the same arrays as {@link #snapshotBytes}. */
  boolean sharesSnapshotBytes() {
    return isDiskless && state == State.SENDS_SNAPSHOT && !hasWholeSnapshot;
  }

  // ---- acknowledgements

  /** Notes the offsets that the replica has applied and fsynced. */
  void acknowledge(long applied, long onDisk) {
    acknowledged = Math.max(acknowledged, applied);
    fsynced = onDisk;
    contactNanos = ticker.nanos();
    if (isUnconfirmed) {
      confirm();
      wake(); // the stream follows a diskless snapshot from here on
    }
  }

  /** The offset that the replica has applied; -1 before its first acknowledgement. */
  long acknowledged() {
    return acknowledged;
  }

  /**
   * Whether the peer has the stream up to an offset. One that acknowledges nothing must have been
   * sent everything, and a backup is complete when its connection ends.
   */
  boolean has(long offset) {
    return isOnline()
        && (knowsPsync ? acknowledged >= offset : lines.isEmpty() && session.unreadBytes() == 0);
  }

  /** The offset that the replica's append-only file has on disk; -1 if it has none. */
  long fsynced() {
    return fsynced;
  }

  /** The seconds since the replica has sent anything, or has read a part of its snapshot. */
  long silentSeconds() {
    return TimeUnit.NANOSECONDS.toSeconds(ticker.nanos() - contactNanos);
  }

  /** Whether the replica has been silent for too long. One that loads sends newlines. */
  boolean hasTimedOut(int seconds) {
    long bytes = session.clientConnection().bytesReceived();
    if (bytes != received) {
      received = bytes;
      contactNanos = ticker.nanos();
    }
    return (state == State.SENDS_SNAPSHOT || (state == State.ONLINE && knowsPsync))
        && silentSeconds() > seconds;
  }

  /** The replica as ROLE and INFO show it. */
  ReplicationRole.Replica describe() {
    return new ReplicationRole.Replica(
        host, options.port, Math.max(0, acknowledged), state.label, silentSeconds());
  }

  // ---- the end

  /** Closes the connection. No further byte is sent. Returns false if it was closed before. */
  boolean close() {
    if (!closed.compareAndSet(false, true)) {
      return false;
    }
    cursor = null;
    session.clientConnection().close();
    onChange.accept(this);
    return true;
  }

  /** As {@link #close}, for a cause that a new full synchronization may meet again. */
  boolean closeAsFailed() {
    if (!isClosed()) {
      backoff.failed(name, ticker.nanos()); // before the replica can ask again
    }
    return close();
  }

  /** As {@link #close}, for a replica that has left, is silent, or lags too far. */
  boolean drop() {
    return isUnconfirmed ? closeAsFailed() : close();
  }

  @Override
  public void ended() {
    if (drop() && !options.snapshotOnly) {
      LOG.info("Connection with replica {} lost.", this);
    }
    releaseSnapshot();
  }
}
