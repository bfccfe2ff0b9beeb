package io.miniredis.lua;

import static io.miniredis.lua.Nil.NIL;

import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A table with an array part and a hash part.
 *
 * <p>The layout is visible to programs: it determines the order of {@code pairs}, and the length of
 * an array with holes. So the sizes of both parts, the collision scheme (Brent's variation of a
 * chained scatter table) and the hash functions equal those of the reference implementation.
 *
 * <p>Those hash functions are public, so keys can be chosen to collide. A table with a chain that
 * chance does not explain switches to {@link UniversalHash}, and its order then differs from
 * Redis's.
 */
public final class LuaTable {
  private static final Object[] NONE = {};
  private static final int[] NO_INTS = {};
  static final int MAX_BITS = 26;
  private static final int NODE_BYTES = 40; // including a boxed number
  private static final int SLOT_BYTES = 20;
  private static final int MAX_CHAIN = 64;
  private static final int MIN_NODES_WITH_SLACK = 512;

  private final LuaState rt;
  private Object[] array = NONE; // values of keys from 1 on
  private Object[] keys = NONE; // NIL: never used; a key stays after its value is removed
  private Object[] values = NONE;
  private int[] next = NO_INTS; // next node of the chain, or -1
  private int lastFree; // free nodes are below this index
  @Nullable LuaTable meta;
  private boolean readOnly;
  private boolean flooded; // whether it uses UniversalHash
  private @Nullable Consumer<LuaLibrary> library; // whose functions it lacks until its first use

  public LuaTable(LuaState rt) {
    this(rt, 0, 0);
  }

  /** Creates a table with capacity for array elements and other keys. */
  public LuaTable(LuaState rt, int arraySize, int hashSize) {
    this.rt = rt;
    rt.charge(64 + (long) SLOT_BYTES * arraySize + (long) NODE_BYTES * nodes(hashSize));
    if (arraySize > 0) {
      array = new Object[arraySize];
      Arrays.fill(array, NIL);
    }
    sizeHash(hashSize);
  }

  /** Creates a table that registers the functions of a library at its first use. */
  LuaTable(LuaState rt, Consumer<LuaLibrary> library) {
    this(rt);
    this.library = library;
  }

  /** Whether this is a library that has not been used yet. */
  boolean isUnopened() {
    return library != null;
  }

  /** Opens the library, if there is one. Returns false if there is none. */
  private boolean open() {
    if (library == null) {
      return false;
    }
    LuaLibrary filled = LuaLibrary.unnamed(rt); // another table: this may run out of memory
    library.accept(filled);
    library = null;
    LuaTable from = filled.table();
    keys = from.keys;
    values = from.values;
    next = from.next;
    lastFree = from.lastFree;
    return keys.length > 0;
  }

  /** Makes the table read-only: further changes are errors. */
  public void freeze() {
    readOnly = true;
  }

  /** Whether the table has never been changed. */
  public boolean isUntouched() {
    return array.length == 0 && keys.length == 0 && meta == null && !readOnly;
  }

  void checkWritable() {
    if (readOnly) {
      throw LuaError.runtime("Attempt to modify a readonly table");
    }
  }

  /** The metatable; null if there is none. */
  public @Nullable LuaTable metatable() {
    return meta;
  }

  /** Sets the metatable, even if the table is read-only. */
  public void metatable(@Nullable LuaTable meta) {
    this.meta = meta;
  }

  /** The approximate heap size, without the values. */
  long heapBytes() {
    return 64 + (long) SLOT_BYTES * array.length + (long) NODE_BYTES * keys.length;
  }

  // ---- reading

  public Object get(Object key) {
    if (key instanceof LuaString s) {
      return get(s);
    }
    if (key instanceof Double d) {
      int k = (int) d.doubleValue();
      if (k == d) {
        return get(k);
      }
    }
    int i = find(key);
    return i < 0 ? NIL : values[i];
  }

  public Object get(LuaString key) {
    int i = findString(key);
    return i < 0 ? NIL : values[i];
  }

