package io.miniredis.client;

import io.miniredis.client.internal.Fields;
import java.time.Duration;
import java.util.Optional;

/** The state of a {@linkplain PutOptions#withGroup(String) job group}. */
public final class GroupInfo extends Reply {

  GroupInfo(Fields fields) {
    super(fields);
  }

  /** The name that its jobs were put with. */
  public String name() {
    return fields.text("name");
  }

  /** The number of jobs that wait for a consumer, or for their turn. */
  public long ready() {
    return fields.number("ready");
  }

  /** The number of jobs that are not ready yet. */
  public long delayed() {
    return fields.number("delayed");
  }

  /** The number of {@link #delayed} jobs that have failed or were postponed. */
  public long retrying() {
    return fields.count("retrying");
  }

  /**
   * The number of jobs that count for {@link QueueOptions#groupActive()}; empty if the group has no
   * such limit.
   */
  public Optional<Long> active() {
    return fields.optional("active").map(Long::valueOf);
  }

  /** Whether its puts wait, because it has reached its {@link QueueOptions#groupSize()}. */
  public boolean full() {
    return fields.count("full") != 0;
  }

  /** The options that {@link QueueAdmin#alterGroup} has set. */
  public GroupOptions options() {
    return GroupOptions.read(fields);
  }

  /** The number of jobs that were delivered and not acknowledged yet. */
  public long leased() {
    return fields.number("leased");
  }

  /** The number of jobs that sleep, or wait for their children. */
  public long suspended() {
    return fields.number("suspended");
  }

  /** The number of dead jobs. */
  public long dead() {
    return fields.number("dead");
  }

  /** Whether the group is paused. Its queue may be paused without it. */
  public boolean paused() {
    return fields.flag("paused");
  }

  /** The time until the pause ends; empty if it has no end, or the group is not paused. */
  public Optional<Duration> resumesIn() {
    return fields.duration("resumes-in");
  }

  /** The time since the put of its next ready job; empty if there is none. */
  public Optional<Duration> nextAge() {
    return fields.duration("next-age");
  }

  /** Why the group delivers no job; empty if it would deliver one. */
  public Optional<WaitReason> waitsFor() {
    return fields.waitReason();
  }

  /** The ID of a dead, leased, suspended or delayed job that the group waits for. */
  public Optional<String> blockedBy() {
    return fields.optional("blocked-by");
  }
}
