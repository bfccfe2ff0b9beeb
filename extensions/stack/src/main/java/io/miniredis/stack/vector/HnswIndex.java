package io.miniredis.stack.vector;

import io.miniredis.server.value.HeapSize;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntPredicate;
import java.util.function.IntToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * An index with a hierarchical navigable small world graph (Malkov and Yashunin, 2016). A search
 * walks toward the query through ever denser layers. It scans instead, and is then exact, if that
 * costs no more: in a small index and with a narrow filter.
 *
 * <p>Unlike in the paper, every link goes both ways. So a removal finds all links to its node and
 * leaves no tombstone, and Redis accepts the graph in an RDB file. The level of a node is a hash of
 * the number of insertions, so a replay of the same changes builds the same graph.
 */
public final class HnswIndex extends VectorIndex {
  /** The highest level of a node. */
  public static final int MAX_LEVEL = 16;

  private static final int MIN_M = 4;
  private static final int ALWAYS_SCANNED = 1000;

  /** The vectors that a scan compares in the time in which a search follows one node's links. */
  private static final int EXPANSION_COST = 16;

  /** The cost of a filter's test, as a fraction of that of a distance. */
  private static final double FILTER_COST = 0.1;

  private static final int FILTER_SAMPLES = 64;
  private static final double GOLDEN_RATIO = 1.618033988749895;
  private static final int FIRST_RANGE_EF = 64;
  private static final int OBJECT_BYTES = 192;

  private final int m;
  private final int efConstruction;
  private final HnswGraph graph;
  private final HnswSearcher searcher;
  private final AtomicBoolean isSearching = new AtomicBoolean(); // whether the searcher is taken
  private final HnswLinker linker;
  private long insertions;

  HnswIndex(VectorStore store, int m, int efConstruction) {
    super(store);
    this.m = Math.max(m, MIN_M);
    this.efConstruction = efConstruction;
    graph = new HnswGraph();
    searcher = new HnswSearcher(graph, store);
    linker = new HnswLinker(graph, store, this.m);
  }

  private HnswIndex(HnswIndex original) {
    super(original);
    m = original.m;
    efConstruction = original.efConstruction;
    insertions = original.insertions;
    graph = original.graph.copy();
    searcher = new HnswSearcher(graph, store);
    linker = new HnswLinker(graph, store, m);
  }

  /** Returns an independent copy, at the cost of three references for each vector. */
  public HnswIndex copy() {
    return new HnswIndex(this);
  }

  /** The most links that a new vector gets in each layer. */
  public int m() {
    return m;
  }

  /** The number of vectors that were ever added. */
  public long insertions() {
    return insertions;
  }

  /** The highest layer of a vector, from 0. */
  public int level(int id) {
    return graph.level(id);
  }

  /** The highest layer of the graph, from 0. */
  public int maxLevel() {
    return size() == 0 ? 0 : graph.level(graph.entryPoint());
  }

  /** The ids that a vector is linked to in a layer, oldest link first. */
  public int[] linkedIds(int id, int layer) {
    return graph.links(id, layer).clone();
  }

  /** As {@link #linkedIds}, with the distances. */
  public List<Neighbor> links(int id, int layer) {
    IntToDoubleFunction distances = store.distancesFrom(id);
    return Arrays.stream(graph.links(id, layer))
        .mapToObj(other -> new Neighbor(other, distances.applyAsDouble(other)))
        .toList();
  }

  @Override
  public long heapBytes() {
    return super.heapBytes()
        + OBJECT_BYTES
        + graph.heapBytes()
        + HeapSize.ofContent(store.capacity());
  }

  @Override
  public int add(EncodedVector vector) {
    return add(vector, efConstruction);
  }

  /** As {@link #add(double[])}, with another number of candidates for the links. */
  public int add(double[] vector, int ef) {
    return add(encode(vector), ef);
  }

  private int add(EncodedVector vector, int ef) {
    int id = super.add(vector);
    int entryPoint = graph.entryPoint();
    int level = nextLevel();
    graph.add(id, level);
    if (entryPoint != HnswGraph.NONE) {
      int width = Math.max(ef, Math.min(m, HnswLinker.LARGE_M));
      IntToDoubleFunction distances = store.distancesFrom(id);
      List<Neighbor> candidates = searcher.descend(distances, entryPoint, level);
      for (int layer = Math.min(level, graph.level(entryPoint)); layer >= 0; layer--) {
        candidates = searcher.search(distances, candidates, layer, width);
        linker.connect(id, layer, candidates);
      }
    }
    return id;
  }

  private int nextLevel() {
    double uniform = 1 - new SplittableRandom(++insertions).nextDouble();
    return Math.min(MAX_LEVEL, (int) (-StrictMath.log(uniform) / StrictMath.log(m)));
  }

  /** Adds a saved vector and returns its id. {@link #restoreLinks} must follow the last one. */
  public int restore(double[] vector) {
    return restore(encode(vector));
  }

  /** As {@link #restore(double[])}. */
  public int restore(EncodedVector vector) {
    return super.add(vector);
  }