  private int findString(LuaString key) {
    if (keys.length == 0 && !open()) {
      return -1;
    }
    int i = position(key);
    do {
      if (keys[i] == key || (keys[i] instanceof LuaString s && s.same(key))) {
        return i;
      }
      i = next[i];
    } while (i >= 0);
    return -1;
  }

  /** Gets a key that is a constant of a program. The table then finds it again by its identity. */
  Object getField(LuaString name) {
    int i = name.node;
    return i < keys.length && keys[i] == name ? values[i] : findField(name);
  }

  private Object findField(LuaString name) {
    int i = findString(name);
    if (i < 0) {
      return NIL;
    }
    if (keys[i] != name) {
      keys[i] = name;
    }
    name.node = (char) i;
    return values[i];
  }

  public Object get(int key) {
    if (key - 1 >= 0 && key - 1 < array.length) {
      return array[key - 1];
    }
    if (keys.length == 0) {
      return NIL;
    }
    int i = findNumber(key);
    return i < 0 ? NIL : values[i];
  }

  private int findNumber(double key) {
    if (keys.length == 0 && !open()) {
      return -1;
    }
    int i = position(key);
    do {
      if (keys[i] instanceof Double d && d == key) {
        return i;
      }
      i = next[i];
    } while (i >= 0);
    return -1;
  }

  /** Returns the node of a key, or -1. */
  private int find(Object key) {
    if (keys.length == 0 && !open()) {
      return -1;
    }
    if (key instanceof Double d) {
      return findNumber(d);
    }
    if (key instanceof LuaString s) {
      return findString(s);
    }
    int i = position(key);
    do {
      if (keys[i] == key) {
        return i;
      }
      i = next[i];
    } while (i >= 0);
    return -1;
  }

  private int position(Object key) {
    if (key instanceof LuaString s) {
      return position(s);
    }
    if (key instanceof Double d) {
      return position(d.doubleValue());
    }
    if (key instanceof Boolean b) {
      return (b ? 1 : 0) & (keys.length - 1);
    }
    return Integer.remainderUnsigned(System.identityHashCode(key), (keys.length - 1) | 1);
  }

  private int position(LuaString key) {
    return (flooded ? UniversalHash.of(key.bytes) : key.luaHash()) & (keys.length - 1);
  }

  private int position(double key) {
    if (key == 0) {
      return 0;
    }
    long bits = Double.doubleToRawLongBits(key);
    if (flooded) {
      return UniversalHash.of(bits) & (keys.length - 1);
    }
    return Integer.remainderUnsigned((int) bits + (int) (bits >>> 32), (keys.length - 1) | 1);
  }

  // ---- writing

  /**
   * Sets a value; nil removes it.
   *
   * @throws LuaError if the table is read-only, or the key is nil or NaN
   */
  public void set(Object key, Object value) {
    if (readOnly) {
      checkWritable();
    }
    checkKey(key);
    put(key, value);
  }

  static void checkKey(Object key) {
    if (key == NIL) {
      throw LuaError.runtime("table index is nil");
    }
    if (key instanceof Double d && d.isNaN()) {
      throw LuaError.runtime("table index is NaN");
    }
  }

  /** Whether a key lies in the array part, and no metamethod or protection applies to it. */
  boolean isPlainElement(double key) {
    int k = (int) key;
    return k == key && k >= 1 && k <= array.length && meta == null && !readOnly;
  }

  /** Sets a value even if the table is read-only. */
  public void setAnyway(LuaString key, Object value) {
    put(key, value);
  }

  public void set(int key, Object value) {
    if (readOnly) {
      checkWritable();
    }
    put(key, value);
  }

  private void put(int key, Object value) {
    if (key - 1 >= 0 && key - 1 < array.length) {
      array[key - 1] = value;
      return;
    }
    int i = findNumber(key);
    if (i < 0) {
      insert((double) key, value);
    } else {
      values[i] = value;
    }
  }

