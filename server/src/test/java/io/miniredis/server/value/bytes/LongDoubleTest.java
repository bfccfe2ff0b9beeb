package io.miniredis.server.value.bytes;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Random;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LongDoubleTest {
  /**
   * Each line has two operands and the result of INCRBYFLOAT of a real server on x86-64. Operands
   * are percent-encoded, {@code @length@start@end} stands for a long one; a long result is given as
   * its length and CRC-32.
   */
  @Test
  void addsAsARealServerDoes() throws IOException {
    List<String[]> lines = recorded();
    assertThat(lines).hasSizeGreaterThan(3000);
    for (String[] line : lines) {
      assertThat(abridged(sum(operand(line[0]), operand(line[1]))))
          .as(line[0] + " + " + line[1])
          .isEqualTo(line[2]);
    }
  }

  @Test
  void shortDecimalsAddUpAsTheirRoundedFormsDo() {
    long seed = Long.getLong("seed", 1);
    System.out.println("LongDoubleTest seed " + seed);
    Random random = new Random(seed);
    for (int i = 0; i < 20_000; i++) {
      String a = shortDecimal(random);
      String b = shortDecimal(random);
      // an exponent disables the parser's fast path
      assertThat(sum(a, b)).as("seed %d: %s + %s", seed, a, b).isEqualTo(sum(a + "e0", b + "e0"));
    }
  }

  @Test
  void roundsToSixtyFourBitsTiesToEven() {
    BigInteger two64 = BigInteger.ONE.shiftLeft(64);
    assertThat(sum(two64.add(BigInteger.ONE).toString(), "0")).isEqualTo(two64.toString());
    assertThat(sum(two64.add(BigInteger.valueOf(3)).toString(), "0"))
        .isEqualTo(two64.add(BigInteger.valueOf(4)).toString());
    assertThat(sum("0.1", "0.2")).isEqualTo("0.3");
    assertThat(sum("1000.1", "0.2")).isEqualTo("1000.29999999999999999");
  }

  /** The operations, in exact arithmetic that is slow for large exponents. */
  private static final class Reference {
    private static final BigInteger FIVE = BigInteger.valueOf(5);

    static BigDecimal powerOfTwo(int exponent) {
      return exponent >= 0
          ? new BigDecimal(BigInteger.TWO.pow(exponent))
          : new BigDecimal(FIVE.pow(-exponent), -exponent);
    }

    /** The nearest multiple of 2^-16445 that has at most 64 significant bits. */
    static BigDecimal rounded(BigDecimal exact) {
      int unit = (int) ((exact.precision() - exact.scale() - 1) / Math.log10(2)) - 66;
      for (unit = Math.max(unit, -16445); ; unit++) {
        BigDecimal units = exact.multiply(powerOfTwo(-unit)).setScale(0, RoundingMode.HALF_EVEN);
        if (units.toBigInteger().abs().bitLength() <= 64) {
          return units.multiply(powerOfTwo(unit));
        }
      }
    }

    static BigDecimal fixed(BigDecimal number) {
      return number.setScale(17, RoundingMode.HALF_EVEN);
    }

    static BigDecimal significant(BigDecimal number) {
      return number.round(new MathContext(17, RoundingMode.HALF_EVEN));
    }
  }

  @Test
  @Tag("slow")
  void computesWhatExactArithmeticRoundsTo() {
    long seed = Long.getLong("seed", 1);
    Random random = new Random(seed);
    for (int i = 0; i < 1500; i++) {
      int unit = i % 50 == 0 ? random.nextInt(-16445, 16200) : random.nextInt(-500, 400);
      BigDecimal a = nearATie(random, unit);
      BigDecimal b = nearATie(random, Math.max(-16445, unit + random.nextInt(-70, 70)));
      String what = "seed " + seed + ", pair " + i;
      LongDouble x = parsed(a.toString());
      LongDouble y = parsed(b.toString());
      BigDecimal exactX = Reference.rounded(a);
      BigDecimal exactY = Reference.rounded(b);
      BigDecimal sum = Reference.rounded(exactX.add(exactY));

      assertThat(x.isAbove(y)).as(what).isEqualTo(exactX.compareTo(exactY) > 0);
      assertThat(new BigDecimal(x.binary().plus(y).toString()))
          .as(what)
          .isEqualByComparingTo(Reference.fixed(sum));
      assertThat(new BigDecimal(x.binary().plus(y).toShortString()))
          .as(what)
          .isEqualByComparingTo(Reference.significant(sum));
      // 17 digits do not show the last bits, but the difference from a neighbor does.
      BigDecimal neighbor = a.round(new MathContext(16));
      assertThat(
              new BigDecimal(x.binary().plus(parsed(neighbor.negate().toString())).toShortString()))
          .as(what)
          .isEqualByComparingTo(
              Reference.significant(exactX.subtract(Reference.rounded(neighbor))));
    }
  }

  /**
   * The first digits of a number halfway between two long doubles; often next to a power of two.
   */
  private static BigDecimal nearATie(Random random, int unit) {
    BigInteger halves =
        random.nextInt(4) == 0
            ? BigInteger.ONE.shiftLeft(64).add(BigInteger.valueOf(random.nextInt(-3, 4)))
            : new BigInteger(65, random).setBit(64).setBit(0);
    BigDecimal tie = new BigDecimal(halves).multiply(Reference.powerOfTwo(unit - 1));
    int digits = random.nextInt(1, random.nextBoolean() ? 45 : 500);
    return (random.nextBoolean() ? tie : tie.negate()).round(new MathContext(digits));
  }

  /** Allocation stands for work here: BigInteger allocates every intermediate result. */
  @ParameterizedTest
  @ValueSource(
      strings = {"1e4000", "1e-4000", "-1e-4950", "0x1p16000", "0x1p-16445", "0e999999999"})
  void aLargeExponentCostsLittle(String text) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    List<Object> results = new ArrayList<>();
    long bytes = 0;
    for (int round = 0; round < 2; round++) { // the first one loads classes
      bytes = -threads.getCurrentThreadAllocatedBytes();
      LongDouble number = parsed(text);
      LongDouble other = parsed("1e2000");
      results.add(number.toShortString());
      results.add(number.plus(other));
      results.add(number.isAbove(other));
      results.add(number.fitsLong());
      bytes += threads.getCurrentThreadAllocatedBytes();
    }
    assertThat(bytes).as("bytes for %d results", results.size()).isLessThan(16_000);
  }

  @ParameterizedTest
  @ValueSource(strings = {"1e999999999", "1e-999999999", "0x1p999999999", "-0x1p-99999999999"})
  void aHugeExponentIsOutOfRange(String text) {
    assertThat(LongDouble.parse(Slice.of(text))).isNull();
  }

  private static LongDouble parsed(String text) {
    return Objects.requireNonNull(LongDouble.parse(Slice.of(text)), text);
  }

  private static String sum(String a, String b) {
    LongDouble x = LongDouble.parse(Slice.of(a));
    LongDouble y = LongDouble.parse(Slice.of(b));
    if (x == null || y == null) {
      return "invalid";
    }
    LongDouble sum = x.plus(y);
    return sum.isFinite() ? sum.toString() : "infinite";
  }

  private static String shortDecimal(Random random) {
    String sign = random.nextBoolean() ? "-" : "";
    int decimals = random.nextInt(18);
    StringBuilder s = new StringBuilder(sign).append(random.nextInt(16));
    if (decimals > 0) {
      s.append('.');
      for (int i = 0; i < decimals; i++) {
        s.append(random.nextInt(10));
      }
    }
    return s.toString();
  }

  private static String operand(String text) {
    if (!text.startsWith("@")) {
      return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }
    String[] parts = text.split("@", -1);
    int length = Integer.parseInt(parts[1]);
    String start = parts[2];
    String filler = start.substring(start.length() - 1);
    return start + filler.repeat(length - start.length() - 1) + parts[3];
  }

  private static String abridged(String result) {
    if (result.length() <= 800) {
      return result;
    }
    CRC32 crc = new CRC32();
    crc.update(result.getBytes(StandardCharsets.ISO_8859_1));
    return String.format(Locale.ROOT, "%d:%08x", result.length(), crc.getValue());
  }

  private static List<String[]> recorded() throws IOException {
    List<String[]> lines = new ArrayList<>();
    try (InputStream in =
            Objects.requireNonNull(
                LongDoubleTest.class.getResourceAsStream("long-double-sums.tsv"));
        BufferedReader reader =
            new BufferedReader(new InputStreamReader(in, StandardCharsets.US_ASCII))) {
      for (String line = reader.readLine(); line != null; line = reader.readLine()) {
        lines.add(line.split("\t", -1));
      }
    }
    return lines;
  }

  @Test
  void isADoubleToo() {
    for (String text : new String[] {"0", "-3", "0.25", "1e300", "-1e-300", "1.5", "0.001"}) {
      assertThat(doubleOf(text)).as(text).isEqualTo(Double.parseDouble(text));
    }
    assertThat(doubleOf("0x1p-3")).isEqualTo(0.125);
    assertThat(doubleOf("1e400")).isEqualTo(Double.POSITIVE_INFINITY);
    assertThat(doubleOf("-1e400")).isEqualTo(Double.NEGATIVE_INFINITY);
    assertThat(doubleOf("-inf")).isEqualTo(Double.NEGATIVE_INFINITY);
    assertThat(doubleOf("1e-400")).isZero();
  }

  private static double doubleOf(String text) {
    return parsed(text).doubleValue();
  }
}
