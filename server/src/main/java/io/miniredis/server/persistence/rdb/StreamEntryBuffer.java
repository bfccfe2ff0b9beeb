package io.miniredis.server.persistence.rdb;

import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.stream.StreamEntry;
import java.util.Arrays;

/** A stream entry whose elements are decoded into reusable slices. */
final class StreamEntryBuffer implements StreamEntry {
  private Slice[] views = {};
  private int count;

  void clear() {
    count = 0;
  }

  /** Adds an element, and returns its slice. */
  Slice add() {
    if (count == views.length) {
      views = Arrays.copyOf(views, 2 * count + 2);
      for (int i = count; i < views.length; i++) {
        views[i] = new Slice();
      }
    }
    return views[count++];
  }

  /** The slice of an element, to decode into. */
  Slice elementToRead(int index) {
    return views[index];
  }

  /** The total size of all elements in bytes. */
  long bytes() {
    long n = 0;
    for (int i = 0; i < count; i++) {
      n += views[i].length();
    }
    return n;
  }

  @Override
  public int elements() {
    return count;
  }

  @Override
  public Slice element(int index) {
    return views[index];
  }
}
