package io.miniredis.stack.timeseries;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.persistence.rdb.DumpPayload;
import io.miniredis.server.persistence.rdb.RdbOutput;
import io.miniredis.server.persistence.rdb.ValueWriter;
import io.miniredis.server.testing.LinkedKeysTest;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.stack.timeseries.value.DuplicatePolicy;
import io.miniredis.stack.timeseries.value.SeriesOptions;
import io.miniredis.stack.timeseries.value.TimeSeriesValue;
import io.miniredis.testkit.TestClient;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Key patterns cover both ends of a compaction rule, and series that are found by labels. */
@Tag("slow")
class TsPermissionsTest extends LinkedKeysTest {
  @BeforeEach
  void link() {
    prepare("TS.CREATE raw LABELS l raw all yes; TS.CREATE sums LABELS l sums all yes");
    prepare("TS.CREATERULE raw sums AGGREGATION sum 10; TS.MADD raw 1 1 raw 11 2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          TS.ADD raw 21 1                    | ~raw %R~sums      | %W~sums | sums
          TS.MADD raw 21 1                   | ~raw              | %W~sums | sums
          TS.INCRBY raw 1                    | ~raw              | %W~sums | sums
          TS.DECRBY raw 1                    | ~raw              | %W~sums | sums
          TS.DEL raw 0 5                     | ~raw              | %W~sums | sums
          TS.GET sums LATEST                 | ~sums %W~raw      | %R~raw  | raw
          TS.RANGE sums - + LATEST           | ~sums             | %R~raw  | raw
          TS.MGET LATEST FILTER l=sums       | ~sums             | %R~raw  | raw
          TS.MRANGE - + LATEST FILTER l=sums | ~sums             | %R~raw  | raw
          RENAME raw new                     | ~raw ~new %W~sums | %R~sums | sums
          RENAME sums new                    | ~sums ~new %R~raw | %W~raw  | raw
          MOVE raw 1                         | ~raw              | ~sums   | sums
          """)
  void aRuleNeedsItsPattern(String command, String patterns, String missing, String key) {
    assertNeeds(patterns, missing, key, command.split(" "));
  }

  @Test
  void aRestoredRuleNeedsItsPattern() {
    TimeSeriesValue series =
        new TimeSeriesValue(
            new SeriesOptions(0, true, 4096, DuplicatePolicy.BLOCK, 0, 0, List.of()));
    series.source("raw");
    RdbOutput out = new RdbOutput(false);
    out.writeByte(ValueWriter.type(series));
    new ValueWriter().write(series, new Slice(), out);
    String dump = Slice.of(DumpPayload.seal(out, ValueWriter.version(series))).toString();
    assertNeeds("~sums %W~raw", "%R~raw", "raw", "RESTORE", "sums", "0", dump, "REPLACE");
  }

  @Test
  void aRuleOfThePolicyNeedsItsPattern() {
    prepare("CONFIG SET ts-compaction-policy max:1s:0m");
    assertNeeds("~new", "%W~new_*", "new_MAX_1000", "TS.ADD", "new", "1", "1");
  }

  @Test
  void aCopyHasNoRulesAndAnEndedRuleNeedsNothing() {
    TestClient user = user("~raw ~new");
    assertThat(user.send("COPY", "raw", "new")).isEqualTo(":1");
    prepare("DEL sums");
    assertThat(user.send("TS.ADD", "raw", "21", "1")).isEqualTo(":21");
  }

  @Test
  void queriesByLabelsShowOnlyWhatTheirSelectorMayRead() {
    TestClient user = user("%R~raw %W~sums (+get ~*)");
    assertThat(user.send("TS.QUERYINDEX", "all=yes")).isEqualTo("[raw]");
    assertThat(user.send("TS.QUERYLABELS", "VALUES", "l")).isEqualTo("[raw]");
    assertThat(user.send("TS.MGET", "FILTER", "all=yes")).startsWith("-NOPERM");
    assertThat(user.send("TS.MRANGE", "-", "+", "FILTER", "all=yes")).startsWith("-NOPERM");
  }
}
