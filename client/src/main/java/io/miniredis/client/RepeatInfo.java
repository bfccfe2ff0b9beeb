package io.miniredis.client;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A periodic job.
 *
 * @param name the name of the schedule, unique in its queue
 * @param every the interval; empty for a cron schedule
 * @param cron the cron expression; empty for an interval
 * @param options the time zone, and the treatment of missed times
 * @param bytes the encoded payload
 * @param codec the codec for {@link #payload}
 * @param next time of the next put, in whole milliseconds
 * @param pending ID of the previous job while it is neither done nor dead; until then none is put
 * @param skipped number of times at which no job was put
 * @param <T> the type of the payload
 */
public record RepeatInfo<T>(
    String name,
    Optional<Duration> every,
    Optional<String> cron,
    RepeatOptions options,
    byte[] bytes,
    Codec<T> codec,
    Instant next,
    Optional<String> pending,
    long skipped) {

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

  static <T> RepeatInfo<T> read(@Nullable Object reply, Codec<T> codec) {
    QueueInfo.Facts facts = new QueueInfo.Facts(reply);
    return new RepeatInfo<>(
        facts.text("name"),
        facts.optional("every").map(millis -> Duration.ofMillis(Long.parseLong(millis))),
        facts.optional("cron"),
        RepeatOptions.defaults()
            .zone(facts.optional("zone").map(ZoneId::of).orElse(RepeatOptions.defaults().zone()))
            .runMissed(facts.optional("missed").equals(Optional.of("run"))),
        Replies.bytes(facts.get("payload")),
        codec,
        Instant.ofEpochMilli(facts.number("next")),
        facts.optional("pending"),
        facts.number("skipped"));
  }

  /** Compares the encoded payloads by their content, and leaves out the codecs. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof RepeatInfo<?> that && Arrays.deepEquals(parts(), that.parts());
  }

  @Override
  public int hashCode() {
    return Arrays.deepHashCode(parts());
  }

  private Object[] parts() {
    return new Object[] {name, every, cron, options, bytes, next, pending, skipped};
  }

  @Override
  public String toString() {
    return "RepeatInfo[name="
        + name
        + ", every="
        + every
        + ", cron="
        + cron
        + ", options="
        + options
        + ", bytes="
        + bytes.length
        + ", next="
        + next
        + ", pending="
        + pending
        + ", skipped="
        + skipped
        + "]";
  }
}
