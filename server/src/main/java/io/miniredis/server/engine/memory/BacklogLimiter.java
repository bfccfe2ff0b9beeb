package io.miniredis.server.engine.memory;

import io.miniredis.server.value.cache.DiskCache;
import io.miniredis.server.value.cache.Overflow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Decides when waiting jobs move from memory to the {@link DiskCache}, and how many a server
 * accepts there. Thread-safe.
 *
 * <p>The {@linkplain #allow allowance} limits only what clients put. A job that a file, a master or
 * a leader has accepted always finds a place, and so does one of a queue that is on disk already.
 */
public final class BacklogLimiter {
  /** What the cache needs from the parts of the server that know files. */
  public interface Files {
    /** See {@link DiskCache.Host#directory}. */
    Path directory() throws IOException;

    /** See {@link DiskCache.Host#damaged}. */
    void damaged(String problem);
  }

  /** A queue keeps this much in memory, since its part of the cache takes about as much. */
  private static final long KEPT_BYTES = 256 << 10;

  private final MemoryBudget budget;
  private final DiskCache cache = new DiskCache(new Host());
  private final Overflow accepted = new Rule(false);
  private final Overflow required = new Rule(true);
  private volatile @Nullable Files files;
  private volatile long allowance;
  private volatile boolean movesEverything;

  BacklogLimiter(MemoryBudget budget) {
    this.budget = budget;
  }

  public DiskCache cache() {
    return cache;
  }

  /** Gives the cache a place. Until then, jobs stay in memory. */
  public void use(Files place) {
    files = place;
  }

  /** Sets the size of the cache up to which puts are accepted. With 0, they stop at the memory. */
  public void allow(long bytes) {
    allowance = bytes;
  }

  public long allowance() {
    return allowance;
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
   * @param isAccepted whether its jobs cannot be refused: they are loaded or replayed, or others of
   *     the queue are on disk
   */
  public Overflow overflow(boolean isAccepted) {
    return isAccepted ? required : accepted;
  }

  private long surplus(long movable, long uncounted, boolean isAccepted) {
    if (movesEverything) {
      return Overflow.EVERYTHING;
    }
    boolean isOpen = isAccepted ? allowance > 0 || cache.isInUse() : cache.fileBytes() < allowance;
    if (movable <= KEPT_BYTES || !(isOpen || isAccepted)) {
      return 0;
    }
    long limit = budget.limit();
    long waiting = Math.max(movable, budget.waitingJobs() + (uncounted > 0 ? movable : 0));
    long surplus =
        isOpen
            ? Math.max(
                waiting - limit / 4, limit / 64 + uncounted - budget.room(MemoryPurpose.JOBS))
            : uncounted - budget.room(MemoryPurpose.GROWTH);
    return Math.min(surplus, movable - KEPT_BYTES);
  }

  /** Whether a queue that has jobs on disk must get no more. */
  public boolean isFull() {
    long most = allowance;
    return most > 0 && cache.fileBytes() >= most;
  }

  /** The jobs on disk that count as if they were in memory, since the server would accept none. */
  long unacceptedBytes() {
    return allowance > 0 || movesEverything ? 0 : cache.recordBytes();
  }

  /** The error line for a put while {@link #isFull}. */
  String fullError() {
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

  private final class Host implements DiskCache.Host {
    @Override
    public Path directory() throws IOException {
      Files place = files;
      if (place == null) {
        throw new IOException("the server has no directory");
      }
      return place.directory();
    }

    @Override
    public long indexBytes() {
      return Math.min(budget.limit() / 128, 16 << 20);
    }

    @Override
    public void damaged(String problem) {
      Files place = files;
      if (place != null) {
        place.damaged(problem);
      }
    }
  }
}
