package io.miniredis.stack.probabilistic;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.LineTest;
import org.junit.jupiter.api.Test;

class TopKCommandsTest extends LineTest {
  @Test
  void aFrequentItemExpelsTheRarestOne() {
    send("TOPK.RESERVE t 2");
    assertThat(send("TOPK.ADD t x x y")).isEqualTo("[nil nil nil]");
    assertThat(send("TOPK.INCRBY t z 5")).isEqualTo("[y]");
    assertThat(send("TOPK.LIST t WITHCOUNT")).isEqualTo("[z :5 x :2]");
    assertThat(send("TOPK.QUERY t x y")).isEqualTo("[:1 :0]");
    assertThat(send("TOPK.COUNT t y w")).isEqualTo("[:1 :0]");
    assertThat(send("TOPK.INFO t")).isEqualTo("[+k :2 +width :8 +depth :7 +decay 0.9]");
  }

  @Test
  void anInvalidIncrementEndsTheReply() {
    send("TOPK.RESERVE t 3");
    assertThat(send("TOPK.INCRBY t x 1 y 100001 z 1")).startsWith("[nil -TopK: increment must be");
    assertThat(send("TOPK.LIST t")).isEqualTo("[x]");
  }

  @Test
  void invalidParametersCreateNothing() {
    assertThat(send("TOPK.RESERVE t 0")).isEqualTo("-TopK: invalid k");
    assertThat(send("TOPK.RESERVE t 4294967295"))
        .isEqualTo("-ERR Insufficient memory to create topk data structure");
    assertThat(send("TOPK.ADD t x")).isEqualTo("-TopK: key does not exist");
  }

  @Test
  void aLargeIncrementWearsDownASmallCountButNotALargeOne() {
    send("TOPK.RESERVE t 1 1 1 0.9");
    send("TOPK.INCRBY t x 40");
    assertThat(send("TOPK.INCRBY t y 100000")).isEqualTo("[x]");
    assertThat(send("TOPK.COUNT t y")).matches("\\[:9[89]\\d{3}]"); // it takes about 670 trials

    send("TOPK.INCRBY t" + " z 100000".repeat(10_000));

    assertThat(send("TOPK.LIST t")).isEqualTo("[y]");
  }
}
