package io.miniredis.server.persistence.snapshot;

import io.miniredis.server.engine.keyspace.KeptValue;
import io.miniredis.server.engine.keyspace.Snapshot;
import io.miniredis.server.value.table.SnapshotIterator;
import org.jspecify.annotations.Nullable;

/**
 * Serializes a large value in steps. An element is serialized early if it is about to change
 * (copy-on-write).
 */
final class IncrementalValueImage implements Snapshot.Incremental {
  private static final int GROUPS_PER_STEP = 2;
  private static final int STEPS = 512;

  /**
   * The references to the key.
   *
   * @param trailer writes the bytes after the last element
   */
  record Walk(SnapshotIterator elements, Runnable trailer) {}

  private final SnapshotBuffer buffer;
  private final SnapshotBuffer taken;
  private volatile @Nullable Walk walk; // null after the end

  /**
   * @param buffer the buffer that already contains the beginning of the value
   * @param taken the buffer that {@link #take} returns
   */
  IncrementalValueImage(SnapshotBuffer buffer, SnapshotBuffer taken, Walk walk, KeptValue kept) {
    this.buffer = buffer;
    this.taken = taken;
    this.walk = walk;
    walk.elements.countCopies(kept.mark());
    kept.walked(this::referencedBytes);
    kept.onEnd(this::end);
  }

  private long referencedBytes() {
    Walk current = walk;
    return current != null && current.elements.ownsElements()
        ? Long.MAX_VALUE
        : buffer.output().borrowedBytes() + taken.output().borrowedBytes();
  }

  @Override
  public boolean advance(long bytes) {
    Walk current = walk;
    for (int i = 0; current != null && i < STEPS && buffer.size() < bytes; i++) {
      if (current.elements.advance(GROUPS_PER_STEP)) {
        current.trailer.run();
        return true;
      }
    }
    return false;
  }

  @Override
  public SnapshotBuffer take() {
    buffer.transferTo(taken);
    return taken;
  }

  @Override
  public boolean hasTail() {
    Walk current = walk;
    return current != null && current.elements.hasTail();
  }

  @Override
  public boolean advanceToTail() {
    Walk current = walk;
    return current == null || current.elements.advanceToTail(STEPS / 4);
  }

  @Override
  public boolean hasMoved() {
    Walk current = walk;
    return current != null && current.elements.hasMoved();
  }

  private void end() {
    Walk current = walk;
    walk = null;
    if (current != null) {
      current.elements.end();
      buffer.close();
      taken.close();
    }
  }
}
