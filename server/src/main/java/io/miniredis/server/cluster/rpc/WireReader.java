package io.miniredis.server.cluster.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miniredis.server.cluster.spi.NodeAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/** Decodes the output of a {@link WireWriter}. Damaged input causes a runtime exception. */
public final class WireReader {
  private final ByteBuffer in;

  public WireReader(ByteBuffer in) {
    this.in = in;
  }

  public WireReader(byte[] bytes) {
    this(ByteBuffer.wrap(bytes));
  }

  /** Whether all bytes have been read. */
  public boolean isAtEnd() {
    return !in.hasRemaining();
  }

  public long number() {
    return in.getLong();
  }

  public boolean flag() {
    return in.get() != 0;
  }

  public byte[] bytes() {
    byte[] value = new byte[count()];
    in.get(value);
    return value;
  }

  public String text() {
    return new String(bytes(), UTF_8);
  }

  public NodeAddress address() {
    return NodeAddress.parse(text());
  }

  public <T> List<T> list(Supplier<T> reader) {
    List<T> list = new ArrayList<>();
    for (int left = count(); left > 0; left--) {
      list.add(reader.get());
    }
    return list;
  }

  public <K, V> Map<K, V> map(Supplier<K> key, Supplier<V> value) {
    Map<K, V> map = new HashMap<>();
    for (int left = count(); left > 0; left--) {
      map.put(key.get(), value.get());
    }
    return map;
  }

  public Map<String, String> texts() {
    return map(this::text, this::text);
  }

  private int count() {
    return (int) Objects.checkIndex(number(), in.remaining() + 1L);
  }
}
