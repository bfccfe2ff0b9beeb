package io.miniredis.benchmarks;

import io.miniredis.benchmarks.Rounds.Outcome;
import io.miniredis.client.internal.queue.JobIds;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;

/**
 * Fills a queue and drains it, for {@code benchmarks/run backlog}. It fails if a job is refused,
 * damaged, delivered twice or out of order.
 *
 * <p>Jobs are numbered in the order of their puts. A payload has a checksum and that number, and is
 * random otherwise. Each round opens a new connection, so the server may restart between rounds.
 *
 * <p>Arguments: {@code PORT CASE JOBS}. A {@linkplain Rounds round} is {@code put N}, {@code drain
 * N}, {@code await-due}, {@code count}, which prints the number of waiting jobs, {@code late},
 * which prints the number of puts that were confirmed after their due time, or {@code first-tenth},
 * which prints the microseconds in which the drain has delivered a tenth of the jobs.
 */
public final class Backlog {
  /** The puts that may be unconfirmed at a time. */
  public static final int UNCONFIRMED = 1000;

  /** The jobs that are acknowledged together. The consumer holds at most twice as many. */
  public static final int BATCH = 250;

  /** How long a server may confirm or deliver nothing. */
  public static final int PATIENCE_MILLIS = 300_000;

  private static final int PAYLOAD_BYTES = 1000;
  private static final int GROUPS = 1000;
  private static final int PRIORITIES = 100;
  private static final int MIN_DELAY_MILLIS = 1000;
  private static final int JOBS_PER_MILLI_OF_DELAY = 20;

  private static final int ROUNDING_MILLIS = 3;

  /** What the jobs have besides a payload. */
  public enum Case {
    PLAIN,
    GROUPS,
    PRIORITIES,
    DELAYS,
    IDS
  }

  /** A connection to the queue of one system. */
  public interface Broker {
    /** Puts the {@linkplain #nextPayload next jobs}, and returns when all are confirmed. */
    void put(int jobs) throws Exception;

    /** Passes exactly this many jobs to {@link #delivered}, and acknowledges them. */
    void drain(int jobs) throws Exception;

    long waitingJobs() throws Exception;

    void disconnect() throws Exception;
  }

  /** Connects to a system on the loopback address, and creates the queue if it is missing. */
  public interface Connector {
    Broker connect(int port, Backlog backlog) throws Exception;
  }

  private final Case kind;
  private final SplittableRandom random = new SplittableRandom(1);
  private final long start = System.currentTimeMillis();
  private final int delaySpread;

  /** By job: its priority, or its due time in milliseconds from {@link #start}; else 0. */
  private final int[] ranks;

  /**
   * By delayed job: how long its put took. The job may be due that much later, if the server has
   * paused while it converted the time to its monotonic clock.
   */
  private final int[] putMillis;

  /**
   * The delayed jobs that may have been due on arrival. Such a job is ready at once, ahead of
   * earlier ones whose timers have not run yet, so it has no defined place.
   */
  private final BitSet late = new BitSet();

  private final BitSet seen = new BitSet();
  private final long[] lastPositions = new long[GROUPS];
  private int created;
  private int confirmed;
  private int delivered;
  private long roundBegin;
  private long firstTenthNanos;

  private Backlog(Case kind, int jobs) {
    this.kind = kind;
    this.delaySpread = Math.max(MIN_DELAY_MILLIS, jobs / JOBS_PER_MILLI_OF_DELAY);
    this.ranks = new int[jobs];
    this.putMillis = new int[kind == Case.DELAYS ? jobs : 0];
  }

  /** Runs rounds until the input ends. */
  public static void serve(String[] arguments, Connector connector) throws Exception {
    int port = Integer.parseInt(arguments[0]);
    Case kind = Case.valueOf(arguments[1].toUpperCase(Locale.ROOT));
    Backlog backlog = new Backlog(kind, Integer.parseInt(arguments[2]));
    Rounds.serve(words -> {
      Broker broker = connector.connect(port, backlog);
      try {
        backlog.roundBegin = System.nanoTime();
        return new Outcome(backlog.run(broker, words), System.nanoTime() - backlog.roundBegin);
      } finally {
        broker.disconnect();
      }
    });
  }

