package io.miniredis.server;

import io.miniredis.server.engine.clock.AdjustableClock;
import io.miniredis.server.testserver.ClockAdvancer;
import io.miniredis.server.testserver.TestContext;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/**
 * The clock of one server. It follows real time, or the clock that the server was built with, until
 * it is frozen or advanced.
 *
 * <p>Tests advance it instead of sleeping:
 *
 * <pre>{@code
 * client.set("session", "x", SetArgs.Builder.ex(30));
 * server.clock().advance(Duration.ofSeconds(31));
 * assertNull(client.get("session"));
 * }</pre>
 *
 * <p>The program under test can share this clock: it is an {@link InstantSource}, and {@code
 * withZone} makes a {@link java.time.Clock} of it. Thread-safe.
 */
public final class ServerClock implements InstantSource {

  final TestContext context;

  private final AdjustableClock clock;
  private final ClockAdvancer clockAdvancer;

  ServerClock(TestContext context) {
    this.context = context;
    clock = context.time();
    clockAdvancer = context.clockAdvancer();
  }

  /** The server's current time, to the microsecond. */
  @Override
  public Instant instant() {
    return clockAdvancer.instant();
  }

  /** The server's current time, in milliseconds since the epoch. */
  @Override
  public long millis() {
    return clock.millis();
  }

  /**
   * Advances the server's time. Everything that falls due has happened when this returns, in order
   * and each at its own time: keys and hash fields expire, blocked clients time out, leases end,
   * delayed and repeated jobs become ready, CLIENT PAUSE ends and its held commands run, idle
   * clients are closed, delays of faults end, a snapshot begins if a save point is reached. Clients
   * that were served by this have their replies on the way.
   *
   * <p>A queue's worker gets no time to work meanwhile, so a lease that begins within this call
   * counts from its end. A worker that is running a job gets a quarter of a second to acknowledge
   * it first, and may then lose its lease: call {@link Deployment#awaitIdle(String...)} before.
   *
   * <p>A command that another thread is just sending has no order with this call. So a test that
   * advances time past a blocking command's timeout first waits until the client is blocked ({@link
   * MiniRedis#blockedClients}).
   *
   * @throws IllegalArgumentException if the duration is negative, or longer than 100 years
   * @throws IllegalStateException if an event loop of the server calls this
   */
  public void advance(Duration duration) {
    context.flushPendingWork();
    clockAdvancer.advance(duration);
  }

  /**
   * Advances the server's time to a moment: see {@link #advance}.
   *
   * @throws IllegalArgumentException if it has passed, or is more than 100 years away
   */
  public void advanceTo(Instant moment) {
    context.flushPendingWork();
    clockAdvancer.advance(Duration.between(instant(), moment));
  }

  /**
   * Sets the server's time. A later moment is reached as by {@link #advanceTo}. An earlier one acts
   * like setting a machine's clock back: keys keep their expiry times and so live longer, while
   * timeouts, leases and delays keep their remaining time. Nothing that has happened is undone.
   *
   * @throws IllegalArgumentException if it is before 1970, or more than 100 years ahead
   */
  public void set(Instant moment) {
    context.flushPendingWork();
    clockAdvancer.set(moment);
  }

  /** Stops the clock: nothing falls due any more. */
  public void freeze() {
    clockAdvancer.stop(true);
  }

  /** Continues a frozen clock from the time it shows. */
  public void unfreeze() {
    clockAdvancer.stop(false);
  }

  /** Whether the clock is frozen. */
  public boolean isFrozen() {
    return clock.isStopped();
  }

  @Override
  public String toString() {
    return instant() + (isFrozen() ? " (frozen)" : "");
  }
}
