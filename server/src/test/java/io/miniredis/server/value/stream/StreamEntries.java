package io.miniredis.server.value.stream;

import io.miniredis.server.value.bytes.Slice;

/** Creates stream entries for tests. */
public final class StreamEntries {
  private StreamEntries() {}

  /** An entry of these fields and values, alternating. */
  public static StreamEntry of(Slice... elements) {
    return new StreamEntry() {
      @Override
      public int elements() {
        return elements.length;
      }

      @Override
      public Slice element(int index) {
        return elements[index];
      }
    };
  }
}
