package io.miniredis.server.value.bytes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ByteArrayViewsTest {
  @Test
  void rangesDifferByEveryByteInsideAndByNoneOutside() {
    for (int length = 0; length <= 40; length++) {
      for (int changed = 0; changed < length + 2; changed++) {
        byte[] padded = new byte[length + 2];
        padded[changed] = 1;
        assertThat(ByteArrayViews.rangesEqual(new byte[length], 0, padded, 1, length))
            .as("byte %d of %d", changed, length)
            .isEqualTo(changed == 0 || changed == length + 1);
      }
    }
  }

  @Test
  void zerosFillExactlyTheirRange() {
    for (int length : new int[] {0, 1, 4095, 4096, 4097, 20_000}) {
      byte[] actual = new byte[length + 5];
      Arrays.fill(actual, (byte) 1);
      byte[] expected = actual.clone();
      Arrays.fill(expected, 3, 3 + length, (byte) 0);

      ByteArrayViews.zero(actual, 3, 3 + length);

      assertThat(actual).isEqualTo(expected);
    }
  }

  @Test
  void aWildCopyKeepsEarlierBytesAndStaysInsideBothArrays() {
    byte[] source = new byte[40];
    new Random(1).nextBytes(source);
    for (int length = 0; length <= 20; length++) {
      for (int from = 0; from <= 40 - length; from++) {
        int to = 40 - length - from;
        byte[] buffer = new byte[40];
        byte[] expected = new byte[to + length];
        System.arraycopy(source, from, expected, to, length);
        ByteArrayViews.wildCopy(source, from, buffer, to, length, buffer.length);
        assertThat(Arrays.copyOf(buffer, to + length)).isEqualTo(expected);
      }
    }
  }
}
