package io.miniredis.client;

import io.miniredis.client.internal.ApiAccess;
import io.miniredis.client.internal.Components;
import io.miniredis.client.internal.LogText;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A job that was delivered to this consumer. It is leased: unless {@link Queue#taskDone}
 * acknowledges it before the lease expires, it is delivered again, possibly to another consumer.
 *
 * @param <T> the type of the payload
 */
public final class Job<T> {
  static {
    ApiAccess.register(new Access());
  }

  private final String queue;
  private final String id;
  private final T payload;
  private final int deliveries;
  private final long deliveryId;
  private final Map<String, String> headers;
  private final @Nullable String group;
  private final @Nullable Supplier<Steps> steps;

  /** Creates a job without headers, for example for the test of a handler. */
  public Job(String queue, String id, T payload, int deliveries, long deliveryId) {
    this(queue, id, payload, deliveries, deliveryId, Map.of());
  }

  /** Creates a job with headers. */
  public Job(
      String queue,
      String id,
      T payload,
      int deliveries,
      long deliveryId,
      Map<String, String> headers) {
    this(queue, id, payload, deliveries, deliveryId, headers, null, null);
  }

  Job(
      String queue,
      String id,
      T payload,
      int deliveries,
      long deliveryId,
      Map<String, String> headers,
      @Nullable String group,
      @Nullable Supplier<Steps> steps) {
    this.steps = steps;
    this.queue = queue;
    this.id = id;
    this.payload = payload;
    this.deliveries = deliveries;
    this.deliveryId = deliveryId;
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
  public long deliveryId() {
    return deliveryId;
  }

  /** The headers of the {@linkplain PutOptions#withHeader put}. */
  public Map<String, String> headers() {
    return headers;
  }

  /** The {@linkplain PutOptions#withGroup(String) job group}; empty if it has none. */
  public Optional<String> group() {
    return Optional.ofNullable(group);
  }

  /**
   * Returns the steps of this job, which make its handler a flow. It sends no command, and works in
   * any thread.
   *
   * <p><b>Experimental:</b> flows may change in a minor release.
   *
   * @throws IllegalStateException unless a {@link Worker} has passed this job to a handler that
   *     still runs
   * @throws DoNotRetryException if the handler takes batches, or the queue has no leases
   */
  public Steps steps() {
    if (steps == null) {
      throw new IllegalStateException(
          "job " + LogText.escape(id) + " has steps only in the handler of a Worker");
    }
    return steps.get();
  }

  /** Returns this job with other steps, such as a stub for the test of a handler. */
  public Job<T> withSteps(Steps other) {
    return new Job<>(queue, id, payload, deliveries, deliveryId, headers, group, () -> other);
  }

  /** Returns the same delivery with another payload, such as a decoded one. */
  public <U> Job<U> withPayload(U other) {
    return new Job<>(queue, id, other, deliveries, deliveryId, headers, group, steps);
  }

  /** Returns this job in a job group, for example for the test of a handler. */
  public Job<T> withGroup(String name) {
    return new Job<>(queue, id, payload, deliveries, deliveryId, headers, name, steps);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Job<?> that
        && components(payload).equals(that.components(that.payload));
  }

  @Override
  public int hashCode() {
    return components(payload).hashCode();
  }

  /** Describes the job for a log, without its payload. */
  @Override
  public String toString() {
    return components("...").toString();
  }

  private Components components(@Nullable Object shownPayload) {
    return new Components(
        "Job",
        "queue",
        queue,
        "id",
        id,
        "payload",
        shownPayload,
        "deliveries",
        deliveries,
        "deliveryId",
        deliveryId,
        "headers",
        headers,
        "group",
        group);
  }
}
