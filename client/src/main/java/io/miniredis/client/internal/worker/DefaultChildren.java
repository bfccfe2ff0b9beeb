package io.miniredis.client.internal.worker;

import io.miniredis.client.Children;
import io.miniredis.client.Codec;
import io.miniredis.client.PutOptions;
import io.miniredis.client.Queue;
import io.miniredis.client.internal.queue.DefaultAsyncQueue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The child jobs that a gather step is to put, divided into sections. Each section targets one
 * queue, and becomes an INTO clause of Q.GATHER.
 */
public final class DefaultChildren<R> implements Children<R> {
  /**
   * The child jobs that a gather step puts into one queue.
   *
   * @param results decodes their results; null if the results are not read
   */
  record Section<P, R>(
      DefaultAsyncQueue<P> queue,
      List<P> payloads,
      @Nullable Codec<R> results,
      PutOptions options) {
    Section<P, R> with(UnaryOperator<PutOptions> change) {
      return new Section<>(queue, payloads, results, change.apply(options));
    }
  }

  private final List<Section<?, ? extends R>> sections = new ArrayList<>();

  private DefaultChildren() {}

  public static <P, R> Children<R> of(
      Queue<P> queue, Collection<? extends P> payloads, @Nullable Codec<R> results) {
    DefaultChildren<R> children = new DefaultChildren<>();
    children.sections.add(
        new Section<P, R>(
            DefaultAsyncQueue.of(queue),
            new ArrayList<>(payloads),
            results,
            PutOptions.defaults()));
    return children;
  }

  public static <R> Children<R> concat(List<? extends Children<? extends R>> parts) {
    DefaultChildren<R> all = new DefaultChildren<>();
    for (Children<? extends R> part : parts) {
      all.sections.addAll(sections(part));
    }
    return all;
  }

  static <R> List<Section<?, ? extends R>> sections(Children<R> children) {
    return ((DefaultChildren<R>) children).sections;
  }

  @Override
  public Children<R> withGroup(String group) {
    return with(options -> options.withGroup(group));
  }

  @Override
  public Children<R> withPriority(long priority) {
    return with(options -> options.withPriority(priority));
  }

  @Override
  public Children<R> withCost(int cost) {
    return with(options -> options.withCost(cost));
  }

  @Override
  public Children<R> withCosts(List<Integer> costs) {
    int count = sections.stream().mapToInt(section -> section.payloads().size()).sum();
    if (costs.size() != count) {
      throw new IllegalArgumentException(
          count + " children need as many costs, had " + costs.size());
    }
    DefaultChildren<R> changed = new DefaultChildren<>();
    int first = 0;
    for (Section<?, ? extends R> section : sections) {
      List<Integer> own = costs.subList(first, first + section.payloads().size());
      changed.sections.add(section.with(options -> options.withCosts(own)));
      first += own.size();
    }
    return changed;
  }

  @Override
  public Children<R> withHeader(String name, String value) {
    return with(options -> options.withHeader(name, value));
  }

  private Children<R> with(UnaryOperator<PutOptions> change) {
    DefaultChildren<R> changed = new DefaultChildren<>();
    sections.forEach(section -> changed.sections.add(section.with(change)));
    return changed;
  }
}
