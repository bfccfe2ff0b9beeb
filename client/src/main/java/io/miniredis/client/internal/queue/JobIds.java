package io.miniredis.client.internal.queue;

import java.time.Instant;
import java.time.InstantSource;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Generates job IDs as UUIDv7 (RFC 9562), so that the server can index a backlog by ranges of IDs.
 *
 * <p>The first 18 characters of an ID are a timestamp in 4096ths of a millisecond (section 6.2,
 * method 3). They increase strictly, also if the clock stands still or goes back. The other 62 bits
 * are random, and keep the IDs of different processes apart.
 */
public final class JobIds {
  private static final int FRACTION_BITS = 12;
  private static final long FRACTION_MASK = (1 << FRACTION_BITS) - 1;
  private static final long VERSION = 0x7000;
  private static final long NANOS_PER_MILLI = 1_000_000;

  private static final JobIds OF_PROCESS = new JobIds(InstantSource.system());

  private final InstantSource clock;
  private final AtomicLong lastTimestamp = new AtomicLong();

  JobIds(InstantSource clock) {
    this.clock = clock;
  }

  /** Returns an ID in lower case that sorts after all earlier ones of this process. */
  public static String next() {
    return OF_PROCESS.generate();
  }

  String generate() {
    Instant now = clock.instant();
    long fraction = ((now.getNano() % NANOS_PER_MILLI) << FRACTION_BITS) / NANOS_PER_MILLI;
    long timestamp =
        lastTimestamp.accumulateAndGet(
            (now.toEpochMilli() << FRACTION_BITS) | fraction,
            (last, current) -> Math.max(last + 1, current));
    long high = ((timestamp >>> FRACTION_BITS) << 16) | VERSION | (timestamp & FRACTION_MASK);
    // The lower half of a UUIDv4 has the same variant and random bits.
    return new UUID(high, UUID.randomUUID().getLeastSignificantBits()).toString();
  }
}
