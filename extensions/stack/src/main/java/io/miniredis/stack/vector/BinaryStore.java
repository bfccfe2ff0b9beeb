package io.miniredis.stack.vector;

import java.util.function.IntToDoubleFunction;

/** Vectors with a bit for the sign of each component, and their Hamming distance scaled to 0..2. */
final class BinaryStore extends VectorStore {
  BinaryStore(int dimensions) {
    super(dimensions);
  }

  static long[] signs(double[] vector) {
    long[] bits = new long[Math.ceilDiv(vector.length, Long.SIZE)];
    for (int i = 0; i < vector.length; i++) {
      bits[i / Long.SIZE] |= vector[i] > 0 ? 1L << i : 0;
    }
    return bits;
  }

  @Override
  long[] encode(double[] vector) {
    return signs(vector);
  }

  @Override
  double[] decode(Object encoded) {
    long[] bits = (long[]) encoded;
    double[] vector = new double[dimensions];
    for (int i = 0; i < dimensions; i++) {
      vector[i] = ((bits[i / Long.SIZE] >>> i) & 1) == 0 ? -1 : 1;
    }
    return vector;
  }

  @Override
  IntToDoubleFunction distancesFromEncoded(Object encoded) {
    long[] query = (long[]) encoded;
    return id -> 2f * hamming(query, (long[]) encoded(id)) / dimensions;
  }

  private static int hamming(long[] a, long[] b) {
    int differences = 0;
    for (int i = 0; i < a.length; i++) {
      differences += Long.bitCount(a[i] ^ b[i]);
    }
    return differences;
  }

  @Override
  int prefetch(int id) {
    return ((long[]) encoded(id)).length;
  }

  @Override
  long vectorBytes() {
    return arrayBytes(Math.ceilDiv(dimensions, Byte.SIZE));
  }

  @Override
  VectorStore emptyCopy() {
    return new BinaryStore(dimensions);
  }
}
