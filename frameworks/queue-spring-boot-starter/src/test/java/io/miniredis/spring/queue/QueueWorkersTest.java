package io.miniredis.spring.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.client.Codec;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.Launcher;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.support.DefaultLifecycleProcessor;

/** The cases of stopping that {@link QueueWorkersStopSweepTest} lacks. */
@Timeout(120)
@Tag("slow")
class QueueWorkersTest {
  private final MiniRedis server = MiniRedis.builder().port(0).start();

  @AfterEach
  void stop() {
    server.close();
  }

  private static AnnotationConfigApplicationContext start(String uri, Class<?> listener) {
    AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    TestPropertyValues.of("spring.data.redis.url=" + uri, "mini-redis.queue.defaults.grace=20m")
        .applyTo(context);
    context.register(listener, QueueAutoConfiguration.class);
    context.refresh();
    return context;
  }

  /** Stops its workers while a job runs, as a drain endpoint would. The job ends with the input. */
  static class Draining {
    private final CountDownLatch running = new CountDownLatch(1);

    @QueueListener("q")
    void work() throws IOException {
      running.countDown();
      System.in.readAllBytes();
    }

    public static void main(String[] arguments) throws InterruptedException {
      AnnotationConfigApplicationContext context = start(arguments[0], Draining.class);
      context.addApplicationListener(event -> System.out.println(event.getClass().getSimpleName()));
      context.registerShutdownHook();
      context.getBean(Draining.class).running.await();
      context.getBean(QueueWorkers.class).stop(() -> {});
      System.out.println("draining");
    }
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void sigtermWaitsForWorkersThatAreAlreadyStopping() {
    server.execute("Q.PUT", "q", "a");
    try (ChildProcess application = Launcher.mainClass(Draining.class, server.uri()).start()) {
      application.awaitOutput("draining").signal("TERM");
      application.awaitOutput("ContextClosedEvent");

      application.closeInput();
      application.awaitExit();
    }
    assertThat(server.execute("Q.JOIN", "q", "TIMEOUT", "1").text()).isEqualTo("OK");
  }

  /** A resource that listeners use. Its stop waits for the listener, which fails without it. */
  static class Resource implements SmartLifecycle {
    final CountDownLatch inUse = new CountDownLatch(1);
    final CountDownLatch stopped = new CountDownLatch(1);
    final CountDownLatch returned = new CountDownLatch(1);
    @Autowired MiniRedisQueues queues;
    volatile long jobsWaitingAtStop;

    @QueueListener(value = "q", maxDeliveries = "1")
    void work() throws InterruptedException {
      try {
        inUse.countDown();
        stopped.await();
        throw new IllegalStateException("the resource is closed");
      } finally {
        returned.countDown();
      }
    }

    @Override
    public int getPhase() {
      return 0;
    }

    @Override
    public void start() {}

    @Override
    public boolean isRunning() {
      return stopped.getCount() > 0;
    }

    @Override
    public void stop() {
      jobsWaitingAtStop = queues.queue("q", Codec.string()).size();
      stopped.countDown();
      Await.latch(returned);
    }
  }

  @Test
  void aListenerThatOutlastsTheShutdownPhaseGivesItsJobBackBeforeOtherBeansStop() {
    server.execute("Q.PUT", "q", "a");
    Resource resource;
    try (AnnotationConfigApplicationContext context = start(server.uri(), Resource.class)) {
      context.getBean(DefaultLifecycleProcessor.class).setTimeoutPerShutdownPhase(10);
      resource = context.getBean(Resource.class);
      Await.latch(resource.inUse);
    }
    assertThat(resource.jobsWaitingAtStop).isOne();
  }

  static class Slow {
    final Semaphore started = new Semaphore(0);
    final CountDownLatch mayReturn = new CountDownLatch(1);

    @QueueListener("q")
    void work(String payload) throws InterruptedException {
      started.release();
      if (payload.equals("slow")) {
        mayReturn.await();
      }
    }
  }

  @Test
  void aStopAlsoWaitsForTheWorkersOfAnEarlierStart() throws InterruptedException {
    server.execute("Q.PUT", "q", "slow");
    try (AnnotationConfigApplicationContext context = start(server.uri(), Slow.class)) {
      QueueWorkers workers = context.getBean(QueueWorkers.class);
      Slow listener = context.getBean(Slow.class);
      listener.started.acquire();
      workers.stop(() -> {});
      workers.start();
      server.execute("Q.PUT", "q", "quick");
      listener.started.acquire();

      CountDownLatch stopped = new CountDownLatch(1);
      workers.stop(stopped::countDown);
      workers.workers().get("q").worker().join();

      assertThat(workers.isRunning()).isTrue();
      assertThat(stopped.getCount()).isOne();
      listener.mayReturn.countDown();
      Await.latch(stopped);
      assertThat(workers.isRunning()).isFalse();
    }
  }
}
