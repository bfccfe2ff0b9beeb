package io.miniredis.search.aggregate;

import static java.util.Objects.requireNonNull;

import io.miniredis.search.argument.SearchError;
import io.miniredis.search.argument.Utf8;
import io.miniredis.search.execution.Deadline;
import io.miniredis.search.execution.Hit;
import io.miniredis.search.expression.Bindings;
import io.miniredis.search.expression.Expression;
import io.miniredis.search.expression.Values;
import io.miniredis.search.index.IndexedDocument;
import io.miniredis.server.value.HeapMeter;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The properties of a document or of a group, on their way through a pipeline. */
public final class Row {
  public static final String KEY = "__key";
  public static final String SCORE = "__score";

  private static final int OVERHEAD = 160;

  /**
   * A timeout ends a query only between rows, and steps can multiply the work for one row. This
   * much of it, in characters read, takes some tenths of a second.
   */
  private static final long MAX_WORK = 64 << 20;

  /** A large document may be read this many more times. */
  private static final int READS_OF_DOCUMENT = 16;

  private static final int WORK_PER_STEP = 4;

  private final Map<String, Object> values = new LinkedHashMap<>(4);
  private final @Nullable IndexedDocument document;
  private final double score;
  private final List<String> matchedTerms;
  private long heapBytes = OVERHEAD;
  private long work;
  private long loadedBytes;
  private @Nullable Hit hit;

  /** The matches of a JSON path from dialect 3 on: steps read the first, and the reply has all. */
  record JsonMatches(Object first, Object all) {}

  /** The row of a document, without properties yet. */
  public Row(@Nullable IndexedDocument document, double score, List<String> matchedTerms) {
    this.document = document;
    this.score = score;
    this.matchedTerms = matchedTerms;
  }

  /** The row of a hit, with its distances. */
  public static Row of(Hit hit) {
    Row row = new Row(hit.document(), hit.score(), hit.matchedTerms());
    row.hit = hit;
    hit.distances().forEach(row::put);
    return row;
  }

  /** The hit of a row from {@link #of}. */
  public Hit hit() {
    return requireNonNull(hit);
  }

  static Row ofGroup() {
    return new Row(null, 0, List.of());
  }

  IndexedDocument document() {
    return requireNonNull(document);
  }

  /** Sets a property, unless the value is null. */
  public void put(String property, @Nullable Object value) {
    if (value != null) {
      Object decoded = value instanceof byte[] bytes ? Utf8.decode(bytes) : value;
      heapBytes += heapBytes(decoded) - heapBytes(values.put(property, decoded));
    }
  }

  long heapBytes() {
    return heapBytes;
  }

  static long heapBytes(@Nullable Object value) {
    if (value instanceof JsonMatches matches) {
      return heapBytes(matches.first) + heapBytes(matches.all);
    }
    return value == null ? 0 : Values.heapBytes(value);
  }

  /** Key and score can be read even if they are not among the {@link #properties}. */
  @Nullable Object get(String property) {
    Object value = values.get(property);
    if (value != null || document == null) {
      return value instanceof JsonMatches matches ? matches.first : value;
    }
    return switch (property) {
      case KEY -> Utf8.decode(document.key());
      case SCORE -> score;
      default -> null;
    };
  }

  /** The key of a group in the reply, which has all JSON matches of the group's first member. */
  Object shownAsKey(String property, Object key) {
    return values.get(property) instanceof JsonMatches matches ? matches : key;
  }

  Object getOrNullValue(String property) {
    return Objects.requireNonNullElse(get(property), Values.NULL);
  }

  /** Returns those of some properties that have values. */
  Map<String, Object> project(Collection<String> properties) {
    Map<String, Object> projection = new LinkedHashMap<>();
    for (String property : properties) {
      Object value = get(property);
      if (value != null) {
        projection.put(property, value);
      }
    }
    return projection;
  }

  /** Returns all properties, beginning with the given ones. */
  Map<String, Object> properties(Collection<String> first) {
    Map<String, Object> properties = project(first);
    values.forEach((name, value) ->
        properties.put(name, value instanceof JsonMatches matches ? matches.all : value));
    return properties;
  }

  /** Notes the size of properties that come from the document. */
  void loaded(long bytes) {
    loadedBytes += bytes;
  }

  /**
   * Counts work for this row, in characters read.
   *
   * @throws io.miniredis.server.engine.spec.CommandError if it exceeds the limit
   */
  void spend(long characters, Deadline deadline) {
    work += characters;
    deadline.count(characters / WORK_PER_STEP);
    if (work > MAX_WORK + READS_OF_DOCUMENT * loadedBytes) {
      throw SearchError.LIMIT_OVER.of(
          "Too much work for one row: use fewer steps, or shorter strings and lists");
    }
  }

  /** Evaluates an expression, if the heap has room for its result beside this row. */
  Object evaluate(Expression expression, HeapMeter heap, Deadline deadline) {
    long mark = heap.used();
    heap.add(heapBytes);
    Object result = expression.evaluate(new RowBindings(this, heap, deadline));
    heap.rewind(mark);
    return result;
  }

  private record RowBindings(Row row, HeapMeter heap, Deadline deadline) implements Bindings {
    @Override
    public void spend(long characters) {
      row.spend(characters, deadline);
    }

    @Override
    public @Nullable Object get(String property) {
      return row.get(property);
    }

    @Override
    public List<String> matchedTerms() {
      return row.matchedTerms;
    }

    @Override
    public void allocate(long bytes) {
      heap.add(bytes);
    }

    @Override
    public boolean isStrict() {
      return true;
    }
  }
}
