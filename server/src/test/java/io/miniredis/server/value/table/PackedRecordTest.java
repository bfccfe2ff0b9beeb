package io.miniredis.server.value.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.SeededRandom;
import io.miniredis.server.value.bytes.Slice;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PackedRecordTest {
  @Test
  void holdsKeyAndValue() {
    byte[] r = PackedRecord.of(Slice.of("key"), Slice.of("value"));
    assertThat(PackedRecord.key(r, new Slice())).hasToString("key");
    assertThat(PackedRecord.value(r, new Slice())).hasToString("value");
    assertThat(PackedRecord.expiry(r)).isEqualTo(PackedRecord.NO_EXPIRY);
    assertThat(r).as("nothing but lengths beside the bytes").hasSize(2 + 3 + 5);
  }

  @Test
  void everyPartSurvivesEveryLayout() {
    Random random = SeededRandom.random("RecordTest");
    for (int round = 0; round < 20_000; round++) {
      byte[] key = bytes(random, random.nextBoolean() ? 300 : 12);
      byte[] value = bytes(random, 40);
      long expiry = random.nextBoolean() ? PackedRecord.NO_EXPIRY : random.nextLong() >>> 1;
      int keyOffset = random.nextInt(3);
      byte[] keyArray = new byte[keyOffset + key.length + 2];
      System.arraycopy(key, 0, keyArray, keyOffset, key.length);

      byte[] r = PackedRecord.create(expiry, keyArray, keyOffset, key.length, value.length);

      System.arraycopy(value, 0, r, PackedRecord.valueOffset(r), value.length);
      check(r, expiry, key, value);
      int length = random.nextInt(60);
      r = PackedRecord.withValue(r, Slice.of(Arrays.copyOf(value, length)), Recycler.NONE);
      check(r, expiry, key, Arrays.copyOf(value, length));
    }
  }

  private static void check(byte[] r, long expiry, byte[] key, byte[] value) {
    assertThat(PackedRecord.expiry(r)).isEqualTo(expiry);
    assertThat(PackedRecord.key(r)).isEqualTo(key);
    assertThat(PackedRecord.key(r, new Slice()).toBytes()).isEqualTo(key);
    assertThat(PackedRecord.keyEquals(r, key, 0, key.length)).isTrue();
    byte[] longer = Arrays.copyOf(key, key.length + 1);
    assertThat(PackedRecord.keyEquals(r, longer, 0, longer.length)).isFalse();
    assertThat(PackedRecord.valueLength(r)).isEqualTo(value.length);
    assertThat(PackedRecord.value(r, new Slice()).toBytes()).isEqualTo(value);
  }

  private static byte[] bytes(Random random, int bound) {
    byte[] b = new byte[random.nextInt(bound)];
    random.nextBytes(b);
    return b;
  }

  @Test
  void differentKeysAreNotEqual() {
    byte[] r = PackedRecord.of(Slice.of("key"), Slice.of("v"));
    assertThat(PackedRecord.keyEquals(r, new byte[] {'k', 'e', 'z'}, 0, 3)).isFalse();
    assertThat(PackedRecord.keyEquals(r, new byte[] {'k', 'e'}, 0, 2)).isFalse();
    assertThat(PackedRecord.keyEquals(r, new byte[] {'x', 'k', 'e', 'y'}, 1, 3)).isTrue();
  }

  @Test
  void heapBytesCountHeaderAndAlignment() {
    assertThat(PackedRecord.heapBytes(new byte[0])).isEqualTo(16);
    assertThat(PackedRecord.heapBytes(new byte[8])).isEqualTo(24);
    assertThat(PackedRecord.heapBytes(new byte[9])).isEqualTo(32);
  }
}
