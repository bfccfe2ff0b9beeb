package io.miniredis.stack.vector;

import io.miniredis.server.value.bytes.ByteArrayViews;
import java.util.Arrays;
import java.util.function.IntToDoubleFunction;

/**
 * Unit vectors with a byte for each component, and their cosine distance. A component is a number
 * of steps from -127 to 127, where 127 steps are the vector's range, its largest magnitude.
 *
 * <p>An int holds four components, each plus 128, and the array's last int holds the range. The JIT
 * compiler turns a short loop over ints into SIMD instructions, but not one over bytes. Each
 * multiplication yields two products: bits 16 to 31 of {@code (a + (b << 16)) * (y + (x << 16))}
 * are {@code a * x + b * y}.
 */
final class Int8Store extends VectorStore {
  static final int STEPS = 127;
  private static final int BIAS = 0x80808080;
  private static final int EVEN_BYTES = 0x00ff00ff;

  private final int words;

  Int8Store(int dimensions) {
    super(dimensions);
    words = Math.ceilDiv(dimensions, Integer.BYTES);
  }

  static float range(double[] vector) {
    double range = 0;
    for (double component : vector) {
      range = Math.max(range, Math.abs(component));
    }
    return (float) range;
  }

  static byte[] quantize(double[] vector) {
    float scale = STEPS / range(vector);
    byte[] steps = new byte[vector.length];
    for (int i = 0; i < steps.length; i++) {
      float scaled = (float) vector[i] * scale;
      steps[i] = (byte) (scaled + Math.copySign(0.5, scaled));
    }
    return steps;
  }

  @Override
  int[] encode(double[] vector) {
    byte[] steps = Arrays.copyOf(quantize(vector), words * Integer.BYTES);
    int[] encoded = new int[words + 1];
    for (int i = 0; i < words; i++) {
      encoded[i] = (int) ByteArrayViews.INT_LE.get(steps, i * Integer.BYTES) ^ BIAS;
    }
    encoded[words] = Float.floatToRawIntBits(range(vector));
    return encoded;
  }

  @Override
  double[] decode(Object encoded) {
    int[] packed = (int[]) encoded;
    double range = Float.intBitsToFloat(packed[words]);
    double[] vector = new double[dimensions];
    for (int i = 0; i < dimensions; i++) {
      vector[i] = (byte) ((packed[i / 4] ^ BIAS) >> (i % 4 * Byte.SIZE)) * range / STEPS;
    }
    return vector;
  }

  @Override
  IntToDoubleFunction distancesFromEncoded(Object encoded) {
    int[] query = (int[]) encoded;
    int[] even = swappedPairs(query, 0);
    int[] odd = swappedPairs(query, Byte.SIZE);
    float step = step(query);
    return id -> {
      int[] other = (int[]) encoded(id);
      float distance = 1 - dot(other, even, odd) * (step * step(other));
      return distance < 0 ? 0 : distance < 2 ? distance : 2;
    };
  }

  private float step(int[] encoded) {
    return Float.intBitsToFloat(encoded[words]) / STEPS;
  }

  private int[] swappedPairs(int[] encoded, int shift) {
    int[] pairs = new int[words];
    for (int i = 0; i < pairs.length; i++) {
      pairs[i] = pair(Integer.rotateRight(encoded[i], shift + Short.SIZE));
    }
    return pairs;
  }

  private static int dot(int[] encoded, int[] even, int[] odd) {
    int sum = 0;
    for (int i = 0; i < even.length; i++) {
      int word = encoded[i];
      sum += upperHalf(pair(word) * even[i]) + upperHalf(pair(word >> Byte.SIZE) * odd[i]);
    }
    return sum;
  }

  /** The components in bytes 0 and 2, as {@code a + (b << 16)}. */
  private static int pair(int word) {
    return (word & EVEN_BYTES) - (BIAS & EVEN_BYTES);
  }

  /** Rounds, because a negative lower half has borrowed from the upper one. */
  private static int upperHalf(int product) {
    return (product + 0x8000) >> Short.SIZE;
  }

  @Override
  int prefetch(int id) {
    int[] vector = (int[]) encoded(id);
    int sum = 0;
    for (int i = words; i > 0; i -= CACHE_LINE / Integer.BYTES) {
      sum += vector[i];
    }
    return sum;
  }

  @Override
  long vectorBytes() {
    return arrayBytes(Integer.BYTES * (words + 1L));
  }

  @Override
  VectorStore emptyCopy() {
    return new Int8Store(dimensions);
  }
}
