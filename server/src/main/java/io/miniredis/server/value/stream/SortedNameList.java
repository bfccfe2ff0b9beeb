package io.miniredis.server.value.stream;

import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Named objects sorted by the bytes of their names. Lookups allocate nothing. */
public final class SortedNameList<T extends SortedNameList.Named> implements Iterable<T> {
  /** An object with a name. */
  public abstract static class Named {
    private final Slice name;

    Named(byte[] name) {
      this.name = Slice.of(name);
    }

    /** The name, in an immutable slice. */
    public final Slice name() {
      return name;
    }

    final long nameBytes() {
      return 40 + HeapSize.ofBytes(name.length()) + 4;
    }
  }

  static final int HEAP_BYTES = 2 * 24;

  /** The heap size of the first array. */
  static final int FIRST_ARRAY = 16 + 4 * 10;

  private final List<T> sorted = new ArrayList<>();

  int size() {
    return sorted.size();
  }

  @Nullable T find(Slice name) {
    int index = index(name);
    return index < 0 ? null : sorted.get(index);
  }

  void add(T thing) {
    sorted.add(~index(thing.name()), thing);
  }

  void remove(T thing) {
    sorted.remove(index(thing.name()));
  }

  @Override
  public Iterator<T> iterator() {
    return sorted.iterator();
  }

  /** A live view of all elements. */
  List<T> list() {
    return Collections.unmodifiableList(sorted);
  }

  /** The index of a name, or the complement of its insertion index. */
  private int index(Slice name) {
    int low = 0;
    int high = sorted.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int c = sorted.get(middle).name().compare(name);
      if (c == 0) {
        return middle;
      }
      if (c < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return ~low;
  }
}
