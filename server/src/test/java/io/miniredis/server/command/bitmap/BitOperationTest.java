package io.miniredis.server.command.bitmap;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.Recycler;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each operation against its definition for one bit, with arrays that have other keys' bytes. */
class BitOperationTest {
  private final Random random = new Random(1);

  private final Recycler used =
      new Recycler() {
        @Override
        public byte[] take(int length) {
          return randomBytes(length + random.nextInt(9));
        }

        @Override
        public void retire(byte[] array) {
          random.nextBytes(array);
        }
      };

  @ParameterizedTest
  @EnumSource
  void sourcesOfAnyLengthsEndInZeros(BitOperation operation) {
    for (int round = 0; round < 300; round++) {
      int least = operation.needsOthers() ? 2 : 1;
      Slice[] sources = new Slice[operation == BitOperation.NOT ? 1 : least + random.nextInt(5)];
      Arrays.setAll(
          sources, i -> new Slice().wrap(randomBytes(50), random.nextInt(2), random.nextInt(40)));
      int length = Arrays.stream(sources).mapToInt(Slice::length).max().orElseThrow();

      byte[] expected = new byte[length];
      for (int bit = 0; bit < length * Byte.SIZE; bit++) {
        if (isSet(operation, sources, bit)) {
          expected[bit / Byte.SIZE] |= (byte) (1 << (bit % Byte.SIZE));
        }
      }

      assertThat(Arrays.copyOf(operation.apply(sources, length, used), length)).isEqualTo(expected);
    }
  }

  private static boolean isSet(BitOperation operation, Slice[] sources, int bit) {
    boolean first = has(sources[0], bit);
    long others = Arrays.stream(sources).skip(1).filter(source -> has(source, bit)).count();
    long all = others + (first ? 1 : 0);
    return switch (operation) {
      case AND -> all == sources.length;
      case OR -> all > 0;
      case XOR -> all % 2 == 1;
      case NOT -> !first;
      case DIFF -> first && others == 0;
      case DIFF1 -> !first && others > 0;
      case ANDOR -> first && others > 0;
      case ONE -> all == 1;
    };
  }

  private static boolean has(Slice source, int bit) {
    int index = bit / Byte.SIZE;
    return index < source.length() && ((source.byteAt(index) >> (bit % Byte.SIZE)) & 1) != 0;
  }

  private byte[] randomBytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }
}
