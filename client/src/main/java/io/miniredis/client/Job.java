package io.miniredis.client;

import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A job that was delivered to this consumer. It is leased: unless {@link Queue#taskDone}
 * acknowledges it before the lease expires, it is delivered again, possibly to another consumer.
 *
 * @param <T> the type of the payload
 */
public final class Job<T> {
  private final String queue;
  private final String id;
  private final T payload;
  private final int deliveries;
  private final long delivery;
  private final Map<String, String> headers;
  private final @Nullable String group;

  /** Creates a job without headers, for example for the test of a handler. */
  public Job(String queue, String id, T payload, int deliveries, long delivery) {
    this(queue, id, payload, deliveries, delivery, Map.of());
  }

  /** Creates a job with headers. */
  public Job(
      String queue,
      String id,
      T payload,
      int deliveries,
      long delivery,
      Map<String, String> headers) {
    this(queue, id, payload, deliveries, delivery, headers, null);
  }

  Job(
      String queue,
      String id,
      T payload,
      int deliveries,
      long delivery,
      Map<String, String> headers,
      @Nullable String group) {
    this.queue = queue;
    this.id = id;
    this.payload = payload;
    this.deliveries = deliveries;
    this.delivery = delivery;
    this.headers = Map.copyOf(headers);
    this.group = group;
  }

  /** The name of its queue. */
  public String queue() {
    return queue;
  }

  /** The ID, unique in the queue. */
  public String id() {
    return id;
  }

  /** The value that was put. */
  public T payload() {
    return payload;
  }

  /**
   * The number of deliveries so far, including this one: 1 unless an attempt failed or a lease
   * expired.
   */
  public int deliveries() {
    return deliveries;
  }

  /**
   * The unique number of this delivery. Acknowledgements contain it, so that a late one cannot
   * affect a later delivery.
   */
  public long delivery() {
    return delivery;
  }

  /** The headers of the {@linkplain PutOptions#header put}. */
  public Map<String, String> headers() {
    return headers;
  }

  /** The {@linkplain PutOptions#group(String) job group}; empty if it has none. */
  public Optional<String> group() {
    return Optional.ofNullable(group);
  }

  /** Returns the same delivery with another payload, such as a decoded one. */
  public <U> Job<U> withPayload(U other) {
    return new Job<>(queue, id, other, deliveries, delivery, headers, group);
  }

  /** Returns this job in a job group, for example for the test of a handler. */
  public Job<T> withGroup(String name) {
    return new Job<>(queue, id, payload, deliveries, delivery, headers, name);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Job<?> that && components().equals(that.components());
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
        "Job",
        "queue",
        queue,
        "id",
        id,
        "payload",
        payload,
        "deliveries",
        deliveries,
        "delivery",
        delivery,
        "headers",
        headers,
        "group",
        group);
  }
}
