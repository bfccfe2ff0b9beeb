package io.miniredis.server.persistence.rdb;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Attributes in front of a key's type that this server does not support: metadata of modules (Redis
 * 8.6), and in a DUMP payload the protection from eviction (8.12).
 */
final class KeyAttributes {
  private static final int MAX_CLASSES = 7;

  private KeyAttributes() {}

  /** Skips an attribute. Returns its name, or null if the opcode is not that of an attribute. */
  static @Nullable String skip(int code, RdbInput in) throws IOException {
    if (in.isOfValkey()) {
      return null;
    }
    if (code == RdbOpcodes.NO_EVICT) {
      return "the protection of keys from eviction (BLESS)";
    }
    if (code != RdbOpcodes.KEY_METADATA) {
      return null;
    }
    long offset = in.offset();
    long classes = in.readLength();
    if (classes < 1 || classes > MAX_CLASSES) {
      throw new RdbException(offset, "a key with metadata of " + classes + " modules");
    }
    for (int i = 0; i < classes; i++) {
      in.readIntLe(); // name and version of the kind of metadata
      ModuleData.skip(in, "of a key's metadata");
    }
    return "metadata that modules attached to keys";
  }
}
