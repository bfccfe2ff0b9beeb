package io.miniredis.server.cluster.group;

import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The active {@link Alarm}s of this member. Unless they {@link #allowServing}, it is not ready,
 * serves no reads as a follower, and does not lead while another member can. Thread-safe; no method
 * blocks.
 */
public final class Alarms {
  private static final Logger LOG = LoggerFactory.getLogger(Alarms.class);

  private final NavigableMap<Alarm, String> active = new ConcurrentSkipListMap<>();
  private final Runnable onChange;
  private volatile boolean pending;

  /**
   * @param onChange must not block
   */
  Alarms(Runnable onChange) {
    this.onChange = onChange;
  }

  /**
   * Activates an alarm and logs it, or updates the reason of an active one.
   *
   * @param reason one line: what is wrong, and what the operator can do
   */
  public void raise(Alarm alarm, String reason) {
    if (active.put(alarm, reason) == null) {
      LOG.error("Alarm {}: {}", alarm, reason);
      onChange.run();
    }
  }

  public void clear(Alarm alarm) {
    if (active.remove(alarm) != null) {
      LOG.info("Alarm {} is cleared", alarm);
      onChange.run();
    }
  }

  /** Whether the checks after the start may still raise an alarm, so that reads must wait. */
  public boolean arePending() {
    return pending;
  }

  /** Sets {@link #arePending}; for the control loop. */
  public void setPending(boolean next) {
    boolean ends = pending && !next;
    pending = next;
    if (ends) {
      onChange.run();
    }
  }

  public boolean isActive(Alarm alarm) {
    return active.containsKey(alarm);
  }

  /** Whether no alarm makes the member unfit. */
  public boolean allowServing() {
    return active.isEmpty() || active.keySet().stream().allMatch(Alarm::allowsServing);
  }

  /** Whether the member may serve as the leader, if no other member can. */
  public boolean allowLeading() {
    return active.isEmpty() || active.keySet().stream().allMatch(Alarm::keepsDataIntact);
  }

  /**
   * The first alarm that makes the member unfit, with its reason, as {@code alarm clock-skew: ...};
   * null if none.
   */
  public @Nullable String describe() {
    return active.entrySet().stream()
        .filter(alarm -> !alarm.getKey().allowsServing())
        .map(alarm -> "alarm " + alarm.getKey() + ": " + alarm.getValue())
        .findFirst()
        .orElse(null);
  }

  /** The error line for a command that needs the data; null if the member is fit. */
  public @Nullable String refusal() {
    String alarm = describe();
    return alarm == null ? null : "MASTERDOWN This member serves no data because of the " + alarm;
  }

  /** A view of the active alarms with their reasons, in the order of {@link Alarm}. */
  public Map<Alarm, String> active() {
    return Collections.unmodifiableMap(active);
  }
}
