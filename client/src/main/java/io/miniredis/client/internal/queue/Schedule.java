package io.miniredis.client.internal.queue;

import io.lettuce.core.protocol.CommandArgs;
import io.miniredis.client.Codec;
import io.miniredis.client.RepeatOptions;
import io.miniredis.client.internal.Codecs;
import io.miniredis.client.internal.Utf8;
import io.miniredis.client.internal.connection.Request;
import java.time.Duration;
import java.time.ZoneOffset;
import org.jspecify.annotations.Nullable;

/** A periodic job: with an interval, or else with a cron expression. */
record Schedule<T>(
    String name, @Nullable Duration every, String cron, T payload, RepeatOptions options) {

  static <T> Schedule<T> every(String name, Duration every, T payload, RepeatOptions options) {
    if (!options.zone().equals(ZoneOffset.UTC)) {
      throw new IllegalArgumentException(
          "a time zone needs a cron expression, but " + name + " has an interval");
    }
    return new Schedule<>(name, every, "", payload, options);
  }

  static <T> Schedule<T> byCron(String name, String cron, T payload, RepeatOptions options) {
    return new Schedule<>(name, null, cron, payload, options);
  }

  byte[] encodePayload(Codec<T> codec) {
    try {
      return codec.encode(payload);
    } catch (Exception e) {
      throw Codecs.cannotEncode("the payload of " + name, payload, e);
    }
  }

  /**
   * Returns Q.REPEAT, whose result says whether it has stored the schedule.
   *
   * @param ifMissing whether to leave alone a schedule of this name that exists or was removed
   */
  Request<Boolean> request(byte[] key, byte[] encodedPayload, boolean ifMissing) {
    CommandArgs<byte[], byte[]> arguments = Request.arguments().addKey(key).add(Utf8.bytes(name));
    if (every == null) {
      arguments.add("CRON").add(cron);
    } else {
      arguments.add("EVERY").add(every.toMillis());
    }
    if (!options.zone().equals(ZoneOffset.UTC)) {
      arguments.add("ZONE").add(options.zone().getId());
    }
    // Without MISSED, an existing schedule would keep its rule.
    arguments.add("MISSED").add(options.runMissed() ? "RUN" : "SKIP");
    String group = options.group();
    if (group != null) {
      arguments.add("GROUP").add(Utf8.bytes(group));
    }
    if (options.priority() != 0) {
      arguments.add("PRIORITY").add(options.priority());
    }
    if (ifMissing) {
      arguments.add("NX");
    }
    return new Request<>(
        CommandName.REPEAT, arguments.add(encodedPayload), true, reply -> reply != null);
  }
}
