package io.miniredis.search.index;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.MultiTerms;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.SegmentReader;
import org.apache.lucene.index.Terms;
import org.jspecify.annotations.Nullable;

/**
 * The Lucene segments of an index at one point in time: a reader, and the mapping from its document
 * numbers to our documents.
 */
final class Segments {
  static final Segments NONE = new Segments(null, new LinkedHashMap<>());

  final @Nullable DirectoryReader reader;
  final List<Segment> all;

  /**
   * The number of the first document of each segment, followed by the total number of documents.
   */
  final int[] bases;

  final TermSketch terms;

  /** The sum of the documents' memory estimates, including deleted documents. */
  final long estimatedBytes;

  private final Map<String, Segment> byName;
  private final long bytes;

  private Segments(@Nullable DirectoryReader reader, Map<String, Segment> byName) {
    this.reader = reader;
    this.byName = byName;
    all = List.copyOf(byName.values());
    bases = new int[all.size() + 1];
    TermSketch union = TermSketch.EMPTY;
    for (int i = 0; i < all.size(); i++) {
      bases[i + 1] = bases[i] + all.get(i).documents.length;
      union = union.with(all.get(i).terms);
    }
    terms = union;
    bytes = all.stream().mapToLong(segment -> segment.bytes).sum();
    estimatedBytes = all.stream().mapToLong(segment -> segment.estimatedBytes).sum();
  }

  /**
   * Returns how much more memory the segments use than was estimated for their documents, as
   * happens with many rare words. The part that deleted documents use is not counted.
   *
   * @param liveBytes the sum of the estimates of the documents that are not deleted
   */
  long bytesBeyondEstimates(long liveBytes) {
    double liveShare = Math.min(1, (double) liveBytes / Math.max(1, estimatedBytes));
    return (long) (liveShare * Math.max(0, bytes - estimatedBytes));
  }

  int size() {
    return bases[all.size()];
  }

  /** Returns the terms of a Lucene field in all segments; null if there are none. */
  @Nullable Terms terms(String field) throws IOException {
    return reader == null ? null : MultiTerms.getTerms(reader, field);
  }

  /** Returns the terms of a Lucene field in one segment; null if there are none. */
  @Nullable Terms terms(int segment, String field) throws IOException {
    return Objects.requireNonNull(reader).leaves().get(segment).reader().terms(field);
  }

  /**
   * Returns the segments of a newer Lucene reader, opened after a flush or merge. {@code added} has
   * the documents that were flushed since this object was created.
   */
  Segments next(DirectoryReader newer, List<IndexedDocument> added) throws IOException {
    Map<String, Segment> next = new LinkedHashMap<>();
    Map<String, Segment> gone = new LinkedHashMap<>(byName);
    newer.leaves().forEach(leaf -> gone.remove(((SegmentReader) leaf.reader()).getSegmentName()));
    List<IndexedDocument> moved = new ArrayList<>();
    gone.values().forEach(segment -> Collections.addAll(moved, segment.documents));
    moved.addAll(added);
    Deque<IndexedDocument> candidates = new ArrayDeque<>(moved);
    for (LeafReaderContext leaf : newer.leaves()) {
      SegmentReader part = (SegmentReader) leaf.reader();
      Segment known = byName.get(part.getSegmentName());
      next.put(
          part.getSegmentName(),
          known != null ? known : new Segment(part, documents(part, candidates)));
    }
    return new Segments(newer, next);
  }

  /**
   * Maps each Lucene document of a new segment to the candidate with the same ID. Both are sorted
   * by ID, so one pass can skip the deleted candidates that a merge has dropped.
   */
  private static IndexedDocument[] documents(LeafReader part, Deque<IndexedDocument> candidates)
      throws IOException {
    IndexedDocument[] documents = new IndexedDocument[part.maxDoc()];
    NumericDocValues ids = part.getNumericDocValues(InvertedIndex.ID);
    while (ids.nextDoc() < documents.length) {
      long id = ids.longValue();
      while (!candidates.isEmpty() && candidates.element().id < id) {
        candidates.remove();
      }
      boolean known = !candidates.isEmpty() && candidates.element().id == id;
      documents[ids.docID()] = known ? candidates.remove() : forgotten(id);
    }
    return documents;
  }

  /**
   * Returns a placeholder for a deleted document that is still in Lucene, but whose IndexedDocument
   * is gone. That happens because a Lucene reader omits a segment whose documents are all deleted,
   * but a merge that began earlier brings them back.
   */
  private static IndexedDocument forgotten(long id) {
    IndexedDocument deleted = new IndexedDocument(new byte[0], 0);
    deleted.id = id;
    deleted.deletedAt = 0;
    return deleted;
  }

  /**
   * Takes a reference to the Lucene reader of these segments, which keeps it open until {@link
   * #release}.
   */
  void retain() {
    if (reader != null) {
      reader.incRef();
    }
  }

  void release() {
    try {
      if (reader != null) {
        reader.decRef();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
