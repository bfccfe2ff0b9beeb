package io.miniredis.stack.vectorset.value;

import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.ValueType;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.bytes.Xxh3;
import io.miniredis.server.value.module.ModuleOutput;
import io.miniredis.server.value.module.ModuleValue;
import io.miniredis.server.value.table.CopyOnWriteMark;
import io.miniredis.stack.vector.HnswIndex;
import io.miniredis.stack.vector.Quantization;
import io.miniredis.stack.vector.VectorIndex;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A vector set. Its elements have the ids 0 to {@code size() - 1}, which are those of their vectors
 * in the index. A removal gives the freed id to the last element.
 */
public final class VectorSetValue extends ModuleValue {
  public static final ValueType<VectorSetValue> TYPE = typeOf("vectorset", VectorSetValue.class);

  public static final int ABSENT = -1;
  public static final int MAX_DIMENSIONS = 65_536;
  public static final int MIN_M = 4;
  public static final int MAX_M = 4096;
  public static final int DEFAULT_M = 16;
  public static final int DEFAULT_BUILD_EF = 200;

  private static final int OBJECT_BYTES = 136;

  /** An Element, its slot in the list, and its entry in the tree with the boxed id. */
  private static final int ELEMENT_BYTES = 24 + 5 + 40 + 16;

  /** The references of a copy to an element, its vector and its links, with spare capacity. */
  private static final int REFERENCE_BYTES = 24;

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Element(byte[] name, float norm, byte @Nullable [] attributes) {}

  private final Quantization quantization;
  private final @Nullable Projection projection;
  private final HnswIndex index;
  private final ArrayList<Element> elements;

  /** Built on first use, so that the copy for a snapshot does without it. */
  private @Nullable NavigableMap<byte[], Integer> idsByName;

  private @Nullable CopyOnWriteMark sharing;
  private long elementBytes;
  private int attributeCount;

  /**
   * Creates an empty set.
   *
   * @param dimensions of the stored vectors, after the projection
   * @param m see {@link VectorIndex#hnsw}
   */
  public VectorSetValue(
      int dimensions, Quantization quantization, int m, @Nullable Projection projection) {
    this.quantization = quantization;
    this.projection = projection;
    index = VectorIndex.hnsw(quantization.newStore(dimensions), m, DEFAULT_BUILD_EF);
    elements = new ArrayList<>();
  }

  private VectorSetValue(VectorSetValue original) {
    quantization = original.quantization;
    projection = original.projection;
    index = original.index.copy();
    elements = new ArrayList<>(original.elements);
    elementBytes = original.elementBytes;
    attributeCount = original.attributeCount;
  }

  public int size() {
    return elements.size();
  }

  public int dimensions() {
    return index.dimensions();
  }

  public Quantization quantization() {
    return quantization;
  }

  public @Nullable Projection projection() {
    return projection;
  }

  /** The index of the unit vectors, only for reading and searching. */
  public HnswIndex index() {
    return index;
  }

  /** The number of elements with attributes. */
  public int attributeCount() {
    return attributeCount;
  }

  /** Returns the id of an element, or {@link #ABSENT}. */
  public int find(Slice name) {
    return idsByName().getOrDefault(name.toBytes(), ABSENT);
  }

  public byte[] name(int id) {
    return elements.get(id).name;
  }

  /** The length of an element's vector before it was normalized. */
  public float norm(int id) {
    return elements.get(id).norm;
  }

  public byte @Nullable [] attributes(int id) {
    return elements.get(id).attributes;
  }

  /** Returns an element's vector as far as quantization has kept it: of a binary one, 1 and -1. */
  public double[] embedding(int id) {
    double[] vector = index.get(id);
    if (quantization == Quantization.INT8) {
      // Redis rounds after each of these steps.
      float range = quantization.range(vector);
      byte[] steps = quantization.encode(vector);
      Arrays.setAll(vector, i -> steps[i] * range / Byte.MAX_VALUE);
    }
    float norm = quantization == Quantization.BIN ? 1 : norm(id);
    Arrays.setAll(vector, i -> (float) vector[i] * norm);
    return vector;
  }

  /** The names from one on, in the order of their unsigned bytes. */
  public Collection<byte[]> namesFrom(byte[] first, boolean inclusive) {
    return idsByName().tailMap(first, inclusive).keySet();
  }

