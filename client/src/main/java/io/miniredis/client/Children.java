package io.miniredis.client;

import io.miniredis.client.internal.worker.DefaultChildren;
import java.util.Collection;
import java.util.List;
import java.util.Objects;

/**
 * The child jobs of a {@linkplain Steps#gather(String, Children) gather}. It is immutable: each
 * {@code with} method returns a changed copy.
 *
 * <p><b>Experimental:</b> flows may change in a minor release.
 *
 * @param <R> the type of their results
 */
public interface Children<R> {
  /**
   * Returns a child for each payload.
   *
   * @param queue of the same client as the parent's worker; its codec encodes the payloads
   * @param results the codec with which the children's worker encodes their results
   */
  static <P, R> Children<R> of(Queue<P> queue, Collection<? extends P> payloads, Codec<R> results) {
    return DefaultChildren.of(queue, payloads, Objects.requireNonNull(results, "results"));
  }

  /**
   * Like {@link #of(Queue, Collection, Codec)}, but their results are not read, and count as null.
   */
  static <P> Children<Void> of(Queue<P> queue, Collection<? extends P> payloads) {
    return DefaultChildren.of(queue, payloads, null);
  }

  /**
   * Joins children in this order, as for several queues. Each part keeps its options and its
   * codecs, so {@code R} may be a common supertype.
   */
  static <R> Children<R> concat(List<? extends Children<? extends R>> parts) {
    return DefaultChildren.concat(parts);
  }

  /** Sets their job group, in place of the one that they inherit. */
  Children<R> withGroup(String group);

  /** Sets their priority, in place of the one that they inherit. */
  Children<R> withPriority(long priority);

  /** Sets the {@linkplain PutOptions#withCost cost} of every child. They inherit none. */
  Children<R> withCost(int cost);

  /**
   * Sets a {@linkplain PutOptions#withCost cost} for each child, in their order.
   *
   * @throws IllegalArgumentException unless there are as many costs as children
   */
  Children<R> withCosts(List<Integer> costs);

  /** Sets a header, beside those that they inherit. */
  Children<R> withHeader(String name, String value);
}
