package io.miniredis.server.value.bytes;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListpackTest {
  @ParameterizedTest(name = "{0} takes {1}")
  @CsvSource({
    "'', 2",
    "a, 3",
    "0, 2",
    "127, 2",
    "128, 3",
    "-1, 3",
    "4095, 3",
    "-4096, 3",
    "4096, 4",
    "-4097, 4",
    "32767, 4",
    "-32768, 4",
    "32768, 5",
    "8388607, 5",
    "8388608, 6",
    "2147483647, 6",
    "-2147483648, 6",
    "2147483648, 10",
    "9223372036854775807, 10",
    "-9223372036854775808, 10",
    "9223372036854775808, 21",
    "-9223372036854775809, 22",
    "9999999999999999999, 21",
    "-0, 4",
    "00, 4",
    "01, 4",
    "-, 3",
    "+1, 4",
    "1a, 4"
  })
  void numbersAreCompactAndOtherTextIsAsLongAsItIs(String text, int size) {
    assertThat(sizeOf(text)).isEqualTo(size);
  }

  @ParameterizedTest(name = "{0} bytes take {1}")
  @CsvSource({
    "63, 65",
    "64, 67",
    "125, 128",
    "126, 130",
    "4095, 4099",
    "4096, 4103",
    "16377, 16384",
    "16378, 16386"
  })
  void longerTextHasLongerHeads(int length, int size) {
    assertThat(sizeOf("x".repeat(length))).isEqualTo(size);
  }

  /** The size of an element, which must read back as the same text. */
  private static int sizeOf(String text) {
    int size = Listpack.sizeOf(Slice.of(text));
    byte[] a = new byte[2 + size];
    Slice read = new Slice();
    assertThat(Listpack.write(Slice.of(text), a, 2)).isEqualTo(a.length);
    assertThat(Listpack.read(a, 2, read)).isEqualTo(a.length);
    assertThat(read).hasToString(text);
    assertThat(Listpack.next(a, 2)).isEqualTo(a.length);
    assertThat(Listpack.previous(a, a.length)).isEqualTo(2);
    assertThat(Listpack.contentEquals(a, 2, Slice.of(text))).isTrue();
    assertThat(Listpack.contentEquals(a, 2, Slice.of("0" + text))).isFalse();
    assertThat(new Listpack.Matcher(Slice.of(text)).matches(a, 2)).isTrue();
    assertThat(new Listpack.Matcher(Slice.of("0" + text)).matches(a, 2)).isFalse();
    return size;
  }
}
