package io.miniredis.server.queue.value.history;

import io.miniredis.server.queue.value.jobs.GuardedJobs;
import io.miniredis.server.queue.value.jobs.QueueEntry;
import io.miniredis.server.queue.value.jobs.QueueNode;
import io.miniredis.server.queue.value.jobs.QueueVisitor;
import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.PackedRecord;
import io.miniredis.server.value.table.RecordTable;
import io.miniredis.server.value.table.TableSnapshotIterator;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The ids of jobs that were canceled or purged while leased, until those leases would have ended.
 * Such a job's worker may still report on it, although a later job has the id. If it sends no
 * delivery number, only its connection tells it from the worker of that job.
 *
 * <p>It keeps a hash of each id, so that nothing is left of an erased job. A collision only guards
 * one more id. As for {@link GuardedJobs}, the ids are replicated, and the connections are not.
 */
public final class RevokedLeases {
  private static final long NOBODY = -1;
  private static final long BYTES = 192;
  private static final long ENTRY_BYTES = 128; // with its record, and its node in the tree
  private static final long COARSE = 1024; // the removal may be a second late
  private static final long FNV_BASIS = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  private static final class Revoked extends QueueNode {
    final long hash;
    long fetcher = NOBODY; // the id of the client that has last fetched a later job

    Revoked(Slice key, long hash, long until) {
      super(PackedRecord.of(key, new Slice()));
      this.hash = hash;
      due = until;
    }
  }

  private final RecordTable byHash = new RecordTable();
  private final NavigableSet<Revoked> byEnd =
      new TreeSet<>(
          Comparator.<Revoked>comparingLong(it -> it.due).thenComparingLong(it -> it.hash));
  private final Slice key = new Slice();

  /** FNV-1a, which unlike the hash of the tables is the same in every process. */
  public static long hash(Slice id) {
    long hash = FNV_BASIS;
    for (int i = 0; i < id.length(); i++) {
      hash = (hash ^ (id.byteAt(i) & 0xff)) * FNV_PRIME;
    }
    return hash;
  }

  int size() {
    return byEnd.size();
  }

  long bytes() {
    return BYTES + ENTRY_BYTES * size() + byHash.heapBytes();
  }

  /** Guards the id with this hash until a tick, unless it is guarded for longer. */
  void add(long hash, long until) {
    Revoked former = find(hash);
    if (former != null) {
      remove(former);
    }
    Revoked entry =
        new Revoked(key.number(hash), hash, former == null ? until : Math.max(until, former.due));
    byHash.insert(entry, Hashing.hash(key));
    byEnd.add(entry);
  }

  private @Nullable Revoked find(long hash) {
    return (Revoked) byHash.find(key.number(hash));
  }

  private void remove(Revoked entry) {
    key.number(entry.hash);
    byHash.removeAt(byHash.locate(key.array(), key.offset(), key.length(), Hashing.hash(key)));
    byEnd.remove(entry);
  }

  /** Notes the client that a job with this id is delivered to. */
  public void fetched(Slice id, long client) {
    Revoked entry = find(hash(id));
    if (entry != null) {
      entry.fetcher = client;
    }
  }

  /** Whether an id is guarded, and this client has not fetched the job that now has it. */
  public boolean excludes(Slice id, long client, long now) {
    Revoked entry = find(hash(id));
    return entry != null && entry.due > now && entry.fetcher != client;
  }

  boolean hasExpired(long now) {
    return !byEnd.isEmpty() && byEnd.first().due <= now;
  }

  void expire(long now) {
    while (hasExpired(now)) {
      remove(byEnd.first());
    }
  }

  /** The time at which {@link #expire} removes about {@code max} ids; {@code now} at the latest. */
  long sweepTime(long now, int max) {
    int seen = 0;
    for (Revoked entry : byEnd) {
      if (entry.due > now || ++seen >= max) {
        return Math.min(now, entry.due);
      }
    }
    return now;
  }

  /** The time of the next removal. */
  long next() {
    return byEnd.isEmpty() ? Long.MAX_VALUE : (byEnd.first().due | (COARSE - 1)) + 1;
  }

  void show(QueueVisitor image) {
    byEnd.forEach(entry -> show(entry, image));
  }

  /** Starts an incremental iteration, in no order. */
  TableSnapshotIterator walk(QueueVisitor image) {
    return byHash.walk(entry -> show((Revoked) entry, image));
  }

  private static void show(Revoked entry, QueueVisitor image) {
    image.entry(QueueEntry.REVOKED_LEASE, new Slice().number(entry.hash), new Slice(), entry.due);
  }

  void moved() {
    byHash.moved();
  }
}
