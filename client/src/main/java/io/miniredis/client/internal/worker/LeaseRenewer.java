package io.miniredis.client.internal.worker;

import io.lettuce.core.protocol.CommandArgs;
import io.miniredis.client.NotLeasedException;
import io.miniredis.client.Worker;
import io.miniredis.client.internal.Fields;
import io.miniredis.client.internal.Futures;
import io.miniredis.client.internal.RawJob;
import io.miniredis.client.internal.Replies;
import io.miniredis.client.internal.Utf8;
import io.miniredis.client.internal.connection.CommandName;
import io.miniredis.client.internal.connection.Connections;
import io.miniredis.client.internal.connection.Request;
import io.miniredis.client.internal.queue.Acknowledgements;
import io.miniredis.client.internal.queue.QueueCommands;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Keeps the list of the jobs that a {@link Worker} holds, and renews their leases with a heartbeat.
 *
 * <p>Each heartbeat renews the leases that are due with Q.EXTEND, and asks with Q.CHECK whether
 * jobs were cancelled or have exceeded their time limit. It also covers jobs whose handlers have
 * ended, while {@link RetryingSender} retries their outcomes.
 */
final class LeaseRenewer {
  /** Heartbeats per lease. A lease is extended when it is at least two heartbeats old. */
  private static final int BEATS = 5;

  /**
   * The longest interval between heartbeats, and the age from which a job is included in Q.CHECK.
   */
  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /**
   * How long before a job's time limit the worker stops retrying a command that the server refuses.
   * The remaining lease still allows marking the job as dead.
   */
  private static final long LAST_CALL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * How long before the time limit a running handler is failed; at most a tenth of its lease. At
   * the limit the lease expires, and the server would no longer accept the handler's stack trace.
   */
  private static final long REPORT_MILLIS = 500;

  private final long maxWaitNanos;
  private final RetryingSender sender;
  private final Connections connections;
  private final GuardedListener listener;
  private final Consumer<LeasedJob> overtime;
  private final List<LeasedJob> jobs = new ArrayList<>();
  private final AtomicInteger size = new AtomicInteger();
  private final RateLimitedLog warnings;
  private volatile boolean checking;
  private long periodNanos = CHECK_NANOS; // only shrinks, for a short lease
  private int generation; // identifies the current chain of timers; older chains stop
  private boolean beating; // only while there are jobs, so that an idle worker costs nothing

  /**
   * Creates the renewer of one worker, without jobs.
   *
   * @param overtime called with a job that has reached its own time limit, or its queue's
   */
  LeaseRenewer(
      Connections connections,
      WorkerOptions options,
      RetryingSender sender,
      Consumer<LeasedJob> overtime) {
    this.sender = sender;
    this.connections = connections;
    this.listener = options.listener();
    this.warnings = options.warnings();
    this.maxWaitNanos = options.maxWaitNanos();
    this.overtime = overtime;
  }

  int size() {
    return size.get();
  }

  synchronized List<LeasedJob> all() {
    return List.copyOf(jobs);
  }

  List<LeasedJob> add(List<RawJob> raw) {
    long now = System.nanoTime();
    List<LeasedJob> added = new ArrayList<>(raw.size());
    for (RawJob each : raw) {
      added.add(new LeasedJob(each, now));
    }
    synchronized (this) {
      for (LeasedJob job : added) {
        job.index = jobs.size();
        jobs.add(job);
        if (!job.raw.isAtMostOnce() && job.leaseNanos() / BEATS < periodNanos) {
          periodNanos = job.leaseNanos() / BEATS;
          beating = false;
        }
      }
      startHeartbeat();
      size.setRelease(jobs.size());
    }
    return added;
  }

  /** Returns the number of jobs whose handlers run within their lease and time limit. */
  long countRunning() {
    long now = System.nanoTime();
    return all().stream()
        .filter(job -> job.hasThread && !job.hasEnded() && !mayHaveExpired(job, now))
        .count();
  }

  /**
   * Whether the heartbeat should keep this job's lease: the job is running, or was fetched recently
   * enough that it may still start. Any other job should have been released by now.
   */
  private boolean isTracked(LeasedJob job, long now) {
    return !job.hasEnded() && (job.hasThread || now - job.fetchedAt < maxWaitNanos + CHECK_NANOS);
  }

  /**
   * Whether the lease is known to be lost, or its whole duration has passed without a confirmed
   * renewal.
   */
  boolean mayHaveExpired(LeasedJob job, long now) {
    return job.lost || (!job.raw.isAtMostOnce() && now - job.leasedAt >= job.leaseNanos());
  }

  synchronized void remove(LeasedJob job) {
    if (job.index >= 0) {
      LeasedJob last = jobs.get(jobs.size() - 1);
      jobs.set(job.index, last);
      last.index = job.index;
      jobs.remove(jobs.size() - 1);
      job.index = -1;
      if (job.raw.isolation() > 0) {
        Quarantine.leave(job);
      }
      size.setRelease(jobs.size());
    }
  }

  synchronized void startHeartbeat() {
    if (!beating) {
      beating = true;
      scheduleHeartbeat(++generation);
    }
  }

  private void scheduleHeartbeat(int expected) {
    connections.timer().after(periodNanos, () -> heartbeat(expected));
  }

