package io.miniredis.server.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.value.bytes.HashSlot;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/** Decodes the output of a {@link WireWriter}. Damaged input causes a runtime exception. */
final class WireReader {
  private final ByteBuffer in;

  WireReader(ByteBuffer in) {
    this.in = in;
  }

  WireReader(byte[] bytes) {
    this(ByteBuffer.wrap(bytes));
  }

  long number() {
    return in.getLong();
  }

  boolean flag() {
    return in.get() != 0;
  }

  byte[] bytes() {
    byte[] value = new byte[count()];
    in.get(value);
    return value;
  }

  String text() {
    return new String(bytes(), UTF_8);
  }

  NodeAddress address() {
    return NodeAddress.parse(text());
  }

  int slot() {
    return (int) Objects.checkIndex(number(), HashSlot.COUNT);
  }

  SlotSet slots() {
    BitSet slots = new BitSet();
    for (int left = count(); left > 0; left--) {
      slots.set(slot(), slot() + 1);
    }
    return SlotSet.of(slots);
  }

  <T> List<T> list(Supplier<T> reader) {
    List<T> list = new ArrayList<>();
    for (int left = count(); left > 0; left--) {
      list.add(reader.get());
    }
    return list;
  }

  <K, V> Map<K, V> map(Supplier<K> key, Supplier<V> value) {
    Map<K, V> map = new HashMap<>();
    for (int left = count(); left > 0; left--) {
      map.put(key.get(), value.get());
    }
    return map;
  }

  private int count() {
    return (int) Objects.checkIndex(number(), in.remaining() + 1L);
  }
}
