package io.miniredis.search.index;

import io.miniredis.search.schema.Field;
import io.miniredis.server.value.bytes.Slice;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The documents of an index, with their inverted index and vector indexes. Each change increments a
 * version, and a query reads an {@link IndexView} of one version. The monitor is held only for the
 * duration of one change.
 */
public final class IndexContents {
  private static final int EMPTY_BYTES = 64 << 10;

  /**
   * A fixed allowance for documents not yet flushed to Lucene, which counts toward the index's
   * memory usage. What they use beyond it counts as temporary memory.
   */
  private static final int BUFFER_BYTES = 48 << 10;

  private static final int EXPIRY_BYTES = 160;

  // These maps hold Redis keys as ISO-8859-1 strings, with one character per byte.
  private final Map<String, IndexedDocument> documents = new HashMap<>();
  private final Map<String, Expiry> expiriesByKey = new HashMap<>();
  private final NavigableSet<Expiry> expiries =
      new TreeSet<>(Comparator.comparingLong(Expiry::time).thenComparing(Expiry::key));

  private final Maintenance maintenance;
  private final InvertedIndex inverted;
  private final Map<Integer, VectorField> vectorFields = new ConcurrentHashMap<>();
  private final Set<IndexView> views = new LinkedHashSet<>(); // the open views, oldest first
  private volatile long oldestView = Long.MAX_VALUE;
  private final long firstId;
  private long version;
  private long lastId;
  private long totalLength;
  private long documentBytes;
  private long shapeBytes;
  // The document score (SCORE or SCORE_FIELD) if all documents have the same; 0 once two have
  // differed.
  private float commonScore;

  private record Expiry(long time, String key) {}

  /**
   * Creates the contents of an index that has no documents yet.
   *
   * @param lastId new documents get IDs above this one
   */
  IndexContents(Maintenance maintenance, long lastId) {
    this.maintenance = maintenance;
    this.lastId = lastId;
    firstId = lastId + 1;
    inverted = new InvertedIndex(maintenance);
  }

  synchronized int size() {
    return documents.size();
  }

  synchronized @Nullable IndexedDocument document(Slice key) {
    return documents.get(key.toString());
  }

  public VectorField vectors(Field field) {
    return vectorFields.computeIfAbsent(
        field.number(), number -> new VectorField(field, maintenance, () -> oldestView));
  }

  List<VectorGraph> graphs() {
    return vectorFields.values().stream().map(VectorField::graph).toList();
  }

  public synchronized long lastId() {
    return lastId;
  }

  synchronized long version() {
    return version;
  }

  synchronized double averageLength() {
    return documents.isEmpty() ? 0 : (double) totalLength / documents.size();
  }

  synchronized boolean hasEqualScores() {
    return commonScore > 0;
  }

  /** Returns the part of {@link #heapBytes} that GEOSHAPE values use. */
  public synchronized long shapeBytes() {
    return shapeBytes;
  }

  /** Returns the part of {@link #heapBytes} that vector components and graph links use. */
  public long vectorBytes() {
    return vectorFields.values().stream().mapToLong(VectorField::contentBytes).sum();
  }

  private long vectorFieldBytes() {
    long bytes = 0;
    for (VectorField field : vectorFields.values()) {
      bytes += field.heapBytes();
    }
    return bytes;
  }

  /**
   * Returns the estimated memory usage. It drops immediately with each deletion, although Lucene
   * frees the memory only at a later merge; otherwise eviction would continue until then.
   */
  public synchronized long heapBytes() {
    return EMPTY_BYTES
        + (version > 0 ? BUFFER_BYTES : 0)
        + documentBytes
        + inverted.bytesBeyondEstimates(documentBytes)
        + vectorFieldBytes()
        + (long) EXPIRY_BYTES * expiries.size();
  }

