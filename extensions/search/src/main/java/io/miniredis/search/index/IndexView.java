package io.miniredis.search.index;

import io.miniredis.search.schema.Field;
import io.miniredis.server.value.bytes.Slice;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.apache.lucene.index.IndexableField;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.ScoreMode;
import org.apache.lucene.search.ScorerSupplier;
import org.apache.lucene.search.Weight;
import org.jspecify.annotations.Nullable;

/**
 * A point-in-time view of an index, for use by one thread at a time. Later writes do not change it.
 *
 * <p>The view numbers its documents in the order of their IDs: first those in Lucene's segments,
 * then the buffered ones. Some numbers belong to documents that had already been deleted when the
 * view was opened.
 */
public final class IndexView implements AutoCloseable {
  /**
   * The approximate bytes that one term or numeric value of a document takes in a Lucene segment.
   * FT.INFO uses it for documents that have not been flushed yet.
   */
  private static final int RECORD_BYTES = 4;

  private static final int POINTS_PER_STEP = 4;

  /** The version of the index that this view shows: the number of changes before it was opened. */
  final long version;

  final Segments segments;
  final List<BufferedDocument> buffer;

  private final IndexContents contents;
  private final long lastId;
  private final int size;
  private final double averageLength;
  private final boolean hasEqualScores;
  private final List<IndexBuild> builds;
  private LongConsumer work = steps -> {};
  private Runnable beforeWait = () -> {};
  private @Nullable Predicate<Slice> hiddenKeys;
  private boolean holdsShards;
  private int lastSegment;

  /**
   * The statistics for FT.INFO. They include deleted documents until a merge removes those from
   * their segment.
   */
  public record Stats(long terms, long records, long occurrences, long bytes, int segments) {}

  IndexView(IndexContents contents, InvertedIndex.Parts parts, List<IndexBuild> builds) {
    this.contents = contents;
    this.builds = builds;
    segments = parts.segments();
    buffer = parts.buffer();
    version = contents.version();
    lastId = contents.lastId();
    size = contents.size();
    averageLength = contents.averageLength();
    hasEqualScores = contents.hasEqualScores();
  }

  /**
   * Sets the callbacks through which a query limits the work of reading this view.
   *
   * @param work receives the number of steps done, and may throw to abort the query
   * @param holdsShards whether the reader holds shard locks, so that other clients wait for it
   * @param beforeWait runs before the reader blocks on a lock, and may throw to move the query to a
   *     worker thread. Waiting does not count as work, so it cannot make a small query time out
   */
  public void reportWorkTo(LongConsumer work, boolean holdsShards, Runnable beforeWait) {
    this.beforeWait = beforeWait;
    this.work = work;
    this.holdsShards = holdsShards;
  }

  /**
   * Treats the documents of some keys as deleted, except in {@link #size}.
   *
   * @param hiddenKeys matches the keys that belong to another shard of the cluster; null if there
   *     are none
   */
  public void hide(@Nullable Predicate<Slice> hiddenKeys) {
    this.hiddenKeys = hiddenKeys;
  }

  LongConsumer work() {
    return work;
  }

  void beforeWait() {
    beforeWait.run();
  }

  boolean holdsShards() {
    return holdsShards;
  }

  /**
   * Checks that this field can be queried: no scan of existing keys, as after FT.CREATE or
   * FT.ALTER, is still indexing it.
   *
   * @throws UnfinishedIndexException otherwise
   */
  public void require(Field field) {
    requireUnless(build -> build.changes(field));
  }

  /**
   * Checks that the index has all its documents: no scan of all existing keys, as after FT.CREATE,
   * is still running.
   *
   * @throws UnfinishedIndexException otherwise
   */
  public void requireDocuments() {
    requireUnless(IndexBuild::changesDocuments);
  }

  private void requireUnless(Predicate<IndexBuild> interferes) {
    for (IndexBuild build : builds) {
      if (interferes.test(build)) {
        throw new UnfinishedIndexException();
      }
    }
  }

  /**
   * Returns the number of documents in this view, including those that queries skip because their
   * keys belong to another shard of the cluster.
   */
  public int size() {
    return size;
  }

  /**
   * Returns the number of documents in this view, except those whose keys belong to another shard
   * of the cluster. If there may be such keys, it has to test every document.
   */
  public int count() {
    if (hiddenKeys == null) {
      return size;
    }
    int count = 0;
    for (int number = 0; number < numbers(); number++) {
      work.accept(1);
      count += has(document(number)) ? 1 : 0;
    }
    return count;
  }

  /**
   * Returns how many document numbers this view uses. They count from 0, and some belong to deleted
   * documents.
   */
  public int numbers() {
    return segments.size() + buffer.size();
  }

  public boolean hasDeletions() {
    return hiddenKeys != null || size < numbers();
  }

  public int segments() {
    return segments.all.size() + (buffer.isEmpty() ? 0 : 1);
  }

  /** Returns the average length of the documents, in words weighted by their field's weight. */
  public double averageLength() {
    return averageLength;
  }

  /** Whether all documents have the same positive score from the index's SCORE or SCORE_FIELD. */
  public boolean hasEqualScores() {
    return hasEqualScores;
  }

  /**
   * Whether a document is visible: it existed when the view was opened, and its key does not belong
   * to another shard of the cluster.
   */
  public boolean has(IndexedDocument document) {
    return document.id <= lastId
        && document.deletedAt > version
        && (hiddenKeys == null || !hiddenKeys.test(Slice.of(document.key())));
  }

