package io.miniredis.server.engine.memory;

/**
 * The three limits of a server's heap, in bytes. The room between them is working memory: input,
 * replies, effects for the log, and copies for a snapshot.
 *
 * @param data beyond it, commands with the flag {@code denyoom} are refused
 * @param growth beyond it, every command that may add data is refused
 * @param hard the limit of data and working memory together
 * @param setting the name of the setting that raises all three
 */
public record HeapLimits(long data, long growth, long hard, String setting) {
  /** The share of the JVM's heap that the data of a standalone server may take. */
  public static final double DATA_SHARE = 0.62;

  /** The smallest hard limit that an embedded server accepts. */
  public static final long MIN_BYTES = 4 << 20;

  private static final double DATA_SHARE_OF_HARD_LIMIT = 0.75;
  private static final long JVM_BYTES = 12 << 20; // classes' objects, Netty, a young generation
  private static final long MIN_WORKING_BYTES = 2 << 20;

  /** The limits of a server that is alone in its JVM. The garbage collector needs the rest. */
  public static HeapLimits ofWholeHeap() {
    long heap = Runtime.getRuntime().maxMemory();
    long data = (long) (heap * DATA_SHARE);
    long hard = Math.min((long) (data / DATA_SHARE_OF_HARD_LIMIT), heap - JVM_BYTES);
    return of(data, Math.max(hard, data + MIN_WORKING_BYTES), "-Xmx");
  }

  /** The default limits of an embedded server: half of the heap stays with the host program. */
  public static HeapLimits ofHalfTheHeap() {
    return ofEmbedded(Runtime.getRuntime().maxMemory() / 2);
  }

  /** The limits of an embedded server with this hard limit. */
  public static HeapLimits ofEmbedded(long hard) {
    return of((long) (hard * DATA_SHARE_OF_HARD_LIMIT), hard, "MiniRedis.Builder.heapLimit");
  }

  private static HeapLimits of(long data, long hard, String setting) {
    return new HeapLimits(data, data + (hard - data) / 4, hard, setting);
  }

  /** The limits of each of so many servers that share these. */
  public HeapLimits dividedBy(int servers) {
    return of(data / servers, hard / servers, setting);
  }

  /**
   * The data up to which a replica follows its master. It is more than a master with the same heap
   * accepts, and leaves the room to load that data again.
   */
  public long replicated() {
    return growth + (hard - growth) / 4;
  }

  /**
   * The largest element of a collection, and the largest reply that is copied: about a quarter of a
   * standalone server's heap. A full heap has room for one copy of that size while it loads.
   */
  public long largestCopy() {
    return hard * 3 / 10;
  }
}
