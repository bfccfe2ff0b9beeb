package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.cache.CacheArea;
import io.miniredis.server.value.cache.CachedRecord;
import io.miniredis.server.value.cache.DiskCache;
import io.miniredis.server.value.cache.IndexKey;
import io.miniredis.server.value.cache.RecordFiles;
import io.miniredis.server.value.cache.SortedIndex;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The jobs of a queue that are on disk, and take no memory.
 *
 * <p>A job <em>freezes</em> by leaving every list and index in memory for a record in a {@link
 * CacheArea}, with an entry in a {@link ColdOrder} for each of them. It <em>thaws</em> the other
 * way. All counts stay as they are. Neither is a change of the queue, so each server decides alone,
 * and nothing is logged.
 *
 * <p>A job thaws at the moment when it is looked up, or when it belongs at an end of a list that is
 * read. So the code that changes a queue sees only jobs in memory, and the same ones as if none had
 * frozen. A job freezes only between two commands, since it returns as another object: {@link
 * ColdMover} decides that.
 */
public final class ColdJobs {
  private static final long OBJECT_BYTES = 1600;

  /** How many jobs ahead the queue reads, or all its groups together, but each at least two. */
  private static final int READ_AHEAD = 128;

  final QueueJobs jobs;
  private final Supplier<SortedIndex> index = () -> area().index();
  private long lists;

  public final ColdList ready;
  public final ColdList dead;
  public final DelayedJobs delayed;
  public final ColdLetters letters;
  public final Set<JobGroup> groups = new LinkedHashSet<>();
  private final ColdIds ids;
  private final ColdOrder expiries;

  /** The jobs that have come to wait since the last command, and may freeze after this one. */
  final List<QueueJob> arrivals = new ArrayList<>();

  private final DiskCache cache;
  private @Nullable CacheArea area; // null while no job is on disk
  private final int[] counts = new int[JobState.values().length];
  public int scheduled;
  private long now;

  ColdJobs(QueueJobs jobs, DiskCache cache) {
    this.jobs = jobs;
    this.cache = cache;
    ready = jobs.ready.newColdList(this);
    dead = jobs.newColdList(this);
    delayed = new DelayedJobs(this);
    letters = new ColdLetters(this);
    ids = new ColdIds(this);
    expiries = newOrder();
  }

  ColdOrder newOrder() {
    return new ColdOrder(index, lists++);
  }

  public @Nullable CacheArea areaIfAny() {
    return area;
  }

  private CacheArea area() {
    if (area == null) {
      area = cache.open();
      area.records().continueAt(jobs.nextColdLocation);
    }
    return area;
  }

  /** Gives up the files. Their jobs must be gone, or no longer counted. */
  void closeArea() {
    if (area != null) {
      jobs.nextColdLocation = area.records().nextLocation();
      area.close();
      area = null;
    }
  }

  /**
   * Moves the jobs of some orders to new files, and forgets all others at once. The caller takes
   * those from the counts of the queue. If a write fails, nothing changes, and the result is false.
   */
  public boolean retainOnly(List<ColdOrder> orders) {
    CacheArea next = cache.open();
    next.records().continueAt(area().records().nextLocation());
    for (ColdOrder order : orders) {
      for (IndexKey key = order.first(); key != null; key = order.next(key, true)) {
        CachedRecord stored = area().records().read(key.location());
        if (next.records().append(stored.fields(), stored.body()) == RecordFiles.FAILED) {
          next.close();
          return false;
        }
      }
    }
    clear();
    area = next;
    next.records()
        .scan(
            0,
            stored -> {
              index(decode(stored), stored.location(), 1);
              return true;
            });
    if (size() == 0) {
      closeArea();
    }
    return true;
  }

  private void clear() {
    letters.clear();
    groups.forEach(group -> group.line.cold = null);
    ready.clear();
    dead.clear();
    delayed.onDisk.clear();
    ids.clear();
    expiries.clear();
    groups.clear();
    Arrays.fill(counts, 0);
    scheduled = 0;
    closeArea();
  }

  public int count(JobState state) {
    return counts[state.ordinal()];
  }

  public int size() {
    return count(JobState.READY) + count(JobState.DELAYED) + count(JobState.DEAD);
  }

  long bytes() {
    return OBJECT_BYTES
        + (area == null ? 0 : area.heapBytes())
        + delayed.bytes()
        + groups.size() * ColdGroup.BYTES;
  }

  void arrived(QueueJob job) {
    if (job.state != JobState.LEASED) {
      arrivals.add(job);
    }
  }

  /** Must be called before a job leaves the ready list, the dead or the delayed jobs. */
  void leaving(QueueJob job) {
    ready.leaving(job);
    dead.leaving(job);
    delayed.leaving(job);
  }

  // ---- freezing and thawing

