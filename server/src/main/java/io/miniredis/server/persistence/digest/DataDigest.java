package io.miniredis.server.persistence.digest;

import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The digest of all data at one moment. It is a sum of 64-bit hashes, one for each key or element,
 * so it depends neither on their order nor on their encoding. It finds accidents, not forgeries.
 *
 * @param parts the sum for each type that has keys, for functions and for search indexes
 */
public record DataDigest(Map<String, Long> parts) {
  /**
   * Raise this with every change of what is hashed, also in an extension. Members with different
   * versions are not compared.
   */
  public static final int VERSION = 1;

  public DataDigest {
    parts = Map.copyOf(parts);
  }

  /** The names of the parts in which another digest differs, sorted. */
  public List<String> differences(DataDigest other) {
    return Stream.concat(parts.keySet().stream(), other.parts.keySet().stream())
        .distinct()
        .filter(name -> !Objects.equals(parts.get(name), other.parts.get(name)))
        .sorted()
        .toList();
  }

  /** The sum of all parts, as 16 hexadecimal digits. */
  @Override
  public String toString() {
    return HexFormat.of().toHexDigits(parts.values().stream().mapToLong(Long::longValue).sum());
  }
}
