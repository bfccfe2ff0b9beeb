package io.miniredis.server.engine.clock;

import java.security.SecureRandom;
import java.util.random.RandomGenerator;

/**
 * Everything that makes two runs of a server differ. A simulation replaces all of it.
 *
 * @param clock the time of the data: expiry, delayed jobs, timestamps
 * @param scheduler timeouts, timers and background jobs
 * @param entropy the source of IDs and tokens; thread-safe, and unpredictable in a real server
 */
public record Environment(Clock clock, Scheduler scheduler, RandomGenerator entropy) {
  /** The operating system's time, threads and entropy. */
  public static Environment system() {
    return new Environment(Clock.system(), Scheduler.system(), new SecureRandom());
  }

  public Environment withClock(Clock other) {
    return new Environment(other, scheduler, entropy);
  }

  public Environment withScheduler(Scheduler other) {
    return new Environment(clock, other, entropy);
  }
}
