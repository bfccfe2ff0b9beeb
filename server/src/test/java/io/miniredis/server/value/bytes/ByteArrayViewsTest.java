package io.miniredis.server.value.bytes;

import static org.assertj.core.api.Assertions.assertThat;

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
}
