package io.miniredis.server.persistence.rdb;

import io.miniredis.server.value.bytes.Slice;
import java.io.IOException;

/** Reads over values of types that this server does not support. */
final class UnsupportedValues {
  private UnsupportedValues() {}

  /** Skips a value of Redis. Returns the exception to throw, which names the type. */
  static RdbException skip(int type, RdbInput in) throws IOException {
    long offset = in.offset();
    return switch (type) {
      case RdbType.RATE_LIMIT -> {
        in.readLength();
        yield new UnsupportedValueException(offset, "a rate limiter (Redis 8.12)");
      }
      default -> new RdbException(offset, "a value of the unknown type " + type);
    };
  }

  /** Skips a value of Valkey. Returns the exception to throw, which names the type. */
  static RdbException skipOfValkey(int type, RdbInput in) throws IOException {
    long offset = in.offset();
    if (type != RdbType.PATH_HASH_OF_VALKEY) {
      return new RdbException(offset, "a value of Valkey's unknown type " + type);
    }
    for (int paths = in.readCount(2); paths > 0; paths--) {
      in.readString(new Slice());
      for (int left = in.readCount(2); left > 0; left--) {
        in.readString(new Slice());
        in.readString(new Slice());
      }
    }
    return new UnsupportedValueException(offset, "a path hash (Valkey 9.2)");
  }
}
