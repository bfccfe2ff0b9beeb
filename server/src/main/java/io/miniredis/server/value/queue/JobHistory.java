package io.miniredis.server.value.queue;

import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.PackedRecord;
import io.miniredis.server.value.table.TableSnapshotIterator;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The past of a queue: finished jobs, their results, and the ids that count as duplicates. Finished
 * jobs and results share one limit of size, and the oldest go first.
 */
final class JobHistory {
  private static final Slice NOTHING = new Slice();

  /** The finished jobs that stay on a server that is nearly full. */
  private static final int MIN_FINISHED = 100;

  private static final long MILLIS_PER_MEMORY_CHECK = 1000;

  // Each is created with its first entry.
  private @Nullable RecentIds ids; // of recent jobs, existing or not
  private @Nullable RecentIds results;
  private @Nullable RecentIds finished;
  private long memoryCheck; // the tick of the next one

  long bytes() {
    return bytes(ids) + bytes(results) + bytes(finished);
  }

  private static long bytes(@Nullable RecentIds table) {
    return table == null ? 0 : table.bytes();
  }

  /** Whether a client may still rely on an id or a result. Finished jobs only inform. */
  boolean isNeeded() {
    return size(ids) + size(results) > 0;
  }

  private static int size(@Nullable RecentIds table) {
    return table == null ? 0 : table.size();
  }

  /** Remembers an id until a time, which must not be before those of the others. */
  void remember(Slice id, long until) {
    if (ids == null) {
      ids = new RecentIds();
    }
    ids.remember(id, NOTHING, until);
  }

  void forgetId(Slice id) {
    if (ids != null) {
      ids.forget(id);
    }
  }

  boolean knows(Slice id, long now) {
    return ids != null && ids.knows(id, now);
  }

  /** Keeps a result until a time, which must not be before those of the others. */
  void result(Slice id, Slice result, long until) {
    if (results == null) {
      results = new RecentIds();
    }
    results.remember(id, result, until);
  }

  /** Points {@code into} at the result of a job; null if there is none. */
  @Nullable Slice result(Slice id, long now, Slice into) {
    return results == null ? null : results.find(id, now, into);
  }

  /** Keeps the facts of a job that is about to leave the queue. */
  void finish(QueueJob job, JobOutcome outcome, long now, long until) {
    RecentIds table = finished();
    table.expire(now, 2); // no timer does it on a replica
    long last = table.isEmpty() ? 0 : FinishedJob.order(table.inOrder().before.record);
    long order = Math.max(last + 1, now * QueueJobs.NUMBERS_PER_MILLI);
    table.remember(FinishedJob.pack(job, outcome, now, until, order), until);
  }

  /**
   * Adds a finished job of a file.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  void restoreFinished(Slice id, Slice value, long until) {
    FinishedJob.unpack(id, value, until);
    finished().remember(id, value, until);
  }

  private RecentIds finished() {
    if (finished == null) {
      finished = new RecentIds();
    }
    return finished;
  }

  @Nullable FinishedJob finished(Slice id, long now) {
    QueueNode entry = finished == null ? null : finished.entry(id, now);
    return entry == null ? null : unpack(entry);
  }

  private static FinishedJob unpack(QueueNode entry) {
    return FinishedJob.unpack(
        PackedRecord.key(entry.record, new Slice()),
        PackedRecord.value(entry.record, new Slice()),
        entry.due);
  }

  /** A replica has no timer that drops the expired ones, which are the oldest. */
  int countFinished(long now) {
    int count = size(finished);
    QueueNode end = finished == null ? QueueNode.end() : finished.inOrder();
    for (QueueNode entry = end.after; entry != end && entry.due <= now; entry = entry.after) {
      count--;
    }
    return count;
  }

  /** The id of the oldest finished job, or null. */
  @Nullable Slice oldestFinished() {
    return finished == null || finished.isEmpty()
        ? null
        : PackedRecord.key(finished.inOrder().after.record, new Slice());
  }

  /** Visits finished jobs, the newest first, after skipping {@code start} of them. */
  void forEachFinished(long start, long count, long now, Consumer<FinishedJob> visitor) {
    QueueNode end = finished == null ? QueueNode.end() : finished.inOrder();
    long index = 0;
    for (QueueNode entry = end.before;
        entry != end && index < start + count;
        entry = entry.before) {
      if (entry.due > now && index++ >= start) {
        visitor.accept(unpack(entry));
      }
    }
  }

