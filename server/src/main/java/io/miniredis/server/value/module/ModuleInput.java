package io.miniredis.server.value.module;

import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.cache.Overflow;
import java.io.IOException;

/**
 * Supplies the fields of a module value, as the RedisModule_Load functions do. A read throws if the
 * next field is of another kind. The data may come from a client, so a reader validates all of it.
 */
public interface ModuleInput {
  /** The encoding version of the data. */
  int version();

  /** Throws {@link #unsupported} unless the version is in this range, both ends included. */
  default void requireVersion(int oldest, int newest) throws IOException {
    if (version() < oldest || version() > newest) {
      throw unsupported();
    }
  }

  /** Whether another field follows. */
  boolean hasMore() throws IOException;

  long readUnsigned() throws IOException;

  default long readSigned() throws IOException {
    return readUnsigned();
  }

  /** Reads an unsigned number, and checks that the input can contain that many fields. */
  int readCount() throws IOException;

  float readFloat() throws IOException;

  double readDouble() throws IOException;

  /** Reads a string into a new array. */
  byte[] readString() throws IOException;

  /** Points {@code into} at a string, which is valid until the next read. */
  Slice readString(Slice into) throws IOException;

  /** Reads a field of any kind: a Long, Float, Double or byte[]. */
  Object readAny() throws IOException;

  /** Returns the exception for invalid data, such as "a filter without buckets". */
  IOException corrupt(String problem);

  /** Skips the rest of an intact value that this server cannot use, and returns the exception. */
  IOException unsupported() throws IOException;

  /** When a value that could exceed the memory must move elements out of it while it is read. */
  default Overflow overflow() {
    return Overflow.NEVER;
  }
}
