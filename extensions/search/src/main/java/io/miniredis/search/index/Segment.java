package io.miniredis.search.index;

import java.io.IOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.apache.lucene.index.FieldInfo;
import org.apache.lucene.index.PointValues;
import org.apache.lucene.index.SegmentReader;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;

/** The documents and statistics of one immutable Lucene segment. */
final class Segment {
  private static final int SORT_STEPS = 16;

  /**
   * The documents, indexed by Lucene's numbers within the segment, and thus sorted by ID. Some may
   * be deleted.
   */
  final IndexedDocument[] documents;

  long bytes;

  /** The sum of the documents' memory estimates, including deleted documents. */
  final long estimatedBytes;

  long records;
  long occurrences;
  TermSketch terms = TermSketch.EMPTY;

  private final Map<String, TermFilter> filters = new HashMap<>(); // of the fields with text
  private final Map<Object, IndexedDocument[]> orders = new ConcurrentHashMap<>();

  Segment(SegmentReader reader, IndexedDocument[] documents) throws IOException {
    this.documents = documents;
    bytes = reader.getSegmentInfo().sizeInBytes();
    estimatedBytes = Arrays.stream(documents).mapToLong(document -> document.heapBytes).sum();
    for (FieldInfo field : reader.getFieldInfos()) {
      Terms indexed = reader.terms(field.name);
      PointValues points = reader.getPointValues(field.name);
      records += points == null ? 0 : points.size();
      if (indexed != null && !field.name.equals(InvertedIndex.ID)) {
        records += indexed.getSumDocFreq();
        if (InvertedIndex.isText(field.name)) {
          addText(field.name, indexed);
        }
      }
    }
  }

  private void addText(String field, Terms text) throws IOException {
    occurrences += text.getSumTotalTermFreq();
    LongStream.Builder hashes = LongStream.builder();
    TermFilter filter = new TermFilter(text.size());
    TermsEnum all = text.iterator();
    while (all.next() != null) {
      long hash = TermSketch.hash(all.term());
      hashes.add(hash);
      filter.add(hash);
    }
    terms = terms.with(hashes.build());
    filters.put(field, filter);
    bytes += filter.bytes();
  }

  /** Whether a Lucene field may have the term with a {@linkplain TermSketch#hash hash}. */
  boolean mayContain(String field, long hash) {
    TermFilter filter = filters.get(field);
    return filter == null || filter.mayContain(hash);
  }

  /**
   * Returns the documents sorted in {@code order}. The result is cached under {@code name} for
   * later queries.
   */
  IndexedDocument[] sorted(Object name, Comparator<IndexedDocument> order, LongConsumer work) {
    IndexedDocument[] sorted = orders.get(name);
    if (sorted == null) {
      work.accept((long) SORT_STEPS * documents.length);
      sorted = documents.clone();
      Arrays.sort(sorted, order);
      orders.put(name, sorted);
    }
    return sorted;
  }
}
