package io.miniredis.server.persistence.rdb;

import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.cache.Overflow;
import io.miniredis.server.value.module.ModuleInput;
import java.io.IOException;

/** Decodes {@linkplain ModuleData data of a module}. */
public final class ModuleDecoder implements ModuleInput {
  private static final int MIN_FIELD_BYTES = 2;
  private static final int ID_BYTES = 9;

  private final RdbInput in;
  private final long id;
  private final long start;

  /** Begins after a module id. */
  public ModuleDecoder(RdbInput in, long id) {
    this.in = in;
    this.id = id;
    start = Math.max(0, in.offset() - ID_BYTES);
  }

  /** The name of the module type. */
  public String name() {
    return ModuleData.name(id);
  }

  @Override
  public int version() {
    return ModuleData.version(id);
  }

  @Override
  public boolean hasMore() throws IOException {
    return in.peekByte() != ModuleData.END;
  }

  @Override
  public long readUnsigned() throws IOException {
    expect(ModuleData.UNSIGNED);
    return in.readLength();
  }

  @Override
  public int readCount() throws IOException {
    expect(ModuleData.UNSIGNED);
    return in.readCount(MIN_FIELD_BYTES);
  }

  @Override
  public float readFloat() throws IOException {
    expect(ModuleData.FLOAT);
    return Float.intBitsToFloat(in.readIntLe());
  }

  @Override
  public double readDouble() throws IOException {
    expect(ModuleData.DOUBLE);
    return Double.longBitsToDouble(in.readLongLe());
  }

  @Override
  public byte[] readString() throws IOException {
    expect(ModuleData.STRING);
    return in.readStringToKeep();
  }

  @Override
  public Slice readString(Slice into) throws IOException {
    expect(ModuleData.STRING);
    return in.readString(into);
  }

  @Override
  public Object readAny() throws IOException {
    return switch (in.peekByte()) {
      case ModuleData.FLOAT -> readFloat();
      case ModuleData.DOUBLE -> readDouble();
      case ModuleData.STRING -> readString();
      default -> readUnsigned();
    };
  }

  /** Reads the end opcode; throws if a field is left. */
  public void end() throws IOException {
    expect(ModuleData.END);
  }

  @Override
  public IOException corrupt(String problem) {
    return in.corrupt(problem);
  }

  @Override
  public IOException unsupported() throws IOException {
    ModuleData.skip(in, name());
    return new UnsupportedValueException(start, "a value of the module type " + name());
  }

  private void expect(int opcode) throws IOException {
    long found = in.readLength();
    if (found != opcode) {
      throw corrupt(
          "data of the module " + name() + " of the kind " + found + " instead of " + opcode);
    }
  }

  @Override
  public Overflow overflow() {
    return in.overflow;
  }
}
