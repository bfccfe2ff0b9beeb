package io.miniredis.server.engine.client;

import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.bytes.Slice;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The fieldsets of a client: named lists of hash fields, which it declares once (HIMPORT PREPARE)
 * and then fills with values for many keys.
 */
public final class HashFieldsets {
  private static final int ENTRY_BYTES = 150;
  private static final int FIELD_BYTES = 24;

  /**
   * Fields in the order in which a hash has them: by length, then by bytes.
   *
   * @param positions the position of each field in the list that the client gave
   * @param heapBytes the estimated size of the fields, here or in a hash
   */
  public record Fieldset(byte[][] fields, int[] positions, long heapBytes) {
    /** Sorts the given fields. Null if one is there twice. */
    public static @Nullable Fieldset of(byte[][] given) {
      int[] positions =
          IntStream.range(0, given.length)
              .boxed()
              .sorted((a, b) -> compare(given[a], given[b]))
              .mapToInt(Integer::intValue)
              .toArray();
      byte[][] fields = new byte[given.length][];
      long heapBytes = 0;
      for (int i = 0; i < fields.length; i++) {
        fields[i] = given[positions[i]];
        heapBytes += HeapSize.ofContent(fields[i].length) + FIELD_BYTES;
        if (i > 0 && Arrays.equals(fields[i], fields[i - 1])) {
          return null;
        }
      }
      return new Fieldset(fields, positions, heapBytes);
    }

    private static int compare(byte[] a, byte[] b) {
      return a.length == b.length ? Arrays.compareUnsigned(a, b) : a.length - b.length;
    }
  }

  private final Map<String, Fieldset> byName = new HashMap<>();
  private long heapBytes;

  public @Nullable Fieldset find(Slice name) {
    return byName.get(name.toString());
  }

  /** Adds a fieldset, in place of one with the same name. */
  public void put(Slice name, Fieldset fieldset) {
    remove(name);
    byName.put(name.toString(), fieldset);
    heapBytes += ENTRY_BYTES + name.length() + fieldset.heapBytes();
  }

  /** Removes a fieldset. Returns whether it existed. */
  public boolean remove(Slice name) {
    Fieldset removed = byName.remove(name.toString());
    if (removed == null) {
      return false;
    }
    heapBytes -= ENTRY_BYTES + name.length() + removed.heapBytes();
    return true;
  }

  /** Removes all fieldsets. Returns their number. */
  public int clear() {
    int count = byName.size();
    byName.clear();
    heapBytes = 0;
    return count;
  }

  /** The estimated heap size in bytes. */
  long heapBytes() {
    return heapBytes;
  }
}
