package io.miniredis.search.index;

import io.miniredis.search.schema.Field;
import io.miniredis.stack.vector.EncodedVector;
import io.miniredis.stack.vector.Neighbor;
import io.miniredis.stack.vector.VectorIndex;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * One search in a {@link VectorGraph}. The distance of a document is that of its nearest vector.
 */
final class VectorSearch {
  /**
   * If a query's filter leaves at most this many documents, their vectors are compared with the
   * query vector one by one, instead of searching the HNSW graph.
   */
  private static final int MAX_SCANNED = 1000;

  private static final int DIMENSIONS_PER_STEP = 32;

  private final VectorGraph graph;
  private final Field field;
  private final IndexView view;
  private final double[] query;
  private final long limit;
  private final ToDoubleFunction<EncodedVector> distances;
  private final long stepsPerVector;
  private final TopN<Match> best;

  private record Match(IndexedDocument document, double distance) {}

  VectorSearch(
      VectorGraph graph,
      VectorIndex codec,
      Field field,
      IndexView view,
      double[] query,
      long limit) {
    this.graph = graph;
    this.field = field;
    this.view = view;
    this.query = query;
    this.limit = limit;
    distances = codec.distancesFrom(query);
    stepsPerVector = 2 + query.length / DIMENSIONS_PER_STEP;
    best =
        new TopN<>(
            limit,
            Comparator.comparingDouble(Match::distance)
                .thenComparing(Match::document, IndexedDocument.ORDER));
  }

  /**
   * Returns the documents nearest to the query vector with their distances, nearest first. {@code
   * ef} is the size of HNSW's candidate list, or 0 for an exact search. {@code among} has the
   * documents to consider, sorted by ID, or is null for all.
   */
  Map<IndexedDocument, Double> nearest(long ef, @Nullable List<IndexedDocument> among) {
    if (among != null && (ef == 0 || !graph.hasLinks() || among.size() <= MAX_SCANNED)) {
      among.forEach(document -> compare(document, Double.POSITIVE_INFINITY));
      return result();
    }
    Predicate<IndexedDocument> allowed =
        among == null
            ? view::has
            : document -> Collections.binarySearch(among, document, IndexedDocument.ORDER) >= 0;
    graph.search(
        view,
        index -> {
          offer(nearestLinked(index, ef, among == null ? inView() : filter(among), allowed));
          compareUnlinked(allowed, Double.POSITIVE_INFINITY);
        });
    return result();
  }

  Map<IndexedDocument, Double> within(double radius, double epsilon) {
    graph.search(
        view,
        index -> {
          offer(owners(index.within(query, radius, epsilon, inView()), view::has));
          compareUnlinked(view::has, radius);
        });
    return result();
  }

  /**
   * Searches the vector index for the documents nearest to the query vector. Several of the vectors
   * found may belong to one document, so the search is repeated for twice as many vectors until
   * there are enough documents.
   */
  private Map<IndexedDocument, Double> nearestLinked(
      VectorIndex index, long ef, IntPredicate filter, Predicate<IndexedDocument> allowed) {
    int breadth = (int) Math.min(ef, index.size());
    for (long wanted = Math.min(limit, index.size()); wanted > 0; wanted *= 2) {
      int count = (int) Math.min(wanted, index.size());
      if (graph.hasLinks()) {
        long visited = 2L * field.vector().m() * Math.max(count, breadth);
        view.work().accept(stepsPerVector * Math.min(visited, index.size()));
      }
      List<Neighbor> neighbors =
          ef == 0
              ? index.exactNearest(query, count, filter)
              : index.nearest(query, count, breadth, filter);
      Map<IndexedDocument, Double> found = owners(neighbors, allowed);
      if (found.size() == limit || neighbors.size() < count || count == index.size()) {
        return found;
      }
    }
    return Map.of();
  }

  private IntPredicate inView() {
    Predicate<IndexedDocument> has = view::has;
    return id -> {
      view.work().accept(stepsPerVector);
      return graph.node(id).anyOwner(has);
    };
  }

  private IntPredicate filter(List<IndexedDocument> documents) {
    view.work().accept(documents.size());
    BitSet ids = new BitSet();
    for (IndexedDocument document : documents) {
      for (VectorNode node : document.vectors(field)) {
        if (node.id != VectorNode.NO_ID) {
          ids.set(node.id);
        }
      }
    }
    return id -> {
      view.work().accept(ids.get(id) ? stepsPerVector : 1);
      return ids.get(id);
    };
  }

  private Map<IndexedDocument, Double> owners(
      List<Neighbor> neighbors, Predicate<IndexedDocument> allowed) {
    Map<IndexedDocument, Double> found = new LinkedHashMap<>();
    for (Neighbor neighbor : neighbors) {
      graph
          .node(neighbor.id())
          .anyOwner(owner -> {
            view.work().accept(1);
            if (found.size() < limit && allowed.test(owner)) {
              found.putIfAbsent(owner, neighbor.distance());
            }
            return found.size() == limit;
          });
    }
    return found;
  }

  private void offer(Map<IndexedDocument, Double> found) {
    found.forEach((document, distance) -> best.offer(new Match(document, distance)));
  }

  private void compareUnlinked(Predicate<IndexedDocument> allowed, double radius) {
    graph.forEachUnlinked(
        view.version,
        document -> {
          view.work().accept(1);
          if (allowed.test(document)) {
            compare(document, radius);
          }
        });
  }

  private void compare(IndexedDocument document, double radius) {
    VectorNode[] nodes = document.vectors(field);
    view.work().accept(1 + stepsPerVector * nodes.length);
    double nearest = Double.POSITIVE_INFINITY;
    for (VectorNode node : nodes) {
      nearest = Math.min(nearest, distances.applyAsDouble(node.vector()));
    }
    if (nodes.length > 0 && nearest <= radius) {
      best.offer(new Match(document, nearest));
    }
  }

  private Map<IndexedDocument, Double> result() {
    Map<IndexedDocument, Double> result = new LinkedHashMap<>();
    best.sorted().forEach(match -> result.put(match.document, match.distance));
    return result;
  }
}
