package io.miniredis.examples;

import static io.miniredis.async.Async.await;
import static io.miniredis.async.Async.gather;
import static io.miniredis.async.Async.sleep;

import io.miniredis.async.Async;
import java.io.PrintStream;

/** Part 11: gather with sleep, and with a call that blocks the loop. */
final class GatherExample implements Example {
  private static int sleeping(PrintStream out, int number) {
    out.println("begin " + number);
    sleep(0.1);
    out.println("end " + number);
    return number;
  }

  /** Blocks the loop while it sleeps, so no other coroutine can run. */
  private static int blocking(PrintStream out, int number) throws InterruptedException {
    out.println("begin " + number);
    Thread.sleep(100);
    out.println("end " + number);
    return number;
  }

  @Override
  public void run(PrintStream out, Arguments arguments) {
    Async.run(() -> {
      Stopwatch together = new Stopwatch();
      out.println(
          await(gather(() -> sleeping(out, 1), () -> sleeping(out, 2), () -> sleeping(out, 3))));
      out.println("gather with sleep: " + together);
      Stopwatch blocked = new Stopwatch();
      out.println(
          await(gather(() -> blocking(out, 1), () -> blocking(out, 2), () -> blocking(out, 3))));
      out.println("gather with Thread.sleep: " + blocked);
    });
  }
}
