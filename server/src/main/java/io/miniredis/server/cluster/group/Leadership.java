package io.miniredis.server.cluster.group;

import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.group.ReplicationEntry.Kind;
import io.miniredis.server.cluster.spi.GroupLog;
import io.miniredis.server.engine.client.CommitBarrier;
import io.miniredis.server.metrics.DurationHistogram;
import io.miniredis.server.value.table.Recycler;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One uninterrupted period in which a node leads its group. It turns the change log into Raft
 * entries, and releases replies when those are committed.
 *
 * <p>A leader executes commands immediately. Their effects and their waiting replies are collected
 * in a batch, called the open <em>round</em>. A round with effects becomes an entry, whose commit
 * also proves that the round's reads were current. A round without effects asks the log to confirm
 * the leadership instead. Rounds complete in order, because a read may have seen the effects of an
 * earlier one. Few rounds are in flight, so they grow under load; see {@link RoundPacer} and {@link
 * CommitDelay}.
 *
 * <p>Its monitor is acquired after the locks of shards and of the change log. Nothing blocks under
 * it, except that the import of a new group reads its temporary file.
 */
public final class Leadership implements CommitBarrier {
  private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);
  static final int MAX_PAYLOAD = GroupLog.MAX_ENTRY_BYTES - ReplicationEntry.HEADER_BYTES;
  private static final int MAX_ENTRIES_IN_FLIGHT = 8;
  // The maximum number of read-only batches that wait for Raft to confirm the leadership.
  private static final int MAX_READS_IN_FLIGHT = 8;
  // This many read-only batches may await a leadership confirmation at once. Further ones are
  // spaced out by the RoundPacer.
  private static final int UNPACED_READS = 2;
  private static final long MAX_UNSENT_BYTES = 16 << 20;

  private static final class Round {
    final List<Consumer<Boolean>> waiters = new ArrayList<>();
    // The sequence number of the log entry that must be committed before this batch's replies are
    // released.
    long sequence;
    // When this batch's log entry was proposed; 0 if the batch has only reads.
    long proposedNanos;
    boolean unconfirmed;
  }

  /** The heap that holds an entry's bytes until it is proposed, and what releases it then. */
  private record Source(int heapBytes, Runnable release) {
    static final Source NONE = of(0);

    static Source of(int heapBytes) {
      return new Source(heapBytes, () -> {});
    }
  }

  /** An entry that has not been proposed to the log yet. */
  private record Unsent(Supplier<byte[]> bytes, Source source) {}

  private final long id;
  private final ControlLoop loop;
  private final CommitDelay delay = new CommitDelay();
  private final RoundPacer writePacer = new RoundPacer();
  private final RoundPacer readPacer = new RoundPacer();
  private final GroupLog log;
  private final long term;
  private final long maxUnsentBytes;
  private final DurationHistogram commitTimes;
  private final Runnable onFailure;
  private final Deque<Round> rounds = new ArrayDeque<>();
  private final Deque<Unsent> unsent = new ArrayDeque<>();
  // The temporary RDB files from which entries not yet proposed are read. They are closed once all
  // entries are sent.
  private final Deque<Closeable> sources = new ArrayDeque<>();
  private Round open = new Round();
  private byte[] buffer = new byte[1024];
  private int length;
  private boolean flushScheduled;
  // Whether a timer is set to call flush() when the RoundPacer allows the next batch of commands to
  // start.
  private boolean awaitsPacer;
  private int readsInFlight;
  private long completedRounds;

  // The sequence numbers of the last entry that was created, that carries a change, that was
  // proposed to the log, and that was committed.
  private long created = -1;
  private long lastChange = -1;
  private long proposed = -1;
  private long committed = -1;

  private long unsentBytes;
  // The payload bytes, without entry headers, that are not committed yet.
  private long uncommittedBytes;
  private volatile long heapBytes;
  private volatile boolean overloaded;
  private volatile boolean ended;
  private volatile boolean sealed;

  /**
   * Starts a leadership in a Raft term.
   *
   * @param room the bytes of unsent entries above which writes pause
   * @param commitTimes records the time from the proposal of each round of writes to its commit
   * @param onFailure runs if the leadership fails; it must not block
   */
  Leadership(
      GroupLog log,
      ControlLoop loop,
      long term,
      long room,
      DurationHistogram commitTimes,
      Runnable onFailure) {
    id = loop.newId();
    this.loop = loop;
    maxUnsentBytes = Math.min(room, MAX_UNSENT_BYTES);
    this.log = log;
    this.term = term;
    this.commitTimes = commitTimes;
    this.onFailure = onFailure;
  }

  long id() {
    return id;
  }

  public long term() {
    return term;
  }

  /**
   * Adds the effects of one command or transaction to the batch that will become the next Raft
   * entry. Followers apply them atomically.
   *
   * @param pool gets the array in the end, if the effects take several entries
   */
  synchronized void append(byte[] bytes, int offset, int size, Recycler pool) {
    if (size > MAX_PAYLOAD) {
      // The caller never changes this large array again, so it is not copied; a copy might not fit
      // in the heap.
      Dataset unit = (from, to) -> ByteBuffer.wrap(bytes, offset + (int) from, (int) (to - from));
      Source source = new Source(bytes.length, () -> pool.retire(bytes));
      proposePieces(size, unit, Kind.PART, Kind.EFFECTS, source).proposedNanos = loop.nanos();
      send();
      return;
    }
    if (length + size > MAX_PAYLOAD) {
      closeRound(Kind.EFFECTS); // keeps a command's effects within one entry
    }
    write(bytes, offset, size);
  }

  /**
   * Proposes a log entry of the given kind, ordered after the effects of all commands executed so
   * far.
   */
  synchronized void propose(Kind kind, byte[] payload) {
    if (length > 0) {
      closeRound(Kind.EFFECTS);
    }
    write(payload, 0, payload.length);
    closeRound(kind);
  }

  /**
   * Proposes a log entry that marks a point after all commands executed so far, and returns its
   * position in the log.
   *
   * @param before receives the position before any member can apply the entry; it must not block
   */
  synchronized LogPosition mark(Kind kind, byte[] payload, Consumer<LogPosition> before) {
    if (length > 0) {
      closeRound(Kind.EFFECTS);
    }
    LogPosition position = new LogPosition(id, created + 1);
    before.accept(position);
    propose(kind, payload);
    return position;
  }

  /** Random access to the bytes of an RDB file or of a large change, which must stay unmodified. */
  interface Dataset {
    /** Returns the bytes from {@code from}, inclusive, to {@code to}, exclusive. */
    ByteBuffer read(long from, long to) throws IOException;
  }

  /**
   * Proposes an RDB file of any size that replaces the followers' data, split over as many log
   * entries as needed. Each entry's bytes are read only when it is sent.
   *
   * @param source is closed after the last entry is sent, or when the leadership ends
   */
  synchronized void proposeDataset(long size, Dataset file, Closeable source) {
    proposePieces(size, file, Kind.DATASET_PART, Kind.DATASET, Source.NONE);
    sources.add(source);
    send();
  }

  /**
   * Queues a payload of any size as consecutive log entries, whose bytes are read only when they
   * are sent. Returns the batch that completes when the last one is committed.
   *
   * @param source is held until the last entry is sent
   */
  private Round proposePieces(long size, Dataset payload, Kind part, Kind last, Source source) {
    if (length > 0) {
      closeRound(Kind.EFFECTS);
    }
    uncommittedBytes += size;
    for (long at = 0; at < size; at += MAX_PAYLOAD) {
      long from = at;
      long to = Math.min(size, from + MAX_PAYLOAD);
      Kind kind = to < size ? part : last;
      long sequence = ++created;
      unsent.add(
          new Unsent(
              () -> new ReplicationEntry(kind, id, sequence, read(payload, from, to)).toBytes(),
              to < size ? Source.NONE : source));
    }
    unsentBytes += source.heapBytes;
    lastChange = created;
    return takeOpenRound();
  }

  private static ByteBuffer read(Dataset file, long from, long to) {
    try {
      return file.read(from, to);
    } catch (IOException e) {
      throw new UncheckedIOException("the temporary copy of the imported data is unreadable", e);
    }
  }

  private void closeSources() {
    while (!sources.isEmpty()) {
      try {
        sources.remove().close();
      } catch (IOException e) {
        LOG.debug("The temporary copy of the imported data cannot be closed", e);
      }
    }
  }

  private void write(byte[] bytes, int offset, int size) {
    uncommittedBytes += size;
    int done = 0;
    while (done < size) {
      if (length == MAX_PAYLOAD) {
        createEntry(Kind.PART);
      }
      int n = Math.min(size - done, MAX_PAYLOAD - length);
      if (length + n > buffer.length) {
        buffer = Arrays.copyOf(buffer, Math.min(MAX_PAYLOAD, 2 * (length + n)));
      }
      System.arraycopy(bytes, offset + done, buffer, length, n);
      length += n;
      done += n;
    }
  }

  private void createEntry(Kind kind) {
    byte[] entry =
        new ReplicationEntry(kind, id, ++created, ByteBuffer.wrap(buffer, 0, length)).toBytes();
    unsent.add(new Unsent(() -> entry, Source.of(entry.length)));
    unsentBytes += entry.length;
    lastChange = length > 0 ? created : lastChange;
    length = 0;
  }

  private void closeRound(Kind kind) {
    createEntry(kind);
    long now = loop.nanos();
    takeOpenRound().proposedNanos = now;
    writePacer.began(now);
    send();
  }

  private Round takeOpenRound() {
    Round round = open;
    open = new Round();
    round.sequence = created;
    rounds.add(round);
    return round;
  }

  private void send() {
    while (!ended && !unsent.isEmpty() && proposed - committed < MAX_ENTRIES_IN_FLIGHT) {
      byte[] entry;
      try {
        entry = unsent.element().bytes.get();
      } catch (OutOfMemoryError e) {
        // The entry stays in the queue, and the next commit or flush tries to send it again.
        break;
      }
      proposed++;
      Source source = unsent.remove().source;
      unsentBytes -= source.heapBytes;
      source.release.run();
      log.propose(term, entry, this::fail);
    }
    if (ended || unsent.isEmpty()) {
      closeSources();
    }
    overloaded = !ended && unsentBytes > maxUnsentBytes;
    heapBytes = ended ? 0 : unsentBytes;
  }

  /** Returns the heap used by the entries that have not been proposed to the log yet. */
  long heapBytes() {
    return heapBytes;
  }

  @Override
  public synchronized void await(Executor batching, Consumer<Boolean> result) {
    if (sealed || ended) {
      result.accept(sealed);
      return;
    }
    open.waiters.add(result);
    if (!flushScheduled) {
      flushScheduled = true;
      batching.execute(this::flush);
    }
  }

  /**
   * Submits the current batch of commands: as a log entry if it has writes, else as a leadership
   * check for its reads. The batch stays open if it is empty or too many are in flight.
   */
  synchronized void flush() {
    flushScheduled = false;
    if (!unsent.isEmpty()) {
      send();
    }
    long now = loop.nanos();
    if (length > 0) {
      if (mayBeginWrite(now) && !delay.holds(open.waiters.size(), now)) {
        closeRound(Kind.EFFECTS);
      }
    } else if (!open.waiters.isEmpty() && mayBeginRead(now)) {
      Round round = takeOpenRound();
      round.unconfirmed = true;
      readsInFlight++;
      readPacer.began(now);
      log.confirmLeadership(term, leads -> confirmed(round, now, leads));
    }
  }

  private boolean mayBeginWrite(long now) {
    long entries = created - committed;
    return entries == 0
        || (entries < MAX_ENTRIES_IN_FLIGHT && !delay.isGathering() && isDue(writePacer, now));
  }

  private boolean mayBeginRead(long now) {
    return readsInFlight < UNPACED_READS
        || (readsInFlight < MAX_READS_IN_FLIGHT && isDue(readPacer, now));
  }

  /**
   * Whether another batch of commands may start now, while earlier ones are in flight. If the pacer
   * will allow it later, a timer is set to flush then.
   */
  private boolean isDue(RoundPacer pacer, long now) {
    long nanos = pacer.nanosUntilNext(now);
    if (nanos > 0 && nanos != RoundPacer.NEVER && !awaitsPacer) {
      awaitsPacer = true;
      loop.after(TimeUnit.NANOSECONDS.toMillis(nanos) + 1, this::flushPaced);
    }
    return nanos == 0;
  }

  private synchronized void flushPaced() {
    awaitsPacer = false;
    flush();
  }

  private synchronized void confirmed(Round round, long beganNanos, boolean leads) {
    readsInFlight--;
    readPacer.completed(loop.nanos() - beganNanos);
    if (!leads) {
      // The leadership check for these reads may merely have timed out. Propose an entry instead,
      // and let the reads wait for its commit, which also proves the leadership.
      round.sequence = created + 1;
      closeRound(Kind.EFFECTS);
    }
    round.unconfirmed = false;
    advance();
  }

  /** Handles the commit of the next entry. Returns false if the leadership has already ended. */
  synchronized boolean committed(ReplicationEntry entry) {
    if (ended) {
      return false;
    }
    committed = entry.sequence();
    uncommittedBytes -= entry.payload().limit();
    advance();
    return true;
  }

  private void advance() {
    while (!rounds.isEmpty()
        && !rounds.element().unconfirmed
        && rounds.element().sequence <= committed) {
      Round round = rounds.remove();
      completedRounds++;
      if (round.proposedNanos != 0) {
        measure(round);
      }
      round.waiters.forEach(waiter -> waiter.accept(true));
    }
    send();
    if (!flushScheduled && !open.waiters.isEmpty()) {
      flush();
    }
  }

  /**
   * Whether any batch of commands is waiting for its commit or, if it only reads, for Raft to
   * confirm the leadership.
   */
  public synchronized boolean hasWork() {
    return !rounds.isEmpty();
  }

  public synchronized long completedRounds() {
    return completedRounds;
  }

  /**
   * Records how long a batch of writes took to commit, and may start a group-commit delay of
   * similar length for the next batch.
   */
  private void measure(Round round) {
    long now = loop.nanos();
    long took = now - round.proposedNanos;
    commitTimes.record(took);
    writePacer.completed(took);
    long nanos = delay.begin(round.waiters.size() + open.waiters.size(), took, now);
    if (nanos > 0) {
      loop.after(TimeUnit.NANOSECONDS.toMillis(nanos) + 1, this::flush);
    }
  }

  /** The bytes of changes that are in the leader's memory, and not committed yet. */
  public synchronized long uncommittedBytes() {
    return uncommittedBytes;
  }

  /**
   * Whether too many bytes of log entries are waiting to be proposed, so that writes should pause.
   */
  boolean isOverloaded() {
    return overloaded;
  }

  /**
   * Completes with whether all changes so far are committed. Unlike {@link #commit}, it needs no
   * round trip if they already are, and so does not confirm the leadership.
   */
  synchronized CompletableFuture<Boolean> commitChanges() {
    return ended || hasUncommittedChanges() ? commit() : CompletableFuture.completedFuture(true);
  }

  /** Commits everything before a handover, so that no reply is lost. No further command may run. */
  CompletableFuture<Boolean> seal() {
    return commit().thenApply(done -> sealed = done);
  }

  @Override
  public boolean isSealed() {
    return sealed;
  }

  @Override
  public boolean hasEnded() {
    return ended;
  }

  /** Ends the leadership because one of its changes may not have reached the log. */
  void fail() {
    end();
    onFailure.run();
  }

  /**
   * Ends the leadership and fails the waiting replies. Returns whether the data in memory has
   * uncommitted changes.
   */
  synchronized boolean end() {
    ended = true;
    overloaded = false;
    unsent.clear();
    closeSources();
    unsentBytes = 0;
    heapBytes = 0;
    takeOpenRound();
    while (!rounds.isEmpty()) {
      rounds.remove().waiters.forEach(waiter -> waiter.accept(sealed));
    }
    return hasUncommittedChanges();
  }

  synchronized boolean hasUncommittedChanges() {
    return length > 0 || lastChange > committed;
  }
}
