package io.miniredis.search.index;

import io.miniredis.search.argument.SearchError;
import io.miniredis.search.argument.Utf8;
import io.miniredis.search.config.SearchSettings;
import io.miniredis.search.index.Occurrences.Occurrence;
import io.miniredis.search.schema.Field;
import io.miniredis.search.schema.FieldOption;
import io.miniredis.search.schema.IndexDefinition;
import io.miniredis.search.schema.WellKnownText;
import io.miniredis.search.text.Language;
import io.miniredis.search.text.TermVariants;
import io.miniredis.search.text.Tokenizer;
import io.miniredis.server.config.Config;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.string.GeoHash;
import io.miniredis.stack.vector.VectorType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.lucene.document.DoublePoint;
import org.apache.lucene.document.DoubleRange;
import org.apache.lucene.document.LatLonPoint;
import org.apache.lucene.document.StringField;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexableField;
import org.jspecify.annotations.Nullable;
import org.locationtech.jts.geom.Envelope;
import org.locationtech.jts.geom.Geometry;

/**
 * Turns one key's hash or JSON value into what the index stores: terms, Lucene points (numeric and
 * geo values) and vectors. It does not modify the index, and only {@link #read} accesses the key.
 *
 * <p>Values come from end users, and are passed to parsers and libraries here. Any exception that
 * these throw fails only this document.
 */
final class DocumentAnalyzer {
  // Estimates of the heap that an indexed document retains.
  private static final int DOCUMENT_BYTES = 220;
  private static final int VALUE_BYTES = 32;
  private static final int TERM_BYTES = 4;
  private static final int OCCURRENCE_BYTES = 2;

  /**
   * Terms up to this length are assumed to be shared with other documents. Longer ones are often
   * IDs or hashes, and count toward this document's memory.
   */
  private static final int SHARED_TERM_LENGTH = 6;

  /** The temporary heap that tokenizing a document's text may need per character, in bytes. */
  private static final int WORK_BYTES = 64;

  private static final int DOCUMENT_STEPS = 256;
  private static final int STEPS_PER_CHAR = 8;
  private static final int UNCHECKED_CHARS = 1 << 16;
  private static final Pattern COORDINATE_SEPARATOR = Pattern.compile("[, ]");

  private final Config config;
  private final MemoryBudget memory;
  private final IndexDefinition definition;
  private final TermVariants termVariants;
  private final List<Field> schema;

  /**
   * For each field of the schema, the list of values read from the key (null if it has none), or
   * the exception that reading them threw.
   */
  private final @Nullable Object[] given;

  /**
   * The exception from evaluating the index's FILTER expression, or from reading the document's
   * language, score or payload; null if there was none.
   */
  private @Nullable Throwable ruleFailure;

  private Language language;
  private final IndexedDocument document;
  private final List<IndexableField> fields = new ArrayList<>();
  private final List<FieldVectors> vectors = new ArrayList<>();
  private final List<Occurrence> words = new ArrayList<>();
  private final List<Occurrence> variants = new ArrayList<>();
  private final Map<String, Long> frequencies = new HashMap<>();
  private long position;
  private long chars;

  /** A document's vectors for one VECTOR field. Each is a float[] or a double[]. */
  record FieldVectors(Field field, List<?> vectors) {}

  DocumentAnalyzer(
      Config config,
      MemoryBudget memory,
      IndexDefinition definition,
      TermVariants termVariants,
      byte[] key) {
    this.config = config;
    this.memory = memory;
    this.definition = definition;
    this.termVariants = termVariants;
    schema = definition.fields();
    given = new Object[schema.size()];
    language = definition.language();
    document = new IndexedDocument(key, schema.size());
  }

  /**
   * Reads the values to index from the key's hash or JSON value. The key's keyspace shard must be
   * locked. Returns false if the index's FILTER expression excludes the key.
   */
  boolean read(DocumentSource source) {
    try {
      if (!source.passesFilter(Slice.of(document.key()))) {
        return false;
      }
      readRules(source);
    } catch (RuntimeException | VirtualMachineError | AssertionError e) {
      ruleFailure = e;
      return true;
    }
    for (Field field : schema) {
      try {
        given[field.number()] = isAnalyzed(field) ? source.values(field) : null;
      } catch (RuntimeException | VirtualMachineError | AssertionError e) {
        given[field.number()] = e;
        break;
      }
    }
    return true;
  }

