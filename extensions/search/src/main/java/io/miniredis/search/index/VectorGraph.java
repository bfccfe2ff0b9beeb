package io.miniredis.search.index;

import io.miniredis.search.schema.Field;
import io.miniredis.search.schema.VectorOptions;
import io.miniredis.stack.vector.HnswIndex;
import io.miniredis.stack.vector.VectorIndex;
import io.miniredis.stack.vector.VectorStore;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The nearest-neighbor index (an HNSW graph, or a flat list) of a VECTOR field, to which writes are
 * applied in the background.
 *
 * <p>Linking or unlinking a vector takes about a millisecond, so a write only appends a change to a
 * backlog. A search reads the index, and also compares its query with each vector in the backlog. A
 * change is applied only once every open view includes it, so index and backlog together can always
 * show the state of any open view.
 *
 * <p>Searches share {@link #lock}, and each change takes it exclusively. A snapshot takes {@link
 * #changing} instead, which blocks changes while the index is written, but not searches. No other
 * lock is acquired while one of these two is held.
 */
final class VectorGraph {
  private static final Logger LOG = LoggerFactory.getLogger(VectorGraph.class);

  /**
   * The background task that updates the vector index waits until this many changes are queued,
   * because a search can scan a shorter queue quickly.
   */
  static final int MIN_BACKLOG = 128;

  /** Smaller graphs are not saved in snapshots, because rebuilding them is quick. */
  private static final int MIN_SAVED_SIZE = 512;

  /**
   * How many queued changes a client's write applies to the vector index itself when the background
   * task lags behind. A write queues up to two (a removal and an addition), so applying three
   * shrinks the queue.
   */
  private static final int CHANGES_PER_WRITE = 3;

  private static final long WRITE_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private final Field field;
  private final long maxDeletedBytes;
  private final AtomicLong deletedBytes = new AtomicLong();
  private final LongSupplier oldestView;
  private final UnaryOperator<String> loggable;
  private final SerialTask linker;
  private final Lock changing = new ReentrantLock(true);
  private final ReadWriteLock lock = new ReentrantReadWriteLock(true);
  private final AtomicInteger backlog = new AtomicInteger();
  private volatile boolean closed;

  private VectorIndex index;
  private @Nullable VectorNode[] nodes = new VectorNode[0]; // indexed by node ID
  private volatile Change applied;
  // The tail of the queue of changes that wait to be applied to the vector index. Guarded by the
  // monitor of IndexContents.
  private Change last;

  /**
   * The HNSW links that were read from a snapshot file, kept until all keys are indexed and the
   * graph can be restored from them; else null. Queued changes are not applied meanwhile.
   */
  private volatile @Nullable SavedGraph saved;

  private volatile boolean hasDocuments;

  /**
   * The addition or removal of a document's vectors, queued until it is applied to the vector
   * index.
   */
  private static final class Change {
    final long version;
    final IndexedDocument document;

    /**
     * For the removal of a document, the vectors that no document uses any more; null if this
     * change adds a document.
     */
    final @Nullable List<VectorNode> unused;

    /**
     * The bytes that are freed once this removal is applied to the vector index; 0 for an addition.
     */
    final long bytes;

    volatile @Nullable Change next;

    Change(long version, IndexedDocument document, @Nullable List<VectorNode> unused, long bytes) {
      this.bytes = bytes;
      this.version = version;
      this.document = document;
      this.unused = unused;
    }
  }

  /**
   * Creates an empty graph.
   *
   * @param oldestView returns the version of the oldest open view, or Long.MAX_VALUE if there is
   *     none
   */
  VectorGraph(Field field, Maintenance maintenance, LongSupplier oldestView) {
    this.field = field;
    this.oldestView = oldestView;
    loggable = maintenance.loggable();
    maxDeletedBytes = maintenance.maxDeletedBytes();
    linker = maintenance.task(this::applyBacklog);
    index = hasLinks() ? newHnsw() : VectorIndex.flat(newStore(field.vector()));
    last = new Change(0, new IndexedDocument(new byte[0], 0), null, 0);
    applied = last;
  }

  static VectorStore newStore(VectorOptions options) {
    return VectorStore.of(options.type(), options.dimensions(), options.metric());
  }

  private HnswIndex newHnsw() {
    VectorOptions options = field.vector();
    return VectorIndex.hnsw(newStore(options), options.m(), options.efConstruction());
  }

  boolean hasLinks() {
    return field.vector().algorithm() != VectorOptions.Algorithm.FLAT;
  }

  // ---- changes

  void added(IndexedDocument document, long version) {
    append(new Change(version, document, null, 0));
  }

  void removed(IndexedDocument document, List<VectorNode> unused, long bytes, long version) {
    deletedBytes.addAndGet(bytes);
    append(new Change(version, document, unused, bytes));
  }

  private void append(Change change) {
    last.next = change;
    last = change;
    backlog.incrementAndGet();
    wake();
  }

  /**
   * Starts the background task that updates the vector index if it has enough to do: many changes
   * are queued, deleted vectors hold too much memory, or a graph from a snapshot can now be
   * restored.
   */
  void wake() {
    if (saved == null ? backlog() >= MIN_BACKLOG || hasTooManyDeleted() : hasDocuments) {
      linker.request();
    }
  }

  int backlog() {
    return backlog.get();
  }

  /**
   * Whether the vector index has caught up: all writes up to the search index's {@code version}
   * have been applied to it, or too few are queued to slow searches down.
   */
  boolean hasFollowed(long version) {
    Change next = applied.next;
    return saved == null && (backlog() < MIN_BACKLOG || next == null || next.version > version);
  }

  void close() {
    closed = true;
  }

  private void applyBacklog() {
    SavedGraph file = saved;
    if (file != null) {
      restore(file);
    }
    while (nextDue() != null) {
      exclusively(this::applyNext);
    }
  }

  private @Nullable Change nextDue() {
    Change next = applied.next;
    return next != null && next.version <= oldestView.getAsLong() && saved == null && !closed
        ? next
        : null;
  }

  private void applyNext() {
    Change next = nextDue();
    if (next != null) {
      apply(next);
    }
  }

  private boolean hasTooManyDeleted() {
    return deletedBytes.get() > maxDeletedBytes;
  }

  /**
   * Makes the calling writer apply a few queued changes to the vector index, if deleted vectors
   * pile up faster than the background task frees them. It gives up if a snapshot or a long search
   * holds the lock.
   */
  void applyBackpressure() {
    if (hasTooManyDeleted() && nextDue() != null) {
      ifLockedSoon(
          changing,
          () ->
              ifLockedSoon(
                  lock.writeLock(),
                  () -> IntStream.range(0, CHANGES_PER_WRITE).forEach(each -> applyNext())));
    }
  }

  private static void ifLockedSoon(Lock wanted, Runnable work) {
    try {
      if (wanted.tryLock(WRITE_TIMEOUT_NANOS, TimeUnit.NANOSECONDS)) {
        try {
          work.run();
        } finally {
          wanted.unlock();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void exclusively(Runnable change) {
    changing.lock();
    lock.writeLock().lock();
    try {
      change.run();
    } finally {
      lock.writeLock().unlock();
      changing.unlock();
    }
  }

  private void apply(Change change) {
    IndexedDocument document = change.document;
    if (change.unused != null) {
      for (VectorNode node : document.vectors(field)) {
        node.removeOwner(document);
      }
      change.unused.forEach(this::unlink);
    } else if (!document.isDeleted() || document.deletedAt > oldestView.getAsLong()) {
      for (VectorNode node : document.vectors(field)) {
        if (node.id == VectorNode.NO_ID) {
          place(node, index.add(node.vector()));
        }
        node.addOwner(document);
      }
    }
    applied = change;
    backlog.decrementAndGet();
    deletedBytes.addAndGet(-change.bytes);
  }

  private void place(VectorNode node, int id) {
    if (id >= nodes.length) {
      nodes = Arrays.copyOf(nodes, 2 * id + 1);
    }
    nodes[id] = node;
    node.id = id;
  }

  private void unlink(VectorNode node) {
    if (node.id != VectorNode.NO_ID) {
      index.remove(node.id);
      nodes[node.id] = null;
    }
    node.release();
  }

  // ---- searches

  /**
   * Runs a search under the read lock. The search may call {@link #node} and {@link
   * #forEachUnlinked}.
   */
  void search(IndexView view, Consumer<VectorIndex> search) {
    Lock shared = lock.readLock();
    // A query that holds the keyspace's shard locks blocks all clients, so it uses tryLock to get
    // ahead of the threads that wait for this fair lock.
    if (!view.holdsShards() || !shared.tryLock()) {
      view.beforeWait();
      shared.lock();
    }
    try {
      search.accept(index);
    } finally {
      shared.unlock();
    }
  }

  VectorNode node(int id) {
    return Objects.requireNonNull(nodes[id]);
  }

  /**
   * Visits the documents that were added up to the search index's {@code version}, but whose
   * vectors are still queued for insertion into the vector index.
   */
  void forEachUnlinked(long version, Consumer<IndexedDocument> visitor) {
    for (Change next = applied.next; next != null && next.version <= version; next = next.next) {
      if (next.unused == null) {
        visitor.accept(next.document);
      }
    }
  }

  // ---- saving to snapshots, and restoring from them

  /**
   * Serializes the links of the HNSW graph for a snapshot, and passes them to {@code pieces} in
   * blocks of bytes. Vectors that are still queued for insertion are left out; the server that
   * loads the snapshot inserts them.
   */
  void save(String indexName, Consumer<byte[]> pieces) {
    changing.lock();
    try {
      SavedGraph file = saved;
      if (file != null) {
        file.pieces().forEach(pieces);
      } else if (index instanceof HnswIndex graph && graph.size() >= MIN_SAVED_SIZE) {
        SavedGraph.write(indexName, field, graph, nodes, pieces);
      }
    } finally {
      changing.unlock();
    }
  }

  /**
   * Sets the HNSW links that were read from a snapshot, from which the graph is restored once all
   * keys are indexed. Call it before adding any document.
   */
  void expect(SavedGraph file) {
    saved = file;
  }

  /**
   * Returns the memory that the background task will free: deleted vectors, and HNSW links read
   * from a snapshot that have not been restored yet.
   */
  long workingBytes() {
    SavedGraph file = saved;
    return deletedBytes.get() + (file == null ? 0 : file.bytes());
  }

  /**
   * Signals that all keys have been indexed, so that the HNSW graph can be restored from the links
   * in a snapshot, if there are any.
   */
  void documentsAreComplete() {
    hasDocuments = true;
    wake();
  }

  /**
   * Restores the HNSW graph from the links saved in a snapshot, which avoids the costly insertion
   * of each vector. Saved nodes are matched by hash with the vectors of the loaded keys, which are
   * queued for insertion. If the saved links are unusable, it logs a warning, and the vectors are
   * inserted one by one as usual.
   */
  private void restore(SavedGraph file) {
    Map<Long, VectorNode> byHash = new HashMap<>();
    forEachUnlinked(
        Long.MAX_VALUE,
        document -> {
          for (VectorNode node : document.vectors(field)) {
            byHash.put(node.hash, node);
          }
        });
    HnswIndex graph = newHnsw();
    List<VectorNode> restored;
    try {
      restored = file.restore(byHash, graph);
      LOG.info(
          "Index {}: restored the graph of {} with {} vectors",
          loggable.apply(file.indexName()),
          loggable.apply(field.name()),
          restored.size());
    } catch (IOException e) {
      LOG.warn(
          "Index {}: the saved graph of {} {}, so it is rebuilt",
          loggable.apply(file.indexName()),
          loggable.apply(field.name()),
          e.getMessage());
      saved = null;
      return;
    }
    exclusively(() -> {
      index = graph;
      for (int id = 0; id < restored.size(); id++) {
        place(restored.get(id), id);
      }
      saved = null;
    });
  }
}
