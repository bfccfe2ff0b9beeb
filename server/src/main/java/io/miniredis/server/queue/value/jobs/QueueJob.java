package io.miniredis.server.queue.value.jobs;

import static io.miniredis.server.value.bytes.ByteArrayViews.LONG_LE;

import io.miniredis.server.queue.value.options.JobLimits;
import io.miniredis.server.queue.value.steps.DeferredGather;
import io.miniredis.server.queue.value.steps.JobChildren;
import io.miniredis.server.queue.value.steps.JobStep;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.PackedRecord;
import io.miniredis.server.value.table.Recycler;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A job of a queue. Its id, put time and payload are packed into one byte array, its record. Only
 * {@link JobLifecycle} changes it.
 */
public class QueueJob extends QueueNode {
  private static final int HEAD = Long.BYTES;
  private static final int OBJECT_BYTES = 64;
  public static final long DELIVERIES_PER_MILLI = 1000; // more than are possible

  /** The largest delivery number, low enough that numbering one more batch cannot overflow. */
  public static final long MAX_DELIVERY = Long.MAX_VALUE - Integer.MAX_VALUE - 1;

  /** The largest valid timestamp. */
  public static final long LATEST = 1L << 53;

  public JobState state = JobState.READY;
  public int deliveries;
  public long delivery;
  public @Nullable JobDetails details;
  public @Nullable QueueConsumer consumer; // of the last delivery
  boolean marked;
  boolean scheduled; // put with a delay that is not over
  public boolean throttled; // postponed, by its consumer or during its turn in its group
  public boolean ended;
  boolean thawed; // has been on disk, so a scan of the ids may have missed it
  public boolean resets; // of a successor: it inherits nothing from a failed delivery
  boolean active; // counts for the GROUPACTIVE of its group

  /** A job in a priority queue. */
  static final class Prioritized extends QueueJob {
    private static final int OBJECT_BYTES = 72;
    private static final int NOWHERE = -1;

    long priority;
    int place = NOWHERE; // index in the heap of ready jobs

    Prioritized(byte[] record, long priority) {
      super(record);
      this.priority = priority;
    }

    @Override
    public long priority() {
      return priority;
    }

    @Override
    int objectBytes() {
      return OBJECT_BYTES;
    }

    boolean isOut() {
      return place == NOWHERE;
    }

    void takenOut() {
      place = NOWHERE;
    }

    boolean comesBefore(Prioritized other) {
      return priority < other.priority || (priority == other.priority && due < other.due);
    }
  }

  public QueueJob(byte[] record) {
    super(record);
  }

  /**
   * Packs a job's id, put time and payload into a byte array. The array is not modified, so copies
   * of a queue can share it, unless it is a recycled one.
   *
   * @param millis the put time in milliseconds since the epoch
   */
  public static byte[] record(Slice id, Slice payload, long millis, Recycler recycler) {
    byte[] record =
        PackedRecord.create(
            PackedRecord.NO_EXPIRY,
            id.array(),
            id.offset(),
            id.length(),
            HEAD + payload.length(),
            recycler);
    LONG_LE.set(record, PackedRecord.valueOffset(record), millis);
    payload.copyTo(record, PackedRecord.valueOffset(record) + HEAD);
    return record;
  }

  /** The record for a copy of this job. */
  public final byte[] recordForCopy() {
    return PackedRecord.isRecycled(record) ? record.clone() : record;
  }

  /** Gives up the record. Its id and payload must not be read after the command. */
  final void retireTo(Recycler recycler) {
    if (PackedRecord.isRecycled(record)) {
      recycler.retire(record);
    }
  }

  /** Orders jobs by id, alike on every server. */
  public static int compareIds(QueueJob a, QueueJob b) {
    int endOfA = PackedRecord.valueOffset(a.record);
    return Arrays.compare(a.record, 1, endOfA, b.record, 1, PackedRecord.valueOffset(b.record));
  }

  /** Points {@code into} at the id. */
  public final Slice id(Slice into) {
    return PackedRecord.key(record, into);
  }

  /** Points {@code into} at the payload. */
  public final Slice payload(Slice into) {
    PackedRecord.value(record, into);
    return into.wrap(record, into.offset() + HEAD, into.length() - HEAD);
  }

  /** The tick at which the job was put. */
  public final long putAt() {
    return (long) LONG_LE.get(record, PackedRecord.valueOffset(record));
  }

  public final JobState state() {
    return state;
  }

