package io.miniredis.client;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Options and statistics of a queue, from Q.INFO. */
public final class QueueInfo {
  private final QueueOptions options;
  private final long ready;
  private final long delayed;
  private final long leased;
  private final long suspended;
  private final long dead;
  private final long deadLetters;
  private final long unfinished;
  private final boolean paused;
  private final Optional<Duration> resumesIn;
  private final boolean shutDown;
  private final Optional<Duration> nextAge;
  private final long put;
  private final long delivered;
  private final long done;
  private final long failed;
  private final long expired;
  private final long died;
  private final long stale;
  private final long discarded;
  private final long skipped;
  private final long waitingGets;
  private final long waitingPuts;
  private final long waitingJoins;
  private final long finished;
  private final boolean throttled;
  private final CrashLoss crashLoses;
  private final long groups;
  private final long groupsPaused;
  private final long groupsHeld;
  private final Optional<WaitReason> waitsFor;
  private final Optional<String> nextGroup;
  private final long gathersWaiting;
  private final long noWorker;

  QueueInfo(@Nullable Object reply) {
    Facts facts = new Facts(reply);
    long age = facts.number("next-age");
    options = QueueOptions.read(facts);
    ready = facts.number("ready");
    delayed = facts.number("delayed");
    leased = facts.number("leased");
    suspended = facts.number("suspended");
    dead = facts.number("dead");
    deadLetters = facts.optional("dead-letters").map(Long::valueOf).orElse(0L);
    unfinished = facts.number("unfinished");
    paused = facts.number("paused") != 0;
    resumesIn = facts.optional("resumes-in").map(Long::valueOf).map(Duration::ofMillis);
    shutDown = facts.number("shutdown") != 0;
    nextAge = age < 0 ? Optional.empty() : Optional.of(Duration.ofMillis(age));
    put = facts.number("total-put");
    delivered = facts.number("total-delivered");
    done = facts.number("total-done");
    failed = facts.number("total-failed");
    expired = facts.number("total-expired");
    died = facts.number("total-dead");
    stale = facts.number("total-stale");
    discarded = facts.number("total-discarded");
    skipped = facts.number("total-skipped");
    waitingGets = facts.number("waiting-gets");
    waitingPuts = facts.number("waiting-puts");
    waitingJoins = facts.number("waiting-joins");
    finished = facts.number("finished");
    throttled = facts.number("throttled") != 0;
    groups = facts.number("groups");
    groupsPaused = facts.number("groups-paused");
    groupsHeld = facts.number("groups-held");
    waitsFor = WaitReason.read(facts);
    nextGroup = facts.optional("next-group");
    gathersWaiting = facts.optional("gathers-waiting").map(Long::valueOf).orElse(0L);
    noWorker = facts.optional("no-worker").map(Long::valueOf).orElse(0L);
    crashLoses =
        CrashLoss.valueOf(facts.text("crash-loses").toUpperCase(Locale.ROOT).replace('-', '_'));
  }

  /** The options of the queue. */
  public QueueOptions options() {
    return options;
  }

  /** The number of jobs that wait for a consumer. */
  public long ready() {
    return ready;
  }

  /** The number of jobs that are not ready yet. */
  public long delayed() {
    return delayed;
  }

  /** The number of jobs that were delivered and not acknowledged yet. */
  public long leased() {
    return leased;
  }

  /** The number of jobs that sleep, or wait for their children or a value. */
  public long suspended() {
    return suspended;
  }

  /** The number of dead jobs. */
  public long dead() {
    return dead;
  }

  /** The number of this queue's jobs that are in its dead-letter queue, in any state. */
  public long deadLetters() {
    return deadLetters;
  }

  /** The number of jobs that {@link Queue#join} waits for: ready, delayed, leased or suspended. */
  public long unfinished() {
    return unfinished;
  }

  /** Whether deliveries are paused. */
  public boolean paused() {
    return paused;
  }

  /** The time until the pause ends; empty if it has no end, or the queue is not paused. */
  public Optional<Duration> resumesIn() {
    return resumesIn;
  }

  /** Whether the queue is shut down. */
  public boolean shutDown() {
    return shutDown;
  }

  /**
   * The time since the put of the next job to be delivered, or else of the oldest that is held
   * back; empty if none is ready.
   */
  public Optional<Duration> nextAge() {
    return nextAge;
  }

  /** The number of puts since the queue was created. */
  public long put() {
    return put;
  }

  /** The number of deliveries. */
  public long delivered() {
    return delivered;
  }

