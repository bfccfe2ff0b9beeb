package io.miniredis.server.queue.value.jobs;

import io.miniredis.protocol.Numbers;
import io.miniredis.server.value.bytes.ByteArrayViews;
import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.PackedRecord;
import io.miniredis.server.value.table.RecordTable;
import io.miniredis.server.value.table.TableSnapshotIterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The jobs of a queue by id. Given ids are in a hash table. Automatic ids are consecutive numbers,
 * and mostly used in that order: they are in pages, so that a run of jobs needs one hash and one
 * cache miss.
 */
public final class JobIndex {
  private static final int PAGE = 32;
  private static final int OBJECT_BYTES = 88; // with the slice

  /**
   * The jobs of one range of {@link #PAGE} consecutive automatic ids. A snapshot saves them
   * together.
   */
  private static final class Page extends RecordTable.Holder {
    static final int BYTES = 32 + 32 + 16 + 4 * PAGE; // with the record and the array

    long number;
    final @Nullable QueueJob[] jobs = new QueueJob[PAGE];
    int size;

    Page() {
      super(PackedRecord.of(Slice.of(new byte[Long.BYTES]), new Slice()));
    }

    /**
     * Sets this page's number, which is also its key in the hash table of pages. The page must not
     * be in that table at the time.
     */
    void number(long value) {
      number = value;
      ByteArrayViews.LONG_LE.set(record, PackedRecord.keyOffset(record), value);
    }

    void forEach(Consumer<QueueJob> visitor) {
      for (QueueJob job : jobs) {
        if (job != null) {
          visitor.accept(job);
        }
      }
    }
  }

  private final RecordTable named = new RecordTable();
  private final RecordTable pages = new RecordTable();
  private final Slice pageKey = new Slice(); // never points at a job, which it would keep alive
  private @Nullable Page newest; // stays while it is empty, since the next put needs it
  private @Nullable Page recent;

  /** The number of jobs whose id was chosen by the client. */
  int named() {
    return named.size();
  }

  /** The heap size, without the jobs. */
  long bytes() {
    return OBJECT_BYTES + named.heapBytes() + pages.heapBytes() + (long) pages.size() * Page.BYTES;
  }

  /** Reserves capacity for jobs with client-chosen ids. There must be none yet. */
  void reserve(int expected) {
    named.clear(expected);
  }

  /** Returns the job with this id, or null. */
  public @Nullable QueueJob find(Slice id) {
    long number = Numbers.parseLong(id.array(), id.offset(), id.length(), -1);
    return number < 0 ? (QueueJob) named.find(id) : find(number);
  }

  private @Nullable QueueJob find(long number) {
    Page page = page(number / PAGE);
    return page == null ? null : page.jobs[slot(number)];
  }

  /**
   * Returns the first unused automatic id after {@code number}, wrapping around from {@code
   * Long.MAX_VALUE} to 1.
   */
  long nextFree(long number) {
    long free = number;
    do {
      free = free == Long.MAX_VALUE ? 1 : free + 1;
    } while (find(free) != null);
    return free;
  }

  /** Adds a job, whose id must be free. */
  public void insert(QueueJob job) {
    long number = number(job);
    if (number < 0) {
      named.insert(job, RecordTable.hashOf(job));
    } else {
      Page found = page(number / PAGE);
      Page page = found == null ? addPage(number / PAGE) : found;
      pages.beforeChange(page);
      page.jobs[slot(number)] = job;
      page.size++;
    }
  }

  public void remove(QueueJob job) {
    long number = number(job);
    Page page = number < 0 ? null : page(number / PAGE);
    if (page == null) {
      named.remove(job);
    } else {
      pages.beforeChange(page);
      page.jobs[slot(number)] = null;
      page.size--;
      dropIfUnused(page);
    }
  }

  /** Visits all jobs, in no order. */
  public void forEach(Consumer<QueueJob> visitor) {
    named.forEach(job -> visitor.accept((QueueJob) job));
    pages.forEach(page -> ((Page) page).forEach(visitor));
  }

  /**
   * Visits the jobs of one step of a scan: first those with automatic ids, then the others. The
   * lowest bit of the cursor selects the table.
   *
   * @return the next cursor; 0 when the scan is complete
   */
  long scan(long cursor, Consumer<QueueJob> visitor) {
    if ((cursor & 1) == 0) {
      long next =
          pages.size() == 0 ? 0 : pages.scan(cursor >>> 1, page -> ((Page) page).forEach(visitor));
      return next == 0 ? 1 : next << 1;
    }
    long next =
        named.size() == 0 ? 0 : named.scan(cursor >>> 1, job -> visitor.accept((QueueJob) job));
    return next == 0 ? 0 : next << 1 | 1;
  }

  /** Starts an incremental iteration over all jobs, in their present state. */
  public List<TableSnapshotIterator> walk(Consumer<QueueJob> visitor) {
    return List.of(
        named.walk(job -> visitor.accept((QueueJob) job)),
        pages.walk(page -> ((Page) page).forEach(visitor)).weighing(PAGE));
  }

  /** Lets a running snapshot save the job first. Must be called before a job changes. */
  public void beforeChange(QueueJob job) {
    if (!named.isWalked() && !pages.isWalked()) {
      return;
    }
    long number = number(job);
    Page page = number < 0 ? null : page(number / PAGE);
    if (page == null) {
      named.beforeChange(job);
    } else {
      pages.beforeChange(page);
    }
  }

  /** Hands the tables over to a running snapshot, since the queue no longer uses this index. */
  public void abandon() {
    named.abandon();
    pages.abandon();
  }

  public void moved() {
    named.moved();
    pages.moved();
  }

  /** Returns the job's id as a number, as for automatic ids; -1 if the id is not an integer. */
  private static long number(QueueJob job) {
    byte[] record = job.record;
    return Numbers.parseLong(
        record, PackedRecord.keyOffset(record), PackedRecord.keyLength(record), -1);
  }

  private static int slot(long number) {
    return (int) number & (PAGE - 1);
  }

  private @Nullable Page page(long number) {
    Page page = newest;
    if (page != null && page.number == number) {
      return page;
    }
    page = recent;
    if (page == null || page.number != number) {
      page = (Page) pages.find(pageKey.packed(number, Long.BYTES));
      recent = page;
    }
    return page;
  }

  private Page addPage(long number) {
    Page page = newest;
    if (page != null && page.size == 0) {
      pages.remove(page); // reused: a queue whose workers keep up allocates no pages
    } else {
      page = new Page();
      newest = page;
    }
    page.number(number);
    pages.insert(page, Hashing.hash(pageKey.packed(number, Long.BYTES)));
    return page;
  }

  private void dropIfUnused(Page page) {
    if (page.size == 0 && page != newest) {
      pages.remove(page);
      recent = null;
    }
  }
}
