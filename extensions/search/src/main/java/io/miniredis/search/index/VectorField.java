package io.miniredis.search.index;

import io.miniredis.search.schema.Field;
import io.miniredis.stack.vector.EncodedVector;
import io.miniredis.stack.vector.VectorIndex;
import io.miniredis.stack.vector.VectorType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The vectors of one field, as writes change them. A JSON document may have several.
 *
 * <p>Equal vectors share one node. Copies in a graph would fill the candidates of a search, and so
 * hide other vectors. A document that is written again with its vector keeps that node too.
 *
 * <p>A write does not wait for the graph: it leaves its change to {@link VectorGraph}. {@link
 * IndexContents} guards this class, except for searches.
 */
public final class VectorField {
  // Estimates of the heap: a node with its entries in tables, and a further document of a node.
  private static final int NODE_BYTES = 150;
  private static final int SHARER_BYTES = 56;

  /** A node has about 1.5 M links, and each is an int. */
  private static final int LINK_BYTES_PER_M = 8;

  private final Field field;
  private final VectorGraph graph;
  private final VectorIndex codec;
  private final Map<Long, VectorNode> nodesByHash = new HashMap<>();
  private final long nodeBytes;
  private final long contentBytes; // the part of nodeBytes that are components and links
  private volatile long heapBytes;
  private volatile long nodeCount;

  VectorField(Field field, Maintenance maintenance, LongSupplier oldestView) {
    this.field = field;
    graph = new VectorGraph(field, maintenance, oldestView);
    codec = VectorIndex.flat(VectorGraph.newStore(field.vector()));
    long linkBytes = graph.hasLinks() ? (long) LINK_BYTES_PER_M * field.vector().m() : 0;
    nodeBytes = NODE_BYTES + codec.vectorBytes() + linkBytes;
    contentBytes = field.vector().blobSize() + linkBytes;
  }

  VectorGraph graph() {
    return graph;
  }

  /** Adds the vectors of a document, before those of its old version are removed. */
  void add(IndexedDocument document, List<?> vectors, long version) {
    VectorNode[] nodes =
        vectors.size() == 1
            ? new VectorNode[] {findOrAdd(vectors.get(0))}
            : vectors.stream().map(this::findOrAdd).distinct().toArray(VectorNode[]::new);
    document.values[field.number()] = nodes;
    for (VectorNode node : nodes) {
      nodeCount = nodeCount + (node.references == 0 ? 1 : 0);
      heapBytes = heapBytes + (node.references++ == 0 ? nodeBytes : SHARER_BYTES);
    }
    graph.added(document, version);
  }

  private VectorNode findOrAdd(Object vector) {
    EncodedVector encoded =
        vector instanceof float[] floats ? codec.adopt(floats) : codec.encode((double[]) vector);
    VectorNode fresh = new VectorNode(encoded.fingerprint(), encoded);
    VectorNode known = nodesByHash.putIfAbsent(fresh.hash, fresh);
    return known != null && known.vector().hasComponentsOf(encoded) ? known : fresh;
  }

  void remove(IndexedDocument document, long version) {
    VectorNode[] nodes = document.vectors(field);
    List<VectorNode> unused = new ArrayList<>(nodes.length);
    for (VectorNode node : nodes) {
      heapBytes = heapBytes - (--node.references == 0 ? nodeBytes : SHARER_BYTES);
      if (node.references == 0) {
        nodesByHash.remove(node.hash, node);
        unused.add(node);
        nodeCount = nodeCount - 1;
      }
    }
    if (nodes.length > 0) {
      graph.removed(document, unused, document.heapBytes + nodeBytes * unused.size(), version);
    }
  }

  /**
   * The distances of the nearest documents of a view, nearest first.
   *
   * @param ef the breadth of an approximate search; 0 for an exact one
   * @param among in the order of indexing; null for all documents
   */
  public Map<IndexedDocument, Double> nearest(
      IndexView view, double[] query, long k, long ef, @Nullable List<IndexedDocument> among) {
    return new VectorSearch(graph, codec, field, view, query, k).nearest(ef, among);
  }

  /** The distances of a view's documents within a radius, nearest first. */
  public Map<IndexedDocument, Double> within(
      IndexView view, double[] query, double radius, double epsilon) {
    double rounded = field.vector().type() == VectorType.FLOAT64 ? radius : (float) radius;
    return new VectorSearch(graph, codec, field, view, query, Long.MAX_VALUE)
        .within(rounded, epsilon);
  }

  /** An estimate that falls with each deletion, also before the graph has followed. */
  public long heapBytes() {
    return heapBytes;
  }

  /** The part of {@link #heapBytes} that the components and the links take. */
  long contentBytes() {
    return nodeCount * contentBytes;
  }
}
