package io.miniredis.server.engine.memory;

/**
 * The limits of a server's heap, in bytes. The room between them is working memory: input, replies,
 * effects for the log, and copies for a snapshot.
 *
 * <p>A server that has the whole heap derives them from the {@link HeapCapacity}, which must hold
 * each of two peaks. While the server runs: the hard limit, and the gaps in the arenas, which the
 * account does not count. While it loads: data up to the limit of growth, and the {@linkplain
 * #largestCopy copy of one element}.
 *
 * @param data beyond it, commands with the flag {@code denyoom} are refused
 * @param hard the limit of data and working memory together
 * @param setting what a user must raise to raise both, as errors name it
 * @param process the memory of the container or machine; {@link Long#MAX_VALUE} if it is unknown
 * @param weighsObjects whether objects lower the {@linkplain #dataWith data limit}
 */
public record HeapLimits(
    long data, long hard, String setting, long process, boolean weighsObjects) {
  /** The smallest hard limit that an embedded server accepts. */
  public static final long MIN_BYTES = 4 << 20;

  /** The name of the JVM option for the maximum heap size, for error messages. */
  public static final String XMX = "-Xmx";

  /**
   * The bytes of heap needed per byte of Java objects, including the garbage that accumulates
   * during a concurrent cycle.
   */
  static final double OBJECT_WEIGHT = 1.5;

  private static final String EMBEDDED = "MiniRedis.Builder.heapLimit";

  // In units of the working memory:
  private static final double DATA = 3; // in a small heap, and in an embedded server
  private static final double GROWTH = (double) MemoryPurpose.GROWTH.ceiling / MemoryPurpose.WHOLE;
  private static final double COPY = 1.2;

  // The working memory of a large heap:
  private static final long BASE_WORKING_BYTES = 32 << 20;
  private static final double WORKING_SHARE = 0.07;

  /** The allowance for fragmentation in the arenas, as a fraction of the data. */
  private static final double GAPS = 0.125;

  /**
   * The heap per worker thread. It limits their number, since a small container has little memory
   * for stacks.
   */
  private static final long BYTES_PER_WORKER = 64 << 20;

  /** The limits of a server that is alone in its JVM. */
  public static HeapLimits ofWholeHeap() {
    HeapLimits limits = ofCapacity(HeapCapacity.ofThisJvm());
    return HeapCapacity.collectsConcurrently() ? limits.weighingObjects() : limits;
  }

  HeapLimits weighingObjects() {
    return new HeapLimits(data, hard, setting, process, true);
  }

  static HeapLimits ofCapacity(long capacity) {
    double room = Math.max(capacity, MIN_BYTES);
    double working =
        Math.min(room / (DATA + GROWTH + COPY), BASE_WORKING_BYTES + room * WORKING_SHARE);
    double whileRunning = (room - working - GAPS * GROWTH * working) / (1 + GAPS);
    double whileLoading = room - (GROWTH + COPY) * working;
    long data = (long) Math.min(whileRunning, whileLoading);
    return new HeapLimits(data, data + (long) working, XMX, Long.MAX_VALUE, false);
  }

  /** The default limits of an embedded server: half of the heap stays with the host program. */
  public static HeapLimits ofHalfTheHeap() {
    return ofEmbedded(Runtime.getRuntime().maxMemory() / 2);
  }

  /** The limits of an embedded server with this hard limit. */
  public static HeapLimits ofEmbedded(long hard) {
    return new HeapLimits((long) (hard * DATA / (DATA + 1)), hard, EMBEDDED, Long.MAX_VALUE, false);
  }

  /** The largest hard limit of an embedded server that this JVM can honor. */
  public static long largestEmbedded() {
    long capacity = HeapCapacity.ofThisJvm();
    return Math.max(MIN_BYTES, (long) (capacity * (DATA + 1) / (DATA + GROWTH + COPY)));
  }

  /**
   * Returns a copy of these limits that also describes the process's environment.
   *
   * @param process the memory of the container or machine, in bytes
   * @param setting the setting that error messages tell the user to raise
   */
  public HeapLimits within(long process, String setting) {
    return new HeapLimits(data, hard, setting, process, weighsObjects);
  }

  /**
   * Returns these limits, lowered to those of another member of the group if its heap is smaller.
   */
  public HeapLimits atMost(long otherData, long otherHard, String member) {
    return otherData >= data
        ? this
        : new HeapLimits(
            otherData,
            Math.min(hard, otherHard),
            "the heap of the smallest member, " + member,
            process,
            weighsObjects);
  }

  /** Returns the limits for one server when this many servers share the heap equally. */
  public HeapLimits dividedBy(int servers) {
    return new HeapLimits(data / servers, hard / servers, setting, process, weighsObjects);
  }

  /**
   * Returns how many more bytes of Java objects fit below the data limit; negative if it is
   * exceeded. Beyond an eighth of that limit, objects are weighted by {@link #OBJECT_WEIGHT} to
   * leave room for garbage; the other limits and loading ignore this weight.
   *
   * @param objects the part of {@code stored} that the garbage collector must mark and copy
   */
  long roomForData(long stored, long objects) {
    long room = data - stored;
    return weighsObjects
        ? Math.min(room, (long) ((room - garbageOf(objects)) / OBJECT_WEIGHT))
        : room;
  }

  /**
   * Returns the data limit in bytes, minus the headroom that the garbage collector needs when
   * {@code objects} bytes of the data are Java objects.
   */
  long dataWith(long objects) {
    return weighsObjects ? data - (long) Math.max(0, garbageOf(objects)) : data;
  }

  /**
   * Returns by how much storing {@code bytes} of new data would reduce {@link #roomForData}.
   *
   * @param share the fraction of those bytes, from 0 to 1, that the garbage collector must mark and
   *     copy
   */
  long asObjects(long bytes, double share) {
    return weighsObjects ? (long) (bytes * (share + (1 - share) / OBJECT_WEIGHT)) : bytes;
  }

  private double garbageOf(long objects) {
    return (objects - data / 8.0) * (OBJECT_WEIGHT - 1);
  }

  /** Returns the name of the setting that increases the JVM's heap, for error messages. */
  public String heapSetting() {
    return setting.equals(EMBEDDED) ? XMX : setting;
  }

  /**
   * Returns the name of the setting that increases direct memory for network buffers, for error
   * messages. This is the container's memory limit if that also sizes the heap.
   */
  public String directMemorySetting() {
    return heapSetting().equals(XMX) ? "-XX:MaxDirectMemorySize" : setting;
  }

  /** The size of a thread pool for CPU-bound work: one per core, unless the heap is too small. */
  public int workers(int cores) {
    return (int) Math.min(cores, Math.max(2, hard / BYTES_PER_WORKER));
  }

  /** The bytes up to which a purpose may fill the heap. */
  public long ceiling(MemoryPurpose purpose) {
    return data + (hard - data) * purpose.ceiling / MemoryPurpose.WHOLE;
  }

  /**
   * The size limit for one element of a collection, and for a reply that must be copied. Even a
   * full heap has room for one temporary copy of this size.
   */
  public long largestCopy() {
    return (long) ((hard - data) * COPY);
  }
}
