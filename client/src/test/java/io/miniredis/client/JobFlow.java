package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.Await;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** A producer that feeds a worker without a pause, while a test disturbs their servers. */
final class JobFlow implements AutoCloseable {
  private static final int JOBS_PER_STEP = 20;

  private final Queue<String> queue;
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final Map<String, Set<String>> idsByPayload = new ConcurrentHashMap<>();
  private final Worker worker;
  private final CompletableFuture<Void> producer;
  private volatile boolean stopped;

  JobFlow(Queue<String> queue) {
    this.queue = queue;
    // A job whose delivery is lost with its connection returns after the lease.
    Duration lease = Duration.ofSeconds(1);
    queue.create(QueueOptions.defaults().withLease(lease));
    worker = Worker.builder(queue, this::handle).lease(lease).start();
    producer = CompletableFuture.runAsync(this::produce, task -> new Thread(task).start());
    continuesAfter(() -> {});
  }

  private void handle(Job<String> job) {
    idsByPayload.computeIfAbsent(job.payload(), key -> ConcurrentHashMap.newKeySet()).add(job.id());
  }

  /** Every put must succeed, with or without an id. */
  private void produce() {
    for (int i = 0; !stopped; i++) {
      queue.putNowait("named-" + i, PutOptions.defaults().withId("id-" + i));
      acknowledged.add("named-" + i);
      queue.putNowait("plain-" + i);
      acknowledged.add("plain-" + i);
    }
  }

  void continuesAfter(Runnable fault) {
    fault.run();
    int wanted = acknowledged.size() + JOBS_PER_STEP;
    Await.patiently("further jobs", () -> producer.isDone() || idsByPayload.size() >= wanted);
    assertThat(producer).isNotDone();
  }

  void assertEachJobWasPutOnceAndDone() throws InterruptedException {
    stopped = true;
    producer.join();
    queue.join();
    assertThat(idsByPayload.keySet().containsAll(acknowledged)).as("all jobs ran").isTrue();
    assertThat(idsByPayload.values()).allMatch(ids -> ids.size() == 1);
    assertThat(queue.admin().info().totalPut()).isEqualTo(idsByPayload.size());
  }

  @Override
  public void close() {
    stopped = true;
    worker.close();
  }
}
