package io.miniredis.server.persistence.rdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.value.bytes.Slice;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ListpackReaderTest {
  private static final long[] NUMBERS = {
    0,
    1,
    127,
    128,
    4095,
    4096,
    -1,
    -4096,
    -4097,
    32_767,
    -32_768,
    8_388_607,
    -8_388_608,
    Integer.MAX_VALUE,
    Integer.MIN_VALUE,
    Long.MAX_VALUE,
    Long.MIN_VALUE
  };

  private final ListpackBuilder builder = new ListpackBuilder();
  private final Slice scratch = new Slice();

  @Test
  void numbersOfEveryWidthAreTheSameAsTextAndAsNumbers() throws Exception {
    for (long n : NUMBERS) {
      builder.add(n);
    }
    byte[] packed = packed();
    ListpackReader asNumbers = reader(packed);
    ListpackReader asText = reader(packed);
    for (long n : NUMBERS) {
      assertThat(asNumbers.needLong()).isEqualTo(n);
      assertThat(asText.need(scratch)).hasToString(Long.toString(n));
    }
    assertThat(asNumbers.next(scratch)).isFalse();
    assertThat(asText.next(scratch)).isFalse();
  }

  @Test
  void textIsNotANumber() throws Exception {
    builder.add(Slice.of("seven"));
    ListpackReader reader = reader(packed());
    assertThatThrownBy(() -> reader.needLong())
        .isInstanceOf(RdbException.class)
        .hasMessageContaining("text instead of a number");
  }

  @Test
  void aMissingNumberIsAnError() throws Exception {
    builder.add(7);
    ListpackReader reader = reader(packed());
    assertThat(reader.needLong()).isEqualTo(7);
    assertThatThrownBy(() -> reader.needLong())
        .isInstanceOf(RdbException.class)
        .hasMessageContaining("ends within an entry");
  }

  private byte[] packed() {
    RdbOutput out = new RdbOutput(false);
    builder.writeTo(out);
    return out.toBytes();
  }

  private static ListpackReader reader(byte[] packed) throws IOException {
    return new ListpackReader(new RdbInput(packed, 0, packed.length).readString(new Slice()), 0);
  }
}
