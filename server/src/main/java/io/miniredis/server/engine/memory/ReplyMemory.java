package io.miniredis.server.engine.memory;

import io.miniredis.protocol.ReplySizeLimit;
import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.engine.client.DetachedReply;
import io.miniredis.server.value.HeapSize;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps the replies of one {@link ReplyWriter} within the hard limit, by reserving memory as they
 * grow. When memory is short, or a copy would take long, a reply <em>borrows</em> a large element:
 * it is sent straight from the stored array.
 */
public final class ReplyMemory implements ReplySizeLimit {
  private static final int COPIES_FOR_SCRIPT = 3; // in chunks, in one array, and as Lua values
  private static final long MAX_FOR_SCRIPT = 256 << 20;
  private static final int COSTLY_COPY = 512 << 10;
  private static final int UNCOUNTED_BYTES = 1024; // of a reply on its way to a connection

  private final MemoryBudget budget;
  private final CommandMemory reservations;
  private final UnitMemory unit;
  private final int copies;
  private final long maxSize;
  private final ReplyWriter writer = new ReplyWriter(this);
  private List<byte[]> borrowed = new ArrayList<>();
  private MemoryReservation reserved;

  private ReplyMemory(MemoryLimiter limiter, int copies, long maxSize) {
    this.budget = limiter.budget();
    this.reservations = limiter.reservations();
    this.reserved = budget.open(MemoryPurpose.WORKING);
    this.unit = limiter.unit();
    this.copies = copies;
    this.maxSize = Math.min(maxSize, budget.limits().largestCopy());
  }

  /** Creates the memory limit for replies that are sent to clients. */
  public static ReplyMemory forClients(MemoryLimiter limiter) {
    return new ReplyMemory(limiter, 1, Long.MAX_VALUE);
  }

  /**
   * Creates the memory limit for replies that a script receives from {@code redis.call}. Their
   * elements are always copied.
   */
  public static ReplyMemory forScripts(MemoryLimiter limiter) {
    return new ReplyMemory(limiter, COPIES_FOR_SCRIPT, MAX_FOR_SCRIPT);
  }

  public ReplyWriter writer() {
    return writer;
  }

  /**
   * Reserves memory for a reply that has reached {@code size} bytes. Returns the size to which it
   * may now grow, which is less than {@code size} if memory is lacking.
   *
   * @param mayRefuse false if the command has already changed data; the reply may then exceed the
   *     hard limit, so that a popped element is not lost
   */
  @Override
  public long grow(long size, boolean mayRefuse) {
    if (size <= MemoryBudget.LARGE) {
      // A script's copies are made in vain if they overdraw, and each may cost a full collection.
      boolean lacksRoom =
          isOverdrawn() || (copies > 1 && budget.room(MemoryPurpose.WORKING) < size * copies);
      return mayRefuse && lacksRoom && size * copies >= unit.allowance()
          ? size - 1
          : MemoryBudget.LARGE;
    }
    long wanted = size + MemoryBudget.LARGE;
    long more = Math.max(0, wanted * copies - reserved.bytes());
    boolean fits =
        mayRefuse
            ? size <= maxSize && (budget.reclaim(more) || size * copies < unit.allowance())
            : budget.room(MemoryPurpose.WRITTEN_REPLY) >= more
                || size * copies <= 2 * MemoryBudget.LARGE;
    if (!fits) {
      return size - 1;
    }
    reserved.grow(more);
    return wanted;
  }

  /**
   * Whether even small replies, which need no reservation, must be refused. Together they can fill
   * the heap, for example when one write wakes thousands of blocked readers.
   */
  private boolean isOverdrawn() {
    return budget.room(MemoryPurpose.SMALL_REPLY) < 0
        && budget.heldByOthers(0) > -budget.leftBy(MemoryPurpose.SMALL_REPLY);
  }

  @Override
  public boolean borrow(byte[] array, int length, long size, boolean mayRefuse) {
    if (copies > 1 || size + length <= MemoryBudget.LARGE / 4) {
      return false;
    }
    // A small part of an array would keep all of it alive, so it is copied as long as it fits.
    MemoryPurpose kept = length >= array.length / 2 ? MemoryPurpose.SPARE : MemoryPurpose.WORKING;
    boolean copyFits = budget.room(kept) >= length + MemoryBudget.LARGE && size + length <= maxSize;
    boolean repeatsElements = size + length > budget.hardLimit();
    if ((copyFits && !isWorthBorrowing(array, length)) || repeatsElements) {
      return false;
    }
    // A write may have removed the element, and a command that has reserved it may have made it.
    budget.borrowed.borrow(array, mayRefuse && reservations.reserved() < length);
    borrowed.add(array);
    return true;
  }

  /**
   * Whether to send a value from its own array although there is memory for a copy. That pays for
   * large values, but is limited, because a slow client keeps the whole array alive.
   */
  private boolean isWorthBorrowing(byte[] array, int length) {
    return length >= COSTLY_COPY
        && length >= array.length / 2
        && !budget.limitsClients()
        && budget.borrowed.bytes() + array.length <= budget.leftBy(MemoryPurpose.DEFERRABLE);
  }

  @Override
  public void cleared() {
    reserved.close();
    borrowed.forEach(budget.borrowed::giveBack);
    borrowed.clear();
  }

  /** Takes the replies out of the writer, with the memory that they hold. */
  public DetachedReply detach() {
    if (reserved.bytes() == 0 && borrowed.isEmpty() && writer.size() <= UNCOUNTED_BYTES) {
      DetachedReply small = DetachedReply.of(writer.toBytes());
      writer.clear();
      return small;
    }
    MemoryReservation memory = reserved;
    List<byte[]> arrays = borrowed;
    reserved = budget.open(MemoryPurpose.WORKING);
    borrowed = new ArrayList<>();
    List<ByteBuffer> chunks = writer.detach();
    memory.grow(heapOfCopies(chunks) - memory.bytes());
    return new DetachedReply(
        chunks, memory::close, () -> arrays.forEach(budget.borrowed::giveBack));
  }

  private static long heapOfCopies(List<ByteBuffer> chunks) {
    long bytes = 0;
    for (ByteBuffer chunk : chunks) {
      bytes += chunk.isReadOnly() ? 0 : HeapSize.ofBytes(chunk.capacity());
    }
    return bytes;
  }
}
