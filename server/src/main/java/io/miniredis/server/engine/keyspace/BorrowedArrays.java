package io.miniredis.server.engine.keyspace;

import static java.util.Objects.requireNonNull;

import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.table.Recycler;
import java.util.IdentityHashMap;

/**
 * The stored arrays from which replies are being sent without a copy. They must not be changed or
 * recycled meanwhile. Such an array counts as data while its key exists, and as working memory
 * afterwards. That is not tracked per key: once any large value has changed, all borrowed arrays
 * count as working memory.
 */
public final class BorrowedArrays {
  private static final long CHANGED = -1;

  private static final class Loan {
    int borrowers;
    Recycler recycler = Recycler.NONE; // until the owner retires the array
  }

  private final Shard[] shards;
  private final IdentityHashMap<byte[], Loan> loans = new IdentityHashMap<>();
  private volatile long bytes;
  private volatile long changesBefore; // of large values, when the first array was borrowed

  BorrowedArrays(Shard[] shards) {
    this.shards = shards;
  }

  /**
   * Registers a reply that reads the array, until {@link #giveBack}.
   *
   * @param isStored false if the array may belong to no key
   */
  public synchronized void borrow(byte[] array, boolean isStored) {
    if (!isStored || bytes == 0) {
      changesBefore = isStored ? changes() : CHANGED;
    }
    Loan loan = loans.get(array);
    if (loan == null) {
      loan = new Loan();
      loans.put(array, loan);
      bytes += HeapSize.ofBytes(array.length);
    }
    loan.borrowers++;
  }

  /** Ends a reply's use of the array. */
  public void giveBack(byte[] array) {
    Loan loan;
    synchronized (this) {
      loan = requireNonNull(loans.get(array));
      if (--loan.borrowers > 0) {
        return;
      }
      loans.remove(array);
      bytes -= HeapSize.ofBytes(array.length);
    }
    loan.recycler.retire(array);
  }

  /** If the array is borrowed, it is retired when it has been given back. Returns whether it is. */
  boolean defersRetirement(byte[] array, Recycler recycler) {
    if (bytes == 0) {
      return false;
    }
    synchronized (this) {
      Loan loan = loans.get(array);
      if (loan != null) {
        loan.recycler = recycler;
      }
      return loan != null;
    }
  }

  public boolean contains(byte[] array) {
    if (bytes == 0) {
      return false;
    }
    synchronized (this) {
      return loans.containsKey(array);
    }
  }

  public long bytes() {
    return bytes;
  }

  /**
   * Returns an upper bound for the bytes of arrays that have left the keyspace but are still
   * referenced by unsent replies.
   */
  public long workingBytes() {
    return bytes == 0 || changes() == changesBefore ? 0 : bytes;
  }

  private long changes() {
    long sum = 0;
    for (Shard shard : shards) {
      sum += shard.largeValueChanges();
    }
    return sum;
  }
}
