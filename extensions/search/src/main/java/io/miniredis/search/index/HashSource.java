package io.miniredis.search.index;

import io.miniredis.search.argument.SearchError;
import io.miniredis.search.argument.Utf8;
import io.miniredis.search.expression.Values;
import io.miniredis.search.schema.Field;
import io.miniredis.search.schema.FieldType;
import io.miniredis.search.schema.IndexDefinition;
import io.miniredis.search.schema.VectorOptions;
import io.miniredis.server.value.HeapMeter;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.hash.HashValue;
import io.miniredis.stack.vector.VectorType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads a hash as a document. Expired fields count as missing. */
final class HashSource extends DocumentSource {
  private final HashValue hash;
  private final long now;
  private final Slice value = new Slice();

  HashSource(IndexDefinition definition, HashValue hash, long expiry, long now, HeapMeter heap) {
    super(definition, expiry, heap);
    this.hash = hash;
    this.now = now;
  }

  @Override
  public @Nullable Object get(String name, int dialect) {
    Field field = definition.field(name);
    if (!find(field == null ? name : field.path())) {
      return null;
    }
    boolean numeric = field != null && field.type() == FieldType.NUMERIC && value.isDouble();
    return numeric ? value.asDouble() : load(value);
  }

  @Override
  public Map<String, Object> all(int dialect) {
    Map<String, Object> all = new LinkedHashMap<>();
    for (int at = hash.next(HashValue.NONE, now); at != HashValue.NONE; at = hash.next(at, now)) {
      heap.add(Values.ENTRY_BYTES);
      all.put(Utf8.decode(hash.field(at, value)), load(hash.value(at, value)));
    }
    all.remove(definition.languageField());
    all.remove(definition.scoreField());
    all.remove(definition.payloadField());
    // Sort the fields of a hash that is not a listpack, because the iteration order of its hash
    // table differs between runs.
    return hash.isListpack() ? all : new TreeMap<>(all);
  }

  @Override
  @Nullable List<Object> values(Field field) {
    if (!find(field.path())) {
      return null;
    }
    Object parsed =
        switch (field.type()) {
          case NUMERIC -> number();
          case VECTOR -> vector(field.vector());
          default -> Utf8.decode(value);
        };
    return List.of(parsed);
  }

  private Object load(Slice bytes) {
    heap.add(bytes.length());
    return Utf8.textOrBytes(bytes);
  }

  private boolean find(String name) {
    return hash.get(Slice.of(Utf8.encode(name)), now, value);
  }

  private double number() {
    if (!value.isDouble()) {
      throw SearchError.NUMERIC_VALUE_INVALID.of(
          "Invalid numeric value: '" + Utf8.decode(value) + "'");
    }
    return value.asDouble();
  }

  private Object vector(VectorOptions options) {
    if (value.length() != options.blobSize()) {
      throw SearchError.VECTOR_BLOB_SIZE_MISMATCH.of(
          "Could not add vector with blob size "
              + value.length()
              + " (expected size "
              + options.blobSize()
              + ")");
    }
    return options.type() == VectorType.FLOAT32
        ? VectorType.decodeFloats(value.array(), value.offset(), options.dimensions())
        : options.type().decode(value.array(), value.offset(), options.dimensions());
  }

  @Override
  boolean hasExpiredFields() {
    return hash.nextExpiry() <= now;
  }

  @Override
  long nextExpiry() {
    long next = super.nextExpiry();
    if (hash.nextExpiry() > now) {
      return Math.min(next, hash.nextExpiry());
    }
    for (int at = hash.next(HashValue.NONE, now); at != HashValue.NONE; at = hash.next(at, now)) {
      if (hash.expiry(at) != HashValue.NO_EXPIRY) {
        next = Math.min(next, hash.expiry(at));
      }
    }
    return next;
  }
}