  private void put(Object key, Object value) {
    if (key instanceof Double d && d >= 1 && (int) d.doubleValue() == d) { // -0 keeps its sign
      put((int) d.doubleValue(), value);
      return;
    }
    int i = find(key);
    if (i < 0) {
      insert(key, value);
    } else {
      values[i] = value;
    }
  }

  private void insert(Object key, Object value) {
    int at = keys.length == 0 ? -1 : position(key);
    if (at < 0 || values[at] != NIL) {
      if (keys.length > MAX_CHAIN && !flooded && hasLongChain(at)) {
        flooded = true;
        rebuild(array.length, keys.length);
        insert(key, value);
        return;
      }
      int free = freeNode();
      if (free < 0) {
        rehash(key);
        put(key, value);
        return;
      }
      int other = position(keys[at]);
      if (other == at) { // the colliding key is in its main position: the new key moves
        next[free] = next[at];
        next[at] = free;
        at = free;
      } else { // the colliding key is not in its main position, and moves
        while (next[other] != at) {
          other = next[other];
        }
        next[other] = free;
        keys[free] = keys[at];
        values[free] = values[at];
        next[free] = next[at];
        next[at] = -1;
      }
    }
    keys[at] = key;
    values[at] = value;
  }

  private boolean hasLongChain(int first) {
    int length = 0;
    for (int i = first; i >= 0; i = next[i]) {
      length++;
    }
    return length >= MAX_CHAIN;
  }

  private int freeNode() {
    while (lastFree > 0) {
      lastFree--;
      if (keys[lastFree] == NIL) {
        return lastFree;
      }
    }
    return -1;
  }

  // ---- sizes

  private static int nodes(int size) {
    return size == 0 ? 0 : 1 << ceilLog2(size);
  }

  private void sizeHash(int size) {
    int n = nodes(size);
    keys = n == 0 ? NONE : new Object[n];
    values = n == 0 ? NONE : new Object[n];
    next = n == 0 ? NO_INTS : new int[n];
    Arrays.fill(keys, NIL);
    Arrays.fill(values, NIL);
    Arrays.fill(next, -1);
    lastFree = n;
  }

  private static int ceilLog2(int n) {
    return Integer.SIZE - Integer.numberOfLeadingZeros(n - 1);
  }

  /** Resizes both parts. More than half of the array part will be in use. */
  private void rehash(Object extra) {
    int[] counts = rt.keyCounts; // number of keys in (2^(i-1), 2^i]
    Arrays.fill(counts, 0);
    int total = 1;
    for (int i = 0; i < array.length; i++) {
      if (array[i] != NIL) {
        counts[ceilLog2(i + 1)]++;
        total++;
      }
    }
    int candidates = total - 1;
    for (int i = 0; i < keys.length; i++) {
      if (values[i] != NIL) {
        candidates += countIndex(keys[i], counts);
        total++;
      }
    }
    candidates += countIndex(extra, counts);
    int sum = 0;
    int inArray = 0;
    int size = 0;
    for (int i = 0, power = 1; power / 2 < candidates && i <= MAX_BITS; i++, power *= 2) {
      sum += counts[i];
      if (counts[i] > 0 && sum > power / 2) {
        size = power;
        inArray = sum;
      }
      if (sum == candidates) {
        break;
      }
    }
    int inHash = total - inArray;
    // Keys that come and go in a nearly full table would rehash it for every insertion.
    boolean churns =
        keys.length >= MIN_NODES_WITH_SLACK && nodes(inHash) == keys.length && size == array.length;
    resize(size, churns ? inHash + inHash / 8 : inHash);
  }

  private static int countIndex(Object key, int[] counts) {
    if (key instanceof Double d) {
      int k = (int) d.doubleValue();
      if (k == d && k > 0 && k <= 1 << MAX_BITS) {
        counts[ceilLog2(k)]++;
        return 1;
      }
    }
    return 0;
  }

  /** Grows the array part before a series of assignments. */
  void growArray(int size) {
    if (size > array.length) {
      resize(size, keys.length);
    }
  }

