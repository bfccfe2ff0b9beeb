package io.miniredis.search.index;

import io.miniredis.search.schema.Field;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.lucene.document.NumericDocValuesField;
import org.apache.lucene.document.StringField;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.IndexableField;
import org.apache.lucene.index.LogByteSizeMergePolicy;
import org.apache.lucene.index.MergeScheduler;
import org.apache.lucene.index.MergeTrigger;
import org.apache.lucene.index.Term;
import org.apache.lucene.store.ByteBuffersDataOutput;
import org.apache.lucene.store.ByteBuffersDirectory;
import org.apache.lucene.store.NoLockFactory;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.IOSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The terms and the numeric and geo values of a search index: a write buffer of recent documents in
 * front of Lucene's segments, all on the heap.
 *
 * <p>A write only appends to the buffer, which queries read too. So a query after a write reopens
 * nothing, and a small index needs neither a thread nor Lucene's writer. One background task
 * flushes a full buffer, and another one merges segments.
 *
 * <p>No query reads the index while a build adds all keys. So a flush then only <i>stages</i> its
 * documents in Lucene's writer, which holds them far more compactly, until they take half of the
 * buffer's limit. {@link #endLoading} makes the last ones visible.
 *
 * <p>Documents reach Lucene in the order of their ids, and only adjacent segments are merged. So
 * Lucene's document numbers ascend with our ids. Queries recognize a deleted document by {@link
 * IndexedDocument#deletedAt}; it is deleted in Lucene only to free its memory.
 */
public final class InvertedIndex {
  /**
   * The Lucene field with the words of all TEXT fields. The Lucene payload of each occurrence is
   * the number of the schema field that it came from.
   */
  public static final String WORDS = "words";

  /** The Lucene field with the stems, phonetic codes and synonym groups of the words. */
  public static final String VARIANTS = "variants";

  /** The Lucene field with the names of the INDEXMISSING schema fields that a document lacks. */
  public static final String MISSING = "missing";

  static final String ID = "id";

  /**
   * The size of the buffered documents that triggers a flush to Lucene. One flush takes about this
   * much, which bounds how long a write may wait for it.
   */
  static final long FLUSH_BYTES = 2 << 20;

  /** A build stages its documents in batches of this size, while they are in the CPU's cache. */
  private static final long STAGE_BYTES = 128 << 10;

  private static final int FLUSH_DOCUMENTS = 256;
  private static final int FLUSH_DOCUMENTS_OF_BUILD = 2048;
  private static final int FLUSH_DELETIONS = 1024;
  private static final int FLUSHES_PER_EMPTYING = 16;

  /**
   * A deleted document keeps its values until its segment is merged. From this size, and half of
   * the index, they force that merge, however few the documents are.
   */
  private static final long PURGE_BYTES = 256 << 10;

  /**
   * After this many queries without a write, the buffer is flushed early, because segments are
   * faster to search.
   */
  private static final int FLUSH_VIEWS = 64;

  /** More than is ever staged, so that Lucene writes no segment on its own. */
  private static final double WRITER_BUFFER_MB = 64;

  private static final double MIN_MERGE_MB = 0.01;

  /** Larger segments are not merged, because a merge temporarily needs a copy of its segments. */
  private static final double MAX_MERGE_MB = 2;

  /**
   * Lucene's logger that warns about the missing incubator Vector API. It is silenced, because we
   * do not use Lucene's vector search.
   */
  private static final Logger VECTORIZATION_LOG =
      Logger.getLogger("org.apache.lucene.internal.vectorization");

  static {
    VECTORIZATION_LOG.setLevel(Level.SEVERE);
  }

  private final Maintenance maintenance;
  private final SerialTask flusher;
  private volatile long bufferBytes;
  private volatile long stagedBytes;
  private volatile boolean closed;

  // The documents not yet flushed to Lucene. Guarded by this. Running queries share the array, so
  // existing elements are never overwritten.
  private BufferedDocument[] buffer = {};
  private int buffered;
  private List<IndexedDocument> deletions = new ArrayList<>();
  private long deletedValueBytes; // since the last purge
  private Segments segments = Segments.NONE;
  private int viewsSinceWrite;
  private boolean isLoading;

  private final Lock flushing = new ReentrantLock(true);
  // Lucene's writer, which the first flush creates. Guarded by the lock named flushing.
  private @Nullable IndexWriter writer;
  // The documents that the writer has, and the segments lack. Guarded by the same lock.
  private List<IndexedDocument> staged = new ArrayList<>();
  private long unpublishedBytes; // what the staged documents took in the buffer

  /** The segments and the buffered documents at one point in time. */
  record Parts(Segments segments, List<BufferedDocument> buffer) {}

  InvertedIndex(Maintenance maintenance) {
    this.maintenance = maintenance;
    flusher = maintenance.task(this::flushAll);
  }