  /**
   * Sets the saved graph.
   *
   * @param links ids of restored vectors, by id and layer; the index keeps the innermost arrays
   * @return whether the graph is valid; otherwise the index must be discarded
   */
  public boolean restoreLinks(List<int[][]> links, long insertions) {
    this.insertions = insertions;
    for (int id = 0; id < links.size(); id++) {
      int[][] layers = links.get(id);
      graph.add(id, layers.length - 1);
      for (int layer = 0; layer < layers.length; layer++) {
        graph.setLinks(id, layer, layers[layer]);
      }
    }
    return graph.isConsistent();
  }

  @Override
  public void move(int from, int to) {
    super.move(from, to);
    graph.move(from, to);
  }

  @Override
  public List<Neighbor> nearest(double[] query, int k, int ef, @Nullable IntPredicate filter) {
    int width = Math.max(k, ef);
    if (k < 1 || isScanCheaper(width) || (filter != null && isNarrow(filter, width))) {
      return exactNearest(query, k, filter);
    }
    NeighborHeap found = search(store.distancesFrom(query), width, filter, Integer.MAX_VALUE);
    return found.size() < k ? exactNearest(query, k, filter) : found.drain(k);
  }

  /**
   * As {@link #nearest}, for a filter that costs more than a distance. The effort is bounded, so
   * the result may lack vectors that pass. Of equally near vectors the highest id is first.
   *
   * @param k at least 1
   * @param maxExpansions the number of nodes whose links the search may follow
   */
  public List<Neighbor> nearestWithEffort(
      double[] query, int k, int ef, @Nullable IntPredicate filter, int maxExpansions) {
    IntToDoubleFunction distances = store.distancesFrom(query);
    int width = Math.max(k, ef);
    boolean mayScan = isScanCheaper(maxExpansions);
    if (mayScan
        && (isScanCheaper(width)
            || (filter != null && isScanCheaper(width / selectivity(filter))))) {
      return scanFilteringLast(distances, k, filter);
    }
    NeighborHeap found = search(distances, width, filter, maxExpansions);
    return found.size() < k && mayScan ? scanFilteringLast(distances, k, filter) : found.drain(k);
  }

  private NeighborHeap search(
      IntToDoubleFunction distances, int ef, @Nullable IntPredicate filter, int maxExpansions) {
    boolean first = isSearching.compareAndSet(false, true);
    try {
      HnswSearcher own = first ? searcher : new HnswSearcher(graph, store);
      List<Neighbor> starts = own.descend(distances, graph.entryPoint(), 0);
      return own.search(distances, starts, 0, ef, filter, maxExpansions);
    } finally {
      if (first) {
        isSearching.set(false);
      }
    }
  }

  private List<Neighbor> scanFilteringLast(
      IntToDoubleFunction distances, int k, @Nullable IntPredicate filter) {
    NeighborHeap best = new NeighborHeap(k);
    for (int id = ids.length() - 1; id >= 0; id = ids.previousSetBit(id - 1)) {
      double distance = distances.applyAsDouble(id);
      if (best.admits(~id, distance, k) && (filter == null || filter.test(id))) {
        best.admit(~id, distance, k);
      }
    }
    return best.drain(k);
  }

  @Override
  public List<Neighbor> within(
      double[] query, double radius, double epsilon, @Nullable IntPredicate filter) {
    double boundary = radius + Math.abs(radius) * epsilon;
    for (int ef = FIRST_RANGE_EF; !isScanCheaper(ef); ef *= 4) {
      List<Neighbor> found = nearest(query, ef, ef, filter);
      // The farther half of a search's results has gaps.
      if (found.size() < ef || found.get(ef / 2).distance() > boundary) {
        return found.stream().filter(near -> near.distance() <= radius).toList();
      }
    }
    return super.within(query, radius, epsilon, filter);
  }

  private boolean isScanCheaper(double expansions) {
    return size() <= Math.max(ALWAYS_SCANNED, expansions * EXPANSION_COST);
  }

  /** Whether so few vectors pass that a scan of them costs less than a search through all. */
  private boolean isNarrow(IntPredicate filter, int ef) {
    double selectivity = selectivity(filter);
    return size() * (FILTER_COST + selectivity) <= ef / selectivity * EXPANSION_COST;
  }

  /** Estimates the fraction that passes, from samples that follow no period of the data. */
  private double selectivity(IntPredicate filter) {
    int passed = 0;
    for (int i = 1; i <= FILTER_SAMPLES; i++) {
      int id = ids.nextSetBit((int) (i * GOLDEN_RATIO % 1 * ids.length()));
      passed += filter.test(id) ? 1 : 0;
    }
    return (double) passed / FILTER_SAMPLES;
  }

  @Override
  void release(int id) {
    for (int layer = graph.level(id); layer >= 0; layer--) {
      linker.disconnect(id, layer);
    }
    graph.remove(id);
    super.release(id);
  }

  @Override
  void resize(int capacity) {
    super.resize(capacity);
    graph.resize(capacity);
  }
}
