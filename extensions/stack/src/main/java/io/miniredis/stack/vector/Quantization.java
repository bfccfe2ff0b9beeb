package io.miniredis.stack.vector;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/** The precision of stored unit vectors, and their binary form in VEMB RAW and RDB files. */
public enum Quantization {
  /** A float for each component. */
  F32,
  /** A signed byte for each component; 127 stands for the vector's {@linkplain #range range}. */
  INT8,
  /** A bit for each component, set if that is positive, in words of 64 bits. */
  BIN;

  /** Returns an empty store for unit vectors, with distances from 0 to 2. */
  public VectorStore newStore(int dimensions) {
    return switch (this) {
      case F32 -> new Float32Store(dimensions, DistanceMetric.IP);
      case INT8 -> new Int8Store(dimensions);
      case BIN -> new BinaryStore(dimensions);
    };
  }

  /** The size of a vector's binary form. */
  public int bytes(int dimensions) {
    return switch (this) {
      case F32 -> Float.BYTES * dimensions;
      case INT8 -> dimensions;
      case BIN -> Long.BYTES * Math.ceilDiv(dimensions, Long.SIZE);
    };
  }

  /** The largest magnitude of a component for {@link #INT8}, otherwise 0. */
  public float range(double[] vector) {
    return this == INT8 ? Int8Store.range(vector) : 0;
  }

  /** Returns the binary form, which is little-endian. */
  public byte[] encode(double[] vector) {
    ByteBuffer blob = ByteBuffer.allocate(bytes(vector.length)).order(ByteOrder.LITTLE_ENDIAN);
    switch (this) {
      case F32 -> Arrays.stream(vector).forEach(component -> blob.putFloat((float) component));
      case INT8 -> blob.put(Int8Store.quantize(vector));
      case BIN -> blob.asLongBuffer().put(BinaryStore.signs(vector));
    }
    return blob.array();
  }

  /** Returns a vector that has this binary form and range. */
  public double[] decode(byte[] blob, int dimensions, float range) {
    if (this == F32) {
      return VectorType.FLOAT32.decode(blob, 0, dimensions);
    }
    double[] vector = new double[dimensions];
    for (int i = 0; i < dimensions; i++) {
      vector[i] =
          this == INT8
              ? blob[i] * (double) range / Int8Store.STEPS
              : ((blob[i / Byte.SIZE] >> (i % Byte.SIZE)) & 1) * 2 - 1;
    }
    return vector;
  }
}
