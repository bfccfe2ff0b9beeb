package io.miniredis.server.engine.clock;

import java.security.SecureRandom;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;

/**
 * Everything that makes two runs of a server differ. A simulation replaces all of it.
 *
 * @param clock the time of the data: expiry, delayed jobs, timestamps
 * @param scheduler timeouts, timers and background jobs
 * @param entropy the source of IDs and tokens; thread-safe, and unpredictable in a real server
 * @param random the source of random commands and of sampling; thread-safe, and fast
 */
public record Environment(
    Clock clock, Scheduler scheduler, RandomGenerator entropy, RandomGenerator random) {
  /** The operating system's time, threads and entropy. */
  public static Environment system() {
    return new Environment(Clock.system(), Scheduler.system(), new SecureRandom(), new PerThread());
  }

  public Environment withClock(Clock other) {
    return new Environment(other, scheduler, entropy, random);
  }

  public Environment withScheduler(Scheduler other) {
    return new Environment(clock, other, entropy, random);
  }

  private static final class PerThread implements RandomGenerator {
    @Override
    public long nextLong() {
      return ThreadLocalRandom.current().nextLong();
    }
  }
}
