package io.miniredis.server.value.bytes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

class HashSlotTest {
  @Test
  void hasTheCheckValueOfTheSpecification() {
    assertThat(HashSlot.of(Slice.of("123456789"))).isEqualTo(0x31C3);
    assertThat(HashSlot.of(Slice.of("a{123456789}b"))).isEqualTo(0x31C3);
  }

  @Test
  void keysOfAnyLengthHaveTheSlotOfTheBitwiseChecksum() {
    Random random = new Random(Long.getLong("seed", 21));
    for (int i = 0; i < 1000; i++) {
      byte[] key = new byte[i % 23];
      int crc = 0;
      for (int at = 0; at < key.length; at++) {
        int letter = random.nextInt(256);
        key[at] = (byte) (letter == '{' ? 0 : letter);
        crc ^= key[at] << 8;
        for (int bit = 0; bit < 8; bit++) {
          crc = (crc << 1) ^ ((crc & 0x8000) == 0 ? 0 : 0x1021);
        }
      }

      assertThat(HashSlot.of(key, 0, key.length)).isEqualTo(crc & (HashSlot.COUNT - 1));
    }
  }
}
