package io.miniredis.client;

import io.miniredis.client.internal.Fields;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** Options and statistics of a queue, from Q.INFO. */
public final class QueueInfo extends Reply {

  QueueInfo(Fields fields) {
    super(fields);
  }

  /** The options of the queue. */
  public QueueOptions options() {
    return QueueOptions.read(fields);
  }

  /** The number of jobs that wait for a consumer. */
  public long ready() {
    return fields.number("ready");
  }

  /** The number of jobs that are not ready yet. */
  public long delayed() {
    return fields.number("delayed");
  }

  /** The number of jobs that were delivered and not acknowledged yet. */
  public long leased() {
    return fields.number("leased");
  }

  /** The number of jobs that sleep, or wait for their children or a value. */
  public long suspended() {
    return fields.number("suspended");
  }

  /** The number of dead jobs. */
  public long dead() {
    return fields.number("dead");
  }

  /** The number of this queue's jobs that are in its dead-letter queue, in any state. */
  public long deadLetters() {
    return fields.count("dead-letters");
  }

  /** The number of jobs that {@link Queue#join} waits for: ready, delayed, leased or suspended. */
  public long unfinished() {
    return fields.number("unfinished");
  }

  /** Whether deliveries are paused. */
  public boolean paused() {
    return fields.flag("paused");
  }

  /** The time until the pause ends; empty if it has no end, or the queue is not paused. */
  public Optional<Duration> resumesIn() {
    return fields.duration("resumes-in");
  }

  /** Whether the queue is shut down. */
  public boolean shutDown() {
    return fields.flag("shutdown");
  }

  /**
   * The time since the put of the next job to be delivered, or else of the oldest that is held
   * back; empty if none is ready.
   */
  public Optional<Duration> nextAge() {
    return fields.duration("next-age");
  }

  /** The number of puts since the queue was created. */
  public long totalPut() {
    return fields.number("total-put");
  }

  /** The number of deliveries. */
  public long totalDelivered() {
    return fields.number("total-delivered");
  }

  /** The number of acknowledged jobs. */
  public long totalDone() {
    return fields.number("total-done");
  }

  /** The number of failed attempts. */
  public long totalFailed() {
    return fields.number("total-failed");
  }

  /** The number of expired leases. */
  public long totalExpired() {
    return fields.number("total-expired");
  }

  /** The number of jobs that became dead. */
  public long totalDead() {
    return fields.number("total-dead");
  }

  /** The number of jobs that were dropped because they were not delivered within their TTL. */
  public long totalStale() {
    return fields.number("total-stale");
  }

  /** The number of dead jobs that were dropped because of their age or number. */
  public long totalDiscarded() {
    return fields.number("total-discarded");
  }

  /** The number of times at which a schedule put no job. */
  public long totalSkipped() {
    return fields.number("total-skipped");
  }

  /** The number of clients that wait in Q.GET. */
  public long waitingGets() {
    return fields.number("waiting-gets");
  }

  /** The number of clients that wait in a put, for room in the queue or in a job group. */
  public long waitingPuts() {
    return fields.number("waiting-puts");
  }

  /** The number of clients that wait in Q.JOIN. */
  public long waitingJoins() {
    return fields.number("waiting-joins");
  }

  /** The number of finished jobs that the queue keeps. */
  public long finished() {
    return fields.number("finished");
  }

  /** How far back the history reaches: the time since its oldest job finished; empty if none. */
  public Optional<Duration> historyAge() {
    return fields.duration("history-age");
  }

  /** Whether the limit on the rate or on the cost allows no delivery now. */
  public boolean throttled() {
    return fields.flag("throttled");
  }

  /**
   * Whether the server is known to keep acknowledged changes when its process is killed, as with an
   * append-only file.
   */
  public boolean durable() {
    return Set.of("nothing", "since-fsync").contains(fields.text("crash-loses"));
  }

  /** The number of job groups that have jobs, a pause or options of their own. */
  public long groups() {
    return fields.number("groups");
  }

  /** The number of paused job groups. */
  public long groupsPaused() {
    return fields.number("groups-paused");
  }

  /** The number of job groups that a dead job holds: see {@link GroupDead#HOLD}. */
  public long groupsHeld() {
    return fields.number("groups-held");
  }

  /** The number of job groups with {@linkplain QueueAdmin#alterGroup options of their own}. */
  public long groupsAltered() {
    return fields.count("groups-altered");
  }

  /** Why no ready job can be delivered; empty if one can, or none is ready. */
  public Optional<WaitReason> waitsFor() {
    return fields.waitReason();
  }

  /** The job group of the oldest ready job, if all wait for their groups. */
  public Optional<String> nextGroup() {
    return fields.optional("next-group");
  }

  /** The number of jobs whose gather waits for memory, or for room in a queue. */
  public long gathersWaiting() {
    return fields.count("gathers-waiting");
  }

  /** The number of jobs that wait for a queue that has no worker. */
  public long noWorker() {
    return fields.count("no-worker");
  }
}
