package io.miniredis.server.value.hash;

import io.miniredis.server.value.table.PackedArray;

/** A few fields in one packed array, which Redis would keep in a hash table for their length. */
final class PackedHashtable extends PackedHash {
  PackedHashtable(PackedArray packed) {
    super(packed);
  }

  @Override
  public String encoding() {
    return "hashtable";
  }

  @Override
  public PackedHashtable copy() {
    return new PackedHashtable(packed.copy());
  }
}
