package io.miniredis.client;

import io.miniredis.client.internal.Codecs;
import io.miniredis.client.internal.Fields;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;

/**
 * A periodic job.
 *
 * @param <T> the type of the payload
 */
public final class RepeatInfo<T> extends Reply {

  private final Codec<T> codec;

  RepeatInfo(Fields fields, Codec<T> codec) {
    super(fields);
    this.codec = codec;
  }

  /** The name of the schedule, unique in its queue. */
  public String name() {
    return fields.text("name");
  }

  /** The interval; empty for a cron schedule. */
  public Optional<Duration> every() {
    return fields.duration("every");
  }

  /** The cron expression; empty for an interval. */
  public Optional<String> cron() {
    return fields.optional("cron");
  }

  /** The time zone, the treatment of missed times, the job group and the priority. */
  public RepeatOptions options() {
    RepeatOptions options =
        RepeatOptions.defaults()
            .withRunMissed(fields.optional("missed").equals(Optional.of("run")))
            .withPriority(fields.count("priority"));
    options = fields.optional("zone").map(ZoneId::of).map(options::withZone).orElse(options);
    return fields.optional("group").map(options::withGroup).orElse(options);
  }

  /** The encoded payload. */
  public byte[] bytes() {
    return fields.bytes("payload");
  }

  /** The time of the next put, in whole milliseconds. */
  public Instant next() {
    return Instant.ofEpochMilli(fields.number("next"));
  }

  /** The ID of the previous job while it is neither done nor dead; until then none is put. */
  public Optional<String> pending() {
    return fields.optional("pending");
  }

  /** The number of times at which no job was put. */
  public long skipped() {
    return fields.number("skipped");
  }

  /**
   * Returns the decoded payload.
   *
   * @throws QueueCodecException if it cannot be decoded; {@link #bytes} is still available
   */
  public T payload() {
    try {
      return codec.decode(bytes());
    } catch (Exception e) {
      throw Codecs.cannotDecode("the payload of " + name(), e);
    }
  }
}
