package io.miniredis.stack.vector;

import io.miniredis.server.value.bytes.ByteArrayViews;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** The type of the components in a vector's binary form, which is little-endian. */
public enum VectorType {
  FLOAT32(4),
  FLOAT64(8),
  FLOAT16(2),
  BFLOAT16(2),
  INT8(1),
  UINT8(1);

  private final int bytes;

  VectorType(int bytes) {
    this.bytes = bytes;
  }

  /** The size of one component. */
  public int bytes() {
    return bytes;
  }

  /** Whether a component is finite and in the range of the type; for INT8 and UINT8 also whole. */
  public boolean holds(double component) {
    return switch (this) {
      case FLOAT32 -> Math.abs(component) <= Float.MAX_VALUE;
      case FLOAT64 -> Double.isFinite(component);
      case FLOAT16 -> Math.abs(component) <= 0x1.ffcp15;
      case BFLOAT16 -> Math.abs(component) <= 0x1.fep127;
      case INT8 -> component == (byte) component;
      case UINT8 -> component == ((int) component & 0xff);
    };
  }

  /** Reads a FLOAT32 vector without widening it. */
  public static float[] decodeFloats(byte[] blob, int offset, int dimensions) {
    float[] vector = new float[dimensions];
    ByteBuffer.wrap(blob, offset, dimensions * Float.BYTES)
        .order(ByteOrder.LITTLE_ENDIAN)
        .asFloatBuffer()
        .get(vector);
    return vector;
  }

  /** Reads a vector from {@code dimensions * bytes()} bytes. */
  public double[] decode(byte[] blob, int offset, int dimensions) {
    double[] vector = new double[dimensions];
    for (int i = 0; i < dimensions; i++) {
      vector[i] = component(blob, offset + i * bytes);
    }
    return vector;
  }

  double component(byte[] blob, int at) {
    return switch (this) {
      case FLOAT32 -> Float.intBitsToFloat((int) ByteArrayViews.INT_LE.get(blob, at));
      case FLOAT64 -> (double) ByteArrayViews.DOUBLE_LE.get(blob, at);
      case FLOAT16 -> Float.float16ToFloat((short) ByteArrayViews.SHORT_LE.get(blob, at));
      case BFLOAT16 -> Float.intBitsToFloat((short) ByteArrayViews.SHORT_LE.get(blob, at) << 16);
      case INT8 -> blob[at];
      case UINT8 -> blob[at] & 0xff;
    };
  }
}
