package io.miniredis.search.index;

import io.miniredis.search.argument.Utf8;
import io.miniredis.search.expression.Bindings;
import io.miniredis.search.expression.Expression;
import io.miniredis.search.expression.Values;
import io.miniredis.search.schema.Field;
import io.miniredis.search.schema.IndexDefinition;
import io.miniredis.search.text.Language;
import io.miniredis.server.engine.keyspace.Dataset;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.HeapMeter;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.hash.HashValue;
import io.miniredis.server.value.table.PackedRecord;
import io.miniredis.stack.json.value.JsonValue;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Gives an index access to the fields of a hash or JSON value. It is valid only during one command.
 */
public abstract sealed class DocumentSource permits HashSource, JsonSource {
  static final long NEVER = Long.MAX_VALUE;

  final IndexDefinition definition;

  /**
   * Accounts for the memory of loaded values, because a query can load the same field many times.
   */
  final HeapMeter heap;

  private final long expiry;

  DocumentSource(IndexDefinition definition, long expiry, HeapMeter heap) {
    this.heap = heap;
    this.definition = definition;
    this.expiry = expiry;
  }

  /**
   * Returns the source for a stored value, or null if the key is absent, has expired, or has
   * another type than the index covers.
   */
  static @Nullable DocumentSource of(
      IndexDefinition definition,
      Dataset.@Nullable StoredValue stored,
      long now,
      MemoryBudget memory) {
    if (stored == null) {
      return null;
    }
    long expiry = stored.expiry() == PackedRecord.NO_EXPIRY ? NEVER : stored.expiry();
    if (expiry <= now) {
      return null;
    }
    HeapMeter heap = withinRoom(memory);
    if (definition.onJson()) {
      return stored.value() instanceof JsonValue json
          ? new JsonSource(definition, json, expiry, heap)
          : null;
    }
    return stored.value() instanceof HashValue hash && hash.size(now) > 0
        ? new HashSource(definition, hash, expiry, now, heap)
        : null;
  }

  /** A source is garbage when its document has been read, so it only checks that there is room. */
  private static HeapMeter withinRoom(MemoryBudget memory) {
    AtomicLong total = new AtomicLong();
    return new HeapMeter(bytes -> {
      if (!memory.makeRoom(total.addAndGet(bytes))) {
        throw CommandError.OUT_OF_HEAP;
      }
    });
  }

  /**
   * Loads a value by the name of a schema field, or else by the name of a hash field or a JSON
   * path.
   *
   * @param dialect the query dialect; from 3 on, a JSON path returns all its matches as a JSON
   *     array, instead of the first match
   * @return a String, a Double, a JsonText, a byte[] if the value is not text, or null if it is
   *     missing
   */
  public abstract @Nullable Object get(String nameOrPath, int dialect);

  /** Loads all fields of a hash, or a JSON document under the name {@code $}. */
  public abstract Map<String, Object> all(int dialect);

  /**
   * Returns the values to index for a field: Double for NUMERIC, double[] for VECTOR (or float[]
   * for FLOAT32), and String for all other types.
   *
   * @return null if the field is missing
   * @throws io.miniredis.server.engine.spec.CommandError if a value does not fit the field's type
   */
  abstract @Nullable List<Object> values(Field field);

  /** The time at which the key or one of its fields expires next, or {@link #NEVER}. */
  long nextExpiry() {
    return expiry;
  }

  /** Whether the value has fields that have expired but have not been deleted yet. */
  boolean hasExpiredFields() {
    return false;
  }

  boolean passesFilter(Slice key) {
    Expression filter = definition.filter();
    return filter == null || filter.test(new FilterBindings(key));
  }

  private final class FilterBindings implements Bindings {
    private final Slice key;

    FilterBindings(Slice key) {
      this.key = key;
    }

    @Override
    public @Nullable Object get(String name) {
      return name.equals("__key") ? Utf8.textOrBytes(key) : first(name);
    }

    @Override
    public void allocate(long bytes) {
      heap.add(bytes);
    }
  }

  public Language language() {
    Language given =
        first(definition.languageField()) instanceof String name ? Language.named(name) : null;
    return given == null ? definition.language() : given;
  }

  double score() {
    Double given = Values.number(first(definition.scoreField()));
    return given == null ? definition.score() : given;
  }

  byte @Nullable [] payload() {
    Object given = first(definition.payloadField());
    return given == null ? null : Values.bytes(given);
  }

  /**
   * Loads a value by its name or JSON path, as {@link #get} does. Of several matches of a path, it
   * returns only the first.
   */
  public @Nullable Object first(@Nullable String nameOrPath) {
    return nameOrPath == null ? null : get(nameOrPath, 1);
  }

  /** Whether a field or JSON path has exactly one match, which is not an array. */
  public boolean isScalar(String name) {
    return true;
  }
}
