package io.miniredis.server.queue.value;

import io.miniredis.server.queue.value.jobs.FlowIndex;
import io.miniredis.server.queue.value.jobs.JobGroup;
import io.miniredis.server.queue.value.jobs.JobGroups;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.MemoryStall;
import io.miniredis.server.queue.value.jobs.QueueStats;
import io.miniredis.server.value.PinnedValue;
import io.miniredis.server.value.bytes.Slice;
import java.util.List;

/**
 * The metrics of a queue for monitoring: jobs by state, and counters since its creation.
 *
 * @param oldestMillis how long the first of the ready jobs could have been taken, or 0
 * @param gathersWaiting the suspended jobs whose gather waits for memory or for a full queue
 * @param noWorker the suspended jobs that wait for a queue without a worker
 * @param stalledMillis see {@link MemoryStall}
 * @param unattendedMillis how long a job could have been taken, while none was leased; or 0
 * @param onDisk the ready, delayed and dead jobs that are not in memory
 * @param diskBytes their size there
 * @param busySince the tick of the last delivery to a worker that renews its leases and holds some,
 *     or 0
 * @param largest the few job groups with the most jobs
 * @param longestWaiting the few job groups whose ready jobs have waited longest
 */
public record QueueMetrics(
    int database,
    byte[] key,
    long ready,
    long oldestMillis,
    long delayed,
    long leased,
    long suspended,
    long gathersWaiting,
    long noWorker,
    long stalledMillis,
    long unattendedMillis,
    long dead,
    long onDisk,
    long diskBytes,
    long put,
    long done,
    long failed,
    long expired,
    long died,
    long stale,
    long busySince,
    boolean paused,
    CompletionTimes completions,
    List<Group> largest,
    List<Group> longestWaiting)
    implements PinnedValue.Metrics {
  private static final int TOP_GROUPS = 5;

  /**
   * A job group that stands out.
   *
   * @param jobs in any state
   * @param oldestMillis how long its first ready job has waited, or 0
   */
  public record Group(Slice name, int jobs, long oldestMillis) {
    private static Group of(JobGroup group, long now) {
      return new Group(
          group.name(new Slice()), group.members, Math.max(0, now - group.readySince()));
    }
  }

  static QueueMetrics of(int database, byte[] key, QueueValue queue, long now) {
    QueueStats totals = queue.totals();
    FlowIndex flows = queue.flowIndex();
    JobGroups groups = queue.jobs.groupsIfAny();
    return new QueueMetrics(
        database,
        key,
        queue.count(JobState.READY),
        Math.max(0, now - queue.readySince()),
        queue.count(JobState.DELAYED),
        queue.count(JobState.LEASED),
        queue.count(JobState.SUSPENDED),
        flows == null ? 0 : flows.deferredGathers(),
        flows == null ? 0 : flows.withoutWorker(),
        flows == null ? 0 : flows.stall().millis(now),
        queue.count(JobState.LEASED) == 0 && queue.canGet()
            ? Math.max(0, now - Math.max(queue.readySince(), queue.lastTick()))
            : 0,
        queue.count(JobState.DEAD),
        queue.jobsOnDisk(),
        queue.cachedBytes(),
        totals.put(),
        totals.done(),
        totals.failed(),
        totals.expired(),
        totals.dead(),
        totals.stale(),
        queue.lastDeliveryToBusyWorker(),
        queue.isPaused(),
        queue.completions().plus(new CompletionTimes()),
        groups == null ? List.of() : copies(groups.largest(TOP_GROUPS), now),
        groups == null ? List.of() : copies(groups.longestWaiting(TOP_GROUPS), now));
  }

  private static List<Group> copies(List<JobGroup> groups, long now) {
    return groups.stream().map(group -> Group.of(group, now)).toList();
  }

  @Override
  public String type() {
    return QueueValue.TYPE.name();
  }

  /** Whether the queue has no job in any state. */
  public boolean isEmpty() {
    return ready + delayed + leased + suspended + dead == 0;
  }

  /**
   * Combines the metrics of two queues: counts are added, and times take the maximum. The result
   * has the database and key of this one, and no groups.
   */
  public QueueMetrics plus(QueueMetrics other) {
    return new QueueMetrics(
        database,
        key,
        ready + other.ready,
        Math.max(oldestMillis, other.oldestMillis),
        delayed + other.delayed,
        leased + other.leased,
        suspended + other.suspended,
        gathersWaiting + other.gathersWaiting,
        noWorker + other.noWorker,
        Math.max(stalledMillis, other.stalledMillis),
        Math.max(unattendedMillis, other.unattendedMillis),
        dead + other.dead,
        onDisk + other.onDisk,
        diskBytes + other.diskBytes,
        put + other.put,
        done + other.done,
        failed + other.failed,
        expired + other.expired,
        died + other.died,
        stale + other.stale,
        Math.max(busySince, other.busySince),
        paused || other.paused,
        completions.plus(other.completions),
        List.of(),
        List.of());
  }
}
