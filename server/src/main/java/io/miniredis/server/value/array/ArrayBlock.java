package io.miniredis.server.value.array;

import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.CopyOnWriteMark;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The elements of an array whose indexes differ in the lowest {@value #BITS} bits only: what Redis
 * calls a slice. They are sorted by these bits, their offsets. An empty index takes no memory.
 *
 * <p>An element is a word. Integers of up to 63 bits and texts of up to seven bytes fit in it, and
 * take no other memory. Any other text is an array of its own, which never changes, so that copies
 * share it.
 *
 * <pre>
 * integer    = number, 1 (lowest bit)
 * short text = bytes, length (7 bits), 0
 * long text  = {@value #LONG_TEXT}
 * </pre>
 */
final class ArrayBlock {
  static final int BITS = 12;
  static final int SIZE = 1 << BITS;

  static final int HEAP_BYTES = 48 + 16 + 16;
  private static final int TEXT_HEADER = 16;
  private static final int REFERENCE_BYTES = 4;
  private static final int MAX_LENGTH_IN_WORD = 7;
  private static final long LONG_TEXT = 0xfe;
  private static final long MAX_INTEGER = Long.MAX_VALUE >> 1;
  private static final byte[][] NO_TEXTS = {};

  /** The first index that belongs to the block. */
  final long first;

  private char[] offsets;
  private long[] words;
  private byte[][] texts = NO_TEXTS; // null for the other elements
  private int size;
  private long textBytes;

  // set while the three arrays are shared with a snapshot
  private @Nullable CopyOnWriteMark copyOnWriteMark;

  ArrayBlock(long first) {
    this.first = first;
    offsets = new char[1];
    words = new long[1];
  }

  private ArrayBlock(ArrayBlock other) {
    first = other.first;
    offsets = other.offsets;
    words = other.words;
    texts = other.texts;
    size = other.size;
    textBytes = other.textBytes;
  }

  ArrayBlock copy() {
    ArrayBlock copy = new ArrayBlock(this);
    copy.resize(size);
    return copy;
  }

  /** Returns a block that shares the elements until this one changes. */
  ArrayBlock share(CopyOnWriteMark with) {
    copyOnWriteMark = with;
    return new ArrayBlock(this);
  }

  private void beforeChange() {
    if (copyOnWriteMark != null) {
      if (copyOnWriteMark.needsCopy(heapBytes() - textBytes)) {
        resize(offsets.length);
      }
      copyOnWriteMark = null;
    }
  }

  private void resize(int capacity) {
    offsets = Arrays.copyOf(offsets, capacity);
    words = Arrays.copyOf(words, capacity);
    texts = texts == NO_TEXTS ? texts : Arrays.copyOf(texts, capacity);
  }

  long heapBytes() {
    long each = Character.BYTES + Long.BYTES;
    return HEAP_BYTES
        + textBytes
        + each * offsets.length
        + (texts == NO_TEXTS ? 0 : TEXT_HEADER + (long) REFERENCE_BYTES * texts.length);
  }

  int size() {
    return size;
  }

  long index(int place) {
    return first + offsets[place];
  }

  /** The place of an index, or {@code -p - 1} if it is empty and {@code p} the next one's place. */
  int find(long index) {
    char offset = (char) (index - first);
    int run = size > 0 ? offset - offsets[0] : -1; // its place, if no index between is empty
    if (run >= 0 && run < size && offsets[run] == offset) {
      return run;
    }
    return size == 0 || offset > offsets[size - 1]
        ? -size - 1
        : Arrays.binarySearch(offsets, 0, size, offset);
  }

  /** The first place at or after any index; {@link #size} if there is none. */
  int placeFrom(long index) {
    if (Long.compareUnsigned(index, first) <= 0) {
      return 0;
    }
    if (Long.compareUnsigned(index - first, SIZE) >= 0) {
      return size;
    }
    int place = find(index);
    return place < 0 ? -place - 1 : place;
  }

  boolean isInteger(int place) {
    return (words[place] & 1) != 0;
  }

  /** The number of an element for which {@link #isInteger} is true. */
  long integer(int place) {
    return words[place] >> 1;
  }

  Slice get(int place, Slice into) {
    long word = words[place];
    if ((word & 1) != 0) {
      return into.number(word >> 1);
    }
    if (word == LONG_TEXT) {
      byte[] text = texts[place];
      return into.wrap(text, 0, text.length);
    }
    return into.packed(word >>> Byte.SIZE, (int) (word & 0xff) >> 1);
  }

  /** Sets an element. Returns whether its index was empty. */
  boolean set(long index, Slice element) {
    beforeChange();
    int place = find(index);
    boolean isNew = place < 0;
    if (isNew) {
      place = -place - 1;
      insert(place, (char) (index - first));
    } else {
      dropText(place);
    }
    long word = wordOf(element);
    words[place] = word;
    if (word == LONG_TEXT) {
      if (texts == NO_TEXTS) {
        texts = new byte[offsets.length][];
      }
      texts[place] = element.toBytes();
      textBytes += HeapSize.ofBytes(element.length());
    }
    return isNew;
  }

  private static long wordOf(Slice element) {
    if (element.isLong()) {
      long number = element.asLong();
      if (Math.abs(number) <= MAX_INTEGER && number != Long.MIN_VALUE) {
        return number << 1 | 1;
      }
    }
    int length = element.length();
    if (length > MAX_LENGTH_IN_WORD) {
      return LONG_TEXT;
    }
    long bytes = 0;
    for (int i = length - 1; i >= 0; i--) {
      bytes = bytes << Byte.SIZE | element.byteAt(i) & 0xff;
    }
    return bytes << Byte.SIZE | length << 1;
  }

  @SuppressWarnings("NullAway") // null for an element that is not a long string
  private void dropText(int place) {
    if (words[place] == LONG_TEXT) {
      textBytes -= HeapSize.ofBytes(texts[place].length);
      texts[place] = null;
    }
  }

  @SuppressWarnings("NullAway") // null for an element that is not a long string
  private void insert(int place, char offset) {
    if (size == offsets.length) {
      resize(Math.min(SIZE, size + (size >> 1) + 1));
    }
    move(place, place + 1);
    if (texts != NO_TEXTS) {
      texts[place] = null;
    }
    size++;
    offsets[place] = offset;
  }

  /** Removes the elements from one place to another, which is excluded. */
  void remove(int from, int to) {
    beforeChange();
    for (int i = from; i < to; i++) {
      dropText(i);
    }
    move(to, from);
    if (texts != NO_TEXTS) {
      Arrays.fill(texts, size - (to - from), size, null);
    }
    size -= to - from;
    if (size < offsets.length / 4) {
      resize(Math.max(1, 2 * size));
    }
  }

  private void move(int from, int to) {
    System.arraycopy(offsets, from, offsets, to, size - from);
    System.arraycopy(words, from, words, to, size - from);
    if (texts != NO_TEXTS) {
      System.arraycopy(texts, from, texts, to, size - from);
    }
  }
}
