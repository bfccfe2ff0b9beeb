package io.miniredis.server.persistence.backup;

import io.miniredis.server.persistence.disk.DataException;
import io.miniredis.server.persistence.rdb.RdbException;
import io.miniredis.server.persistence.rdb.RdbInput;
import io.miniredis.server.persistence.rdb.RdbReader;
import io.miniredis.server.persistence.rdb.RdbVisitor;
import io.miniredis.server.value.HeapMeter;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.ValueLimits;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.cache.Overflow;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the snapshot of a backup as a start would, one value at a time. Checksums show that the
 * disk has what was written; this shows that a server can load it.
 */
public final class SnapshotDecoding implements RdbVisitor {
  private final LongPredicate fits;
  private final BooleanSupplier isCancelled;
  private final HeapMeter heap = new HeapMeter(this::reserve);
  private long reserved;
  private boolean lacksRoom;
  private long keys;
  private int databases;

  /**
   * @param fits whether the heap has room for a value of a given size in bytes
   */
  public SnapshotDecoding(LongPredicate fits, BooleanSupplier isCancelled) {
    this.fits = fits;
    this.isCancelled = isCancelled;
  }

  /**
   * Decodes all values, and compares their number with the manifest.
   *
   * @return false if it has stopped at a value that does not fit the heap
   * @throws DataException if a server could not load the file
   */
  public boolean run(StoredBackup backup) throws IOException {
    try (SeekableByteChannel channel = backup.disk().read(backup.snapshot())) {
      RdbInput in = new RdbInput(channel, channel.size());
      in.reserveIn(heap);
      in.overflowTo(this::surplus);
      new RdbReader(in, new ValueLimits(), true, this).read();
      if (in.remaining() > 0 || keys != backup.manifest().keys()) {
        throw in.corrupt(
            "the data ends after " + keys + " of " + backup.manifest().keys() + " keys");
      }
      return true;
    } catch (RdbException | RuntimeException e) {
      if (lacksRoom) {
        return false;
      }
      throw e instanceof RdbException damage
          ? new DataException(backup.snapshot(), damage)
          : new IOException(backup.snapshot() + ": " + e, e);
    }
  }

  /** The setting {@code databases} that the decoded keys need. */
  public int databases() {
    return databases;
  }

  /** The jobs of a large queue are dropped once they are read, and so need no room together. */
  private long surplus(long movable, long ofQueue) {
    heap.rewind(ofQueue);
    return Overflow.DISCARD.surplus(movable, ofQueue);
  }

  private void reserve(long more) {
    reserved += more;
    lacksRoom = !fits.test(reserved);
    if (lacksRoom) {
      throw new IllegalStateException("no room for " + reserved + " bytes");
    }
  }

  @Override
  public void select(int database) {
    databases = Math.max(databases, database + 1);
  }

  @Override
  public void aux(Slice name, Slice text) {
    heap.rewind(0);
  }

  @Override
  public void emptyKey(Slice key) {
    keys++;
  }

  @Override
  public void key(
      Slice key, @Nullable Value value, Slice text, long expiry, long idleSeconds, int frequency)
      throws IOException {
    keys++;
    heap.rewind(0);
    if (isCancelled.getAsBoolean()) {
      throw new IOException("the server is shutting down");
    }
  }
}
