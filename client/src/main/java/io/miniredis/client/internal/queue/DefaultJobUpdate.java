package io.miniredis.client.internal.queue;

import io.lettuce.core.protocol.CommandArgs;
import io.miniredis.client.JobUpdate;
import io.miniredis.client.internal.Utf8;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** Collects the options of Q.UPDATE. */
final class DefaultJobUpdate<T> implements JobUpdate<T> {
  private final Function<T, byte[]> encoder;
  private final Map<String, byte[]> values = new TreeMap<>();
  private boolean reset;

  DefaultJobUpdate(Function<T, byte[]> encoder) {
    this.encoder = encoder;
  }

  @Override
  public JobUpdate<T> payload(T payload) {
    values.put("PAYLOAD", encoder.apply(payload));
    return this;
  }

  @Override
  public JobUpdate<T> priority(long priority) {
    values.put("PRIORITY", Utf8.bytes(Long.toString(priority)));
    return this;
  }

  @Override
  public JobUpdate<T> delay(Duration delay) {
    values.put("DELAY", Utf8.bytes(Long.toString(Math.max(0, delay.toMillis()))));
    return this;
  }

  @Override
  public JobUpdate<T> reset(boolean reset) {
    this.reset = reset;
    return this;
  }

  boolean isEmpty() {
    return values.isEmpty() && !reset;
  }

  CommandArgs<byte[], byte[]> addTo(CommandArgs<byte[], byte[]> arguments) {
    values.forEach((name, value) -> arguments.add(name).add(value));
    return reset ? arguments.add("RESET") : arguments;
  }
}
