package io.miniredis.search.index;

import io.miniredis.search.index.Occurrences.Occurrence;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.apache.lucene.index.IndexableField;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

/**
 * An analyzed document in the write buffer, which has not been flushed to Lucene yet. Queries read
 * it directly from the buffer.
 */
final class BufferedDocument {
  // Estimated heap usage per field and per occurrence of a word, including the table of terms.
  private static final int FIELD_BYTES = 240;
  private static final int OCCURRENCE_BYTES = 200;

  private static final int[] NO_OCCURRENCES = {};

  final IndexedDocument document;
  final List<IndexableField> fields;
  final List<Occurrence> words;
  final List<Occurrence> variants;
  final long heapBytes;

  /**
   * The document's terms by Lucene field, each with its occurrences. The first query builds the
   * map, so that loading data does not pay for it.
   */
  private volatile @Nullable Map<String, Map<BytesRef, int[]>> termsByField;

  /**
   * Creates the buffered form of a document.
   *
   * @param fields the Lucene fields of its tags and points
   */
  BufferedDocument(
      IndexedDocument document,
      List<IndexableField> fields,
      List<Occurrence> words,
      List<Occurrence> variants) {
    this.document = document;
    this.fields = fields;
    this.words = words;
    this.variants = variants;
    heapBytes =
        document.heapBytes
            + (long) FIELD_BYTES * fields.size()
            + (long) OCCURRENCE_BYTES * occurrences();
  }

  /**
   * Whether the document has neither terms nor Lucene points (numeric or geo values), for example
   * because it has only a vector.
   */
  boolean isEmpty() {
    return fields.isEmpty() && words.isEmpty();
  }

  int occurrences() {
    return words.size() + variants.size();
  }

  /**
   * Returns the document's terms in a Lucene field. Each maps to its occurrences, as pairs of a
   * position and a field number.
   */
  Map<BytesRef, int[]> terms(String field, LongConsumer work) {
    return termsByField(work).getOrDefault(field, Map.of());
  }

  /**
   * Returns what this document adds to FT.INFO's record count: its distinct terms plus its numeric
   * and geo values.
   */
  long records(LongConsumer work) {
    return termsByField(work).values().stream().mapToLong(Map::size).sum()
        + fields.stream().filter(BufferedDocument::isPoint).count();
  }

  private static boolean isPoint(IndexableField field) {
    return field.fieldType().pointDimensionCount() > 0;
  }

  private Map<String, Map<BytesRef, int[]>> termsByField(LongConsumer work) {
    Map<String, Map<BytesRef, int[]>> all = termsByField;
    if (all == null) {
      work.accept(2L * (fields.size() + occurrences()));
      all = new HashMap<>();
      all.put(InvertedIndex.WORDS, invert(words));
      all.put(InvertedIndex.VARIANTS, invert(variants));
      for (IndexableField each : fields) {
        if (!isPoint(each)) {
          all.computeIfAbsent(each.name(), name -> new HashMap<>())
              .put(each.binaryValue(), NO_OCCURRENCES);
        }
      }
      termsByField = all;
    }
    return all;
  }

  private static Map<BytesRef, int[]> invert(List<Occurrence> occurrences) {
    Map<String, List<Occurrence>> byTerm = new HashMap<>();
    for (Occurrence occurrence : occurrences) {
      byTerm.computeIfAbsent(occurrence.term(), term -> new ArrayList<>(1)).add(occurrence);
    }
    Map<BytesRef, int[]> terms = new HashMap<>();
    byTerm.forEach((term, ofTerm) -> {
      int[] pairs = new int[2 * ofTerm.size()];
      for (int i = 0; i < ofTerm.size(); i++) {
        pairs[2 * i] = ofTerm.get(i).position();
        pairs[2 * i + 1] = ofTerm.get(i).field();
      }
      terms.put(TermBytes.encode(term), pairs);
    });
    return terms;
  }

  boolean hasPoint(String field, Predicate<IndexableField> test) {
    for (IndexableField each : fields) {
      if (each.name().equals(field) && test.test(each)) {
        return true;
      }
    }
    return false;
  }
}
