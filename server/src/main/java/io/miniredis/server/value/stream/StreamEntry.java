package io.miniredis.server.value.stream;

import io.miniredis.server.value.bytes.Slice;

/** The contents of an entry: alternating fields and values. */
public interface StreamEntry {
  /** The number of elements: twice the number of fields. */
  int elements();

  /** Returns an element. The slice stays valid during later calls. */
  Slice element(int index);
}