  /** The number of acknowledged jobs. */
  public long done() {
    return done;
  }

  /** The number of failed attempts. */
  public long failed() {
    return failed;
  }

  /** The number of expired leases. */
  public long expired() {
    return expired;
  }

  /** The number of jobs that became dead. */
  public long died() {
    return died;
  }

  /** The number of jobs that were dropped because they were not delivered within their TTL. */
  public long stale() {
    return stale;
  }

  /** The number of dead jobs that were dropped because of their age or number. */
  public long discarded() {
    return discarded;
  }

  /** The number of times at which a schedule put no job. */
  public long skipped() {
    return skipped;
  }

  /** The number of clients that wait in Q.GET. */
  public long waitingGets() {
    return waitingGets;
  }

  /** The number of clients that wait in a put. */
  public long waitingPuts() {
    return waitingPuts;
  }

  /** The number of clients that wait in Q.JOIN. */
  public long waitingJoins() {
    return waitingJoins;
  }

  /** The number of finished jobs that the queue keeps. */
  public long finished() {
    return finished;
  }

  /** Whether the rate limit allows no delivery now. */
  public boolean throttled() {
    return throttled;
  }

  /** The changes that a crash of the server would lose. */
  public CrashLoss crashLoses() {
    return crashLoses;
  }

  /** The number of job groups that have jobs or are paused. */
  public long groups() {
    return groups;
  }

  /** The number of paused job groups. */
  public long groupsPaused() {
    return groupsPaused;
  }

  /** The number of job groups that a dead job holds: see {@link GroupDead#HOLD}. */
  public long groupsHeld() {
    return groupsHeld;
  }

  /** Why no ready job can be delivered; empty if one can, or none is ready. */
  public Optional<WaitReason> waitsFor() {
    return waitsFor;
  }

  /** The job group of the oldest ready job, if all wait for their groups. */
  public Optional<String> nextGroup() {
    return nextGroup;
  }

  /** The number of jobs whose gather waits for memory, or for room in a queue. */
  public long gathersWaiting() {
    return gathersWaiting;
  }

  /** The number of jobs that wait for a queue that has no worker. */
  public long noWorker() {
    return noWorker;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof QueueInfo that && components().equals(that.components());
  }

  @Override
  public int hashCode() {
    return components().hashCode();
  }

  @Override
  public String toString() {
    return components().toString();
  }

  private Components components() {
    return new Components(
        "QueueInfo",
        "options",
        options,
        "ready",
        ready,
        "delayed",
        delayed,
        "leased",
        leased,
        "suspended",
        suspended,
        "dead",
        dead,
        "deadLetters",
        deadLetters,
        "unfinished",
        unfinished,
        "paused",
        paused,
        "resumesIn",
        resumesIn,
        "shutDown",
        shutDown,
        "nextAge",
        nextAge,
        "put",
        put,
        "delivered",
        delivered,
        "done",
        done,
        "failed",
        failed,
        "expired",
        expired,
        "died",
        died,
        "stale",
        stale,
        "discarded",
        discarded,
        "skipped",
        skipped,
        "waitingGets",
        waitingGets,
        "waitingPuts",
        waitingPuts,
        "waitingJoins",
        waitingJoins,
        "finished",
        finished,
        "throttled",
        throttled,
        "crashLoses",
        crashLoses,
        "groups",
        groups,
        "groupsPaused",
        groupsPaused,
        "groupsHeld",
        groupsHeld,
        "waitsFor",
        waitsFor,
        "nextGroup",
        nextGroup,
        "gathersWaiting",
        gathersWaiting,
        "noWorker",
        noWorker);
  }

  /** A reply of alternating names and values. Unknown names of newer servers are ignored. */
  static final class Facts {
    private final Map<String, @Nullable Object> values = new HashMap<>();

    Facts(@Nullable Object reply) {
      List<@Nullable Object> pairs = Replies.list(reply);
      for (int i = 0; i + 1 < pairs.size(); i += 2) {
        values.put(Replies.text(pairs.get(i)), pairs.get(i + 1));
      }
    }

    @Nullable Object get(String name) {
      return values.get(name);
    }

    String text(String name) {
      return Replies.text(values.get(name));
    }

    /** Returns empty for nil. */
    Optional<String> optional(String name) {
      Object value = values.get(name);
      return value == null ? Optional.empty() : Optional.of(Replies.text(value));
    }

    long number(String name) {
      return Replies.number(values.get(name));
    }

    Duration millis(String name) {
      return Duration.ofMillis(number(name));
    }
  }
}
