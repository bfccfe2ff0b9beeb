package io.miniredis.search.index;

import io.miniredis.search.schema.Field;
import java.util.Arrays;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;
import org.locationtech.jts.geom.Geometry;

/**
 * One version of a key in an index. A write to the key replaces it with a new document that has a
 * higher ID.
 */
public final class IndexedDocument {
  /** Sorts documents in the order in which they were indexed. */
  public static final Comparator<IndexedDocument> ORDER =
      Comparator.comparingLong(IndexedDocument::id);

  private static final VectorNode[] NO_VECTORS = {};
  private static final long SHAPE_BYTES = 160;
  private static final long POINT_BYTES = 32;

  private final byte[] key;

  /** For each field of the schema: its sort value, geographic positions, shape or vectors. */
  final @Nullable Object[] values;

  long id;
  long length;
  long maxFrequency;
  long heapBytes;
  float score;
  byte @Nullable [] payload;

  /**
   * The index version at which this document was replaced or removed; Long.MAX_VALUE until then.
   */
  volatile long deletedAt = Long.MAX_VALUE;

  /**
   * The value of a GEO field: the text of its first position, and all pairs of longitude and
   * latitude.
   */
  record Positions(@Nullable String sortValue, double[] coordinates) {}

  IndexedDocument(byte[] key, int fields) {
    this.key = key;
    values = new Object[fields];
  }

  /** Creates a placeholder, without field values, for a result from another node of the cluster. */
  public static IndexedDocument ofOtherNode(long id, byte[] key, byte @Nullable [] payload) {
    IndexedDocument document = new IndexedDocument(key, 0);
    document.id = id;
    document.payload = payload;
    return document;
  }

  public byte[] key() {
    return key;
  }

  public long id() {
    return id;
  }

  /** Returns the number of words in the document, each multiplied by the weight of its field. */
  public long length() {
    return length;
  }

  /** The weighted frequency of the most frequent term. */
  public long maxFrequency() {
    return maxFrequency;
  }

  /** The score from SCORE or SCORE_FIELD. */
  public double score() {
    return score;
  }

  public byte @Nullable [] payload() {
    return payload;
  }

  public boolean isDeleted() {
    return deletedAt != Long.MAX_VALUE;
  }

  /**
   * Returns the value to sort by: a Double for a NUMERIC field, a String for other SORTABLE fields,
   * or null if it is missing.
   */
  public @Nullable Object sortValue(Field field) {
    Object value = value(field);
    if (value instanceof String text) {
      return text;
    } else if (value instanceof Double number) {
      return number;
    } else if (value instanceof Positions positions) {
      return positions.sortValue;
    } else if (value == null) {
      return null;
    }
    return null;
  }

  /** Returns the positions of a GEO field, as pairs of longitude and latitude. */
  public double[] coordinates(Field field) {
    return value(field) instanceof Positions positions ? positions.coordinates : new double[0];
  }

  public @Nullable Geometry shape(Field field) {
    return (Geometry) value(field);
  }

  /** The approximate size of the payload, sort values and shapes, which Lucene does not store. */
  long valueBytes() {
    long bytes = shapeBytes() + (payload == null ? 0 : payload.length);
    for (Object value : values) {
      bytes += value instanceof String text ? text.length() : 0;
    }
    return bytes;
  }

  long shapeBytes() {
    long bytes = 0;
    for (Object value : values) {
      bytes += value instanceof Geometry shape ? heapBytes(shape) : 0;
    }
    return bytes;
  }

  static long heapBytes(Geometry shape) {
    return SHAPE_BYTES + POINT_BYTES * shape.getNumPoints();
  }

  /**
   * Whether this document has the same vectors in {@code field} as {@code other}, another version
   * of the same key. Vectors are compared by their hashes.
   */
  public boolean hasVectorsOf(IndexedDocument other, Field field) {
    return Arrays.equals(
        vectors(field), other.vectors(field), Comparator.comparingLong(node -> node.hash));
  }

  VectorNode[] vectors(Field field) {
    return value(field) instanceof VectorNode[] nodes ? nodes : NO_VECTORS;
  }

  @Nullable Object value(Field field) {
    // The array may be too short: FT.ALTER may have added the field after this document was
    // indexed.
    return field.number() < values.length ? values[field.number()] : null;
  }
}
