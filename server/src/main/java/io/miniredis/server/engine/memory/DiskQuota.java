package io.miniredis.server.engine.memory;

import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.cache.DiskCache;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Keeps writes within the free disk space of a server with a log, or of a leader's group. The disks
 * are measured several times per second, and each measurement issues a new {@link Grant}, which
 * this class enforces. It is checked at the same points as the {@link MemoryBudget}. Thread-safe.
 */
public final class DiskQuota {
  /**
   * The size in bytes from which a write must claim disk quota before it runs. Smaller writes are
   * charged afterwards.
   */
  public static final int LARGE = 64 << 10;

  private static final String ADVICE = "; delete keys, or free or add disk space";
  private static final long UNLIMITED = 1L << 60;

  /**
   * The writes that are allowed until the next measurement.
   *
   * @param bytes how much the log, or the data, may grow before writes wait for the next grant
   * @param largest the size of the largest write for which it is worth waiting
   * @param isFull whether writes that add data are refused
   * @param hasReserve whether those that {@linkplain MemoryPurpose#STEP may use the reserve} still
   *     run then
   */
  public record Grant(long bytes, long largest, boolean isFull, boolean hasReserve) {
    /** A grant that limits no sizes. */
    public static Grant unlimited(boolean isFull) {
      return new Grant(UNLIMITED, UNLIMITED, isFull, !isFull);
    }
  }

  private record Limits(Grant grant, long logged, long stored, long cached) {}

  private final ServerConditions conditions;
  private final AtomicLong logged = new AtomicLong();
  private final AtomicLong claimed = new AtomicLong(); // by large writes, under this grant
  private final AtomicLong wanted = new AtomicLong(); // by the largest write that waits
  private final AtomicBoolean hasWaiters = new AtomicBoolean();
  private volatile Limits limits = new Limits(Grant.unlimited(false), UNLIMITED, UNLIMITED, 0);
  private volatile long stored;
  private @Nullable DiskCache cache; // set before any command runs

  public DiskQuota(ServerConditions conditions) {
    this.conditions = conditions;
  }

  /** Charges the growth of a cache's files as if it were logged. */
  void charge(DiskCache files) {
    cache = files;
  }

  private long cached() {
    return cache == null ? 0 : cache.fileBytes();
  }

  private long roomForLog(Limits now, long loggedBytes) {
    return now.logged - loggedBytes - Math.max(0, cached() - now.cached);
  }

  /** The bytes that have been {@linkplain #log logged} so far. */
  public long logged() {
    return logged.get();
  }

  /**
   * Sets the disk space that writes may use, after a new measurement.
   *
   * @param loggedBytes the size of all logged changes when the disks were measured
   * @param storedBytes the size of the data at that moment
   * @return whether writes are waiting for space, which the caller must resume
   */
  public boolean grant(Grant next, long loggedBytes, long storedBytes) {
    stored = storedBytes;
    limits = new Limits(next, loggedBytes + next.bytes, storedBytes + next.bytes, cached());
    claimed.set(0);
    wanted.updateAndGet(bytes -> bytes <= next.bytes || bytes > next.largest ? 0 : bytes);
    conditions.update(ServerConditions.DISK_FULL, this::isFull);
    conditions.update(ServerConditions.LOG_FULL, this::isSpent);
    return hasWaiters.getAndSet(false);
  }

  /**
   * Lets writes wait for the next grant, because the disk has less room than was measured. The
   * deletions on a disk that is known to be full go on.
   */
  public void revoke() {
    Limits now = limits;
    if (!now.grant.isFull) {
      limits = new Limits(now.grant, logged.get(), now.stored, now.cached);
      conditions.update(ServerConditions.LOG_FULL, this::isSpent);
    }
  }

  /**
   * Charges bytes that were appended to the log against the quota. Once it is used up, writes wait.
   */
  public void log(int bytes) {
    if (roomForLog(limits, logged.addAndGet(bytes)) <= 0) {
      conditions.update(ServerConditions.LOG_FULL, this::isSpent);
    }
  }

  /**
   * Reports the current size of the data. It counts against the quota too, since a snapshot must
   * hold it, and a short command can create much of it.
   */
  void store(long bytes) {
    if (bytes >= limits.stored) {
      stored = bytes;
      conditions.update(ServerConditions.LOG_FULL, this::isSpent);
    }
  }

  private long room() {
    Limits now = limits;
    return Math.min(roomForLog(now, logged.get()), now.stored - stored);
  }

  /** The size of the largest write that waits for room; 0 if there is none. */
  public long wanted() {
    return wanted.get();
  }

  /**
   * Whether the quota is used up, so that writes must wait. Space that a waiting large write needs
   * counts as used, so that small writes cannot starve it.
   */
  public boolean isSpent() {
    return room() <= wanted.get();
  }

  /**
   * Whether a write of this size must wait until more disk quota is granted. If not, and the write
   * is large, its bytes are deducted from the current quota.
   */
  public boolean lacksRoomFor(long bytes) {
    boolean waits = bytes < LARGE ? isSpent() : !claim(bytes);
    if (waits) {
      hasWaiters.set(true);
    }
    return waits;
  }

  private boolean claim(long bytes) {
    if (claimed.addAndGet(bytes) <= room()) {
      return true;
    }
    claimed.addAndGet(-bytes);
    wanted.accumulateAndGet(bytes, Math::max);
    conditions.update(ServerConditions.LOG_FULL, this::isSpent);
    return false;
  }

  /** Whether a write of this size must be refused. A replica cannot refuse those of its master. */
  public boolean isTooLarge(long bytes) {
    return bytes >= LARGE
        && bytes > limits.grant.largest
        && (isOfGroup() || !conditions.has(ServerConditions.REPLICA));
  }

  private boolean isOfGroup() {
    return conditions.has(ServerConditions.RAFT_LOG);
  }

  /** The error line for a write that would not fit even after a compaction of the log. */
  public String tooLargeError() {
    return "OOM the write is too large for the space that is left on the "
        + (isOfGroup() ? "disks of the group" : "disk")
        + ADVICE;
  }

  /** The error line for a command with the flag {@code denyoom} while {@link #isFull}. */
  String fullError() {
    return "OOM command not allowed when the "
        + (isOfGroup() ? "disks of the group are full (alarm disk-full)" : "disk is full")
        + ADVICE;
  }

  /**
   * Throws an OOM error if a write of this many bytes is too large for the remaining disk space.
   * For writes whose size is known only while they run.
   */
  void require(long bytes) {
    if (isTooLarge(bytes)) {
      throw CommandError.of(tooLargeError());
    }
  }

  /** Whether writes that add data are refused. */
  public boolean isFull() {
    return limits.grant.isFull;
  }

  boolean hasReserveLeft() {
    return limits.grant.hasReserve;
  }
}