  public IndexedDocument document(int number) {
    if (number >= segments.size()) {
      return buffer.get(number - segments.size()).document;
    }
    int[] bases = segments.bases;
    if (number < bases[lastSegment] || number >= bases[lastSegment + 1]) {
      int found = Arrays.binarySearch(bases, number);
      lastSegment = found >= 0 ? found : -found - 2;
    }
    return segments.all.get(lastSegment).documents[number - bases[lastSegment]];
  }

  /**
   * Returns the document of a key, or null if there is none or the key has changed since the view
   * was opened.
   */
  public @Nullable IndexedDocument document(Slice key) {
    IndexedDocument current = contents.document(key);
    return current != null && has(current) ? current : null;
  }

  /**
   * Returns a document's number, that is, its position in this view when sorted by ID. The document
   * must be visible in this view.
   */
  public int numberOf(IndexedDocument document) {
    return firstNumberFrom(document.id);
  }

  private int firstNumberFrom(long id) {
    int low = 0;
    int high = numbers();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (document(middle).id < id) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /**
   * Returns up to {@code count} documents whose IDs are above {@code id}, in the order of their
   * IDs.
   */
  public List<IndexedDocument> documentsAfter(long id, long count) {
    List<IndexedDocument> found = new ArrayList<>();
    for (int number = firstNumberFrom(id + 1);
        number < numbers() && found.size() < count;
        number++) {
      if (has(document(number))) {
        found.add(document(number));
      }
    }
    return found;
  }

  /**
   * Returns candidates for the first {@code count} documents in a sort order: the first ones of
   * each segment, plus all buffered documents.
   *
   * @param name identifies the order; segments cache their sorted documents under it
   */
  public List<IndexedDocument> leading(Object name, Comparator<IndexedDocument> order, long count) {
    List<IndexedDocument> leading = new ArrayList<>();
    for (Segment segment : segments.all) {
      IndexedDocument[] sorted = segment.sorted(name, order, work);
      long end = leading.size() + count;
      for (int i = 0; i < sorted.length && leading.size() < end; i++) {
        work.accept(1);
        if (has(sorted[i])) {
          leading.add(sorted[i]);
        }
      }
    }
    for (BufferedDocument buffered : buffer) {
      if (has(buffered.document)) {
        leading.add(buffered.document);
      }
    }
    return leading;
  }

  /**
   * Returns this view's terms in one Lucene field, such as the words of all TEXT fields or the tags
   * of one TAG field.
   */
  public TermDictionary dictionary(String field) {
    requireUnless(build -> build.changes(field));
    return new TermDictionary(this, field);
  }

  public VectorField vectors(Field field) {
    require(field);
    return contents.vectors(field);
  }

  /**
   * Returns the numbers of the documents that have a matching Lucene point (a numeric or geo value)
   * in {@code field}, including deleted documents.
   *
   * @param query finds the points in segments
   * @param matches tests a point of a buffered document
   */
  public BitSet points(Field field, Query query, Predicate<IndexableField> matches)
      throws IOException {
    require(field);
    BitSet found = new BitSet();
    if (segments.reader != null) {
      addMatches(new IndexSearcher(segments.reader), query, found);
    }
    String name = InvertedIndex.nameOf(field);
    work.accept(buffer.size());
    for (int i = 0; i < buffer.size(); i++) {
      if (buffer.get(i).hasPoint(name, matches)) {
        found.set(segments.size() + i);
      }
    }
    return found;
  }

  private void addMatches(IndexSearcher searcher, Query query, BitSet found) throws IOException {
    searcher.setQueryCache(null);
    // Queries for points need no rewrite, which would visit each segment once more.
    Weight weight = searcher.createWeight(query, ScoreMode.COMPLETE_NO_SCORES, 1);
    for (LeafReaderContext leaf : searcher.getIndexReader().leaves()) {
      ScorerSupplier scorer = weight.scorerSupplier(leaf);
      if (scorer != null) {
        work.accept(1 + scorer.cost() / POINTS_PER_STEP);
        DocIdSetIterator numbers = scorer.get(Long.MAX_VALUE).iterator();
        while (numbers.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
          found.set(leaf.docBase + numbers.docID());
        }
      }
    }
  }

  /**
   * Returns FT.INFO's statistics, summed over Lucene's segments and the documents not yet flushed
   * to them.
   */
  public Stats stats() {
    long records = 0;
    long occurrences = 0;
    LongStream.Builder hashes = LongStream.builder();
    for (BufferedDocument buffered : buffer) {
      if (buffered.isEmpty() || !has(buffered.document)) {
        continue;
      }
      records += buffered.records(work);
      occurrences += buffered.occurrences();
      for (String field : List.of(InvertedIndex.WORDS, InvertedIndex.VARIANTS)) {
        buffered.terms(field, work).keySet().forEach(term -> hashes.add(TermSketch.hash(term)));
      }
    }
    long bytes = RECORD_BYTES * records;
    for (Segment segment : segments.all) {
      records += segment.records;
      occurrences += segment.occurrences;
      bytes += segment.bytes;
    }
    long terms = segments.terms.with(hashes.build()).count();
    return new Stats(terms, records, occurrences, bytes, segments());
  }

  /**
   * Closes the view, so that the index can free the segments and vectors that only it still uses.
   */
  @Override
  public void close() {
    if (contents.closed(this)) {
      segments.release();
    }
  }
}
