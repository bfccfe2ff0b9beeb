package io.miniredis.client.internal.worker;

import static io.miniredis.client.internal.worker.WorkerSimulation.MS;

import io.miniredis.client.internal.RawJob;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/** A model of the server: queues with leases, attempts, time limits and pauses. */
final class SimulatedQueues {
  private static final byte[] EMPTY = {};
  private static final int MAX_DELIVERIES = 4;

  private static final class Job {
    String id;
    String queue;
    String group;
    int deliveries;
    int lostLeases;
    long leaseEnd;
    long limitAt;
  }

  private final LongSupplier clock;
  private final Map<String, Long> leaseMillis;
  private final long timeLimit;
  private final List<Job> ready = new ArrayList<>();
  private final Map<Long, Job> leased = new LinkedHashMap<>();
  private final Map<List<String>, Long> pausedUntil = new HashMap<>();
  private int ids;
  private long deliveries;

  /** The leases that have expired before the time limits of their jobs. */
  int expiredLeases;

  SimulatedQueues(LongSupplier clock, Map<String, Long> leaseMillis, long timeLimit) {
    this.clock = clock;
    this.leaseMillis = leaseMillis;
    this.timeLimit = timeLimit;
  }

  void put(String queue, String group, int usedAttempts, int lostLeases) {
    Job job = new Job();
    job.id = Integer.toString(++ids);
    job.queue = queue;
    job.group = group;
    job.deliveries = usedAttempts;
    job.lostLeases = lostLeases;
    ready.add(job);
  }

  List<RawJob> get(int count, int prefetch) {
    expire();
    List<RawJob> jobs = new ArrayList<>();
    for (int i = 0; i < ready.size() && jobs.size() < count + prefetch; i++) {
      Job job = ready.get(i);
      long lease = leaseMillis.get(job.queue);
      if (isPaused(job.queue, null) || isPaused(job.queue, job.group)) {
        continue;
      } else if (lease == 0 && jobs.size() >= count) {
        break;
      }
      ready.remove(i--);
      job.deliveries++;
      job.limitAt = clock.getAsLong() + timeLimit;
      job.leaseEnd = clock.getAsLong() + lease * MS;
      long delivery = lease == 0 ? 0 : ++deliveries;
      if (lease > 0) {
        leased.put(delivery, job);
      }
      jobs.add(
          new RawJob(
              EMPTY,
              job.queue,
              job.id,
              EMPTY,
              job.deliveries,
              delivery,
              lease,
              Map.of(),
              Math.min(job.lostLeases, 2),
              job.group));
    }
    return jobs;
  }

  private void expire() {
    leased
        .values()
        .removeIf(job -> {
          boolean hasExpired = clock.getAsLong() >= job.leaseEnd;
          if (hasExpired) {
            expiredLeases += job.leaseEnd < job.limitAt ? 1 : 0;
            job.lostLeases++;
            if (job.deliveries < MAX_DELIVERIES) {
              ready.add(0, job);
            }
          }
          return hasExpired;
        });
  }

  private Job find(RawJob raw) {
    expire();
    return leased.get(raw.delivery());
  }

  /** Returns the granted nanoseconds, or -1 if the lease is lost. */
  long extend(RawJob raw) {
    Job job = find(raw);
    if (job == null) {
      return -1;
    }
    long granted = Math.max(0, Math.min(raw.leaseMillis() * MS, job.limitAt - clock.getAsLong()));
    job.leaseEnd = clock.getAsLong() + granted;
    return granted;
  }

  String check(RawJob raw) {
    Job job = find(raw);
    return job == null ? "lost" : clock.getAsLong() >= job.limitAt ? "overtime" : "held";
  }

  /** Ends a job as done, dead or cancelled. */
  void finish(RawJob raw) {
    expire();
    leased.remove(raw.delivery());
  }

  void cancelOldest() {
    leased.keySet().stream().findFirst().ifPresent(leased::remove);
  }

  void release(RawJob raw) {
    Job job = find(raw);
    if (job != null) {
      leased.remove(raw.delivery());
      job.deliveries--;
      ready.add(0, job);
    }
  }

  void pause(String queue, String group, long nanos) {
    pausedUntil.put(Arrays.asList(queue, group), clock.getAsLong() + nanos);
  }

  private boolean isPaused(String queue, String group) {
    return !pausedUntil.isEmpty()
        && clock.getAsLong() < pausedUntil.getOrDefault(Arrays.asList(queue, group), 0L);
  }

  boolean hasLeasedJobs() {
    return !leased.isEmpty();
  }

  boolean isEmpty() {
    expire();
    return ready.isEmpty() && leased.isEmpty();
  }
}
