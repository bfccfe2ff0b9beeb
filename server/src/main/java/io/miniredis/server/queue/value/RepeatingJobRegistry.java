package io.miniredis.server.queue.value;

import io.miniredis.server.engine.spec.FeatureVersion;
import io.miniredis.server.queue.value.jobs.QueueEntry;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.jobs.QueueJobs;
import io.miniredis.server.queue.value.jobs.QueueVisitor;
import io.miniredis.server.queue.value.jobs.RepeatSchedule;
import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.RecordTable;
import io.miniredis.server.value.table.TableSnapshotIterator;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The repeating jobs of a queue, by name. */
public final class RepeatingJobRegistry {
  private static final int OBJECT_BYTES = 32;
  private static final int MAX_REMOVED = 1000;
  private static final int REMOVED_BYTES = 96; // around the name

  private final QueueJobs jobs;
  private @Nullable RecordTable byName; // created with the first
  private @Nullable Set<String> removed; // names, the oldest first; created with the first
  private long bytes = OBJECT_BYTES;

  RepeatingJobRegistry(QueueJobs jobs) {
    this.jobs = jobs;
  }

  boolean isEmpty() {
    RecordTable table = byName;
    return table == null || table.size() == 0;
  }

  long bytes() {
    RecordTable table = byName;
    return bytes + (table == null ? 0 : table.heapBytes());
  }

  /** Returns a repeating job, or null. */
  public @Nullable RepeatingJob find(Slice name) {
    RecordTable table = byName;
    return table == null ? null : (RepeatingJob) table.find(name);
  }

  /** Visits all repeating jobs, unordered. */
  public void forEach(Consumer<RepeatingJob> visitor) {
    RecordTable table = byName;
    if (table != null) {
      table.forEach(o -> visitor.accept((RepeatingJob) o));
    }
  }

  /** The {@link FeatureVersion} that a server needs to read all schedules. */
  int featureVersion() {
    int[] version = {FeatureVersion.FIRST};
    forEach(repeat -> version[0] = Math.max(version[0], repeat.schedule().featureVersion()));
    return version[0];
  }

  /** Adds a repeating job, replacing one of the same name. Must be followed by {@link #next}. */
  RepeatingJob put(Slice name, Slice payload, RepeatSchedule schedule) {
    RecordTable table = byName;
    if (table == null) {
      table = new RecordTable();
      byName = table;
    }
    RepeatingJob repeat = new RepeatingJob(jobs, name, payload, schedule);
    RepeatingJob old = find(name);
    if (old != null) {
      repeat.skipped = old.skipped;
      remove(old);
    }
    forgetRemoved(name.toString());
    table.insert(repeat, Hashing.hash(name));
    bytes += repeat.bytes();
    return repeat;
  }

  /** Removes a repeating job, and remembers its name so that Q.REPEAT NX does not restore it. */
  void end(RepeatingJob repeat) {
    remove(repeat);
    rememberRemoved(repeat.name(new Slice()));
  }

  /**
   * Whether a repeating job with this name was recently removed by {@link #end}, and has not been
   * added again.
   */
  public boolean wasRemoved(Slice name) {
    return removed != null && removed.contains(name.toString());
  }

  void rememberRemoved(Slice name) {
    if (removed == null) {
      removed = new LinkedHashSet<>();
    }
    bytes += removed.add(name.toString()) ? REMOVED_BYTES + name.length() : 0;
    if (removed.size() > MAX_REMOVED) {
      forgetRemoved(removed.iterator().next());
    }
  }

  private void forgetRemoved(String name) {
    if (removed != null && removed.remove(name)) {
      bytes -= REMOVED_BYTES + name.length();
    }
  }

  void countSkipped(RepeatingJob repeat, long times) {
    beforeChange(repeat);
    repeat.skipped += times;
  }

  /**
   * Restores a repeating job's count of skipped runs from a snapshot.
   *
   * @throws IllegalArgumentException if there is no such job, or the number is invalid
   */
  void restoreSkipped(Slice name, Slice times) {
    RepeatingJob repeat = find(name);
    if (repeat == null || !times.isLong()) {
      throw new IllegalArgumentException("the skipped times of " + name + " are invalid");
    }
    repeat.skipped = times.asLong();
  }

  private void remove(RepeatingJob repeat) {
    RecordTable table = byName;
    if (table != null) {
      Slice name = repeat.name(new Slice());
      table.removeAt(table.locate(name.array(), name.offset(), name.length(), Hashing.hash(name)));
      repeat.leave();
      bytes -= repeat.bytes();
    }
  }

  void clear() {
    List<RepeatingJob> all = new ArrayList<>();
    forEach(all::add);
    all.forEach(this::remove);
  }

  /**
   * Schedules the next run of a repeating job.
   *
   * @param at the time of that run, in milliseconds since the epoch
   * @param pending the unfinished job of its latest run, or null
   * @param due the tick at which its timer fires
   */
  void next(RepeatingJob repeat, long at, @Nullable QueueJob pending, long due, long now) {
    beforeChange(repeat);
    repeat.last(pending);
    repeat.leave();
    repeat.at(at);
    jobs.timed(repeat, due, now);
  }

  private void beforeChange(RepeatingJob repeat) {
    if (byName != null) {
      byName.beforeChange(repeat);
    }
  }

  /**
   * Passes the names of recently removed repeating jobs to the visitor, and returns an iterator
   * that passes it the existing jobs incrementally. Returns null if there are no jobs to visit.
   */
  @Nullable TableSnapshotIterator walk(QueueVisitor image) {
    showRemoved(image);
    return byName == null ? null : byName.walk(o -> show((RepeatingJob) o, image));
  }

  void moved() {
    if (byName != null) {
      byName.moved();
    }
  }

  private void showRemoved(QueueVisitor image) {
    for (String name : removed == null ? Set.<String>of() : removed) {
      Slice key = Slice.of(name.getBytes(StandardCharsets.ISO_8859_1));
      image.entry(QueueEntry.UNREPEATED, key, new Slice(), 0);
    }
  }

  void show(QueueVisitor image) {
    showRemoved(image);
    forEach(repeat -> show(repeat, image));
  }

  private static void show(RepeatingJob repeat, QueueVisitor image) {
    image.repeat(
        repeat.name(new Slice()),
        repeat.payload(new Slice()),
        repeat.schedule(),
        repeat.at(),
        repeat.lastId());
    if (repeat.skipped != 0) {
      image.entry(
          QueueEntry.SKIPPED, repeat.name(new Slice()), new Slice().number(repeat.skipped), 0);
    }
  }
}
