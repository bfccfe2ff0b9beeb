package io.miniredis.server.command.shared;

import io.miniredis.server.value.HeapMeter;
import io.miniredis.server.value.bytes.NumericSort;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Selects the first elements of a stable sort, in memory that follows their number and not that of
 * all elements. The candidates are cut back to the wanted number whenever they have doubled, so a
 * small limit costs most elements one comparison.
 */
public final class TopCandidates<T> {
  private final int wanted;
  private final Comparator<T> order;
  private final ToLongFunction<T> bytes;
  private final HeapMeter heap;
  private final List<T> candidates = new ArrayList<>();
  private @Nullable T firstCut;

  /**
   * Creates an empty selection.
   *
   * @param bytes the heap that a candidate takes
   * @param heap counts the candidates that are kept
   */
  public TopCandidates(int wanted, Comparator<T> order, ToLongFunction<T> bytes, HeapMeter heap) {
    this.wanted = wanted;
    this.order = order;
    this.bytes = bytes;
    this.heap = heap;
  }

  /** The most candidates that are kept at once if this many are offered. */
  public static long mostKept(long offered, int wanted) {
    return Math.min(offered, 2L * wanted + 1);
  }

  /** Keeps an element, unless enough others come before it. */
  public void offer(T element) {
    if (firstCut != null && order.compare(element, firstCut) >= 0) {
      return;
    }
    heap.add(bytes.applyAsLong(element));
    candidates.add(element);
    if (candidates.size() > 2L * wanted) {
      candidates.sort(order);
      firstCut = candidates.get(wanted);
      List<T> cut = candidates.subList(wanted, candidates.size());
      cut.forEach(each -> heap.add(-bytes.applyAsLong(each)));
      cut.clear();
    }
  }

  /**
   * The wanted elements, in order.
   *
   * @param number agrees with the order, and speeds the sort up
   */
  public List<T> sorted(ToDoubleFunction<T> number) {
    return first(NumericSort.sorted(candidates, number, order));
  }

  /** The wanted elements, if all are equal in the order. */
  public List<T> unsorted() {
    return first(candidates);
  }

  private List<T> first(List<T> all) {
    return all.size() > wanted ? all.subList(0, wanted) : all;
  }
}