  /** Calls Lucene, which declares I/O errors that cannot occur in memory. */
  public static <T> T unchecked(IOSupplier<T> call) {
    try {
      return call.get();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the name of the Lucene field for a schema field that is not of type TEXT. */
  public static String nameOf(Field field) {
    return Integer.toString(field.number());
  }

  static boolean isText(String field) {
    return field.equals(WORDS) || field.equals(VARIANTS);
  }

  synchronized void add(BufferedDocument document) {
    if (buffered == buffer.length) {
      buffer = Arrays.copyOf(buffer, 2 * buffered + 1);
    }
    buffer[buffered++] = document;
    bufferBytes = bufferBytes + document.heapBytes;
    viewsSinceWrite = 0;
    if (isFull() && (!flusher.isActive() || buffered % FLUSH_DOCUMENTS == 0)) {
      flusher.request();
    }
  }

  synchronized void delete(IndexedDocument document) {
    deletions.add(document);
    deletedValueBytes += document.valueBytes();
    // A flush searches every segment for the deleted documents, so a large index batches more
    // deletions.
    if (needsPurge()
        || document.heapBytes >= PURGE_BYTES // it may still be in the buffer
        || (deletions.size() % FLUSH_DELETIONS == 0
            && deletions.size() >= segments.size() / FLUSHES_PER_EMPTYING)) {
      flusher.request();
    }
  }

  private synchronized boolean needsPurge() {
    return deletedValueBytes >= Math.max(PURGE_BYTES, segments.estimatedBytes / 2);
  }

  private synchronized boolean isFull() {
    return buffered >= (isLoading ? FLUSH_DOCUMENTS_OF_BUILD : FLUSH_DOCUMENTS)
        || bufferBytes >= FLUSH_BYTES;
  }

  /** Begins bulk loading. No query may read the index until {@link #endLoading} has returned. */
  synchronized void beginLoading() {
    isLoading = true;
  }

  /** Makes all documents visible to queries. The caller must not hold a monitor. */
  void endLoading() {
    synchronized (this) {
      isLoading = false;
      if (isFull()) {
        flusher.request();
      }
    }
    flushIf(() -> !staged.isEmpty());
  }

  /**
   * Returns the current Lucene segments and the documents not yet flushed to them. The caller must
   * {@linkplain Segments#release release} the segments.
   */
  synchronized Parts retain() {
    if (buffered > 0 && segments.size() > 0 && ++viewsSinceWrite == FLUSH_VIEWS) {
      flusher.request();
    }
    segments.retain();
    return new Parts(segments, Arrays.asList(buffer).subList(0, buffered));
  }

  /**
   * Returns how much more memory Lucene's segments use than was estimated for their documents, not
   * counting the share of deleted documents. {@code liveBytes} is the sum of the estimates for the
   * documents that are not deleted.
   */
  synchronized long bytesBeyondEstimates(long liveBytes) {
    return segments.bytesBeyondEstimates(liveBytes);
  }

  long bufferBytes() {
    return bufferBytes + stagedBytes;
  }

  /**
   * Makes the calling writer flush buffered documents to Lucene itself if the background flushes
   * lag behind. A build does so earlier, which leaves the rest of the buffer to the writes of
   * clients. The caller must not hold a monitor.
   */
  void applyBackpressure(boolean isBuild) {
    long max = maintenance.maxBufferBytes();
    long limit = !isBuild ? max : isStaging() ? STAGE_BYTES : max / 2;
    if (bufferBytes > limit) {
      // A client's write leaves the large segment of the staged documents to the background.
      flushIf(() -> bufferBytes > limit, isBuild ? max / 2 : max);
    }
  }

  /** Whether flushes stage their documents. A small index, which needs no writer, has none. */
  private synchronized boolean isStaging() {
    return isLoading && (stagedBytes > 0 || segments.size() > 0);
  }

  /**
   * Stops the background flushes and merges. Running queries can still read the index, and the
   * garbage collector frees it afterwards.
   */
  void close() {
    closed = true;
  }

  private void flushAll() {
    do {
      flushIf(() -> true);
    } while (isFull() && !closed);
  }

  private void flushIf(BooleanSupplier needed) {
    flushIf(needed, maintenance.maxBufferBytes() / 2);
  }

  private void flushIf(BooleanSupplier needed, long maxStaged) {
    flushing.lock();
    try {
      if (!closed && needed.getAsBoolean()) {
        flush(maxStaged);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      flushing.unlock();
    }
  }

  /**
   * Moves the oldest buffered documents into a new Lucene segment, and makes it and the results of
   * finished merges visible to queries. While loading, it may only stage them.
   */
  private void flush(long maxStaged) throws IOException {
    List<BufferedDocument> batch = new ArrayList<>();
    long batchBytes = 0;
    List<IndexedDocument> deleted;
    Segments old;
    boolean purges;
    boolean stages;
    synchronized (this) {
      while (batch.size() < buffered && batchBytes < FLUSH_BYTES) {
        batchBytes += buffer[batch.size()].heapBytes;
        batch.add(buffer[batch.size()]);
      }
      deleted = deletions;
      deletions = new ArrayList<>();
      old = segments;
      purges = needsPurge();
      stages = isLoading && !purges;
      deletedValueBytes = purges ? 0 : deletedValueBytes;
    }
    IndexWriter to = writer == null ? newWriter() : writer;
    writer = to;
    write(to, batch, deleted, old);
    unpublishedBytes += batchBytes;
    // The writer's overhead for a schema with many fields must not make each batch a segment.
    boolean hasRoom = to.ramBytesUsed() < maxStaged || unpublishedBytes < FLUSH_BYTES;
    Segments next = stages && hasRoom ? old : publish(to, old, purges);
    stagedBytes = staged.isEmpty() ? 0 : to.ramBytesUsed();
    synchronized (this) {
      buffer = Arrays.copyOfRange(buffer, batch.size(), buffered);
      buffered = buffer.length;
      bufferBytes = bufferBytes - batchBytes;
      segments = next;
    }
    if (next != old) {
      old.release();
    }
  }

  private void write(
      IndexWriter to, List<BufferedDocument> batch, List<IndexedDocument> deleted, Segments old)
      throws IOException {
    if (old.size() > 0 || !staged.isEmpty()) {
      to.deleteDocuments(
          deleted.stream().map(each -> new Term(ID, idTerm(each))).toArray(Term[]::new));
    }
    for (BufferedDocument each : batch) {
      if (!each.document.isDeleted()) {
        add(to, each);
        staged.add(each.document);
      }
    }
  }

  private Segments publish(IndexWriter from, Segments old, boolean purges) throws IOException {
    List<IndexedDocument> added = staged;
    staged = new ArrayList<>();
    unpublishedBytes = 0;
    DirectoryReader newer =
        old.reader == null
            ? DirectoryReader.open(from)
            : DirectoryReader.openIfChanged(old.reader, from);
    if (purges
        || (newer != null
            && newer.numDeletedDocs() > Math.max(FLUSH_DELETIONS, 2L * newer.numDocs()))) {
      from.forceMergeDeletes(false);
    }
    return newer == null ? old : old.next(newer, added);
  }

  /**
   * Adds a document to Lucene. If Lucene refuses it, it remains there as a deleted document with
   * the fields added so far.
   */
  private void add(IndexWriter to, BufferedDocument buffered) throws IOException {
    try {
      to.addDocument(fields(buffered));
    } catch (IllegalArgumentException refusal) {
      maintenance.onRefusal().accept(buffered.document, refusal);
    }
  }

  /**
   * Returns the Lucene fields of a document. The ID comes first, because {@link Segments} needs it
   * even if Lucene refuses a later field.
   */
  private static List<IndexableField> fields(BufferedDocument buffered) {
    List<IndexableField> fields = new ArrayList<>();
    fields.add(new NumericDocValuesField(ID, buffered.document.id));
    fields.addAll(buffered.fields);
    if (!buffered.words.isEmpty()) {
      fields.add(Occurrences.field(WORDS, buffered.words));
      fields.add(Occurrences.field(VARIANTS, buffered.variants));
    }
    fields.add(new StringField(ID, idTerm(buffered.document), StringField.Store.NO));
    return fields;
  }

  private static BytesRef idTerm(IndexedDocument document) {
    return new BytesRef(ByteBuffer.allocate(Long.BYTES).putLong(document.id).array());
  }

  private IndexWriter newWriter() throws IOException {
    LogByteSizeMergePolicy merges = new LogByteSizeMergePolicy();
    merges.setMinMergeMB(MIN_MERGE_MB);
    merges.setMaxMergeMB(MAX_MERGE_MB);
    merges.setNoCFSRatio(0);
    IndexWriterConfig config =
        new IndexWriterConfig(null)
            .setMergePolicy(merges)
            .setMergeScheduler(new BackgroundMerges())
            .setRAMBufferSizeMB(WRITER_BUFFER_MB)
            .setMaxFullFlushMergeWaitMillis(0)
            .setUseCompoundFile(false);
    return new IndexWriter(
        new ByteBuffersDirectory(
            NoLockFactory.INSTANCE,
            ByteBuffersDataOutput::new,
            (name, written) -> new ByteArrayIndexInput(name, written.toArrayCopy())),
        config);
  }

  /**
   * Runs Lucene's segment merges one at a time in a background task, so that they do not delay
   * flushes.
   */
  private final class BackgroundMerges extends MergeScheduler {
    private final SerialTask merger = maintenance.task(this::mergeAll);
    private volatile @Nullable MergeSource source;

    @Override
    public void merge(MergeSource source, MergeTrigger trigger) {
      this.source = source;
      if (source.hasPendingMerges()) {
        merger.request();
      }
    }

    private void mergeAll() {
      MergeSource merges = Objects.requireNonNull(source);
      try {
        while (!closed && merges.hasPendingMerges()) {
          merges.merge(merges.getNextMerge());
          flusher.request();
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void close() {}
  }
}