  /**
   * Whether a consumer may still acknowledge or fail the job: it is leased, or its lease has
   * expired and it was not delivered again.
   */
  public final boolean isHeld() {
    return state == JobState.LEASED || delivery != 0;
  }

  /** The bytes of the job's id, payload, errors and headers. They are the same on disk. */
  public final long contentBytes() {
    long bytes = (long) id(new Slice()).length() + payload(new Slice()).length();
    JobDetails d = details;
    return d == null ? bytes : bytes + length(d.error) + length(d.attempts) + length(d.headers);
  }

  private static int length(byte @Nullable [] bytes) {
    return bytes == null ? 0 : bytes.length;
  }

  /** Whether the job {@linkplain #isHeld is held} by the delivery with this number. */
  public final boolean isHeldBy(long number) {
    return isHeld() && delivery == number;
  }

  /** The number of deliveries, including the current one. */
  public final int deliveries() {
    return deliveries;
  }

  /**
   * The delivery count of a held job. It is at least 1, even if Q.RETRY has reset the count after
   * the lease expired.
   */
  public final int countedDeliveries() {
    return state == JobState.LEASED ? deliveries : Math.max(1, deliveries);
  }

  /**
   * The unique number that identifies the job's latest delivery; 0 once the consumer has ended that
   * delivery. It outlives an expired lease, so that a late consumer can still acknowledge the job
   * until it is delivered again.
   */
  public final long delivery() {
    return delivery;
  }

  /** The tick of the last delivery, which is encoded in the delivery number. */
  public final long deliveredAt() {
    return delivery / DELIVERIES_PER_MILLI;
  }

  /**
   * The sort key among jobs in the same state: the time when the job is due, became ready, or died.
   */
  public final long rank() {
    return due;
  }

  /** Whether the job has left the queue. */
  public final boolean hasEnded() {
    return ended;
  }

  /** The message of the last failure, or null. */
  public final byte @Nullable [] error() {
    JobDetails d = details;
    return d == null ? null : d.error;
  }

  /** The packed {@link JobHeaders}, or null. Must not be changed. */
  public final byte @Nullable [] headers() {
    JobDetails d = details;
    return d == null ? null : d.headers;
  }

  /** The consumer that holds the lease; null if there is none, or it is unknown. */
  public final @Nullable QueueConsumer consumer() {
    return state == JobState.LEASED ? consumer : null;
  }

  public final JobProgress progress() {
    JobDetails d = details;
    return d == null || d.progress == null ? JobProgress.NONE : d.progress;
  }

  /**
   * The progress that clients see. Each child that has ended counts as a report. Unless the worker
   * has reported a progress of its own, that of a waiting parent is the share of its ended
   * children.
   */
  public final JobProgress progressWithChildren() {
    JobProgress own = progress();
    long ended = flow().endedChildren();
    if (ended == 0) {
      return own;
    }
    JobChildren open = flow().open();
    int percent = own.percent();
    if (open != null
        && open.count() > 0
        && state != JobState.LEASED
        && percent == 0
        && own.message().isEmpty()) {
      percent = 100 * (open.count() - open.unfinished()) / open.count();
    }
    return new JobProgress(own.reports() + ended, percent, own.message());
  }

  /** The last failed attempts, the oldest first, in a new list. */
  public final List<JobAttempt> attempts() {
    JobDetails d = details;
    return JobAttempt.unpack(d == null ? null : d.attempts);
  }

  /** The job of the same id that takes this one's place when its delivery ends; null if none. */
  public final @Nullable QueueJob successor() {
    JobDetails d = details;
    return d == null ? null : d.successor;
  }

  public final JobLimits limits() {
    JobDetails d = details;
    return d == null ? JobLimits.NONE : d.limits;
  }

  /**
   * Returns the job's workflow state: its steps and its parent. It is empty for a job that has
   * neither.
   */
  public final JobFlow flow() {
    JobDetails d = details;
    return d == null ? JobFlow.NONE : d.flow;
  }

  /** Whether the job has had a step, or has a parent. */
  public final boolean hasFlow() {
    return flow() != JobFlow.NONE;
  }

  /**
   * Whether the job continues a flow that has begun, and so is delivered before new jobs: see
   * {@link StartedJobs}.
   */
  final boolean isStarted() {
    JobFlow flow = flow();
    return flow != JobFlow.NONE
        && origin() == null
        && (flow.hasBegun() || (flow.parent != null && flow.parent.sharesQueue));
  }

  /** Whether GROUPACTIVE lets the job run in any case: it counts already, or it is a child. */
  final boolean isUnderWay() {
    return active || flow().parent != null;
  }

