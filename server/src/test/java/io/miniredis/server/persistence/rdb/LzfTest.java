package io.miniredis.server.persistence.rdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LzfTest {
  private final Lzf lzf = new Lzf();

  @Test
  void repeatedBytesShrink() {
    byte[] a = new byte[10_000];
    assertThat(roundTrip(a)).isBetween(100, 150);
  }

  @Test
  void textIsUnchanged() {
    roundTrip(
        "to be or not to be, that is the question ".repeat(20).getBytes(StandardCharsets.US_ASCII));
  }

  @Test
  void randomBytesAreNotCompressed() {
    byte[] a = new byte[5000];
    new Random(1).nextBytes(a);
    assertThat(lzf.compress(a, 0, a.length, new byte[a.length], 0, a.length - 4)).isZero();
  }

  @Test
  void textAfterMuchNoiseIsCompressed() {
    Random random = new Random(1);
    String[] words = "the of queue worker a lease is job and not replica each until it".split(" ");
    byte[] a = new byte[200_000];
    random.nextBytes(a);
    for (int at = a.length / 2; at < a.length - 10; ) {
      byte[] word = (words[random.nextInt(words.length)] + " ").getBytes(StandardCharsets.US_ASCII);
      System.arraycopy(word, 0, a, at, word.length);
      at += word.length;
    }
    assertThat(roundTrip(a)).isLessThan(160_000);
  }

  @Test
  void shortMatchesAfterMuchNoiseAreFound() {
    Random random = new Random(1);
    byte[] a = new byte[240_000];
    random.nextBytes(a);
    for (int at = 40_000; at < a.length - 4; ) {
      byte[] number = (random.nextInt(1000) + ",").getBytes(StandardCharsets.US_ASCII);
      System.arraycopy(number, 0, a, at, number.length);
      at += number.length;
    }
    assertThat(roundTrip(a)).isLessThan(190_000);
  }

  @Test
  void theResultDoesNotDependOnEarlierBlocks() {
    Random random = new Random(1);
    for (int length : new int[] {50_000, 600, 3000, 600, 100}) {
      byte[] a = new byte[length];
      for (int i = 0; i < length; i++) {
        a[i] = (byte) random.nextInt(4);
      }
      byte[] reused = new byte[2 * length];
      byte[] fresh = new byte[2 * length];
      int end = lzf.compress(a, 0, length, reused, 0, reused.length);
      assertThat(new Lzf().compress(a, 0, length, fresh, 0, fresh.length)).isEqualTo(end);
      assertThat(reused).isEqualTo(fresh);
    }
  }

  @Test
  void aBlockThatDidNotFitDoesNotAffectTheNext() {
    byte[] a = "abcdefgh-abcdefgh-abcdefgh-".repeat(9).getBytes(StandardCharsets.US_ASCII);
    for (int room = 0; room < 30; room++) {
      lzf.compress(a, 0, a.length, new byte[a.length], 0, room);
      roundTrip(Arrays.copyOf(a, 40));
    }
  }

  @Test
  void randomDataIsUnchanged() {
    long seed = Long.getLong("seed", 1);
    Random random = new Random(seed);
    for (int i = 0; i < 3000; i++) {
      byte[] a = new byte[random.nextInt(i < 2900 ? 400 : 40_000)];
      int letters = 1 + random.nextInt(20);
      for (int j = 0; j < a.length; j++) {
        a[j] =
            (byte)
                (j > 30 && random.nextInt(4) > 0
                    ? a[j - 1 - random.nextInt(30)]
                    : random.nextInt(letters));
      }
      byte[] out = new byte[2 * a.length + 10];
      int n = lzf.compress(a, 0, a.length, out, 0, out.length);
      byte[] back = new byte[a.length];
      assertThat(Lzf.decompress(out, 0, n, back, 0, a.length))
          .as("seed %d, %d", seed, i)
          .isEqualTo(a.length);
      assertThat(back).as("seed %d, %d", seed, i).isEqualTo(a);
    }
  }

  @Test
  @Tag("slow")
  void garbageIsRejectedWithoutAnException() {
    long seed = Long.getLong("seed", 1);
    Random random = new Random(seed);
    byte[] out = new byte[300];
    for (int i = 0; i < 100_000; i++) {
      byte[] in = new byte[random.nextInt(40)];
      random.nextBytes(in);
      Arrays.fill(out, (byte) 7);
      int length = random.nextInt(250);
      Lzf.decompress(in, 0, in.length, out, 20, 20 + length);
      for (int j = 0; j < out.length; j++) {
        if ((j < 20 || j >= 20 + length) && out[j] != 7) {
          throw new AssertionError("seed " + seed + ": byte " + j + " is outside, but has changed");
        }
      }
    }
  }

  @Test
  void aMatchBeforeTheBeginningIsRejected() {
    byte[] in = {0, 'a', 0x20, 1};
    assertThat(Lzf.decompress(in, 0, in.length, new byte[4], 0, 4)).isEqualTo(-1);
    in[3] = 0;
    byte[] out = new byte[4];
    assertThat(Lzf.decompress(in, 0, in.length, out, 0, 4)).isEqualTo(4);
    assertThat(out).containsExactly('a', 'a', 'a', 'a');
  }

  private int roundTrip(byte[] a) {
    byte[] out = new byte[a.length];
    int n = lzf.compress(a, 0, a.length, out, 0, a.length - 4);
    byte[] back = new byte[a.length];
    assertThat(Lzf.decompress(out, 0, n, back, 0, back.length)).isEqualTo(a.length);
    assertThat(back).isEqualTo(a);
    return n;
  }
}