  /** Visits the finished jobs of one step of a scan, and returns the next cursor; 0 at the end. */
  long scanFinished(long cursor, long now, Consumer<FinishedJob> visitor) {
    if (finished == null) {
      return 0;
    }
    return finished.scan(
        cursor,
        entry -> {
          if (entry.due > now) {
            visitor.accept(unpack(entry));
          }
        });
  }

  /** Forgets the end and the result of a job. */
  void forget(Slice id) {
    forgetFinished(id);
    if (results != null) {
      results.forget(id);
    }
  }

  void forgetFinished(Slice id) {
    if (finished != null) {
      finished.forget(id);
    }
  }

  /** Drops the finished jobs and results for which the options leave no room, but for the last. */
  void limit(QueueOptions options) {
    long maxBytes = options.value(QueueOption.RESULTBYTES);
    if (options.results() == 0) {
      forEachOf(table -> table.expire(Long.MAX_VALUE, Integer.MAX_VALUE), results, finished);
    }
    while (maxBytes > 0 && entryBytes(results) + entryBytes(finished) > maxBytes) {
      if (finished != null && finished.size() > 1 && oldest(finished) <= oldest(results)) {
        if (results != null && !results.isEmpty()) {
          results.forget(PackedRecord.key(finished.inOrder().after.record, new Slice()));
        }
        finished.forgetFirst();
      } else if (results != null && results.size() > 1) {
        results.forgetFirst();
      } else {
        return;
      }
    }
  }

  private static long entryBytes(@Nullable RecentIds table) {
    return table == null ? 0 : table.entryBytes();
  }

  /** The expiry of the oldest entry that may be dropped. */
  private static long oldest(@Nullable RecentIds table) {
    return table == null || table.size() < 2 ? Long.MAX_VALUE : table.inOrder().after.due;
  }

  /** The finished jobs that may make room for data; 0 unless a check of the memory is due. */
  int dispensable(long now) {
    return nextMemoryCheck() <= now ? size(finished) - MIN_FINISHED : 0;
  }

  void memoryChecked(long now) {
    memoryCheck = now + MILLIS_PER_MEMORY_CHECK;
  }

  private long nextMemoryCheck() {
    return size(finished) > MIN_FINISHED ? memoryCheck : Long.MAX_VALUE;
  }

  /** The time of the next expiry or check of the memory; Long.MAX_VALUE if there is none. */
  long nextDue() {
    return Math.min(
        Math.min(next(ids), nextMemoryCheck()), Math.min(next(results), next(finished)));
  }

  private static long next(@Nullable RecentIds table) {
    return table == null ? Long.MAX_VALUE : table.next();
  }

  /** Removes expired entries, with a limited amount of work. Returns the work done. */
  int expire(long now, int max) {
    int n = ids == null ? 0 : ids.expire(now, max);
    n += results == null ? 0 : results.expire(now, max - n);
    return finished == null ? n : n + finished.expire(now, max - n);
  }

  void show(QueueVisitor image) {
    visit(image, RecentIds::forEach);
  }

  /** Begins to visit everything in steps, in no order. */
  List<TableSnapshotIterator> walk(QueueVisitor image) {
    List<TableSnapshotIterator> tables = new ArrayList<>();
    visit(image, (table, visitor) -> tables.add(table.walk(visitor)));
    return tables;
  }

  private void visit(QueueVisitor image, BiConsumer<RecentIds, RecentIds.Visitor> visit) {
    if (ids != null) {
      visit.accept(ids, (id, value, until) -> image.remembered(id, until));
    }
    if (results != null) {
      visit.accept(results, image::result);
    }
    if (finished != null) {
      visit.accept(
          finished, (id, value, until) -> image.entry(QueueEntry.FINISHED, id, value, until));
    }
  }

  void moved() {
    forEachOf(RecentIds::moved, ids, results, finished);
  }

  /** Orders the entries that were loaded in no order. */
  void sort() {
    forEachOf(RecentIds::sort, ids, results);
    if (finished != null) {
      finished.inOrder().sort(entry -> FinishedJob.order(entry.record));
    }
  }

  private static void forEachOf(Consumer<RecentIds> action, @Nullable RecentIds... tables) {
    for (RecentIds table : tables) {
      if (table != null) {
        action.accept(table);
      }
    }
  }
}
