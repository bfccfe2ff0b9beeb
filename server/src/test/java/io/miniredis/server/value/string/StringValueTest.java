package io.miniredis.server.value.string;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.value.bytes.Slice;
import org.junit.jupiter.api.Test;

class StringValueTest {
  private final StringValue value = new StringValue();

  @Test
  void appends() {
    value.append(Slice.of("Hello "));
    value.append(Slice.of("World"));
    assertThat(text()).isEqualTo("Hello World");
    assertThat(value.length()).isEqualTo(11);
    assertThat(value.encoding()).isEqualTo("raw");
  }

  @Test
  void overwritesARangeAndGrowsIfItReachesPastTheEnd() {
    value.append(Slice.of("Hello World"));
    value.setRange(6, Slice.of("Redis"));
    assertThat(text()).isEqualTo("Hello Redis");
    value.setRange(9, Slice.of("rascal"));
    assertThat(text()).isEqualTo("Hello Redrascal");
  }

  @Test
  void fillsGapsWithZeros() {
    value.setRange(3, Slice.of("x"));
    assertThat(text()).isEqualTo("\0\0\0x");
    value.setRange(100, Slice.of(""));
    assertThat(value.length()).isEqualTo(4);
    value.ensureLength(6);
    assertThat(text()).isEqualTo("\0\0\0x\0\0");
  }

  @Test
  void fillsGapsWithZerosAfterItHasShrunk() {
    value.append(Slice.of("abcdef"));
    value.splice(1, 3, new byte[] {'-'}, 1);
    value.setRange(6, Slice.of("x"));
    assertThat(text()).isEqualTo("a-ef\0\0x");
  }

  @Test
  void growsToTwiceTheSizeUpToAMebibyteMore() {
    value.append(Slice.of("x".repeat(1000)));
    assertThat(value.bytes()).as("a new string").isEqualTo(40 + 1000);
    value.append(Slice.of("x".repeat(1000)));
    assertThat(value.bytes()).isEqualTo(40 + 4000);
    value.append(Slice.of("x".repeat(2000)));
    assertThat(value.bytes()).isEqualTo(40 + 4000);
    value.ensureLength(3 << 20);
    assertThat(value.bytes()).isEqualTo(40 + (4 << 20));
  }

  @Test
  void aCopyIsIndependentAndWithoutSlack() {
    value.append(Slice.of("12345678"));
    StringValue copy = value.copy();
    value.setRange(0, Slice.of("x"));
    assertThat(copy.view(new Slice())).hasToString("12345678");
    assertThat(copy.bytes()).isEqualTo(48);
  }

  @Test
  void rejectsStringsLongerThanAnArray() {
    assertThatThrownBy(() -> value.setRange(Integer.MAX_VALUE - 8, Slice.of("x")))
        .hasMessageContaining("2147483640");
    assertThat(value.length()).isZero();
  }

  @Test
  void anEmptyStringIsStillAValue() {
    assertThat(value.isEmpty()).isFalse();
  }

  private String text() {
    return value.view(new Slice()).toString();
  }
}
