package io.miniredis.server.engine.memory;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Makes G1's heap follow the data, in a JVM that runs nothing but the server.
 *
 * <p><b>The rule.</b> The heap has a target size that follows from the server's account alone: the
 * data, with objects counted by their {@linkplain HeapLimits#OBJECT_WEIGHT weight}, and a fixed
 * amount for the JVM. Garbage is not in the account, so it never raises the heap: when it passes
 * the target, it is collected.
 *
 * <p>G1 has no option for a target size. At the end of each marking cycle it resizes the heap to
 * keep a share of it free, and counts garbage as occupied. So that share is set to what the target
 * leaves beside the occupied bytes. G1 also grows the heap between cycles, for large arrays and
 * when it collects often, and would fill that room with garbage. So the server starts a cycle at
 * the target, if G1 has not done so. The same returns the memory of deleted data on an idle server.
 *
 * <p><b>Pacing.</b> A heap at its maximum cannot grow, and writers can make garbage faster than a
 * concurrent cycle frees it. G1 would then stop everything for a full collection. So writers slow
 * down once garbage has taken half of the free heap, as they do with Shenandoah.
 *
 * <p><b>Foreign objects.</b> The heap also has live objects that the account lacks, such as those
 * of a Java agent. Whatever has outlasted a whole cycle counts as live, so it starts no further
 * cycles, and delays no writers.
 */
public final class HeapSizer {
  /** The system property that enables automatic heap sizing; {@code bin/mini-redis} sets it. */
  public static final String PROPERTY = "mini-redis.size-heap";

  // The launcher's young generation: a hundredth of the heap, but at least this size.
  private static final long YOUNG_BYTES = 16 << 20;
  private static final long JVM_BYTES = 3 * YOUNG_BYTES; // also its own objects, and their garbage
  private static final long MIN_FOREIGN_BYTES = 12 << 20; // objects of the JDK and of Netty
  private static final long MAX_DELAY_NANOS = 40_000_000;
  private static final long MAX_DELAY_NANOS_PER_BYTE = 160;
  private static final int ALL = 100; // percent

  /** The state and the controls of the garbage collector. No method blocks. */
  interface Collector {
    /** The bytes of all objects in the heap, live or not. */
    long occupied();

    /** The size of the heap. */
    long committed();

    /**
     * Tells the JVM to grow the heap when less than {@code minPercent} of it is free, and to shrink
     * it when more than {@code maxPercent} is.
     */
    void keepFree(int minPercent, int maxPercent);

    /**
     * Starts to collect all garbage and to resize the heap, unless that is under way. Returns false
     * if it cannot.
     */
    boolean collect();

    boolean isCollecting();

    /** Returns how many of the garbage collections started by {@link #collect} have finished. */
    long finishedCycles();
  }

  private final Collector collector;
  private final long maxHeap;
  private final LongAdder pacedNanos = new LongAdder();
  private volatile long pacedAbove = Long.MAX_VALUE;
  private volatile boolean isPurgeRequested;
  private boolean isPurging;
  private int minPercent;
  private int maxPercent;
  private long recentlyOccupied; // a maximum, since it changes faster than updates come
  private long finishedCycles;
  private long foreign; // bytes outside the account that have outlasted a cycle
  private long leastUnaccounted; // bytes outside the account, since the last cycle ended

  public HeapSizer() {
    this(new G1(), Runtime.getRuntime().maxMemory());
  }

  HeapSizer(Collector collector, long maxHeap) {
    this.collector = collector;
    this.maxHeap = maxHeap;
  }

  /**
   * Adapts the heap. To be called ten times a second, by one thread at a time.
   *
   * @param data bytes of all data, with the gaps of arenas and the spare arrays of pools
   * @param objects the part of it that the collector must mark and copy
   * @param working bytes of buffers and copies, which count as objects too
   */
  public void update(long data, long objects, long working) {
    long arrays = data - objects;
    long weighed = (long) ((objects + working) * HeapLimits.OBJECT_WEIGHT);
    long target = JVM_BYTES + arrays + arrays / 10 + weighed;
    long live = data + working;
    boolean isIdle = !collector.isCollecting();
    long occupied = collector.occupied();
    estimateForeign(Math.max(0, occupied - live));
    pacedAbove = (live + Math.max(foreign, MIN_FOREIGN_BYTES) + maxHeap) / 2;
    if (isIdle) {
      isPurging = isPurgeRequested;
      if (isPurging || occupied > Math.max(target, live + foreign + young(occupied) * 3 / 2)) {
        isPurgeRequested = false;
        collector.collect();
      }
    }
    aimAt(isPurging ? 0 : target, occupied);
  }

  /**
   * Updates the estimate of live heap that the server's own accounting does not cover. Uses the
   * minimum over a garbage collection cycle, since each sample includes new garbage.
   */
  private void estimateForeign(long unaccounted) {
    leastUnaccounted = Math.min(leastUnaccounted, unaccounted);
    foreign = Math.min(foreign, unaccounted);
    long cycles = collector.finishedCycles();
    if (cycles != finishedCycles) {
      finishedCycles = cycles;
      foreign = leastUnaccounted;
      leastUnaccounted = unaccounted;
    }
  }

  /** The bytes of the young generation in a heap of this size. */
  private static long young(long heap) {
    return Math.max(YOUNG_BYTES, heap / 100);
  }

  /** Delays the calling writer if the collector lags behind. No shard may be locked. */
  void pace(long writtenBytes) {
    long delay = delayAfter(writtenBytes);
    if (delay > 0) {
      long begin = System.nanoTime();
      LockSupport.parkNanos(delay);
      pacedNanos.add(System.nanoTime() - begin);
    }
  }

  /** The time that all writers together have spent in {@link #pace}. */
  long pacedNanos() {
    return pacedNanos.sum();
  }

  /**
   * Starts a garbage collection if the heap is nearly exhausted. Thread-safe.
   *
   * @return how long a thread that has just written {@code bytes} must pause to let the collector
   *     catch up, in nanoseconds
   */
  long delayAfter(long bytes) {
    long start = pacedAbove;
    long excess = collector.occupied() - start;
    if (excess <= 0 || !collector.collect()) {
      return 0;
    }
    double urgency = (double) excess / (maxHeap - start);
    return (long) Math.min(MAX_DELAY_NANOS, urgency * bytes * MAX_DELAY_NANOS_PER_BYTE);
  }

  private void aimAt(long target, long occupied) {
    recentlyOccupied = Math.max(occupied, recentlyOccupied - recentlyOccupied / 32);
    if (minPercent == 0 && occupied < JVM_BYTES - YOUNG_BYTES) {
      return; // an idle server need not load the JVM's management classes
    }
    int min = freePercent(recentlyOccupied, target);
    int max = collector.committed() > target + target / 16 ? min : ALL;
    if (min != minPercent || max != maxPercent) {
      minPercent = min;
      maxPercent = max;
      collector.keepFree(min, max);
    }
  }

  /**
   * Returns the percentage of a heap of {@code size} bytes that would be free, clamped to between 1
   * and 66. It always allows some room for the young generation.
   */
  private static int freePercent(long occupied, long size) {
    long free = Math.max(size - occupied, YOUNG_BYTES / 2);
    return Math.clamp(ALL * free / (occupied + free), 1, ALL * 2 / 3);
  }

  /**
   * Requests that all unused heap be returned to the operating system, starting with the next
   * {@link #update}. Thread-safe.
   */
  public void purge() {
    isPurgeRequested = true;
  }

  /**
   * Controls G1 from background threads. Does nothing unless G1 runs requested collections
   * concurrently, and the user has not enlarged the young generation.
   */
  private static final class G1 implements Collector {
    private static final int FRUITLESS_COLLECTIONS = 2;
    private static final int PROGRESS_BYTES = 64 << 10;
    private static final String TIMER = "G1PeriodicGCInterval";
    private static final String TIMER_MILLIS = "100";
    private static final long LINGER_NANOS = 150_000_000; // longer than from one update to the next
    private static final long POLL_NANOS = 10_000_000;
    private static final int FILLER_BYTES = 64 << 10;

    private volatile int minPercent;
    private volatile int maxPercent = ALL;
    private final AtomicBoolean isCollecting = new AtomicBoolean();
    private volatile boolean isUnsupported;
    private final AtomicLong finishedCycles = new AtomicLong();
    private @Nullable String configuredTimer; // while the timer is ours; guarded by this

    @SuppressWarnings("UnusedVariable") // the JIT compiler would remove an unused allocation
    private volatile byte @Nullable [] filler;

    @Override
    public long occupied() {
      return committed() - Runtime.getRuntime().freeMemory();
    }

    @Override
    public long committed() {
      return Runtime.getRuntime().totalMemory();
    }

    @Override
    public void keepFree(int min, int max) {
      minPercent = min;
      maxPercent = max;
      var unused = CompletableFuture.runAsync(this::setOptions);
    }

    private synchronized void setOptions() {
      if (isControllable()) {
        int min = minPercent;
        int max = Math.max(min, maxPercent);
        jvm().setVMOption("MaxHeapFreeRatio", "100"); // it must never be below the minimum
        jvm().setVMOption("MinHeapFreeRatio", Integer.toString(min));
        jvm().setVMOption("MaxHeapFreeRatio", Integer.toString(max));
      }
    }

    @Override
    public boolean collect() {
      if (!isUnsupported && !isCollecting.getAndSet(true)) {
        try {
          Thread.ofPlatform().daemon().name("mini-redis-collector").start(this::runCycle);
        } catch (OutOfMemoryError e) {
          isCollecting.set(false); // the next call tries again
        }
      }
      return !isUnsupported;
    }

    @Override
    public boolean isCollecting() {
      return isCollecting.get();
    }

    @Override
    public long finishedCycles() {
      return finishedCycles.get();
    }

    private void runCycle() {
      try {
        isUnsupported = !isControllable();
        if (!isUnsupported) {
          startTimer();
          System.gc();
          awaitCompaction();
          if (maxPercent < ALL) {
            System.gc(); // only marking shrinks the heap
          }
        }
      } catch (OutOfMemoryError e) {
        // a full heap has nothing to return
      } finally {
        finishedCycles.incrementAndGet();
        isCollecting.set(false);
      }
      // G1 looks at a stopped timer only once a second, so it stays on if another cycle follows.
      LockSupport.parkNanos(LINGER_NANOS);
      stopTimerIfIdle();
    }

    /**
     * Turns on G1's periodic collections. They are needed because marking frees only empty regions,
     * and neither an idle server nor writes to arenas trigger collections. They also make JDK 27
     * shrink the heap.
     */
    private synchronized void startTimer() {
      if (configuredTimer == null) {
        configuredTimer = jvm().getVMOption(TIMER).getValue();
      }
      jvm().setVMOption(TIMER, TIMER_MILLIS);
    }

    private synchronized void stopTimerIfIdle() {
      try {
        if (configuredTimer != null && !isCollecting.get()) {
          jvm().setVMOption(TIMER, configuredTimer);
          configuredTimer = null;
        }
      } catch (OutOfMemoryError e) {
        // a full heap starts another cycle, which ends here again
      }
    }

    /** Waits until collections free nothing more. */
    private void awaitCompaction() {
      long least = Long.MAX_VALUE;
      for (int fruitless = 0; fruitless < FRUITLESS_COLLECTIONS; ) {
        awaitCollection();
        long now = occupied();
        fruitless = now < least - PROGRESS_BYTES ? 0 : fruitless + 1;
        least = Math.min(least, now);
      }
    }

    /**
     * Waits for the next young or mixed collection. G1 may take a second to notice its timer, and
     * until that collection, new chunks of arenas only grow the heap. So once they add up to {@link
     * #young} bytes, this method allocates garbage, which causes a collection.
     */
    private void awaitCollection() {
      long limit = occupied() + young(committed());
      for (long before = collections(); collections() == before; ) {
        if (occupied() < limit) {
          LockSupport.parkNanos(POLL_NANOS);
        } else {
          filler = new byte[FILLER_BYTES];
        }
      }
    }

    /** Counts the pauses that evacuate regions, but not those of marking. */
    private static long collections() {
      return ManagementFactory.getGarbageCollectorMXBeans().stream()
          .filter(bean -> !bean.getName().contains("Concurrent"))
          .mapToLong(GarbageCollectorMXBean::getCollectionCount)
          .sum();
    }

    private static boolean isControllable() {
      return isOn("UseG1GC")
          && isOn("ExplicitGCInvokesConcurrent")
          && isOn("G1PeriodicGCInvokesConcurrent")
          && !isOn("DisableExplicitGC")
          && Long.parseLong(jvm().getVMOption("NewSize").getValue()) <= YOUNG_BYTES;
    }

    private static boolean isOn(String flag) {
      return Boolean.parseBoolean(jvm().getVMOption(flag).getValue());
    }

    private static HotSpotDiagnosticMXBean jvm() {
      return ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    }
  }
}
