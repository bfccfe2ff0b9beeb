package io.miniredis.testkit;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;

/** Measures the reachable objects of this JVM, for tests that compare two moments. */
public final class LiveHeap {
  private static final long NOISE = 16 * 1024;
  private static final int MAX_ROUNDS = 10;

  /** The serial collector leaves some garbage in place, except at every Nth collection. */
  private static final int COLLECTIONS_PER_ROUND =
      Integer.parseInt(
          ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
              .getVMOption("MarkSweepAlwaysCompactCount")
              .getValue());

  private LiveHeap() {}

  /** Collects until the heap stops shrinking: cleaners and ending threads release objects late. */
  public static long bytes() {
    long least = collect();
    for (int round = 1; round < MAX_ROUNDS; round++) {
      long before = least;
      least = Math.min(least, collect());
      if (before - least < NOISE) {
        break;
      }
    }
    return least;
  }

  /** Returns the size at the end of the collection, without what threads have allocated since. */
  private static long collect() {
    for (int i = 0; i < COLLECTIONS_PER_ROUND; i++) {
      System.gc();
    }
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getType() == MemoryType.HEAP && pool.getCollectionUsage() != null)
        .mapToLong(pool -> pool.getCollectionUsage().getUsed())
        .sum();
  }
}