  private long run(Broker broker, String[] words) throws Exception {
    int jobs = words.length > 1 ? Integer.parseInt(words[1]) : 0;
    switch (words[0]) {
      case "put" -> broker.put(jobs);
      case "drain" -> broker.drain(jobs);
      case "await-due" -> awaitDue();
      case "count" -> {
        return broker.waitingJobs();
      }
      case "late" -> {
        return late.cardinality();
      }
      case "first-tenth" -> {
        return firstTenthNanos / 1000;
      }
      default -> throw new IllegalArgumentException("unknown round: " + words[0]);
    }
    return jobs;
  }

  private void awaitDue() throws InterruptedException {
    if (kind == Case.DELAYS) {
      Thread.sleep(Math.max(0, Arrays.stream(ranks).max().orElse(0) - now()));
    }
  }

  private int now() {
    return (int) (System.currentTimeMillis() - start);
  }

  public Case kind() {
    return kind;
  }

  /** Creates the next job, and returns its payload. */
  public byte[] nextPayload() {
    byte[] payload = new byte[PAYLOAD_BYTES];
    random.nextBytes(payload);
    ByteBuffer.wrap(payload).putInt(Integer.BYTES, created).putInt(0, checksum(payload));
    if (kind == Case.DELAYS) {
      putMillis[created] = -now();
    }
    ranks[created++] =
        switch (kind) {
          case PRIORITIES -> random.nextInt(PRIORITIES);
          case DELAYS -> now() + MIN_DELAY_MILLIS + random.nextInt(delaySpread);
          case PLAIN, GROUPS, IDS -> 0;
        };
    return payload;
  }

  /** Returns a new job ID, from the generator of the Spring Boot starter. */
  public String nextId() {
    return JobIds.next();
  }

  /** Returns the options of Q.PUT for the job that was created last. */
  String[] putOptions() {
    int job = created - 1;
    return switch (kind) {
      case PLAIN -> new String[0];
      case GROUPS -> new String[] {"GROUP", "group-" + job % GROUPS};
      case PRIORITIES -> new String[] {"PRIORITY", Integer.toString(ranks[job])};
      case DELAYS -> new String[] {"AT", Long.toString(start + ranks[job])};
      case IDS -> new String[] {"ID", nextId()};
    };
  }

  /** Records that the oldest unconfirmed put was accepted. */
  void confirmed() {
    if (kind == Case.DELAYS) {
      int now = now();
      late.set(confirmed, now + ROUNDING_MILLIS >= ranks[confirmed]);
      putMillis[confirmed++] += now;
    }
  }

  /** Checks the next job that the server has delivered. */
  public void delivered(byte[] payload) {
    ByteBuffer fields = ByteBuffer.wrap(payload);
    if (payload.length != PAYLOAD_BYTES || fields.getInt() != checksum(payload)) {
      throw new IllegalStateException("a payload is damaged after " + delivered + " jobs");
    }
    int job = fields.getInt();
    if (seen.get(job)) {
      throw new IllegalStateException("job " + job + " was delivered twice");
    }
    if (!late.get(job) && !advanceTo(job)) {
      String gap = kind == Case.DELAYS ? ", by " + (lastPositions[0] - ranks[job]) + " ms" : "";
      throw new IllegalStateException(
          "job " + job + " is out of order after " + delivered + " jobs" + gap);
    }
    seen.set(job);
    if (++delivered == ranks.length / 10) {
      firstTenthNanos = System.nanoTime() - roundBegin;
    }
  }

  /** Returns whether a job may follow those that were delivered before it. */
  private boolean advanceTo(int job) {
    int line = kind == Case.GROUPS ? job % GROUPS : 0;
    long last = lastPositions[line];
    if (kind == Case.DELAYS) {
      lastPositions[line] = Math.max(last, ranks[job]);
      return ranks[job] + putMillis[job] + ROUNDING_MILLIS >= last;
    }
    lastPositions[line] = ((long) ranks[job] << Integer.SIZE) + job;
    return lastPositions[line] >= last;
  }

  private static int checksum(byte[] payload) {
    CRC32C checksum = new CRC32C();
    checksum.update(payload, Integer.BYTES, payload.length - Integer.BYTES);
    return (int) checksum.getValue();
  }
}
