package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.queue.value.steps.JobParent;
import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.Slice;
import java.util.HashMap;
import java.util.Map;

/**
 * The memory that the active flows of a queue hold, by job group. Jobs without a group count as
 * one.
 *
 * <p>A group is charged the memory of all groups, but that of each only up to its own. So groups of
 * one size are charged everything, and together stop where a single one would. A group that holds
 * little is not charged the excess of a large one. One that holds less than an average flow is
 * treated as if it held that, since it is about to.
 */
public final class HeldMemory {
  private static final class Account {
    long bytes;
    int jobs;
  }

  private final Map<Integer, Account> accounts = new HashMap<>(); // by owner

  // A histogram of the accounts, by the highest bit of their bytes.
  private final int[] groups = new int[Long.SIZE + 1];
  private final long[] sums = new long[Long.SIZE + 1];

  private long total;
  private int jobs;

  HeldMemory() {}

  /**
   * Identifies the group for which a job's flow counts. A child has the one that it has inherited,
   * also in a queue in which it is no member of it.
   */
  static int ownerOf(QueueJob job) {
    JobParent parent = job.flow().parent;
    Slice name = parent == null ? job.group(new Slice()) : Slice.of(parent.group());
    return name == null || name.isEmpty() ? 0 : (int) Hashing.hash(name);
  }

  /** Adds the bytes that a job holds, or with -1 takes them away. */
  void count(int owner, long bytes, int sign) {
    Account account = accounts.computeIfAbsent(owner, _ -> new Account());
    tally(account, -1);
    account.bytes += sign * bytes;
    account.jobs += sign;
    tally(account, 1);
    if (account.jobs == 0) {
      accounts.remove(owner);
    }
  }

  private void tally(Account account, int sign) {
    int bucket = Long.SIZE - Long.numberOfLeadingZeros(account.bytes);
    groups[bucket] += account.jobs == 0 ? 0 : sign;
    sums[bucket] += sign * account.bytes;
    total += sign * account.bytes;
    jobs += sign * account.jobs;
  }

  /** The bytes of an average flow. */
  public long average() {
    return jobs == 0 ? 0 : total / jobs;
  }

  /** The bytes that the group of a job holds, and at least the {@link #average}. */
  public long ofGroup(QueueJob job) {
    Account account = accounts.get(ownerOf(job));
    return Math.max(average(), account == null ? 0 : account.bytes);
  }

  /** The bytes that the group of a job is charged. */
  public long chargedTo(QueueJob job) {
    long own = ofGroup(job);
    long charged = 0;
    for (int bucket = 0; bucket < sums.length; bucket++) {
      charged += Math.min(sums[bucket], groups[bucket] * own);
    }
    return charged;
  }
}
