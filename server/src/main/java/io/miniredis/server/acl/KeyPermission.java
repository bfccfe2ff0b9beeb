package io.miniredis.server.acl;

import io.miniredis.server.value.bytes.GlobPattern;
import io.miniredis.server.value.bytes.Slice;

/**
 * A key pattern with the allowed access.
 *
 * @param pattern a glob pattern
 * @param read whether the keys may be read
 * @param write whether the keys may be written
 */
record KeyPermission(Slice pattern, boolean read, boolean write) {
  boolean allows(Slice key, boolean reads, boolean writes) {
    return (read || !reads) && (write || !writes) && GlobPattern.matches(pattern, key);
  }

  /** Whether the pattern matches every key with a prefix. One with a character class never does. */
  boolean allowsPrefix(Slice prefix, boolean writes) {
    String glob = pattern.toString();
    boolean openEnded = glob.endsWith("*") && !glob.endsWith("\\*") && !glob.contains("[");
    return openEnded && allows(prefix, true, writes);
  }

  /** The rule, such as {@code %R~pattern}. */
  @Override
  public String toString() {
    return (read && write ? "~" : read ? "%R~" : "%W~") + pattern;
  }
}