  private synchronized boolean continueHeartbeat(int expected) {
    if (expected != generation) {
      return false; // a quicker heartbeat has taken over
    }
    beating = !jobs.isEmpty() || sender.retryCount() > 0;
    if (beating) {
      scheduleHeartbeat(expected);
    }
    return beating;
  }

  private void heartbeat(int expected) {
    if (!continueHeartbeat(expected)) {
      return;
    }
    long now = System.nanoTime();
    List<Request<Long>> beats = new ArrayList<>();
    Map<String, List<LeasedJob>> toCheck = new HashMap<>();
    Set<LeasedJob> retrying = sender.waitingJobs();
    retrying.stream().filter(job -> isNearTimeLimit(job, now)).forEach(overtime);
    List<LeasedJob> leased = new ArrayList<>(retrying);
    all().stream()
        .filter(job -> isTracked(job, now) && !retrying.contains(job))
        .forEach(leased::add);
    for (LeasedJob job : leased) {
      if (job.lost || job.raw.isAtMostOnce()) {
        continue;
      }
      if (!job.extending && now - job.leasedAt >= job.leaseNanos() / BEATS * 2) {
        beats.add(beginRenewal(job, now));
      }
      if (!checking && now - job.fetchedAt >= CHECK_NANOS) {
        toCheck.computeIfAbsent(job.queue, queue -> new ArrayList<>()).add(job);
      }
    }
    if (!beats.isEmpty()) {
      connections.router().sendAll(beats);
    }
    if (!toCheck.isEmpty()) {
      checking = true;
      Futures.allOf(toCheck.values().stream().map(this::check))
          .whenComplete((nothing, problem) -> checking = false);
    }
  }

  private static boolean isNearTimeLimit(LeasedJob job, long now) {
    Long limitAt = job.limitAt;
    return limitAt != null && limitAt - now < Math.min(LAST_CALL_NANOS, job.leaseNanos() / 2);
  }

  /** Sends Q.CHECK. It replies {@code held}, {@code overtime} or {@code lost} for each job. */
  private CompletableFuture<Void> check(List<LeasedJob> ofOneQueue) {
    CommandArgs<byte[], byte[]> arguments = Request.arguments().addKey(ofOneQueue.get(0).raw.key());
    for (LeasedJob job : ofOneQueue) {
      arguments.add(Utf8.bytes(job.raw.id())).add(job.raw.delivery());
    }
    return connections
        .router()
        .send(new Request<>(CommandName.CHECK, arguments, true, Replies::texts))
        .thenAccept(
            states -> {
              for (int i = 0; i < states.size(); i++) {
                if (states.get(i).equals("lost")) {
                  lose(ofOneQueue.get(i));
                } else if (states.get(i).equals("overtime")) {
                  overtime.accept(ofOneQueue.get(i));
                }
              }
            });
  }

  private Request<Long> beginRenewal(LeasedJob job, long now) {
    job.extending = true;
    Request<Long> request =
        Acknowledgements.extend(
            job.raw.key(), job.raw.id(), job.raw.delivery(), job.raw.leaseMillis());
    request.result.whenComplete(
        (millis, problem) -> {
          job.extending = false;
          if (problem == null) {
            job.leasedAt = now;
            if (millis < job.raw.leaseMillis()) {
              job.limitAt = now + TimeUnit.MILLISECONDS.toNanos(millis);
              approachTimeLimit(job, millis);
            }
          } else if (problem instanceof NotLeasedException) {
            lose(job);
          }
        });
    return request;
  }

  /**
   * Fails the job if its time limit is imminent. Otherwise schedules a lease extension for just
   * before the limit, to ask the server for the remaining time again.
   *
   * @param millisLeft the time until the limit, according to the server
   */
  private void approachTimeLimit(LeasedJob job, long millisLeft) {
    long delayMillis = millisLeft - Math.min(REPORT_MILLIS, job.raw.leaseMillis() / 10);
    job.cancelLimitCheck.run();
    if (delayMillis <= 0) {
      overtime.accept(job);
    } else {
      job.cancelLimitCheck =
          connections
              .timer()
              .after(TimeUnit.MILLISECONDS.toNanos(delayMillis), () -> renewIfTracked(job));
    }
  }

  private void renewIfTracked(LeasedJob job) {
    long now = System.nanoTime();
    if (isTracked(job, now) && !job.lost) {
      connections.router().send(beginRenewal(job, now));
    }
  }

  /** Aborts a job whose lease is lost, and logs the reason. */
  void lose(LeasedJob job) {
    boolean wasRunning = !job.lost && !job.hasEnded();
    job.lost = true;
    if (!wasRunning) {
      return;
    }
    listener.leaseLost(job);
    job.abort();
    connections
        .router()
        .send(QueueCommands.job(job.raw.key(), job.raw.id(), LeaseRenewer::reason))
        .thenApply(reason -> reason.orElse("it was cancelled, purged or done elsewhere"))
        .exceptionally(problem -> "its lease is lost")
        .thenAccept(reason -> warnings.alwaysWarn(job + " was interrupted: " + reason, null));
  }

  private static String reason(Fields job) {
    return (job.get("finished") == null ? "its lease has expired" : "it is " + job.text("state"))
        + job.optional("error")
            .map(error -> ", " + error.lines().findFirst().orElse(""))
            .orElse("");
  }
}
