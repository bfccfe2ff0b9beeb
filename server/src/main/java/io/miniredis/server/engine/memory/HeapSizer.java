package io.miniredis.server.engine.memory;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.miniredis.backport.MoreMath;
import java.lang.management.ManagementFactory;
import java.util.concurrent.CompletableFuture;

/**
 * Makes G1's heap follow the data, in a JVM that runs nothing but the server.
 *
 * <p>G1 keeps 40 % of the heap free, and commits that memory during a pause. Arenas make no garbage
 * and need no such room, so the share is lowered as they grow. And G1 shrinks the heap only in a
 * marking cycle, which a server that allocates nothing never begins, so large deletions start one.
 *
 * <p>A small heap of objects needs a greater share. The young generation, and what it promotes
 * during one marking cycle, would take all the free room, and G1 would never stop marking.
 *
 * <p>G1 applies the share to all that occupies the heap at the end of marking, including promoted
 * garbage such as closed connections, so each cycle would grow the heap further. Garbage therefore
 * counts as free room. Frequent marking is the lesser evil, as long as there are few objects to
 * mark.
 *
 * <p>While objects are only added, marking finds nothing, yet G1 would mark them all again whenever
 * they have grown by a third. Such a heap gets much more room, which costs no memory until it is
 * used. That ends with a collection before garbage can fill it.
 */
public final class HeapSizer {
  /** The system property that turns it on; {@code bin/mini-redis} sets it. */
  public static final String PROPERTY = "mini-redis.size-heap";

  private static final long SMALL_BYTES = 64 << 20;
  // With less free room than for these, G1 would begin a marking cycle at each young collection.
  private static final long MIN_OBJECT_BYTES = 128 << 20;
  private static final long COSTLY_OBJECT_BYTES = 32 << 20; // fewer are marked quickly
  private static final int USUAL_FREE_PERCENT = 40;
  private static final int MAX_FREE_PERCENT = 60;
  private static final int ROOMY_UPDATES = 100; // a queue that was drained may soon fill again
  private static final long OWN_BYTES = 32 << 20; // the server's objects and the young generation
  private static final long DECAY_BYTES = 1 << 20; // per update
  private static final int MIN_FREE_PERCENT = 10; // however much garbage there is
  private static final int SLACK_PERCENT = 15;
  private static final int GROWING_FREE_PERCENT = 80;
  private static final int GROWING_UPDATES = 3; // in a row
  private static final long GROWTH_BYTES = 256 << 10; // per update

  /** The controls of the garbage collector. They return at once. */
  interface Collector {
    /** The bytes of all objects in the heap, live or not. */
    long occupied();

    /** The heap grows if less than the first share is free, and shrinks if more than the second. */
    void keepFree(int minPercent, int maxPercent);

    void collect();
  }

  private final Collector collector;
  private int freePercent = USUAL_FREE_PERCENT;
  private int minFreePercent = USUAL_FREE_PERCENT;
  private int roomyUpdates; // the updates for which the share may still exceed the usual one
  private long occupied; // its recent maximum, since it changes faster than updates come
  private long lastObjects;
  private int growingUpdates;
  private boolean isGrowing;
  private long peak; // since the last collection

  public HeapSizer() {
    this(new G1());
  }

  HeapSizer(Collector collector) {
    this.collector = collector;
  }

  /**
   * Adapts the heap. To be called ten times a second, by one thread at a time.
   *
   * @param used bytes of all data
   * @param flat bytes of it in arrays without references
   */
  public void update(long used, long flat) {
    boolean wasRoomy = roomyUpdates > 0;
    roomyUpdates =
        used - flat >= COSTLY_OBJECT_BYTES ? ROOMY_UPDATES : Math.max(0, roomyUpdates - 1);
    int most = roomyUpdates > 0 ? MAX_FREE_PERCENT : USUAL_FREE_PERCENT;
    long objects = Math.max(used - flat, MIN_OBJECT_BYTES);
    int percent = MoreMath.clamp(USUAL_FREE_PERCENT * objects / Math.max(used, 1), 1, most);
    boolean wasGrowing = isGrowing;
    isGrowing = growsWithoutGarbage(used, used - flat);
    percent =
        isGrowing
            ? Math.max(percent, (int) (GROWING_FREE_PERCENT * (used - flat) / used))
            : percent;
    occupied = Math.max(collector.occupied(), occupied - DECAY_BYTES);
    int min = roomyUpdates > 0 ? percent : shareBesideGarbage(used, percent);
    if (percent != freePercent || min != minFreePercent) {
      freePercent = percent;
      minFreePercent = min;
      collector.keepFree(min, min + SLACK_PERCENT * min / percent);
    }
    peak = Math.max(peak, used);
    boolean losesRoom = (wasGrowing && !isGrowing) || (wasRoomy && roomyUpdates == 0);
    if (peak - used >= Math.max(SMALL_BYTES, peak / 5) || losesRoom) {
      peak = used;
      collector.collect();
    }
  }

  private boolean growsWithoutGarbage(long used, long objects) {
    growingUpdates = objects - lastObjects >= GROWTH_BYTES ? growingUpdates + 1 : 0;
    lastObjects = objects;
    long garbage = collector.occupied() - used - OWN_BYTES;
    return objects >= MIN_OBJECT_BYTES
        && (isGrowing
            ? garbage < objects / 2
            : growingUpdates >= GROWING_UPDATES && garbage < objects / 8);
  }

  /** The share that gives the heap the size that it would have without garbage. */
  private int shareBesideGarbage(long used, int percent) {
    long live = used + OWN_BYTES;
    long garbagePercent = (100 - percent) * (occupied - live) / live;
    return MoreMath.clamp(percent - garbagePercent, Math.min(percent, MIN_FREE_PERCENT), percent);
  }

  /** Returns unused heap now, however little was deleted. */
  public void purge() {
    collector.collect();
  }

  /** Acts in the background, and only if G1 collects concurrently on request. */
  private static final class G1 implements Collector {
    private CompletableFuture<?> last = CompletableFuture.allOf();

    @Override
    public long occupied() {
      return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    @Override
    public void keepFree(int minPercent, int maxPercent) {
      submit(
          () -> {
            jvm().setVMOption("MaxHeapFreeRatio", "100"); // it must never be below the minimum
            jvm().setVMOption("MinHeapFreeRatio", Integer.toString(minPercent));
            jvm().setVMOption("MaxHeapFreeRatio", Integer.toString(maxPercent));
          });
    }

    @Override
    public void collect() {
      submit(System::gc);
    }

    private synchronized void submit(Runnable action) {
      last =
          last.thenRunAsync(
              () -> {
                if (isOn("UseG1GC") && isOn("ExplicitGCInvokesConcurrent")) {
                  action.run();
                }
              });
    }

    private static boolean isOn(String flag) {
      return Boolean.parseBoolean(jvm().getVMOption(flag).getValue());
    }

    private static HotSpotDiagnosticMXBean jvm() {
      return ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    }
  }
}