  private void readRules(DocumentSource source) {
    language = source.language();
    document.score = (float) source.score();
    document.payload = source.payload();
    document.heapBytes =
        DOCUMENT_BYTES
            + 2 * HeapSize.ofContent(document.key().length)
            + (long) Integer.BYTES * document.values.length
            + (document.payload == null ? 0 : HeapSize.ofContent(document.payload.length));
  }

  private static boolean isAnalyzed(Field field) {
    return !field.has(FieldOption.NOINDEX) || field.has(FieldOption.SORTABLE);
  }

  /**
   * Converts the field values that were read from the key to terms, numbers and vectors for the
   * index. If one is invalid, counts an indexing failure in {@code stats} and returns false.
   */
  boolean analyze(IndexStats stats) {
    if (ruleFailure != null) {
      stats.failed(null, ruleFailure, document.key());
      return false;
    }
    for (Field field : schema) {
      Throwable failure = given[field.number()] instanceof Throwable e ? e : attempt(field);
      if (failure != null) {
        stats.failed(field, failure, document.key());
        return false;
      }
    }
    for (String term : frequencies.keySet()) {
      document.heapBytes += TERM_BYTES + Math.max(0L, term.length() - SHARED_TERM_LENGTH);
    }
    return true;
  }

  IndexedDocument document() {
    return document;
  }

  BufferedDocument buffered() {
    return new BufferedDocument(document, fields, words, variants);
  }

  /**
   * Returns the cost of analyzing and indexing the document, in steps (the unit in which queries
   * measure their work).
   */
  long steps() {
    return DOCUMENT_STEPS + STEPS_PER_CHAR * chars;
  }

  List<FieldVectors> vectors() {
    return vectors;
  }

  private @Nullable Throwable attempt(Field field) {
    try {
      if (isAnalyzed(field)) {
        analyze(field);
      }
      return null;
    } catch (RuntimeException | VirtualMachineError | AssertionError e) {
      return e;
    }
  }

  private void analyze(Field field) {
    List<?> values = (List<?>) given[field.number()];
    if (values == null && field.has(FieldOption.INDEXMISSING)) {
      fields.add(keyword(InvertedIndex.MISSING, field.name()));
    }
    if (values == null || values.isEmpty()) {
      return;
    }
    checkSize(values);
    document.heapBytes += (long) VALUE_BYTES * values.size();
    document.values[field.number()] = sortValue(field, values.get(0));
    if (field.has(FieldOption.NOINDEX)) {
      return;
    }
    switch (field.type()) {
      case TEXT -> addTexts(field, values);
      case TAG -> values.forEach(value -> addTags(field, (String) value));
      case NUMERIC -> values.forEach(value -> addNumber(field, (Double) value));
      case GEO -> addPositions(field, values);
      case GEOSHAPE -> addShape(field, (String) values.get(0));
      case VECTOR -> addVectors(field, values);
    }
  }

  private void checkSize(List<?> values) {
    for (Object value : values) {
      chars += value instanceof String text ? text.length() + 1 : 1;
    }
    if (chars > UNCHECKED_CHARS && chars * WORK_BYTES > memory.heapLimit() - memory.used()) {
      throw CommandError.OUT_OF_HEAP;
    }
  }

  private @Nullable Object sortValue(Field field, Object first) {
    if (first instanceof String text && field.has(FieldOption.SORTABLE)) {
      if (!field.has(FieldOption.UNF) && !Utf8.isValid(text)) {
        throw SearchError.VALUE_BAD.of("Invalid UTF-8 in a SORTABLE field");
      }
      document.heapBytes += VALUE_BYTES + HeapSize.ofText(text);
      return field.has(FieldOption.UNF) ? text : Tokenizer.foldFully(text);
    }
    return first instanceof Double ? first : null;
  }

  private void addTexts(Field field, List<?> texts) {
    for (int i = 0; i < texts.size(); i++) {
      position += i == 0 ? 0 : config.integer(SearchSettings.SEARCH_MULTI_TEXT_SLOP) - 1;
      String text = (String) texts.get(i);
      if (text.isEmpty() && field.has(FieldOption.INDEXEMPTY)) {
        addWord(field, "");
      }
      for (Tokenizer.Word word : Tokenizer.words(text, language)) {
        if (!definition.isStopWord(word.term())) {
          addWord(field, word.term());
        }
      }
    }
  }

