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
 * The documents of an index, and the structures that find them. Each change has a version, and a
 * query reads an {@link IndexView} of one version. The monitor is held only for one change.
 */
public final class IndexContents {
  private static final int EMPTY_BYTES = 64 << 10;

  /** The share of the write buffer that counts as data. The rest of it passes. */
  private static final int BUFFER_BYTES = 48 << 10;

  private static final int EXPIRY_BYTES = 160;

  // Keys are strings with one character for each byte.
  private final Map<String, IndexedDocument> documents = new HashMap<>();
  private final Map<String, Expiry> expiriesByKey = new HashMap<>();
  private final NavigableSet<Expiry> expiries =
      new TreeSet<>(Comparator.comparingLong(Expiry::time).thenComparing(Expiry::key));

  private final Maintenance maintenance;
  private final InvertedIndex inverted;
  private final Map<Integer, VectorField> vectorFields = new ConcurrentHashMap<>();
  private final Set<IndexView> views = new LinkedHashSet<>(); // the open ones, the oldest first
  private volatile long oldestView = Long.MAX_VALUE;
  private final long firstId;
  private long version;
  private long lastId;
  private long totalLength;
  private long documentBytes;
  private long shapeBytes;
  private float commonScore; // 0 once two documents have differed

  private record Expiry(long time, String key) {}

  /**
   * @param lastId the ids of documents begin after it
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

  /** The part of {@link #heapBytes} that the shapes take. */
  public synchronized long shapeBytes() {
    return shapeBytes;
  }

  /** The part of {@link #heapBytes} that the components of vectors and their links take. */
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
   * An estimate that falls with each deletion. Lucene frees memory only at a later merge, and
   * eviction would continue until then.
   */
  public synchronized long heapBytes() {
    return EMPTY_BYTES
        + (version > 0 ? BUFFER_BYTES : 0)
        + documentBytes
        + inverted.bytesBeyondEstimates(documentBytes)
        + vectorFieldBytes()
        + (long) EXPIRY_BYTES * expiries.size();
  }

  /** The memory that background work will free. */
  long workingBytes() {
    long bytes = inverted.bufferBytes();
    for (VectorField field : vectorFields.values()) {
      bytes += field.graph().workingBytes();
    }
    return bytes;
  }

  // ---- views

  /**
   * @param builds the unfinished ones
   */
  synchronized IndexView openView(List<IndexBuild> builds) {
    IndexView view = new IndexView(this, inverted.retain(), builds);
    views.add(view);
    oldestView = Math.min(oldestView, version);
    return view;
  }

  /** Forgets a view; false if it was closed before. */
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

  /** Slows down additions that the background cannot follow. The caller must hold no monitor. */
  void applyBackpressure() {
    inverted.applyBackpressure();
    vectorFields.values().forEach(field -> field.graph().applyBackpressure());
  }

  /** See {@link InvertedIndex#loading}. */
  void loading(boolean isLoading) {
    inverted.loading(isLoading);
  }

  /** Ends the background work. */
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

  /** The key whose expiry is the earliest, if that is due. */
  synchronized byte @Nullable [] firstDue(long now) {
    return expiries.isEmpty() || expiries.first().time > now
        ? null
        : expiries.first().key.getBytes(StandardCharsets.ISO_8859_1);
  }
}
