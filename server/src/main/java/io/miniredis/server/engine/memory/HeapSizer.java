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
 * <p>A flood of connections needs a smaller share. They live long enough to be promoted, and G1
 * counts that garbage as used at the end of marking, so each cycle would grow the heap further.
 * Frequent marking is the lesser evil, as long as there are few objects to mark.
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
  private static final int FLOOD_CONNECTIONS = 256;
  private static final int FLOOD_FREE_PERCENT = 10;
  private static final int FLOOD_UPDATES = 100; // they come in waves

  /** The controls of the garbage collector. They return at once. */
  interface Collector {
    void keepFree(int percent);

    void collect();
  }

  private final Collector collector;
  private int freePercent = USUAL_FREE_PERCENT;
  private int roomyUpdates; // for so many more, the share may exceed the usual one
  private int floodUpdates; // for so many more, the share is that for a flood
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
   * @param unauthenticated the number of connections that have not authenticated
   */
  public void update(long used, long flat, int unauthenticated) {
    roomyUpdates =
        used - flat >= COSTLY_OBJECT_BYTES ? ROOMY_UPDATES : Math.max(0, roomyUpdates - 1);
    floodUpdates =
        unauthenticated >= FLOOD_CONNECTIONS ? FLOOD_UPDATES : Math.max(0, floodUpdates - 1);
    int whileCheap = floodUpdates > 0 ? FLOOD_FREE_PERCENT : USUAL_FREE_PERCENT;
    int most = roomyUpdates > 0 ? MAX_FREE_PERCENT : whileCheap;
    long objects = Math.max(used - flat, MIN_OBJECT_BYTES);
    int percent = MoreMath.clamp(USUAL_FREE_PERCENT * objects / Math.max(used, 1), 1, most);
    if (percent != freePercent) {
      freePercent = percent;
      collector.keepFree(percent);
    }
    peak = Math.max(peak, used);
    if (peak - used >= Math.max(SMALL_BYTES, peak / 5)) {
      peak = used;
      collector.collect();
    }
  }

  /** Returns unused heap now, however little was deleted. */
  public void purge() {
    collector.collect();
  }

  /** Acts in the background, and only if G1 collects concurrently on request. */
  private static final class G1 implements Collector {
    private static final int SLACK_PERCENT = 15;

    private CompletableFuture<?> last = CompletableFuture.allOf();

    @Override
    public void keepFree(int percent) {
      submit(
          () -> {
            jvm().setVMOption("MaxHeapFreeRatio", "100"); // it must never be below the minimum
            jvm().setVMOption("MinHeapFreeRatio", Integer.toString(percent));
            jvm().setVMOption("MaxHeapFreeRatio", Integer.toString(percent + SLACK_PERCENT));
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
