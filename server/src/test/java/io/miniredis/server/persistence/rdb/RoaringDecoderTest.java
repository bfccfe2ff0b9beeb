package io.miniredis.server.persistence.rdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.value.ValueLimits;
import io.miniredis.server.value.bytes.Slice;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** The compressed bytes are the output of the RoaringBitmap library's {@code serializePortable}. */
class RoaringDecoderTest {
  private static final String BITS_1_6_7_9_14 =
      "0100000000000000000000003a3000000100000000000400100000000100060007000900" + "0e00";

  private static String expand(long length, String compressed) throws IOException {
    RdbOutput out = new RdbOutput(false);
    out.writeLength(length);
    out.writeString(Slice.of(HexFormat.of().parseHex(compressed)));
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    out.drain((part, size) -> bytes.write(part, 0, size));
    Slice text = new Slice();
    RdbInput in = new RdbInput(bytes.toByteArray(), 0, bytes.size());
    assertThat(new ValueReader(new ValueLimits()).read(RdbType.BITMAP, in, text)).isNull();
    return HexFormat.of().formatHex(text.toBytes());
  }

  @Test
  void singleBitsAndTrailingZeros() throws IOException {
    assertThat(expand(3, BITS_1_6_7_9_14)).isEqualTo("434200");
  }

  @Test
  void runsOfBits() throws IOException {
    assertThat(expand(8193, "0100000000000000000000003b3001000100000800010000000100010008000100"))
        .isEqualTo("7fc0" + "00".repeat(8190) + "40");
    assertThat(
            expand(
                32768,
                "0100000000000000000000003b3003000f0000ffff0100ffff0200ffff0300ffff250000"
                    + "002b000000310000003700000001000000ffff01000000ffff01000000ffff01000000ff"
                    + "ff"))
        .isEqualTo("ff".repeat(32768));
  }

  @Test
  void everyOtherBit() throws IOException {
    assertThat(
            expand(
                8192,
                "0100000000000000000000003a300000010000000000ff7f10000000" + "55".repeat(8192)))
        .isEqualTo("aa".repeat(8192));
  }

  @Test
  void inconsistentBitmapsAreRefused() {
    assertThatThrownBy(() -> expand(1, BITS_1_6_7_9_14)).hasMessageContaining("unknown encoding");
    assertThatThrownBy(() -> expand(1L << 40, BITS_1_6_7_9_14)).hasMessageContaining("too long");
    for (int end = 0; end < BITS_1_6_7_9_14.length(); end += 2) {
      String cut = BITS_1_6_7_9_14.substring(0, end);
      assertThatThrownBy(() -> expand(3, cut)).isInstanceOf(RdbException.class);
    }
  }
}
