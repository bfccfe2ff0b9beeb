package io.miniredis.server.persistence.rdb;

import io.miniredis.server.value.bytes.Slice;
import java.io.IOException;
import java.util.Locale;

/**
 * The first nine bytes of an RDB file: the magic string and the version in digits. {@code
 * REDIS0014} is a file of Redis 8.8, {@code VALKEY080} one of Valkey 9.
 */
public final class RdbHeader {
  private static final String REDIS = "REDIS";
  private static final String VALKEY = "VALKEY";
  private static final int LENGTH = 9;

  private RdbHeader() {}

  /** Whether the beginning of a file, at least 6 bytes, is that of an RDB file. */
  public static boolean matches(String head) {
    return head.startsWith(REDIS) || head.startsWith(VALKEY);
  }

  /** Whether data of this version can be read. */
  static boolean isKnown(int version) {
    return version <= RdbOpcodes.NEWEST_VERSION
        || version >= RdbOpcodes.FIRST_VERSION_OF_VALKEY
            && version <= RdbOpcodes.NEWEST_VERSION_OF_VALKEY;
  }

  static void write(int version, RdbOutput out) {
    String head = REDIS + String.format(Locale.ROOT, "%04d", version);
    for (int i = 0; i < head.length(); i++) {
      out.writeByte(head.charAt(i));
    }
  }

  /** Reads the header. Returns the version, which {@link RdbInput#version} has from then on. */
  static int read(RdbInput in) throws IOException {
    String head;
    try {
      head = in.readBytes(LENGTH, new Slice()).toString();
    } catch (RdbException e) {
      throw new RdbException(0, "not an RDB file: it is too short for a header");
    }
    if (!matches(head)) {
      throw new RdbException(0, "not an RDB file: it does not begin with REDIS or VALKEY");
    }
    boolean isRedis = head.startsWith(REDIS);
    int digits = isRedis ? REDIS.length() : VALKEY.length();
    int version = 0;
    for (int i = digits; i < LENGTH; i++) {
      int digit = head.charAt(i) - '0';
      if (digit < 0 || digit > 9) {
        throw new RdbException(digits, "an invalid version number");
      }
      version = 10 * version + digit;
    }
    int first = isRedis ? 1 : RdbOpcodes.FIRST_VERSION_OF_VALKEY;
    int newest = isRedis ? RdbOpcodes.NEWEST_VERSION : RdbOpcodes.NEWEST_VERSION_OF_VALKEY;
    if (version < first || version > newest) {
      throw new RdbException(
          digits,
          "the version "
              + version
              + " of the format, where "
              + first
              + " to "
              + newest
              + " are known");
    }
    in.version(version);
    return version;
  }
}
