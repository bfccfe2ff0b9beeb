package io.miniredis.server.queue.value;

import io.miniredis.server.queue.value.format.SpooledOutput;
import io.miniredis.server.queue.value.jobs.ColdJobs;
import io.miniredis.server.queue.value.jobs.ColdRecord;
import io.miniredis.server.queue.value.jobs.JobGroup;
import io.miniredis.server.queue.value.jobs.QueueVisitor;
import io.miniredis.server.value.cache.CacheArea;
import io.miniredis.server.value.cache.CachedRecord;
import io.miniredis.server.value.cache.DiskCache;
import io.miniredis.server.value.cache.RecordSnapshot;
import io.miniredis.server.value.table.CopyOnWriteMark;
import io.miniredis.server.value.table.SnapshotIterator;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over a queue that has {@link ColdJobs}. They are its tail: read from the files as they
 * were at the beginning, without a lock, and without thawing. A job that freezes later is visited
 * as one that is removed, and one that thaws is skipped as one that is added.
 */
final class ColdSnapshotIterator implements SnapshotIterator {
  private final SnapshotIterator inMemory;
  private final @Nullable SpooledOutput spool;
  private final DiskCache cache;
  private final RecordSnapshot onDisk;
  private final QueueVisitor image;
  private boolean isAtTail;

  /**
   * Begins the iteration.
   *
   * @param spool has the output of {@code inMemory}; null if the order does not matter
   */
  ColdSnapshotIterator(
      SnapshotIterator inMemory,
      @Nullable SpooledOutput spool,
      CacheArea area,
      QueueVisitor image) {
    this.inMemory = inMemory;
    this.spool = spool;
    this.image = image;
    cache = area.cache();
    onDisk = area.records().snapshot();
  }

  @Override
  public boolean hasTail() {
    return true;
  }

  @Override
  public boolean advanceToTail(int groups) {
    if (!isAtTail && inMemory.advance(groups)) {
      isAtTail = true;
      if (spool != null) {
        spool.seal();
      }
      cache.requireIntact(); // or a job may be half changed
    }
    return isAtTail;
  }

  @Override
  public boolean advance(int groups) {
    if (!advanceToTail(groups) || (spool != null && spool.replayNext())) {
      return false;
    }
    CachedRecord record = onDisk.next();
    if (record == null) {
      image.end();
      return true;
    }
    QueueImage.showAlone(ColdRecord.of(record, JobGroup::new).job(), false, image);
    return false;
  }

  @Override
  public boolean hasMoved() {
    return inMemory.hasMoved();
  }

  @Override
  public boolean ownsElements() {
    return inMemory.ownsElements();
  }

  @Override
  public void countCopies(CopyOnWriteMark mark) {
    inMemory.countCopies(mark);
    if (spool != null) {
      spool.countCopies(mark);
    }
  }

  @Override
  public void end() {
    inMemory.end();
    onDisk.close();
    if (spool != null) {
      spool.close();
    }
  }
}
