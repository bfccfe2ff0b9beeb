package io.miniredis.server.engine.stats;

import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyFinder;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * HOTKEYS: measures which keys take the most time and network traffic, while a client asks for it.
 * Otherwise a command costs one check.
 */
public final class HotKeys {
  private final Clock clock;
  private final RandomGenerator random;
  private final ServerConditions conditions;
  private final KeyFinder keys = new KeyFinder();
  private @Nullable HotKeySession session;

  public HotKeys(Clock clock, RandomGenerator random, ServerConditions conditions) {
    this.random = random;
    this.clock = clock;
    this.conditions = conditions;
  }

  /** Whether keys are being measured. */
  public synchronized boolean isOn() {
    return session != null && session.isActive(clock.millis());
  }

  /** Begins to measure, and drops earlier results. */
  public synchronized void start(HotKeyOptions options) {
    session = new HotKeySession(options, clock.millis(), random);
    conditions.update(ServerConditions.HOT_KEYS, () -> true);
  }

  /** Ends measuring. Returns whether it was on. */
  public synchronized boolean stop() {
    boolean wasOn = isOn();
    if (session != null) {
      session.end(clock.millis());
    }
    conditions.update(ServerConditions.HOT_KEYS, () -> false);
    return wasOn;
  }

  /** Drops the results. */
  public synchronized void reset() {
    session = null;
  }

  /** The results up to now, or null if there are none. */
  public synchronized @Nullable HotKeyReport report() {
    return session == null ? null : session.report(clock.millis());
  }

  /**
   * Counts a command with keys.
   *
   * @param replyBytes the length of its reply
   */
  public synchronized void ran(CommandSpec spec, Arguments args, long nanos, long replyBytes) {
    if (!isOn()) {
      stop();
      return;
    }
    keys.find(spec, args);
    if (session != null && keys.count() > 0) {
      session.ran(keys, args, nanos, replyBytes);
    }
  }
}