  /**
   * Returns the temporary memory that background tasks will free: documents not yet flushed to
   * Lucene, deleted vectors, and vector graphs read from a snapshot.
   */
  long workingBytes() {
    long bytes = inverted.bufferBytes();
    for (VectorField field : vectorFields.values()) {
      bytes += field.graph().workingBytes();
    }
    return bytes;
  }

  // ---- views

  /**
   * Opens a point-in-time view of the index for a query.
   *
   * @param builds the unfinished scans of existing keys; the view refuses to read the parts of the
   *     index that they have yet to fill
   */
  synchronized IndexView openView(List<IndexBuild> builds) {
    IndexView view = new IndexView(this, inverted.retain(), builds);
    views.add(view);
    oldestView = Math.min(oldestView, version);
    return view;
  }

  /**
   * Notes that a query has closed its point-in-time view, so that vector graph updates that waited
   * for it can proceed. Returns false if it was already closed.
   */
  synchronized boolean closed(IndexView view) {
    boolean wasOpen = views.remove(view);
    oldestView = views.isEmpty() ? Long.MAX_VALUE : views.iterator().next().version;
    vectorFields.values().forEach(field -> field.graph().wake());
    return wasOpen;
  }

  // ---- changes

  synchronized void put(DocumentAnalyzer analyzed) {
    IndexedDocument document = analyzed.document();
    document.id = ++lastId;
    version++;
    commonScore = document.id == firstId || document.score == commonScore ? document.score : 0;
    IndexedDocument old = documents.put(Slice.of(document.key()).toString(), document);
    for (DocumentAnalyzer.FieldVectors given : analyzed.vectors()) {
      vectors(given.field()).add(document, given.vectors(), version);
    }
    release(old);
    inverted.add(analyzed.buffered());
    totalLength += document.length;
    documentBytes += document.heapBytes;
    shapeBytes += document.shapeBytes();
  }

  synchronized void remove(Slice key) {
    IndexedDocument old = documents.remove(key.toString());
    version += old == null ? 0 : 1;
    release(old);
  }

  private void release(@Nullable IndexedDocument document) {
    if (document != null) {
      document.deletedAt = version;
      vectorFields.values().forEach(field -> field.remove(document, version));
      inverted.delete(document);
      totalLength -= document.length;
      documentBytes -= document.heapBytes;
      shapeBytes -= document.shapeBytes();
    }
  }

  /**
   * Makes the calling writer help with flushing documents to Lucene and updating the vector graphs,
   * if the background tasks lag behind. The caller must not hold a monitor.
   */
  void applyBackpressure(boolean isBuild) {
    inverted.applyBackpressure(isBuild);
    vectorFields.values().forEach(field -> field.graph().applyBackpressure());
  }

  /** See {@link InvertedIndex#beginLoading}. */
  void beginLoading() {
    inverted.beginLoading();
  }

  /** See {@link InvertedIndex#endLoading}. */
  void endLoading() {
    inverted.endLoading();
  }

  /** Stops this index's background flushes, merges and vector graph updates. */
  void close() {
    inverted.close();
    graphs().forEach(VectorGraph::close);
  }

  // ---- expiry

  /** Sets the time at which a key or one of its fields expires next. */
  synchronized void schedule(Slice key, long time) {
    Expiry old = expiries.isEmpty() ? null : expiriesByKey.remove(key.toString());
    if (old != null) {
      expiries.remove(old);
    }
    if (time != DocumentSource.NEVER) {
      Expiry expiry = new Expiry(time, key.toString());
      expiries.add(expiry);
      expiriesByKey.put(expiry.key, expiry);
    }
  }

  synchronized boolean isDue(Slice key, long now) {
    Expiry expiry = expiriesByKey.get(key.toString());
    return expiry != null && expiry.time <= now;
  }

  /** Returns the key with the earliest expiry if that time has been reached, else null. */
  synchronized byte @Nullable [] firstDue(long now) {
    return expiries.isEmpty() || expiries.first().time > now
        ? null
        : expiries.first().key.getBytes(StandardCharsets.ISO_8859_1);
  }
}
