package io.miniredis.server.persistence.digest;

import io.miniredis.server.engine.keyspace.KeptValue;
import io.miniredis.server.engine.keyspace.SavedKey;
import io.miniredis.server.engine.keyspace.Snapshot;
import io.miniredis.server.persistence.rdb.ValueWriter;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.module.Hasher;
import io.miniredis.server.value.table.SnapshotIterator;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes the keys of a snapshot as its buffer would, but keeps only a sum of hashes for each type.
 * Large values take the same ways as in a snapshot: in steps, or as a view that needs no lock.
 */
final class KeySums implements Snapshot.Images {
  private static final int GROUPS_PER_STEP = 2;
  private static final int STEPS = 512;

  private final Map<String, Hasher> byType = new HashMap<>();
  private final Map<String, KeyHasher> keyHashers = new HashMap<>();
  private volatile long size;

  private Hasher hasher(String type) {
    return byType.computeIfAbsent(type, absent -> new Hasher(false));
  }

  @Override
  @SuppressWarnings("NonAtomicVolatileUpdate") // one thread at a time writes; others only read
  public void add(SavedKey key) {
    String type = KeyHasher.typeOf(key.value);
    Hasher hasher = hasher(type);
    KeyHasher keys = keyHashers.get(type);
    if (keys == null) {
      keys = new KeyHasher(hasher);
      keyHashers.put(type, keys);
    }
    long before = hasher.work();
    keys.add(key);
    size += hasher.work() - before;
  }

  /** The bytes that were hashed, which bound a step of the snapshot. */
  @Override
  public long size() {
    return size;
  }

  /** Passes on the sums since the last call. No lock is needed. */
  void drain(ObjLongConsumer<String> sums) {
    byType.forEach((type, hasher) -> sums.accept(type, hasher.takeSum()));
    size = 0;
  }

  @Override
  public boolean isLarge(SavedKey key) {
    return key.isLarge();
  }

  @Override
  public Snapshot.Large begin(SavedKey key, KeptValue kept) {
    Value value = key.value;
    return value != null && ValueWriter.canWalk(value)
        ? new Walked(key.with(value), kept)
        : new Shared(key.with(kept.view(value)), kept);
  }

  /** A large value that is hashed without a lock. */
  static final class Shared implements Snapshot.Large {
    private volatile @Nullable SavedKey key; // null after the end

    Shared(SavedKey key, KeptValue kept) {
      this.key = key;
      kept.onEnd(() -> this.key = null);
    }

    void addTo(KeySums sums) {
      SavedKey current = key;
      if (current != null) {
        sums.add(current);
      }
    }
  }

  /** A large value that is hashed in steps; an element early if it is about to change. */
  private static final class Walked implements Snapshot.Incremental {
    private record Walk(SnapshotIterator elements, Hasher hasher, Hasher taken) {}

    private final String type;
    private volatile @Nullable Walk walk; // null after the end

    Walked(SavedKey key, KeptValue kept) {
      type = KeyHasher.typeOf(key.value);
      Hasher hasher = new Hasher(true);
      SnapshotIterator elements = new KeyHasher(hasher).walk(key);
      walk = new Walk(elements, hasher, new Hasher(true));
      elements.countCopies(kept.mark());
      kept.walked(this::referencedBytes);
      kept.onEnd(this::end);
    }

    private long referencedBytes() {
      Walk current = walk;
      if (current == null) {
        return 0;
      }
      return current.elements.ownsElements()
          ? Long.MAX_VALUE
          : current.hasher.deferredBytes() + current.taken.deferredBytes();
    }

    @Override
    public boolean advance(long bytes) {
      Walk current = walk;
      for (int i = 0; current != null && i < STEPS && current.hasher.work() < bytes; i++) {
        if (current.elements.advance(GROUPS_PER_STEP)) {
          return true;
        }
      }
      return false;
    }

    @Override
    public KeySums take() {
      KeySums some = new KeySums();
      Walk current = walk;
      if (current != null) {
        current.hasher.transferTo(current.taken);
        some.byType.put(type, current.taken);
      }
      return some;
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
      }
    }
  }
}
