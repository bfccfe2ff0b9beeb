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
 * The {@link VectorIndex} of a field, which follows the writes in the background.
 *
 * <p>Linking or unlinking a vector takes about a millisecond, so a write only appends a change to a
 * backlog. A search reads the index, and compares its query with each vector of the backlog. A
 * change is applied only when every open view is newer, so the two always add up to a view's
 * moment.
 *
 * <p>Searches share {@link #lock}, and each change takes it alone. A snapshot takes {@link
 * #changing} instead: the index does not change while it is written, and searches continue. The
 * holders of both locks take no other one.
 */
final class VectorGraph {
  private static final Logger LOG = LoggerFactory.getLogger(VectorGraph.class);

  /** A shorter backlog is searched fast enough, and starts no thread. */
  static final int MIN_BACKLOG = 128;

  /** A smaller graph is rebuilt in a moment. */
  private static final int MIN_SAVED_SIZE = 512;

  /** A write adds two changes, so three make progress. */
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
  private @Nullable VectorNode[] nodes = new VectorNode[0]; // by their ids
  private volatile Change applied;
  private Change last; // guarded by IndexContents

  /** The graph of a file, until the documents are there. No change is applied meanwhile. */
  private volatile @Nullable SavedGraph saved;

  private volatile boolean hasDocuments;

  /** A document that came or went. */
  private static final class Change {
    final long version;
    final IndexedDocument document;

    /** The nodes that a removal has left without a document; null for an addition. */
    final @Nullable List<VectorNode> unused;

    /** The memory that applying it frees. */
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
   * @param oldestView gives the version of the oldest open view, or Long.MAX_VALUE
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

  /** Continues with a long backlog. */
  void wake() {
    if (saved == null ? backlog() >= MIN_BACKLOG || hasTooManyDeleted() : hasDocuments) {
      linker.request();
    }
  }

  int backlog() {
    return backlog.get();
  }

  /** Whether the changes up to a version are applied, or too few to be worth it. */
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
   * Lets a write apply some changes, if writes replace vectors faster than the graph frees them. It
   * does not wait for a snapshot or a long search.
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

  /** Runs a search, which may call {@link #node} and {@link #forEachUnlinked}. */
  void search(IndexView view, Consumer<VectorIndex> search) {
    Lock shared = lock.readLock();
    // All clients wait for the holder of shards, so it does not queue up after a waiting change.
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

  /** Visits the documents that were added up to a version, and are still in the backlog. */
  void forEachUnlinked(long version, Consumer<IndexedDocument> visitor) {
    for (Change next = applied.next; next != null && next.version <= version; next = next.next) {
      if (next.unused == null) {
        visitor.accept(next.document);
      }
    }
  }

  // ---- files

  /** Writes the links in pieces. The backlog is left to the server that loads them. */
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

  /** Takes the graph of a file, before the first change. */
  void expect(SavedGraph file) {
    saved = file;
  }

  /** The memory of deleted vectors and of a saved graph, which the background will free. */
  long workingBytes() {
    SavedGraph file = saved;
    return deletedBytes.get() + (file == null ? 0 : file.bytes());
  }

  /** Records that the backlog has the vectors of all keys. */
  void documentsAreComplete() {
    hasDocuments = true;
    wake();
  }

  /** Links the vectors of the backlog as the file has them. Their changes are cheap afterwards. */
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
    exclusively(
        () -> {
          index = graph;
          for (int id = 0; id < restored.size(); id++) {
            place(restored.get(id), id);
          }
          saved = null;
        });
  }
}
