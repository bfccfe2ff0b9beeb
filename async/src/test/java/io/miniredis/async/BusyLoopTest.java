package io.miniredis.async;

import static io.miniredis.async.Async.sleep;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** A loop that always has work, beside other virtual threads of the same JVM. */
class BusyLoopTest {
  /** Runs a loop that ends when another virtual thread has run. */
  static final class OneProcessor {
    private OneProcessor() {}

    public static void main(String[] args) {
      CountDownLatch ran = new CountDownLatch(1);
      Async.run(() -> {
        Thread.ofVirtual().start(ran::countDown);
        while (ran.getCount() > 0) {
          sleep(0);
        }
      });
      System.out.println("the other thread ran");
    }
  }

  @Test
  void leavesOtherVirtualThreadsTheirShareOfTheOnlyProcessor() throws Exception {
    assertThat(ChildJvm.of(OneProcessor.class, "-XX:ActiveProcessorCount=1").run())
        .contains("the other thread ran");
  }

  /** Runs a loop while a virtual thread calculates forever. */
  static final class BesideACalculation {
    private BesideACalculation() {}

    public static void main(String[] args) throws InterruptedException {
      CountDownLatch began = new CountDownLatch(1);
      Thread.ofVirtual()
          .start(() -> {
            began.countDown();
            while (!Thread.interrupted()) {
              Thread.onSpinWait();
            }
          });
      began.await();
      try (Runner runner = new Runner(EventLoop.newPlatformEventLoop())) {
        runner.run(() -> Async.await(Async.gather(() -> sleep(0), () -> sleep(0.001))));
      }
      System.out.println("the loop ran");
    }
  }

  @Test
  void aLoopOnPlatformThreadsIsNotStarvedByVirtualThreads() throws Exception {
    assertThat(ChildJvm.of(BesideACalculation.class, "-XX:ActiveProcessorCount=1").run())
        .contains("the loop ran");
  }

  /** Sleeps while a virtual thread calculates, until the loop has logged that. */
  static final class Starved {
    private Starved() {}

    public static void main(String[] args) {
      try (LogCapture log = new LogCapture();
          Runner runner = new Runner()) {
        runner.getLoop().setDebug(true);
        runner.run(() -> {
          Thread reader = Thread.ofPlatform().daemon().start(() -> awaitWarning(log));
          Thread.ofVirtual().start(() -> calculateWhileAlive(reader));
          while (reader.isAlive()) {
            sleep(0.01);
          }
        });
        System.out.println(log.text());
      }
    }

    private static void calculateWhileAlive(Thread other) {
      while (other.isAlive()) {
        Thread.onSpinWait();
      }
    }

    private static void awaitWarning(LogCapture log) {
      while (!log.text().contains("no carrier thread")) {
        Thread.onSpinWait();
      }
    }
  }

  @Test
  void aLoopThatVirtualThreadsStarveLogsTheReason() throws Exception {
    assertThat(ChildJvm.of(Starved.class, "-XX:ActiveProcessorCount=1").run())
        .contains("newPlatformEventLoop()");
  }
}
