package io.miniredis.server.engine.memory;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.MaxmemoryPolicy;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.stats.ServerStats;
import io.miniredis.server.engine.stats.SlowCommandRecorder;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Removes keys until no more memory is used than the limit, as {@code maxmemory-policy} chooses
 * them. For one thread at a time; it locks one shard after the other, never two.
 */
public final class KeyEviction {
  /** The outcome of an eviction run. */
  public enum Result {
    /** Memory usage is within the limit, or eviction is suspended. */
    DONE,
    /** Time ran out; it continues with the next command, or in the background. */
    UNFINISHED,
    /** Memory usage exceeds the limit, and no evictable key is left. */
    FAILED
  }

  private static final int KEYS_PER_CLOCK_CHECK = 16;

  private final Config config;
  private final Clock clock;
  private final MemoryBudget budget;
  private final EvictionSampler evictionSampler;
  private final BooleanSupplier isAllowed;
  private final SlowCommandRecorder slowCommandRecorder;
  private final ServerStats stats;

  /**
   * Creates the evictor for one thread.
   *
   * @param isAllowed whether eviction is allowed right now
   */
  public KeyEviction(
      Config config,
      Clock clock,
      MemoryBudget budget,
      EvictionSampler evictionSampler,
      BooleanSupplier isAllowed,
      SlowCommandRecorder slowCommandRecorder,
      ServerStats stats) {
    this.config = config;
    this.clock = clock;
    this.budget = budget;
    this.evictionSampler = evictionSampler;
    this.isAllowed = isAllowed;
    this.slowCommandRecorder = slowCommandRecorder;
    this.stats = stats;
  }

  /** Whether eviction is allowed right now. A pause or a long script suspends it. */
  boolean isAllowed() {
    return isAllowed.getAsBoolean();
  }

  /**
   * Evicts keys until memory usage is within the limit or the time budget runs out. In the latter
   * case, schedules the rest for later.
   */
  Result run() {
    Result result = Result.DONE;
    if (budget.room(MemoryPurpose.DATA) < 0 && isAllowed()) {
      result = evict();
    }
    stats.evictionEnded(result == Result.DONE, clock.nanos());
    if (result == Result.UNFINISHED) {
      budget.scheduleEviction();
    }
    return result;
  }

  /** Whether there is an eviction policy, and eviction is allowed right now. */
  boolean isOn() {
    return budget.isCache() && isAllowed();
  }

  /**
   * Evicts the bytes that a command lacks, however long it takes, and returns whether it could. If
   * the keys that may be evicted have fewer bytes, it evicts none.
   *
   * @param margin further bytes to evict if there are any
   * @param own the command's keys, which stay; null if it has not been read yet
   */
  boolean free(long bytes, long margin, @Nullable OwnKeys own) {
    return bytes <= budget.stored() - budget.startup()
        && isOn()
        && evictionSampler.canFree(bytes, config.get(Settings.MAXMEMORY_POLICY).isVolatile(), own)
        && evictUpTo(bytes + margin, own) >= bytes;
  }

  /** Evicts until the given bytes are freed or no key is left, and returns the bytes freed. */
  private long evictUpTo(long bytes, @Nullable OwnKeys own) {
    MaxmemoryPolicy policy = config.get(Settings.MAXMEMORY_POLICY);
    long begin = clock.nanos();
    long freed = 0; // by this loop: other loops write meanwhile
    for (Result one = Result.DONE; freed < bytes && one == Result.DONE; ) {
      long before = budget.stored();
      one = evictionSampler.evictOneExcept(policy, own);
      freed += Math.max(0, before - budget.stored());
    }
    slowCommandRecorder.took("eviction-cycle", clock.nanos() - begin);
    return freed;
  }

  /**
   * Returns how many bytes of data may be evicted to make room for buffers and copies: the amount
   * above three quarters of the memory limit. Returns 0 if eviction is off.
   */
  long spare() {
    long limit = Math.min(budget.maxmemory(), budget.currentHeapLimit());
    return isOn() ? Math.max(0, budget.stored() - (limit - limit / 4)) : 0;
  }

  /**
   * Evicts keys to free up to {@code bytes}, but only from the data above three quarters of the
   * memory limit ({@link #spare}), and except those of a command.
   */
  void freeSpare(long bytes, @Nullable OwnKeys own) {
    long wanted = Math.min(bytes, spare());
    if (wanted > 0) {
      evictUpTo(wanted, own);
    }
  }

  /**
   * Evicts keys to free the working memory that a command lacks, and returns whether it did. It
   * evicts more than the {@link #spare} bytes only if the command would not fit even after all
   * other clients have freed their buffers.
   *
   * @param buffers bytes of its client's buffers
   * @param own the command's keys, which stay; null if it has not been read yet
   */
  boolean freeWorking(long missing, long buffers, @Nullable OwnKeys own) {
    boolean lacksItAlone = missing > budget.heldByOthers(buffers);
    return (lacksItAlone || missing <= spare()) && free(missing, 0, own);
  }

  /**
   * Returns the bytes to evict for a command whose data exceeds a limit. They include its working
   * memory if that would be lacking even after all other clients have freed their buffers.
   *
   * @param data the bytes beyond the limit of its data
   * @param hard the bytes beyond the hard limit
   * @param buffers bytes of its client's buffers
   */
  long neededBy(long data, long hard, long buffers) {
    return hard - data > budget.heldByOthers(buffers) ? hard : data;
  }

  private Result evict() {
    if (budget.maxmemory() == 0) {
      budget.warnOfFullHeap();
      return Result.FAILED;
    }
    MaxmemoryPolicy policy = config.get(Settings.MAXMEMORY_POLICY);
    long begin = clock.nanos();
    Result result = policy == MaxmemoryPolicy.NOEVICTION ? Result.FAILED : evict(policy);
    slowCommandRecorder.took("eviction-cycle", clock.nanos() - begin);
    return result;
  }

  private Result evict(MaxmemoryPolicy policy) {
    long allowed = allowedNanos(config.integer(Settings.MAXMEMORY_EVICTION_TENACITY));
    long start = clock.nanos();
    for (int evicted = 1; ; evicted++) {
      Result one = evictionSampler.evictOneExcept(policy, null);
      if (one != Result.DONE) {
        return one;
      }
      if (budget.room(MemoryPurpose.DATA) >= 0) {
        return Result.DONE;
      }
      if (evicted % KEYS_PER_CLOCK_CHECK == 0 && clock.nanos() - start > allowed) {
        return Result.UNFINISHED;
      }
    }
  }

  /**
   * Returns how long one command may spend evicting. Each step of {@code
   * maxmemory-eviction-tenacity} adds 50 µs up to 10, and 15% above that; 100 means no limit.
   */
  static long allowedNanos(int tenacity) {
    if (tenacity <= 10) {
      return 50_000L * tenacity;
    }
    return tenacity < 100 ? (long) (500_000 * Math.pow(1.15, tenacity - 10.0)) : Long.MAX_VALUE;
  }
}
