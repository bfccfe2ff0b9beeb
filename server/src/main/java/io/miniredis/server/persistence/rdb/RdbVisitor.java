package io.miniredis.server.persistence.rdb;

import io.miniredis.server.value.Value;
import io.miniredis.server.value.bytes.Slice;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Receives the contents of an RDB file in order. Slices are valid during the call only. */
public interface RdbVisitor {
  /** The idle time or frequency in {@link #key} if the file does not contain it. */
  int UNKNOWN = -1;

  /** The RDB version. */
  default void version(int version) throws IOException {}

  /** An auxiliary field, such as the version of the server that wrote the file. */
  default void aux(Slice name, Slice text) throws IOException {}

  /** The database of the following keys. */
  default void select(int database) throws IOException {}

  /** The number of keys in the database, and of those with an expiry time. */
  default void sizes(long keys, long expiring) throws IOException {}

  /** A function library. */
  default void function(Slice source) throws IOException {}

  /** Something that this server does not support and can do without. */
  default void skipped(String what) throws IOException {}

  /**
   * A key with its value.
   *
   * @param value null for a string; never an empty collection
   * @param text the string
   * @param expiry milliseconds since the epoch, or {@link
   *     io.miniredis.server.value.table.PackedRecord#NO_EXPIRY}
   * @param idleSeconds the time since the last access, or {@link #UNKNOWN}
   * @param frequency the LFU counter, 0 to 255, or {@link #UNKNOWN}
   */
  void key(
      Slice key, @Nullable Value value, Slice text, long expiry, long idleSeconds, int frequency)
      throws IOException;

  /** A key that the file has contained before is protected from eviction. */
  default void protectedKey(int database, Slice key) throws IOException {}

  /**
   * A key with an intact value of a type that this server does not support. Returning skips it.
   *
   * @param problem the error by default, which names the key and the type
   */
  default void unsupportedKey(Slice key, RdbException problem) throws IOException {
    throw problem;
  }

  /** Names a key in an error message. */
  default String describe(Slice key) {
    return KeyFormatter.of(key);
  }

  /** A key with an empty collection, which is invalid and skipped. */
  default void emptyKey(Slice key) throws IOException {}
}