  private void resize(int arraySize, int hashSize) {
    long slots = arraySize == array.length ? 0 : arraySize;
    // charge before anything changes
    rt.charge(SLOT_BYTES * slots + (long) NODE_BYTES * nodes(hashSize));
    rebuild(arraySize, hashSize);
  }

  private void rebuild(int arraySize, int hashSize) {
    Object[] oldArray = array;
    Object[] oldKeys = keys;
    Object[] oldValues = values;
    if (arraySize != array.length) {
      array = Arrays.copyOf(array, arraySize);
      if (arraySize > oldArray.length) {
        Arrays.fill(array, oldArray.length, arraySize, NIL);
      }
    }
    sizeHash(hashSize);
    for (int i = arraySize; i < oldArray.length; i++) {
      if (oldArray[i] != NIL) {
        put(i + 1, oldArray[i]);
      }
    }
    for (int i = oldKeys.length - 1; i >= 0; i--) {
      if (oldValues[i] != NIL) {
        put(oldKeys[i], oldValues[i]);
      }
    }
  }

  /** Copies elements within the table, from index 1 on, as table.insert and table.remove do. */
  void move(int from, int to, int count) {
    if (count <= 0) {
      return;
    }
    checkWritable();
    if (Math.min(from, to) >= 1 && Math.max(from, to) - 1L + count <= array.length) {
      System.arraycopy(array, from - 1, array, to - 1, count);
      return;
    }
    for (int i = 0; i < count; i++) {
      int offset = to > from ? count - 1 - i : i;
      put(to + offset, get(from + offset));
    }
  }

  // ---- walking

  /** Returns a border: an index with a value, whose successor has none. */
  public int length() {
    int j = array.length;
    if (j > 0 && array[j - 1] == NIL) {
      int i = 0;
      while (j - i > 1) {
        int m = (i + j) >>> 1;
        if (array[m - 1] == NIL) {
          j = m;
        } else {
          i = m;
        }
      }
      return i;
    }
    return keys.length == 0 ? j : borderAfter(j);
  }

  private int borderAfter(int from) {
    int i = from;
    int j = from + 1;
    while (get(j) != NIL) {
      i = j;
      if (j > Integer.MAX_VALUE / 2) { // only tables built on purpose get here
        i = 1;
        while (get(i) != NIL) {
          i++;
        }
        return i - 1;
      }
      j *= 2;
    }
    while (j - i > 1) {
      int m = (i + j) >>> 1;
      if (get(m) == NIL) {
        j = m;
      } else {
        i = m;
      }
    }
    return i;
  }

  /**
   * Returns the position after a key, for {@link #advance}; the first position for nil.
   *
   * @throws LuaError if the key was never in the table
   */
  int placeAfter(Object key) {
    if (key == NIL) {
      return 0;
    }
    if (key instanceof Double d) {
      int k = (int) d.doubleValue();
      if (k == d && k >= 1 && k <= array.length) {
        return k;
      }
    }
    int i = find(key);
    if (i < 0) {
      throw LuaError.runtime("invalid key to 'next'");
    }
    return array.length + i + 1;
  }

  /** Returns the first position from {@code place} on that has a value, or -1. */
  int advance(int place) {
    open();
    int i = place;
    for (; i < array.length; i++) {
      if (array[i] != NIL) {
        return i;
      }
    }
    for (; i < array.length + values.length; i++) {
      if (values[i - array.length] != NIL) {
        return i;
      }
    }
    return -1;
  }

  Object keyAt(int place) {
    return place < array.length ? (Object) (place + 1.0) : keys[place - array.length];
  }

  Object valueAt(int place) {
    return place < array.length ? array[place] : values[place - array.length];
  }

  /** Receives the keys and values of a table. */
  public interface Visitor {
    void visit(Object key, Object value);
  }

  /** Visits all keys and values in order. The table must not change meanwhile. */
  public void forEach(Visitor visitor) {
    for (int p = advance(0); p >= 0; p = advance(p + 1)) {
      visitor.visit(keyAt(p), valueAt(p));
    }
  }
}
