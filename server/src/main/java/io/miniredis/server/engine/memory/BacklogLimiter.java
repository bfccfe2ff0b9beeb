package io.miniredis.server.engine.memory;

import io.miniredis.server.value.cache.DiskCache;
import io.miniredis.server.value.cache.Overflow;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when waiting jobs move from memory to the {@link DiskCache}, and how many a server
 * accepts there. Thread-safe.
 *
 * <p>The {@linkplain #allow allowance} limits only what clients put. A job that a file, a master or
 * a leader has accepted always finds a place, and so does one of a queue that is on disk already.
 *
 * <p>The cache shares its {@link Volume} with the log, which comes first. Where the cache would
 * take the room for the next snapshot, jobs stay in memory for as long as they fit there.
 */
public final class BacklogLimiter {
  /**
   * What the last measurement of the disk leaves for the cache, in bytes.
   *
   * @param fullAt the size of its files at which the disk will probably count as full
   * @param ceiling the size beyond which they would take the room for the next snapshot
   * @param reserve the free space that other files must leave, beside that for a snapshot
   */
  public record Volume(long fullAt, long ceiling, long reserve) {
    public static final Volume UNLIMITED = new Volume(Long.MAX_VALUE, Long.MAX_VALUE, 0);
  }

  private static final Logger LOG = LoggerFactory.getLogger(BacklogLimiter.class);

  /** A write may succeed between two that fail, so a failure ends only after this many ticks. */
  private static final int TICKS_TO_RECOVER = 100;

  private final MemoryBudget budget;
  private final DiskCache cache;

  private final AtomicLong lowestRecordBytes = new AtomicLong(Long.MAX_VALUE);

  private volatile long allowance;
  private volatile boolean movesEverything;
  private volatile Volume volume = Volume.UNLIMITED;
  private volatile @Nullable String recentFailure;
  private int ticksSinceFailure; // confined to the cron

  BacklogLimiter(MemoryBudget budget) {
    this.budget = budget;
    // In 256 MiB, that is a page for each of 1,000 groups.
    cache = new DiskCache(() -> Math.min(budget.limit() / 10, 64 << 20));
  }

  /**
   * The pause after optional work that has read all jobs on disk, such as a save point. Such work
   * then takes at most a tenth of the time.
   */
  public static long pauseAfter(long tookNanos) {
    return 9 * tookNanos;
  }

  public DiskCache cache() {
    return cache;
  }

  /** Sets the size of the cache up to which puts are accepted. With 0, they stop at the memory. */
  public void allow(long bytes) {
    if (bytes != allowance) {
      renewReserve();
      allowance = bytes;
    }
  }

  public long allowance() {
    return allowance;
  }

  public void fitInto(Volume measured) {
    volume = measured;
  }

  public Volume volume() {
    return volume;
  }

  /** The bytes by which the files may grow until the allowance or the disk refuses puts. */
  public long room() {
    return Math.max(0, Math.min(allowance, shareOfVolume()) - cache.fileBytes());
  }

  /** Whether the disk stops puts earlier than the allowance does. */
  public boolean isBoundByVolume() {
    return shareOfVolume() < allowance;
  }

  /** Puts stop before the disk is full, so that other data can still be written. */
  private long shareOfVolume() {
    long fullAt = Math.max(0, volume.fullAt);
    return fullAt - Math.min(fullAt / 8, budget.limit());
  }

  /**
   * The bytes by which the files may grow without a new job. One that fails is written again, and
   * the files are compacted only once a third of them is unused.
   */
  public long possibleGrowth() {
    long used = cache.recordBytes();
    return Math.clamp(used + used / 2 - cache.fileBytes(), 0, Math.max(0, used / 2));
  }

  /** Lets every job that can move do so after each command, however much memory is free. */
  public void moveEverything(boolean on) {
    movesEverything = on;
  }

  public boolean movesEverything() {
    return movesEverything;
  }

  /**
   * The rule for a queue.
   *
   * @param isReplayed whether a file, a master or a leader has accepted its jobs
   * @param isOnDisk whether others of them are on disk
   */
  public Overflow overflow(boolean isReplayed, boolean isOnDisk) {
    return new Rule(isReplayed || isOnDisk);
  }

  /** The surplus of all waiting jobs together. */
  public long surplus(boolean isAccepted) {
    return surplus(budget.waitingJobs(), 0, isAccepted);
  }

  private long surplus(long movable, long uncounted, boolean isAccepted) {
    if (movesEverything) {
      return Overflow.EVERYTHING;
    }
    boolean isOpen =
        (isAccepted ? allowance > 0 || cache.isInUse() : room() > 0)
            && cache.fileBytes() < volume.ceiling;
    if (movable == 0 || !(isOpen || isAccepted)) {
      return 0;
    }
    long limit = budget.limit();
    long waiting = Math.max(movable, budget.waitingJobs() + (uncounted > 0 ? movable : 0));
    return isOpen
        ? Math.max(waiting - limit / 4, limit / 64 + uncounted - budget.room(MemoryPurpose.JOBS))
        : uncounted - budget.room(MemoryPurpose.GROWTH);
  }

  /** Whether a queue that has jobs on disk must get no more. */
  public boolean isFull() {
    return allowance > 0 && room() == 0;
  }

  /**
   * Whether running jobs may still add others, by follow-ups and gathers. They may exceed the
   * allowance by a sixteenth, beside the jobs that may yet come from the memory. A backlog that was
   * loaded, or accepted under a higher limit, must drain too, so it has that reserve above the
   * lowest size that it has had.
   */
  public boolean hasReserveLeft() {
    long used = cache.recordBytes();
    long most = allowance;
    if (used <= most || movesEverything) {
      if (lowestRecordBytes.get() > most && used > 0) {
        lowestRecordBytes.set(most);
      }
      return true;
    }
    long lowest = lowestRecordBytes.accumulateAndGet(used, Math::min);
    return used - lowest < most / 16 + budget.limit() / 4;
  }

  /** Notes that a file, a master or a leader decides on the backlog, which gets a new reserve. */
  public void renewReserve() {
    lowestRecordBytes.set(Long.MAX_VALUE);
  }

  /** Why the cache could not be written within the last seconds; null if it could. */
  public @Nullable String writeFailure() {
    String failure = cache.writeFailure();
    return failure == null ? recentFailure : failure;
  }

  /** Logs when writes to the cache begin to fail, and when that has ended. For the cron. */
  public void tick() {
    String failure = cache.writeFailure();
    if (failure != null) {
      if (recentFailure == null) {
        LOG.warn(
            "Waiting jobs cannot move to disk: {}. They stay in memory, and puts are refused once"
                + " that is full. Free space in dir, or check its disk and permissions",
            failure);
      }
      recentFailure = failure;
      ticksSinceFailure = 0;
    } else if (recentFailure != null && ++ticksSinceFailure >= TICKS_TO_RECOVER) {
      LOG.info("Writes to the cache files of waiting jobs no longer fail");
      recentFailure = null;
    }
  }

  /** The jobs on disk that count as if they were in memory, since the server would accept none. */
  long unacceptedBytes() {
    return allowance > 0 || movesEverything ? 0 : cache.recordBytes();
  }

  /** The error line for a put while {@link #isFull}, or a follow-up beyond the reserve. */
  public String fullError() {
    if (isBoundByVolume()) {
      return "OOM waiting jobs have used their share of the disk, and the rest is kept for the log and other data; let workers catch up, delete jobs, or add disk space";
    }
    return String.format(
        Locale.ROOT,
        "OOM waiting jobs have reached 'queue-disk-limit' of %d bytes; let workers catch up, delete"
            + " jobs, or raise the limit",
        allowance);
  }

  private final class Rule implements Overflow {
    private final boolean isAccepted;

    Rule(boolean isAccepted) {
      this.isAccepted = isAccepted;
    }

    @Override
    public long surplus(long movable, long uncounted) {
      return BacklogLimiter.this.surplus(movable, uncounted, isAccepted);
    }

    @Override
    public DiskCache cache() {
      return cache;
    }
  }
}
