package io.miniredis.server.net;

import io.miniredis.backport.MoreMath;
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
  private final ByteBufAllocator pool;
  private final long maxBytes;
  private final LongSupplier unreadBytes;

  /**
   * @param maxBytes the limit of direct memory
   * @param unreadBytes the output that all clients together have not read
   */
  NetworkBuffers(ByteBufAllocator pool, long maxBytes, LongSupplier unreadBytes) {
    super(true);
    this.pool = pool;
    this.maxBytes = maxBytes;
    this.unreadBytes = unreadBytes;
  }

  /** The limit for unread output: less than usual if the pool holds much of the direct memory. */
  long maxUnread() {
    return MoreMath.clamp(maxBytes / 8 * 7 - pooledBytes(), maxBytes / 4, maxBytes / 4 * 3);
  }

  private long pooledBytes() {
    return pool instanceof ByteBufAllocatorMetricProvider provider
        ? provider.metric().usedDirectMemory()
        : 0;
  }

  @Override
  protected ByteBuf newDirectBuffer(int capacity, int maxCapacity) {
    boolean isBacklog = pooledBytes() > maxBytes / 8 && unreadBytes.getAsLong() > maxBytes / 16;
    return (isBacklog ? UnpooledByteBufAllocator.DEFAULT : pool)
        .directBuffer(capacity, maxCapacity);
  }

  @Override
  protected ByteBuf newHeapBuffer(int capacity, int maxCapacity) {
    return pool.heapBuffer(capacity, maxCapacity);
  }

  /** Makes a channel ask this allocator when it copies a heap buffer. */
  @Override
  public boolean isDirectBufferPooled() {
    return true;
  }
}
