package io.miniredis.client;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A periodic job.
 *
 * @param <T> the type of the payload
 */
public final class RepeatInfo<T> {
  private final String name;
  private final Optional<Duration> every;
  private final Optional<String> cron;
  private final RepeatOptions options;
  private final byte[] bytes;
  private final Codec<T> codec;
  private final Instant next;
  private final Optional<String> pending;
  private final long skipped;

  RepeatInfo(@Nullable Object reply, Codec<T> codec) {
    QueueInfo.Facts facts = new QueueInfo.Facts(reply);
    name = facts.text("name");
    every = facts.optional("every").map(millis -> Duration.ofMillis(Long.parseLong(millis)));
    cron = facts.optional("cron");
    RepeatOptions ungrouped =
        RepeatOptions.defaults()
            .zone(facts.optional("zone").map(ZoneId::of).orElse(RepeatOptions.defaults().zone()))
            .runMissed(facts.optional("missed").equals(Optional.of("run")))
            .priority(facts.optional("priority").map(Long::valueOf).orElse(0L));
    options = facts.optional("group").map(ungrouped::group).orElse(ungrouped);
    bytes = Replies.bytes(facts.get("payload"));
    this.codec = codec;
    next = Instant.ofEpochMilli(facts.number("next"));
    pending = facts.optional("pending");
    skipped = facts.number("skipped");
  }

  /** The name of the schedule, unique in its queue. */
  public String name() {
    return name;
  }

  /** The interval; empty for a cron schedule. */
  public Optional<Duration> every() {
    return every;
  }

  /** The cron expression; empty for an interval. */
  public Optional<String> cron() {
    return cron;
  }

  /** The time zone, the treatment of missed times, the job group and the priority. */
  public RepeatOptions options() {
    return options;
  }

  /** The encoded payload. */
  public byte[] bytes() {
    return bytes;
  }

  /** The codec for {@link #payload}. */
  public Codec<T> codec() {
    return codec;
  }

  /** The time of the next put, in whole milliseconds. */
  public Instant next() {
    return next;
  }

  /** The ID of the previous job while it is neither done nor dead; until then none is put. */
  public Optional<String> pending() {
    return pending;
  }

  /** The number of times at which no job was put. */
  public long skipped() {
    return skipped;
  }

  /**
   * Returns the decoded payload.
   *
   * @throws QueueCodecException if it cannot be decoded; {@link #bytes} is still available
   */
  public T payload() {
    try {
      return codec.decode(bytes);
    } catch (Exception e) {
      throw new QueueCodecException("cannot decode the payload of " + name, e);
    }
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof RepeatInfo<?> that && components().equals(that.components());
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
        "RepeatInfo",
        "name",
        name,
        "every",
        every,
        "cron",
        cron,
        "options",
        options,
        "bytes",
        bytes,
        "next",
        next,
        "pending",
        pending,
        "skipped",
        skipped);
  }
}
