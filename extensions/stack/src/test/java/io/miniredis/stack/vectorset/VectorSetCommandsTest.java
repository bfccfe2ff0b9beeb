package io.miniredis.stack.vectorset;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.LineTest;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VectorSetCommandsTest extends LineTest {
  private void addFruit() {
    send("VADD k VALUES 2 4 0 lemon SETATTR {\"price\":2}");
    send("VADD k VALUES 2 0 3 fig");
    send("VADD k VALUES 2 -1 0 date SETATTR {\"price\":7}");
  }

  @Test
  void aSearchRanksByDirection() {
    addFruit();
    assertThat(send("VSIM k VALUES 2 9 0 WITHSCORES")).isEqualTo("[lemon 1 fig 0.5 date 0]");
    assertThat(send("VSIM k ELE date COUNT 1 WITHATTRIBS")).isEqualTo("[date '{\"price\":7}']");
    assertThat(send("VSIM k ELE date EPSILON 0.5")).isEqualTo("[date fig]");
    assertThat(send("VSIM k ELE date FILTER .price<5")).isEqualTo("[lemon]");
  }

  @Test
  void aSetDescribesItselfAndItsElements() {
    addFruit();
    assertThat(send("VCARD k")).isEqualTo(":3");
    assertThat(send("VDIM k")).isEqualTo(":2");
    assertThat(send("VINFO k")).contains("int8", "size :3", "attributes-count :2");
    assertThat(send("VISMEMBER k fig")).isEqualTo(":1");
    assertThat(send("VLINKS k lemon WITHSCORES")).isEqualTo("[[fig 0.5 date 0]]");
    assertThat(send("VRANGE k (date +")).isEqualTo("[fig lemon]");
    assertThat(send("VRANDMEMBER k 2")).matches("\\[(lemon|fig|date) (?!\\1)(lemon|fig|date)]");
  }

  @Test
  void aRemovalLeavesTheOtherElementsAndACopyIntact() {
    addFruit();
    send("COPY k copy");
    assertThat(send("VREM k lemon")).isEqualTo(":1");
    assertThat(send("VADD k VALUES 2 0 -5 date")).isEqualTo(":0");
    assertThat(send("VEMB k date")).isEqualTo("[0 '-5']");
    assertThat(send("VGETATTR k date")).contains("{\"price\":7}");
    assertThat(send("VSIM copy ELE lemon WITHSCORES")).isEqualTo("[lemon 1 fig 0.5 date 0]");
    send("VREM k fig");
    send("VREM k date");
    assertThat(send("EXISTS k")).isEqualTo(":0");
  }

  @Test
  void attributesCountAsMemoryUntilTheyAreRemoved() {
    addFruit();
    long before = Long.parseLong(send("MEMORY USAGE k").substring(1));
    send("VSETATTR k fig " + "x".repeat(1000));
    assertThat(send("MEMORY USAGE k")).isEqualTo(":" + (before + 1016));
    client.send("VSETATTR", "k", "fig", "");
    assertThat(send("MEMORY USAGE k")).isEqualTo(":" + before);
  }

  @ParameterizedTest
  @ValueSource(strings = {"VADD k VALUES 1 2 a", "VSETATTR k a x", "VREM k a"})
  void aChangeAbortsAWatchingTransaction(String change) {
    send("VADD k VALUES 1 1 a");
    assertThat(client.pipeline("WATCH k", change, "MULTI", "SET ran 1", "EXEC", "EXISTS ran"))
        .endsWith(":0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"inf", "nan", "1e30"})
  void aVectorWithoutAFiniteLengthChangesNothing(String component) {
    addFruit();
    assertThat(send("VADD k VALUES 2 1 " + component + " fig")).startsWith("-ERR invalid vector");
    assertThat(send("VADD new VALUES 1 " + component + " a")).startsWith("-ERR invalid vector");
    assertThat(send("VEMB k fig")).isEqualTo("[0 3]");
    assertThat(send("EXISTS new")).isEqualTo(":0");
  }

  @Test
  void hugeRequestsAreRefused() {
    addFruit();
    assertThat(send("VADD new REDUCE 65536 FP32 " + "aaa?".repeat(65_536) + " a"))
        .isEqualTo("-ERR the projection matrix would exceed 512 MB");
    assertThat(send("VRANDMEMBER k " + Long.MIN_VALUE))
        .isEqualTo("-ERR the reply would be too large");
    assertThat(send("VSIM k ELE fig FILTER " + "(".repeat(100_001)))
        .isEqualTo("-ERR FILTER expression has more than 100000 tokens");
  }

  @Test
  void aSyntaxErrorStaysOnOneLine() {
    addFruit();
    assertThat(send("VSIM k ELE fig FILTER @\r\n+OK")).endsWith("near: @  +OK");
  }

  @Test
  void filterEfBoundsTheEffortInALargeSet() {
    client.pipeline(
        IntStream.range(0, 1200)
            .mapToObj(i ->
                "VADD k VALUES 2 1000 %s e%<s NOQUANT M 4 EF 8 SETATTR {\"n\":%<s}".formatted(i))
            .toArray(String[]::new));
    assertThat(send("VSIM k ELE e0 FILTER .n==1100")).isEqualTo("[e1100]");
    assertThat(send("VSIM k ELE e0 FILTER .n==1100 FILTER-EF 5")).isEqualTo("[]");
  }
}