  /** Moves a job to disk. If that fails, it stays where it is, and the result is false. */
  public boolean freeze(QueueJob job) {
    LetterIndex letterIndex = job.origin() == null ? null : jobs.letters();
    long serial = letterIndex == null ? 0 : letterIndex.serialOf(job);
    ColdRecord record = new ColdRecord(job, DelayedJobs.arrivalOf(job), serial);
    long location =
        area().index().hasRoom()
            ? area().records().append(record.fields(), record.body())
            : RecordFiles.FAILED;
    if (location == RecordFiles.FAILED) {
      return false;
    }
    jobs.lifecycle.freeze(job);
    index(record, location, 1);
    return true;
  }

  /** Brings a job back to its place in memory. */
  public QueueJob thaw(IndexKey key) {
    CachedRecord stored = area().records().read(key.location());
    ColdRecord record = decode(stored);
    jobs.lifecycle.thaw(record);
    index(record, stored.location(), -1);
    area().records().free(stored);
    return record.job();
  }

  /** Brings back the job at one end of an order, from which more are likely to follow. */
  QueueJob thawEnd(ColdOrder order, boolean isFirst) {
    IndexKey key = Objects.requireNonNull(isFirst ? order.first() : order.last());
    RecordFiles records = area().records();
    if (records.isFar(key.location())) {
      int lines = order == delayed.onDisk ? 1 : Math.max(1, groups.size());
      order.lookAhead(key, isFirst, Math.max(2, READ_AHEAD / lines), records::readAhead);
    }
    return thaw(key);
  }

  /** Writes a job again at the end of the files, so that its old one can be deleted. */
  boolean relocate(CachedRecord stored) {
    long location =
        area().index().hasRoom()
            ? area().records().append(stored.fields(), stored.body())
            : RecordFiles.FAILED;
    if (location != RecordFiles.FAILED) {
      ColdRecord record = decode(stored);
      index(record, location, 1);
      index(record, stored.location(), -1);
      area().records().free(stored);
    }
    return location != RecordFiles.FAILED;
  }

  /** Adds a job to all its orders, or with -1 removes it. */
  private void index(ColdRecord record, long location, int sign) {
    QueueJob job = record.job();
    JobMembership member = job.member();
    counts[job.state.ordinal()] += sign;
    scheduled += job.scheduled ? sign : 0;
    ids.change(job.id(new Slice()), location, sign);
    if (job.state == JobState.DELAYED) {
      delayed.onDisk.change(job.due, record.arrival(), location, sign);
    } else if (job.state == JobState.DEAD) {
      dead.change(job, location, sign);
    } else if (member == null) {
      ready.change(job, location, sign);
    }
    if (member != null) {
      index(member, location, sign);
    }
    JobDetails details = job.details;
    if (details != null && details.expiry != null && job.isWaiting()) {
      expiries.change(details.expiry.due, 0, location, sign);
    }
    if (details != null && details.origin != null) {
      letters.change(record, details.origin, location, sign);
    }
  }

  private void index(JobMembership member, long location, int sign) {
    JobGroup group = member.group;
    ColdGroup part = group.line.cold;
    if (part == null) {
      part = new ColdGroup(this, group);
      groups.add(group);
    }
    part.change(member, location, sign);
    group.line.cold = part.size() == 0 ? null : part;
    if (part.size() == 0) {
      groups.remove(group);
    }
  }

  // ---- reading

  /** Brings back the job with this id; null if none is on disk. */
  @Nullable QueueJob find(Slice id) {
    IndexKey key = area == null ? null : ids.find(id);
    QueueJob job = key == null ? null : thaw(key);
    if (job != null) {
      arrived(job);
    }
    return job;
  }

  boolean hasId(long number) {
    return ids.has(number);
  }

  /** A copy of a job that stays on disk. It must not be changed, nor passed to an operation. */
  public QueueJob peek(IndexKey key) {
    return read(key).job();
  }

  /** As {@link #peek(IndexKey)}; null if no job with this id is on disk. */
  public @Nullable QueueJob peek(Slice id) {
    IndexKey key = ids.find(id);
    return key == null ? null : peek(key);
  }

  public ColdRecord read(IndexKey key) {
    return decode(area().records().read(key.location()));
  }

  private ColdRecord decode(CachedRecord stored) {
    return ColdRecord.of(stored, name -> Objects.requireNonNull(jobs.groups().find(name)));
  }

  /** As {@link RecordFiles#scan}, with copies of the jobs. */
  long scan(long from, Predicate<QueueJob> visitor) {
    return area == null
        ? RecordFiles.END
        : area.records().scan(from, stored -> visitor.test(decode(stored).job()));
  }

  // ---- time

  /** The time of the first delay or TTL that the timer wheel lacks; Long.MAX_VALUE for none. */
  long nextDue() {
    return Math.min(delayed.nextDue(), expiries.lowest());
  }

  void turn(long tick) {
    now = tick;
  }

  /** Removes the first of those timers, if it was due at the last turn and precedes a time. */
  @Nullable QueueNode pollDueBefore(long time) {
    long due = nextDue();
    if (due > now || due >= time) {
      return null;
    }
    if (due == delayed.nextDue()) {
      return delayed.poll();
    }
    QueueJob job = thaw(Objects.requireNonNull(expiries.first()));
    JobAttributes.stopExpiry(job);
    return Objects.requireNonNull(job.details).expiry;
  }
}
