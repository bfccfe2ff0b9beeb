package io.miniredis.server.value.table;

import io.miniredis.server.value.bytes.Slice;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Fields or members in one packed array, which has expiries once an element has had one. */
public abstract class PackedElements implements ElementEncoding {
  private static final int HEAP_BYTES = 16;

  protected PackedArray packed;

  protected PackedElements(PackedArray packed) {
    this.packed = packed;
  }

  /** The entries of the array for each element, without its expiry. */
  protected abstract int width();

  public final PackedArray array() {
    return packed;
  }

  @Override
  public String encoding() {
    return expiries() == null ? "listpack" : "listpackex";
  }

  @Override
  public final int size() {
    return packed.size() / step();
  }

  @Override
  public final long bytes() {
    return HEAP_BYTES + packed.heapBytes();
  }

  @Override
  public final int find(Slice name) {
    return packed.find(name.array(), name.offset(), name.length(), step());
  }

  @Override
  public final int random(RandomGenerator random) {
    return packed.positionOf(random.nextInt(size()) * step());
  }

  @Override
  public final Slice name(int position, Slice into) {
    return packed.at(position, into);
  }

  @Override
  public final void removeAt(int position) {
    packed.remove(position, step());
  }

  @Override
  public final @Nullable ElementExpiries expiries() {
    return packed instanceof ExpiringPackedArray expiring ? expiring : null;
  }

  /** Changes to an array with expiries, and returns them. */
  public final ElementExpiries addExpiries() {
    ExpiringPackedArray expiring = new ExpiringPackedArray(packed, width());
    packed = expiring;
    return expiring;
  }

  private int step() {
    return expiries() == null ? width() : width() + 1;
  }
}
