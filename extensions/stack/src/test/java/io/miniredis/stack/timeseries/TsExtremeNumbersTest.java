package io.miniredis.stack.timeseries;

import io.miniredis.server.testing.ExtremePayloads;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Files load again, whatever numbers RESTORE has put into a value. */
class TsExtremeNumbersTest {
  @Test
  @Tag("slow")
  void timeSeries() {
    ExtremePayloads.check(
        "TS.CREATE k RETENTION 100; TS.MADD k 1 1 k 2 2",
        "TS.ADD k * 1; TS.INCRBY k 1; TS.ADD k 9223372036854775807 1; TS.ADD k 1 5 ON_DUPLICATE SUM; TS.DEL k 0 1");
  }
}
