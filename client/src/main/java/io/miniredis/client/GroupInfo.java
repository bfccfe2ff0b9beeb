package io.miniredis.client;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The state of a {@linkplain PutOptions#group(String) job group}. */
public final class GroupInfo {
  private final String name;
  private final long ready;
  private final long delayed;
  private final long leased;
  private final long suspended;
  private final long dead;
  private final boolean paused;
  private final Optional<Duration> resumesIn;
  private final Optional<Duration> nextAge;
  private final Optional<WaitReason> waitsFor;
  private final Optional<String> blockedBy;

  GroupInfo(@Nullable Object reply) {
    QueueInfo.Facts facts = new QueueInfo.Facts(reply);
    name = facts.text("name");
    ready = facts.number("ready");
    delayed = facts.number("delayed");
    leased = facts.number("leased");
    suspended = facts.number("suspended");
    dead = facts.number("dead");
    paused = facts.number("paused") != 0;
    resumesIn = facts.optional("resumes-in").map(Long::valueOf).map(Duration::ofMillis);
    nextAge = Optional.of(facts.millis("next-age")).filter(age -> !age.isNegative());
    waitsFor = WaitReason.read(facts);
    blockedBy = facts.optional("blocked-by");
  }

  /** The name that its jobs were put with. */
  public String name() {
    return name;
  }

  /** The number of jobs that wait for a consumer, or for their turn. */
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

  /** The number of jobs that sleep, or wait for their children. */
  public long suspended() {
    return suspended;
  }

  /** The number of dead jobs. */
  public long dead() {
    return dead;
  }

  /** Whether the group is paused. Its queue may be paused without it. */
  public boolean paused() {
    return paused;
  }

  /** The time until the pause ends; empty if it has no end, or the group is not paused. */
  public Optional<Duration> resumesIn() {
    return resumesIn;
  }

  /** The time since the put of its next ready job; empty if there is none. */
  public Optional<Duration> nextAge() {
    return nextAge;
  }

  /** Why the group delivers no job; empty if it would deliver one. */
  public Optional<WaitReason> waitsFor() {
    return waitsFor;
  }

  /** The ID of a dead, leased, suspended or delayed job that the group waits for. */
  public Optional<String> blockedBy() {
    return blockedBy;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof GroupInfo that && components().equals(that.components());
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
        "GroupInfo",
        "name",
        name,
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
        "paused",
        paused,
        "resumesIn",
        resumesIn,
        "nextAge",
        nextAge,
        "waitsFor",
        waitsFor,
        "blockedBy",
        blockedBy);
  }
}
