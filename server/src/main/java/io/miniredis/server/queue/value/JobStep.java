package io.miniredis.server.queue.value;

import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.bytes.Slice;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A named step of a job: a stored value, a sleep, or the children that it has gathered. */
public final class JobStep {
  public static final int MAX_NAME_LENGTH = 512;

  private static final int OBJECT_BYTES = 32 + 56; // with its entry in the map of its job
  private static final int HEAD = 1 + 2 * Integer.BYTES;

  /** What a step stores. */
  public enum Type {
    VALUE,
    SLEEP,
    GATHER;

    /** The name in replies. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private final String name;
  private final Type type;
  private final byte[] value;
  private final @Nullable JobChildren children;

  JobStep(Slice name, Type type, Slice value, @Nullable JobChildren children) {
    this.name = name.toString();
    this.type = type;
    this.value = value.toBytes();
    this.children = children;
  }

  /** One character per byte. */
  String key() {
    return name;
  }

  public byte[] name() {
    return name.getBytes(StandardCharsets.ISO_8859_1);
  }

  public Type type() {
    return type;
  }

  /** The value, or the milliseconds of a sleep in decimal digits. Must not be changed. */
  public byte[] value() {
    return value;
  }

  /** Null unless this is a gather. */
  public @Nullable JobChildren children() {
    return children;
  }

  long size() {
    return name.length() + value.length + (children == null ? 0 : children.size());
  }

  long bytes() {
    return OBJECT_BYTES
        + HeapSize.ofText(name)
        + HeapSize.ofBytes(value.length)
        + (children == null ? 0 : children.bytes());
  }

  /** The value of {@link JobAttribute#STEP}. */
  Slice pack() {
    ByteBuffer out = ByteBuffer.allocate(HEAD + (int) size()).put((byte) type.ordinal());
    putText(out, name());
    putText(out, value);
    if (children != null) {
      children.pack(out);
    }
    return Slice.of(out.array());
  }

  static JobStep unpack(ByteBuffer in) {
    Type type = Type.values()[in.get()];
    Slice name = text(in);
    Slice value = text(in);
    if (type == Type.SLEEP && !value.isLong()) {
      throw new IllegalArgumentException("a sleep has no duration");
    }
    return new JobStep(name, type, value, type == Type.GATHER ? JobChildren.unpack(in) : null);
  }

  /**
   * Unpacks all of an attribute.
   *
   * @throws IllegalArgumentException if the bytes are invalid
   */
  static <T> T parse(Slice packed, Function<ByteBuffer, T> reader) {
    ByteBuffer in = ByteBuffer.wrap(packed.array(), packed.offset(), packed.length());
    T read;
    try {
      read = reader.apply(in);
    } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
      throw new IllegalArgumentException("a job has an invalid step or parent", e);
    }
    if (in.hasRemaining()) {
      throw new IllegalArgumentException("a job has an invalid step or parent");
    }
    return read;
  }

  static void putText(ByteBuffer out, byte[] text) {
    out.putInt(text.length).put(text);
  }

  static Slice text(ByteBuffer in) {
    return text(in, in.getInt());
  }

  static Slice text(ByteBuffer in, int length) {
    if (length < 0 || length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    Slice text = new Slice().wrap(in.array(), in.arrayOffset() + in.position(), length);
    in.position(in.position() + length);
    return text;
  }
}
