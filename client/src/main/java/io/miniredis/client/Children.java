package io.miniredis.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * The child jobs that a {@linkplain Steps#gather(String, List) gather} puts into one queue. It is
 * immutable.
 *
 * @param <R> the type of their results
 */
public final class Children<R> {
  final String queue;
  final List<?> payloads;
  final Class<R> resultType;
  final PutOptions options;

  private Children(String queue, List<?> payloads, Class<R> resultType, PutOptions options) {
    this.queue = queue;
    this.payloads = payloads;
    this.resultType = resultType;
    this.options = options;
  }

  /**
   * Returns a child for each payload.
   *
   * @param queue the name of their queue
   * @param payloads each is encoded by its class
   * @param resultType {@code Void.class} to ignore the results
   */
  public static <R> Children<R> of(String queue, Collection<?> payloads, Class<R> resultType) {
    return new Children<>(queue, new ArrayList<>(payloads), resultType, PutOptions.defaults());
  }

  /**
   * Returns the same children with a job group, a priority or headers in place of those that they
   * inherit. The gather refuses any other option.
   */
  public Children<R> options(PutOptions options) {
    return new Children<>(queue, payloads, resultType, options);
  }
}
