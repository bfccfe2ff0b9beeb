package io.miniredis.server.value.hash;

import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.ElementEncoding;
import io.miniredis.server.value.table.ElementExpiries;
import io.miniredis.server.value.table.TableSnapshotIterator;
import org.jspecify.annotations.Nullable;

/** The representation of a {@link HashValue}'s fields. */
sealed interface HashEncoding extends ElementEncoding permits PackedHash, TableHash {

  HashEncoding copy();

  Slice value(int position, Slice into);

  /** Sets the value of a field, and keeps its expiry. Returns its position. */
  int put(Slice field, Slice value);

  /** Adds a new field without an expiry. */
  void add(Slice field, Slice value);

  /** Replaces the value at a position, and keeps its expiry. */
  void replace(int position, Slice value);

  /** Changes to a form with expiries, and returns them. */
  ElementExpiries addExpiries();

  /** See {@link HashValue#walk}. */
  default @Nullable TableSnapshotIterator walk(HashValue.TimedVisitor visitor) {
    return null;
  }

  /** See {@link HashValue#scan}. */
  long scan(long cursor, long now, HashValue.Visitor visitor);
}