  /**
   * Adds an element that is absent.
   *
   * @param ef the number of candidates for its links
   */
  public void add(Slice name, UnitVector vector, byte @Nullable [] attributes, int ef) {
    keepLinks();
    index.add(vector.direction(), ef);
    append(name.toBytes(), vector.norm(), attributes);
  }

  /** Names the vector that the index got last. Returns false if the name was taken. */
  boolean append(byte[] name, float norm, byte @Nullable [] attributes) {
    boolean isNew = idsByName().put(name, size()) == null;
    elements.add(new Element(name, norm, attributes));
    account(elements.getLast(), 1);
    return isNew;
  }

  /** Replaces the vector of an element. */
  public void update(int id, UnitVector vector, int ef) {
    keepLinks();
    index.remove(id);
    index.add(vector.direction(), ef); // gets the only free id
    elements.set(id, new Element(name(id), vector.norm(), attributes(id)));
  }

  /** Replaces the attributes of an element; an empty text removes them. */
  public void setAttributes(int id, byte[] attributes) {
    Element changed = new Element(name(id), norm(id), attributes.length == 0 ? null : attributes);
    account(elements.set(id, changed), -1);
    account(changed, 1);
  }

  public void remove(int id) {
    keepLinks();
    idsByName().remove(name(id));
    account(elements.get(id), -1);
    index.remove(id);
    Element last = elements.removeLast();
    if (id < size()) {
      index.move(size(), id);
      elements.set(id, last);
      idsByName().put(last.name, id);
    }
    if (Integer.bitCount(size()) == 1) {
      elements.trimToSize();
    }
  }

  private NavigableMap<byte[], Integer> idsByName() {
    if (idsByName == null) {
      NavigableMap<byte[], Integer> ids = new TreeMap<>(Arrays::compareUnsigned);
      for (int id = 0; id < size(); id++) {
        ids.put(name(id), id);
      }
      idsByName = ids;
    }
    return idsByName;
  }

  private void account(Element element, int sign) {
    elementBytes +=
        sign * (ELEMENT_BYTES + arrayBytes(element.name) + arrayBytes(element.attributes));
    attributeCount += element.attributes == null ? 0 : sign;
  }

  private static long arrayBytes(byte @Nullable [] array) {
    return array == null ? 0 : HeapSize.ofBytes(array.length);
  }

  @Override
  public ValueType<?> type() {
    return TYPE;
  }

  @Override
  public long bytes() {
    return OBJECT_BYTES
        + elementBytes
        + index.heapBytes()
        + (projection == null ? 0 : projection.bytes());
  }

  @Override
  public boolean isEmpty() {
    return elements.isEmpty();
  }

  @Override
  public VectorSetValue copy() {
    return new VectorSetValue(this);
  }

  /** A copy shares all vectors, links and elements already, since none of them ever changes. */
  @Override
  public VectorSetValue share(CopyOnWriteMark with) {
    sharing = with;
    return copy();
  }

  @Override
  public long sharingBytes() {
    return (long) REFERENCE_BYTES * size();
  }

  /** Counts the links that a change of one element replaces: those of all its neighbors. */
  private void keepLinks() {
    if (sharing != null) {
      long links = Math.min(2L * index.m(), size());
      sharing.keep(links * links * Integer.BYTES);
    }
  }

  @Override
  public int encodingVersion() {
    return 0;
  }

  @Override
  public void write(ModuleOutput out) {
    VectorSetCodec.write(this, out);
  }

  @Override
  public void digest(ModuleOutput out) {
    long sum = 0; // in any order, since sorting the names of a large set would need much heap
    for (int id = 0; id < size(); id++) {
      long hash = Xxh3.hash(Slice.of(name(id)));
      hash = mix(hash, Objects.requireNonNullElse(attributes(id), new byte[0]));
      sum += mix(hash, Quantization.F32.encode(embedding(id)));
    }
    out.writeUnsigned(sum);
  }

  private static long mix(long hash, byte[] bytes) {
    return Long.rotateLeft((hash ^ Xxh3.hash(Slice.of(bytes))) * 0x9e37_79b9_7f4a_7c15L, 29);
  }
}
