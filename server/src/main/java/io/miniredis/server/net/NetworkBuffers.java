package io.miniredis.server.net;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.function.LongSupplier;

/**
 * The allocator of client connections. It keeps a backlog of unread output out of Netty's pool.
 *
 * <p>The pool keeps megabytes of free chunks for each size of buffer, and uses them for no other
 * size. So one crowd of slow readers would take the direct memory of a small container for good.
 */
final class NetworkBuffers extends AbstractByteBufAllocator {
  // In 16ths of the direct memory:
  private static final int POOL_AND_UNREAD = 14; // the rest is for reads and for the JDK
  private static final int MIN_UNREAD = 4; // the limit, however much the pool keeps
  private static final int MAX_UNREAD = 12; // and however little
  private static final int SMALL_POOL = 2; // up to here, the pool serves every buffer
  private static final int BACKLOG = 1; // more unread output than this stays out of a larger pool

  private final ByteBufAllocator pool;
  private final long sixteenth;
  private final LongSupplier unreadBytes;

  /**
   * Creates an allocator on top of Netty's pool.
   *
   * @param maxBytes the limit of direct memory
   * @param unreadBytes supplies the total size of the output that clients have not read yet
   */
  NetworkBuffers(ByteBufAllocator pool, long maxBytes, LongSupplier unreadBytes) {
    super(true);
    this.pool = pool;
    this.sixteenth = maxBytes / 16;
    this.unreadBytes = unreadBytes;
  }

  /**
   * The bytes of direct memory that the unread replies of all clients may take. The limit shrinks
   * as Netty's buffer pool grows.
   */
  long maxUnread() {
    return Math.clamp(
        POOL_AND_UNREAD * sixteenth - pooledBytes(),
        MIN_UNREAD * sixteenth,
        MAX_UNREAD * sixteenth);
  }

  private long pooledBytes() {
    return pool instanceof ByteBufAllocatorMetricProvider provider
        ? provider.metric().usedDirectMemory()
        : 0;
  }

  @Override
  protected ByteBuf newDirectBuffer(int capacity, int maxCapacity) {
    boolean isBacklog =
        pooledBytes() > SMALL_POOL * sixteenth && unreadBytes.getAsLong() > BACKLOG * sixteenth;
    return (isBacklog ? UnpooledByteBufAllocator.DEFAULT : pool)
        .directBuffer(capacity, maxCapacity);
  }

  @Override
  protected ByteBuf newHeapBuffer(int capacity, int maxCapacity) {
    return pool.heapBuffer(capacity, maxCapacity);
  }

  /**
   * Always returns true, so that Netty uses this allocator when it copies a heap buffer to direct
   * memory.
   */
  @Override
  public boolean isDirectBufferPooled() {
    return true;
  }
}
