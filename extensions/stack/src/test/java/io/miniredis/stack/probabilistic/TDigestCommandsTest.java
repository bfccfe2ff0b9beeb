package io.miniredis.stack.probabilistic;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.LineTest;
import org.junit.jupiter.api.Test;

class TDigestCommandsTest extends LineTest {
  @Test
  void aQuantileMayLieBetweenZeroAndNegativeZero() {
    client.pipeline(
        "TDIGEST.CREATE t COMPRESSION 10",
        "TDIGEST.ADD t" + " 0".repeat(50),
        "TDIGEST.ADD t" + " -0.0".repeat(50));
    for (int percent = 0; percent <= 100; percent += 5) {
      assertThat(send("TDIGEST.QUANTILE t " + percent / 100.0)).isIn("[0]", "['-0']");
    }
  }

  @Test
  void fewObservationsGiveExactReplies() {
    client.pipeline("TDIGEST.CREATE t", "TDIGEST.ADD t 40 10 30 20");
    assertThat(send("TDIGEST.QUANTILE t 0 0.5 1")).isEqualTo("[10 30 40]");
    assertThat(send("TDIGEST.CDF t 5 20 25 45")).isEqualTo("[0 0.375 0.5 1]");
    assertThat(send("TDIGEST.RANK t 5 20 45")).isEqualTo("[:-1 :1 :4]");
    assertThat(send("TDIGEST.REVRANK t 5 20 45")).isEqualTo("[:4 :2 :-1]");
    assertThat(send("TDIGEST.BYRANK t 0 3 4")).isEqualTo("[10 40 inf]");
    assertThat(send("TDIGEST.BYREVRANK t 0 3 4")).isEqualTo("[40 10 '-inf']");
    assertThat(send("TDIGEST.TRIMMED_MEAN t 0.25 1")).isEqualTo("30");
    assertThat(send("TDIGEST.MAX t")).isEqualTo("40");
  }

  @Test
  void aResetKeepsOnlyCompressionAndExpiry() {
    client.pipeline(
        "TDIGEST.CREATE t COMPRESSION 7", "TDIGEST.ADD t 1", "EXPIRE t 9", "TDIGEST.RESET t");
    assertThat(send("TDIGEST.MIN t")).isEqualTo("nan");
    assertThat(send("TDIGEST.CDF t 1")).isEqualTo("[nan]");
    assertThat(send("TDIGEST.RANK t 1")).isEqualTo("[:-2]");
    assertThat(send("TTL t")).isEqualTo(":9");
    assertThat(send("TDIGEST.INFO t")).startsWith("[+Compression :7 +Capacity :52 ");
  }

  @Test
  void aMergeIncludesItsTargetUnlessItOverrides() {
    client.pipeline(
        "TDIGEST.CREATE a",
        "TDIGEST.ADD a 1",
        "TDIGEST.CREATE b COMPRESSION 200",
        "TDIGEST.ADD b 2 3");
    send("TDIGEST.MERGE a 1 b");
    assertThat(send("TDIGEST.INFO a")).contains("Compression :100 ", "Observations :3 ");
    send("TDIGEST.MERGE a 1 b OVERRIDE");
    assertThat(send("TDIGEST.INFO a")).contains("Compression :200 ", "Observations :2 ");
  }

  @Test
  void oneInvalidObservationRejectsAll() {
    send("TDIGEST.CREATE t");
    assertThat(send("TDIGEST.ADD t 1 inf"))
        .isEqualTo("-ERR T-Digest: val parameter needs to be a finite number");
    assertThat(send("TDIGEST.MAX t")).isEqualTo("nan");
  }

  @Test
  void theNumberOfObservationsIsLimited() {
    client.pipeline("TDIGEST.CREATE t", "TDIGEST.ADD t 1");
    for (int i = 0; i < 53; i++) {
      assertThat(send("TDIGEST.MERGE t 1 t")).isEqualTo("+OK");
    }
    assertThat(send("TDIGEST.ADD t 1")).isEqualTo("-ERR T-Digest: overflow detected");
  }
}
