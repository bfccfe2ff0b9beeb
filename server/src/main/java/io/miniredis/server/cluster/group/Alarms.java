package io.miniredis.server.cluster.group;

import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The active {@link Alarm}s of this member. Thread-safe; no method blocks. */
public final class Alarms {
  private static final Logger LOG = LoggerFactory.getLogger(Alarms.class);

  private final Map<Alarm, String> active = new ConcurrentSkipListMap<>();
  private final Runnable onChange;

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

  public boolean isActive(Alarm alarm) {
    return active.containsKey(alarm);
  }

  public boolean isEmpty() {
    return active.isEmpty();
  }

  /** A view of the active alarms with their reasons, in the order of {@link Alarm}. */
  public Map<Alarm, String> active() {
    return Collections.unmodifiableMap(active);
  }
}
