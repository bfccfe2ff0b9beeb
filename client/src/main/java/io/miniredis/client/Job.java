package io.miniredis.client;

import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A job that was delivered to this consumer. It is leased: unless {@link Queue#taskDone}
 * acknowledges it before the lease expires, it is delivered again, possibly to another consumer.
 *
 * @param queue the name of its queue
 * @param id the ID, unique in the queue
 * @param payload the value that was put
 * @param deliveries number of deliveries so far, including this one: 1 unless an attempt failed or
 *     a lease expired
 * @param delivery the unique number of this delivery. Acknowledgements contain it, so that a late
 *     one cannot affect a later delivery.
 * @param headers those of the {@linkplain PutOptions#header put}
 * @param <T> the type of the payload
 */
public record Job<T>(
    String queue,
    String id,
    T payload,
    int deliveries,
    long delivery,
    Map<String, String> headers) {
  /** Creates a job without headers, for example for the test of a handler. */
  public Job(String queue, String id, T payload, int deliveries, long delivery) {
    this(queue, id, payload, deliveries, delivery, Map.of());
  }

  /** Compares payloads that are arrays by their content. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Job<?> that && Arrays.deepEquals(parts(), that.parts());
  }

  @Override
  public int hashCode() {
    return Arrays.deepHashCode(parts());
  }

  private Object[] parts() {
    return new Object[] {queue, id, payload, deliveries, delivery, headers};
  }
}