  private void addWord(Field field, String word) {
    if (++position > IndexWriter.MAX_POSITION) {
      throw SearchError.LIMIT_OVER.of("Document has too many words");
    }
    document.length += field.wordFrequency();
    words.add(occurrence(field, word, field.wordFrequency()));
    for (String variant : field.variants(termVariants, word, language)) {
      variants.add(
          occurrence(
              field,
              variant,
              variant.startsWith(TermVariants.STEM)
                  ? field.stemFrequency()
                  : field.wordFrequency()));
    }
  }

  private Occurrence occurrence(Field field, String term, long frequency) {
    document.maxFrequency =
        Math.max(document.maxFrequency, frequencies.merge(term, frequency, Long::sum));
    document.heapBytes += OCCURRENCE_BYTES;
    return new Occurrence(term, (int) position, field.number());
  }

  private void addTags(Field field, String text) {
    if (field.separator().isEmpty()) {
      addTag(field, text);
      return;
    }
    int start = 0;
    while (start <= text.length()) {
      int separator = text.indexOf(field.separator(), start);
      int end = separator < 0 ? text.length() : separator;
      addTag(field, text.substring(start, end).strip());
      start = end + 1;
    }
  }

  private void addTag(Field field, String tag) {
    if (!tag.isEmpty() || field.has(FieldOption.INDEXEMPTY)) {
      fields.add(keyword(InvertedIndex.nameOf(field), field.normalizeTag(tag)));
      document.heapBytes += HeapSize.ofText(tag);
    }
  }

  private static IndexableField keyword(String field, String term) {
    return new StringField(field, TermBytes.encode(term), StringField.Store.NO);
  }

  private void addNumber(Field field, double number) {
    fields.add(new DoublePoint(InvertedIndex.nameOf(field), number + 0.0)); // normalizes -0 to 0
  }

  private void addPositions(Field field, List<?> texts) {
    double[] coordinates = new double[2 * texts.size()];
    for (int i = 0; i < texts.size(); i++) {
      String[] parts = COORDINATE_SEPARATOR.split((String) texts.get(i), 2);
      if (parts.length < 2) {
        throw SearchError.PARSE_ARGS.of("Invalid geo string: missing separator");
      }
      double longitude = coordinate(parts[0]);
      double latitude = coordinate(parts[1]);
      if (!GeoHash.isPosition(longitude, latitude)) {
        throw SearchError.GEO_COORDINATES_INVALID.of(
            String.format(Locale.ROOT, "Invalid geo coordinates: %f, %f", longitude, latitude));
      }
      fields.add(new LatLonPoint(InvertedIndex.nameOf(field), latitude, longitude));
      coordinates[2 * i] = longitude;
      coordinates[2 * i + 1] = latitude;
    }
    document.values[field.number()] =
        new IndexedDocument.Positions((String) document.value(field), coordinates);
  }

  private static double coordinate(String text) {
    Slice number = Slice.of(text.strip());
    if (!number.isDouble()) {
      throw SearchError.PARSE_ARGS.of("Invalid geo string");
    }
    return number.asDouble();
  }

  private void addShape(Field field, String text) {
    Geometry shape =
        WellKnownText.parse(
            text,
            field,
            reason -> SearchError.VALUE_BAD.of("Error indexing geoshape: " + reason),
            steps -> {});
    Envelope box = shape.getEnvelopeInternal();
    fields.add(
        new DoubleRange(
            InvertedIndex.nameOf(field),
            new double[] {box.getMinX(), box.getMinY()},
            new double[] {box.getMaxX(), box.getMaxY()}));
    document.values[field.number()] = shape;
    document.heapBytes += IndexedDocument.heapBytes(shape);
  }

  private void addVectors(Field field, List<?> all) {
    VectorType type = field.vector().type();
    for (Object vector : all) {
      if (!(vector instanceof float[] floats
          ? areFinite(floats)
          : Arrays.stream((double[]) vector).allMatch(type::holds))) {
        throw SearchError.VALUE_BAD.of(
            "Could not add vector with a component that is not a finite " + type);
      }
    }
    vectors.add(new FieldVectors(field, all));
  }

  private static boolean areFinite(float[] vector) {
    for (float component : vector) {
      if (!Float.isFinite(component)) {
        return false;
      }
    }
    return true;
  }
}