  /** What each delivery counts for COSTRATE. */
  public final int cost() {
    return limits().cost();
  }

  /** The tick at which the wait of a suspended job ends, or {@link JobStep#NEVER}. */
  public final long deadline() {
    DeferredGather deferred = flow().deferred;
    JobStep last = flow().last();
    long after =
        deferred != null ? deferred.timeout().deadline() : last == null ? 0 : last.deadline;
    return after == JobStep.NEVER ? after : Math.clamp(putAt() + after, 0, LATEST);
  }

  public final JobIsolation isolation() {
    JobDetails d = details;
    return d == null ? JobIsolation.NONE : d.isolation;
  }

  /** Whether the job has lost a lease, and so may be a poison job: see {@link SuspectJobs}. */
  public final boolean isSuspect() {
    return isolation() != JobIsolation.NONE;
  }

  /** Whether the job is not leased, but the worker whose lease has expired may still run it. */
  public final boolean hasLostLease() {
    return state != JobState.LEASED && (isHeld() || isSuspect());
  }

  /** Whether the job is delayed because it has failed. */
  public final boolean awaitsRetry() {
    return state == JobState.DELAYED && deliveries > 0 && !throttled;
  }

  /**
   * The end of the job's backoff or postponement, which a replacing put must respect; 0 if it has
   * none.
   */
  public final long heldUntil() {
    return state == JobState.DELAYED && (deliveries > 0 || throttled) ? due : 0;
  }

  /** The membership in its group, or null. */
  public final @Nullable JobMembership member() {
    JobDetails d = details;
    return d == null ? null : d.member;
  }

  /** The group, or null. */
  public final @Nullable JobGroup group() {
    JobMembership member = member();
    return member == null ? null : member.group;
  }

  /**
   * Whether the job is ready, but still waits inside its group instead of in the queue's ready
   * list.
   */
  public final boolean waitsForGroup() {
    JobMembership member = member();
    return member != null && member.place == JobMembership.Place.IN_LINE;
  }

  /** Points {@code into} at the name of the group; null if there is none. */
  public final @Nullable Slice group(Slice into) {
    JobGroup group = group();
    return group == null ? null : group.name(into);
  }

  /** Visits the attributes that go with the job into a dead-letter queue, and back. */
  public final void showPortable(BiConsumer<JobAttribute, Slice> visitor) {
    Slice group = group(new Slice());
    if (group != null) {
      visitor.accept(JobAttribute.GROUP, group);
    }
    byte[] headers = headers();
    if (headers != null) {
      visitor.accept(JobAttribute.HEADERS, Slice.of(headers));
    }
    if (!limits().isEmpty()) {
      visitor.accept(JobAttribute.LIMITS, limits().text());
    }
    flow().show(visitor);
  }

  /** For a dead letter, describes the queue in which it died; null for any other job. */
  public final @Nullable JobOrigin origin() {
    JobDetails d = details;
    return d == null ? null : d.origin;
  }

  /** The priority, in a priority queue; the lowest is taken first. */
  public long priority() {
    return 0;
  }

  /** The end of the delay or lease in ticks, for delayed and leased jobs. */
  public final long due() {
    return due;
  }

  /** Whether the job is ready or delayed. */
  public final boolean isWaiting() {
    return state == JobState.READY || state == JobState.DELAYED;
  }

  /**
   * Whether DEADAGE and MAXDEAD may delete it: it is dead, or a dead letter that nobody works on.
   */
  public final boolean isDiscardable() {
    return state == JobState.DEAD || (origin() != null && isWaiting());
  }

  /**
   * Whether the job has a TTL or a group, so that its expiry or the group's rate limit must be
   * checked before it is delivered.
   */
  public final boolean hasConditions() {
    JobDetails d = details;
    return d != null && (d.expiry != null || d.member != null);
  }

  /** Whether the TTL of the job has expired. */
  public final boolean isStale(long now) {
    JobDetails d = details;
    return d != null && d.expiry != null && d.expiry.due <= now;
  }

  /** Whether the job is delayed, leased or suspended. */
  public final boolean isTimed() {
    return state == JobState.DELAYED || state == JobState.LEASED || state == JobState.SUSPENDED;
  }

  int objectBytes() {
    return OBJECT_BYTES;
  }

  final long bytes() {
    JobDetails d = details;
    return objectBytes() + PackedRecord.heapBytes(record) + (d == null ? 0 : d.bytes());
  }
}
