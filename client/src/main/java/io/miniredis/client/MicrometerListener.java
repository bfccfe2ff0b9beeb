package io.miniredis.client;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Publishes the metrics of a {@link Worker} with Micrometer, each with the tag {@code worker}.
 * Needs {@code micrometer-core}, an optional dependency that the program must add.
 *
 * <ul>
 *   <li>{@code miniredis.worker.jobs}: timer of the handlers, by {@code queue} and {@code outcome}
 *       ({@code done}, {@code failed}, {@code postponed}, {@code suspended})
 *   <li>{@code miniredis.worker.dead}: jobs that are dead after a failure in this worker, by {@code
 *       queue}
 *   <li>{@code miniredis.worker.running}: number of running jobs
 *   <li>{@code miniredis.worker.batches}: number of jobs for each call of a {@link BatchHandler},
 *       by {@code queue}
 *   <li>{@code miniredis.worker.fetched}: number of jobs for each fetch
 *   <li>{@code miniredis.worker.released}: jobs that were released unfinished, by {@code queue}
 *   <li>{@code miniredis.worker.lost}: jobs whose lease expired, or whose acknowledgement may not
 *       have arrived, by {@code queue}
 * </ul>
 */
public final class MicrometerListener implements WorkerListener {
  /**
   * Running handlers by registry and worker name. A registry has one gauge for each name, so
   * workers of the same name share the counter.
   */
  private static final Map<MeterRegistry, Map<String, AtomicInteger>> RUNNING =
      Collections.synchronizedMap(new WeakHashMap<>());

  private final MeterRegistry registry;
  private final Tags worker;
  private final AtomicInteger running;
  private final DistributionSummary fetched;

  /**
   * Registers the meters of a worker.
   *
   * @param worker the value of the tag {@code worker}
   */
  public MicrometerListener(MeterRegistry registry, String worker) {
    this.registry = registry;
    this.worker = Tags.of("worker", worker);
    running =
        RUNNING
            .computeIfAbsent(registry, key -> new ConcurrentHashMap<>())
            .computeIfAbsent(worker, key -> new AtomicInteger());
    Gauge.builder("miniredis.worker.running", running, AtomicInteger::doubleValue)
        .tags(this.worker)
        .register(registry);
    fetched =
        DistributionSummary.builder("miniredis.worker.fetched")
            .tags(this.worker)
            .baseUnit("jobs")
            .register(registry);
  }

  @Override
  public void fetched(List<Job<byte[]>> jobs) {
    fetched.record(jobs.size());
  }

  @Override
  public void batchStarted(List<Job<byte[]>> jobs) {
    DistributionSummary.builder("miniredis.worker.batches")
        .tags(worker.and("queue", jobs.get(0).queue()))
        .baseUnit("jobs")
        .register(registry)
        .record(jobs.size());
  }

  @Override
  public void started(Job<byte[]> job) {
    running.incrementAndGet();
  }

  @Override
  public void done(Job<byte[]> job, Duration elapsed) {
    ended(job.queue(), "done", elapsed);
  }

  @Override
  public void failed(Job<byte[]> job, Duration elapsed, Throwable failure) {
    ended(job.queue(), "failed", elapsed);
  }

  @Override
  public void postponed(Job<byte[]> job, Duration elapsed) {
    ended(job.queue(), "postponed", elapsed);
  }

  @Override
  public void suspended(Job<byte[]> job, Duration elapsed) {
    ended(job.queue(), "suspended", elapsed);
  }

  @Override
  public void died(Job<byte[]> job) {
    count("miniredis.worker.dead", job.queue());
  }

  private void ended(String queue, String outcome, Duration elapsed) {
    running.decrementAndGet();
    Timer.builder("miniredis.worker.jobs")
        .tags(worker.and("queue", queue, "outcome", outcome))
        .register(registry)
        .record(elapsed);
  }

  @Override
  public void released(Job<byte[]> job) {
    count("miniredis.worker.released", job.queue());
  }

  @Override
  public void leaseLost(Job<byte[]> job) {
    count("miniredis.worker.lost", job.queue());
  }

  private void count(String name, String queue) {
    Counter.builder(name).tags(worker.and("queue", queue)).register(registry).increment();
  }
}
