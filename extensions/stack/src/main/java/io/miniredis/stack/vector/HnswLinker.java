package io.miniredis.stack.vector;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntToDoubleFunction;

/**
 * Chooses the links of an {@link HnswGraph}. A neighbor is occluded if it is nearer to a nearer
 * neighbor than to the node itself, so a search reaches it anyway. Links to occluded neighbors are
 * the last to be made and the first to be dropped, which keeps the links between clusters.
 */
final class HnswLinker {
  /** Bounds the quadratic cost of a very large m. */
  private static final int MAX_OCCLUDERS = 64;

  /**
   * Beyond this m, an insertion does not widen its search to find m candidates, and a node drops
   * links in batches. Otherwise its cost would grow with the square of m.
   */
  static final int LARGE_M = 200;

  private final HnswGraph graph;
  private final VectorStore store;
  private final int m;

  HnswLinker(HnswGraph graph, VectorStore store, int m) {
    this.graph = graph;
    this.store = store;
    this.m = m;
  }

  /** Links a new node to m of the candidates, which are sorted by distance. */
  void connect(int id, int layer, List<Neighbor> candidates) {
    boolean takesAll = m > LARGE_M && candidates.size() <= m;
    List<Neighbor> chosen = takesAll ? candidates : choose(candidates);
    int[] ids = new int[chosen.size()];
    Arrays.setAll(ids, i -> chosen.get(i).id());
    graph.linkNew(id, ids, layer);
    for (Neighbor neighbor : chosen.reversed()) {
      prune(neighbor.id(), layer);
    }
  }

  /** Returns m of the candidates, by distance; occluded ones only if there are too few others. */
  private List<Neighbor> choose(List<Neighbor> candidates) {
    List<Neighbor> chosen = new ArrayList<>();
    List<Neighbor> occluded = new ArrayList<>();
    for (int i = 0; i < candidates.size() && chosen.size() < m; i++) {
      Neighbor candidate = candidates.get(i);
      (isOccluded(candidate, chosen) ? occluded : chosen).add(candidate);
    }
    chosen.addAll(occluded.subList(0, Math.min(occluded.size(), m - chosen.size())));
    chosen.sort(Comparator.comparingDouble(Neighbor::distance));
    return chosen;
  }

  /** Removes the links of a node, and links its former neighbors among themselves. */
  void disconnect(int id, int layer) {
    int[] orphans = graph.links(id, layer);
    for (int orphan : orphans) {
      graph.unlink(id, orphan, layer);
    }
    linkSpanningTree(orphans.clone(), layer);
    for (int orphan : orphans) {
      if (graph.links(orphan, layer).length < Math.min(m, LARGE_M)) {
        linkNearest(orphan, orphans, layer);
      }
    }
    for (int orphan : orphans) {
      prune(orphan, layer);
    }
  }

  /** Keeps nodes connected by the shortest links (Prim's algorithm). Overwrites the array. */
  private void linkSpanningTree(int[] outside, int layer) {
    Neighbor[] nearestInTree = new Neighbor[outside.length];
    int next = 0;
    for (int left = outside.length - 1; left > 0; left--) {
      int joined = outside[next];
      outside[next] = outside[left];
      nearestInTree[next] = nearestInTree[left];
      IntToDoubleFunction distances = store.distancesFrom(joined);
      next = 0;
      for (int i = 0; i < left; i++) {
        double distance = distances.applyAsDouble(outside[i]);
        if (nearestInTree[i] == null || distance <= nearestInTree[i].distance()) {
          nearestInTree[i] = new Neighbor(joined, distance);
        }
        if (nearestInTree[i].distance() < nearestInTree[next].distance()) {
          next = i;
        }
      }
      graph.link(outside[next], nearestInTree[next].id(), layer);
    }
  }

  private void linkNearest(int id, int[] candidates, int layer) {
    for (Neighbor candidate : sortedByDistance(id, candidates)) {
      if (candidate.id() != id && !graph.isLinked(id, candidate.id(), layer)) {
        graph.link(id, candidate.id(), layer);
        return;
      }
    }
  }

  /**
   * Drops the links beyond 2 m whose other ends have enough. A hub that still has more than 3 m
   * hands its farthest neighbor over to the second farthest.
   */
  private void prune(int id, int layer) {
    if (m > LARGE_M && graph.links(id, layer).length > 2L * m) {
      pruneBatch(id, layer);
    }
    while (graph.links(id, layer).length > 2L * m) {
      List<Neighbor> neighbors = sortedByDistance(id, graph.links(id, layer));
      int dropped = mostDispensable(neighbors, layer);
      if (dropped == HnswGraph.NONE) {
        if (neighbors.size() <= 3L * m) {
          return;
        }
        dropped = neighbors.getLast().id();
        graph.link(dropped, neighbors.get(neighbors.size() - 2).id(), layer);
      }
      graph.unlink(id, dropped, layer);
    }
  }

  /** Drops occluded links down to 1.5 m, the farthest first, so that one sort serves many. */
  private void pruneBatch(int id, int layer) {
    List<Neighbor> neighbors = sortedByDistance(id, graph.links(id, layer));
    for (int i = neighbors.size() - 1; i > 0 && graph.links(id, layer).length > m + m / 2; i--) {
      Neighbor neighbor = neighbors.get(i);
      if (canSpareLink(neighbor.id(), layer) && isOccluded(neighbor, neighbors.subList(0, i))) {
        graph.unlink(id, neighbor.id(), layer);
      }
    }
  }

  private boolean canSpareLink(int id, int layer) {
    int usual = Math.min(m, LARGE_M);
    return graph.links(id, layer).length > usual - usual / 4;
  }

  /** Returns the farthest occluded neighbor that can spare a link, or else the farthest. */
  private int mostDispensable(List<Neighbor> neighbors, int layer) {
    int farthest = HnswGraph.NONE;
    for (int i = neighbors.size() - 1; i > 0; i--) {
      Neighbor neighbor = neighbors.get(i);
      if (!canSpareLink(neighbor.id(), layer)) {
        continue;
      }
      if (isOccluded(neighbor, neighbors.subList(0, i))) {
        return neighbor.id();
      }
      if (farthest == HnswGraph.NONE) {
        farthest = neighbor.id();
      }
    }
    return farthest;
  }

  private boolean isOccluded(Neighbor candidate, List<Neighbor> nearer) {
    IntToDoubleFunction distances = store.distancesFrom(candidate.id());
    for (int i = 0; i < Math.min(nearer.size(), MAX_OCCLUDERS); i++) {
      Neighbor other = nearer.get(i);
      double between = distances.applyAsDouble(other.id());
      boolean duplicate = between == candidate.distance() && between == other.distance();
      if (between < candidate.distance() || duplicate) {
        return true;
      }
    }
    return false;
  }

  private List<Neighbor> sortedByDistance(int from, int[] ids) {
    IntToDoubleFunction distances = store.distancesFrom(from);
    NeighborHeap heap = new NeighborHeap(ids.length);
    for (int id : ids) {
      heap.push(id, distances.applyAsDouble(id));
    }
    return heap.drain(ids.length);
  }
}
