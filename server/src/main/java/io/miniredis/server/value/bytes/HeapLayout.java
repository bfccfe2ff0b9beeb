package io.miniredis.server.value.bytes;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.UnaryOperator;

/**
 * The way in which a garbage collector places large objects.
 *
 * <p>G1, Shenandoah and ZGC divide the heap into regions, and no object lies across the border of a
 * shared region. So objects of one size leave the end of each region unused, and a larger object
 * takes whole regions: with G1, an array of 1 MiB takes two regions of 1 MiB. Serial and Parallel
 * have no regions.
 *
 * <p>All regions are powers of two. An object just below a power of two, such as a chunk of an
 * arena, therefore wastes nothing in regions of any size.
 *
 * @param region the size of a region that objects share
 * @param maxShared the size of the largest object in such a region
 * @param granule larger objects take a multiple of this power of two
 */
public record HeapLayout(long region, long maxShared, long granule) {
  private static final long KIB = 1 << 10;
  private static final long MIB = 1 << 20;
  private static final int MIN_OBJECTS_PER_REGION = 16; // the unused end is negligible with more
  private static final long MAX_SMALL = MIB / MIN_OBJECTS_PER_REGION;
  private static final int USUAL_REGIONS = 2048;

  /** Loaded with the first large object, since the JVM's management classes load slowly. */
  private static final class OfThisJvm {
    static final HeapLayout LAYOUT = detect();
  }

  /** The bytes that an object of this size, with its header, takes in this JVM. */
  public static long footprint(long size) {
    return size <= MAX_SMALL ? size : OfThisJvm.LAYOUT.place(size);
  }

  long place(long size) {
    if (size > maxShared) {
      return (size + granule - 1) & -granule;
    }
    long perRegion = region / size;
    return perRegion >= MIN_OBJECTS_PER_REGION ? size : region / perRegion;
  }

  private static HeapLayout detect() {
    long heap = Runtime.getRuntime().maxMemory();
    try {
      var jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
      return of(heap, name -> option(jvm, name));
    } catch (RuntimeException | LinkageError | OutOfMemoryError e) {
      // Another JVM than HotSpot, or a runtime without jdk.management. G1 is the usual collector.
      return g1(Math.clamp(Long.highestOneBit(heap / USUAL_REGIONS * 2 - 1), MIB, 32 * MIB));
    }
  }

  private static String option(HotSpotDiagnosticMXBean jvm, String name) {
    try {
      return jvm.getVMOption(name).getValue();
    } catch (IllegalArgumentException e) {
      return ""; // this JVM was built without that collector
    }
  }

  /** The layout in a HotSpot JVM with this maximum heap and these options. */
  static HeapLayout of(long heap, UnaryOperator<String> options) {
    if (options.apply("UseG1GC").equals("true")) {
      return g1(Long.parseLong(options.apply("G1HeapRegionSize")));
    }
    if (options.apply("UseShenandoahGC").equals("true")) {
      long region = Math.clamp(Long.highestOneBit(heap / USUAL_REGIONS), 256 * KIB, 32 * MIB);
      return new HeapLayout(region, region, region);
    }
    if (options.apply("UseZGC").equals("true")) {
      long mediumPage = Math.clamp(Long.highestOneBit(heap / 32), 2 * MIB, 32 * MIB);
      return new HeapLayout(mediumPage, mediumPage / 8, 2 * MIB);
    }
    return new HeapLayout(0, 0, Long.BYTES);
  }

  private static HeapLayout g1(long region) {
    return new HeapLayout(region, region / 2, region);
  }
}
