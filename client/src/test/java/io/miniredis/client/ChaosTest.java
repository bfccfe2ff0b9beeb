package io.miniredis.client;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every acknowledged job is done, dead or still in the queue, whatever fails: workers, connections,
 * the network, the clock or the server, which persists its data. No job runs twice unless its lease
 * expired. {@code -Dchaos.seconds=300} extends the run, {@code -Dseed} repeats a round.
 */
@Tag("slow")
class ChaosTest {
  private static final long BUDGET =
      TimeUnit.SECONDS.toNanos(Integer.getInteger("chaos.seconds", 10));
  private static final int AT_ONCE = 2;

  @TempDir Path folder;
  private final long seed = Long.getLong("seed", 1);
  private final int rounds = Integer.getInteger("chaos.rounds", 0);
  private final AtomicInteger next = new AtomicInteger();
  private final ChaosCounts counts = new ChaosCounts();

  @Test
  @Timeout(value = 12, unit = TimeUnit.HOURS)
  void nothingThatWasAcknowledgedIsLost() throws Exception {
    List<CompletableFuture<Void>> lanes = new ArrayList<>();
    for (int i = 0; i < AT_ONCE; i++) {
      int lane = i;
      Files.createDirectory(folder.resolve(Integer.toString(lane)));
      lanes.add(CompletableFuture.runAsync(() -> lane(lane), task -> new Thread(task).start()));
    }
    CompletableFuture.allOf(lanes.toArray(CompletableFuture<?>[]::new)).get();
    System.out.println("seed=" + seed + ", " + counts);
  }

  /** Runs rounds one after the other, on a server and a network of their own. */
  private void lane(int lane) {
    try (ChaosServer server = new ChaosServer(folder.resolve(Integer.toString(lane)))) {
      long end = System.nanoTime() + BUDGET;
      do {
        int round = next.getAndIncrement();
        try {
          new ChaosRound(server, "chaos-" + round, seed + round, counts).run();
        } catch (Throwable e) {
          throw new AssertionError("seed=" + (seed + round), e);
        }
        counts.rounds.increment();
        if (rounds > 0 && counts.rounds.sum() % 100 == 0) {
          System.out.println(counts);
        }
      } while (rounds > 0 ? next.get() < rounds : System.nanoTime() < end);
    }
  }
}
