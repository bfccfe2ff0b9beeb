package io.miniredis.server.engine.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.config.type.MaxmemoryPolicy;
import io.miniredis.server.engine.LocalEngine;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a cache evicts for one command. It has 12 MiB for data, and 4 MiB of working memory. */
@Tag("slow")
class EvictionForCommandTest {
  private static final int MB = 1 << 20;
  private static final String VALUE = "v".repeat(10_000);

  private final LocalEngine local =
      LocalEngine.withManualTicker(HeapLimits.ofEmbedded(16 * MB), "maxmemory-policy allkeys-lru");
  private final LocalEngine.Client client = local.client();

  @AfterEach
  void close() {
    local.close();
  }

  private void given(String commands) {
    for (String command : commands.split("; ", -1)) {
      assertThat(client.send(command)).as("%.50s", command).doesNotStartWith("-");
    }
  }

  private void fill(String options) {
    for (int i = 0; local.engine.memory().stored() < 11.5 * MB; i++) {
      given("SET filler:" + i + " " + VALUE + options);
    }
  }

  private void givenList(String key, int megabytes) {
    for (int i = 0; i < 100 * megabytes; i++) {
      given("RPUSH " + key + " " + VALUE);
    }
  }

  private void usePolicy(MaxmemoryPolicy policy) {
    given(
        "CONFIG SET maxmemory-policy " + policy.name().toLowerCase(Locale.ROOT).replace('_', '-'));
  }

  private void assertRefusedWithoutEviction(String command) {
    String keys = client.send("DBSIZE");
    assertThat(client.send(command)).startsWith("-OOM");
    assertThat(client.send("DBSIZE")).isEqualTo(keys);
  }

  @ParameterizedTest
  @EnumSource(names = "NOEVICTION", mode = EnumSource.Mode.EXCLUDE)
  void itsOwnKeysStayWhileNearlyAllOthersAreEvicted(MaxmemoryPolicy policy) {
    usePolicy(policy);
    givenList("source", 5);
    given("EXPIRE source 1000");
    fill(" EX 2000");

    assertThat(client.send("COPY source copy")).isEqualTo(":1");
    assertThat(client.send("EXISTS source copy")).isEqualTo(":2");
  }

  @ParameterizedTest
  @EnumSource(names = "NOEVICTION", mode = EnumSource.Mode.EXCLUDE)
  void theEvictionEndsWhenOnlyItsOwnKeysAreLeft(MaxmemoryPolicy policy) {
    usePolicy(policy);
    givenList("source", 3);
    given("EXPIRE source 1000");
    givenList("kept", 5);
    given("BLESS SET kept NO-EVICT");
    fill(" EX 2000");

    assertThat(client.send("COPY source copy")).isEqualTo(":1");
    assertThat(client.send("EXISTS source copy")).isEqualTo(":2");
  }

  @ParameterizedTest
  @CsvSource({
    "allkeys-lru, PING, COPY large copy",
    "allkeys-lru, BLESS SET large NO-EVICT, SETRANGE new 7000000 x",
    "volatile-lru, PING, SETRANGE new 7000000 x"
  })
  void nothingIsEvictedIfTooLittleMayBe(String policy, String setUp, String command) {
    givenList("large", 7);
    given("CONFIG SET maxmemory-policy " + policy + "; " + setUp);
    fill(" EX 2000");

    assertRefusedWithoutEviction(command);
  }

  @ParameterizedTest
  @CsvSource({
    "SADD, SUNIONSTORE result source source",
    "SADD, SINTERSTORE result source",
    "SADD, SDIFFSTORE result source absent",
    "SADD, SORT source ALPHA STORE result",
    "GEOADD, ZUNIONSTORE result 2 source source",
    "GEOADD, ZINTERSTORE result 1 source",
    "GEOADD, ZDIFFSTORE result 1 source",
    "GEOADD, ZRANGESTORE result source 0 -1",
    "GEOADD, GEORADIUS source 1 1 1 km STORE result"
  })
  void aResultIsStoredIfItFitsBesideItsSource(String add, String command) {
    int members = 0;
    for (int size : new int[] {2000, 4700}) { // within the working memory, and beyond it
      members = addMembers(add, members, size);
      fill("");
      assertThat(client.send(command)).isEqualTo(":" + size);
      assertThat(client.send("EXISTS source result")).isEqualTo(":2");
      given("DEL result");
    }

    addMembers(add, members, 7000);
    fill("");
    assertRefusedWithoutEviction(command);
  }

  private int addMembers(String add, int from, int to) {
    for (int i = from; i < to; i++) {
      given(add + " source " + (add.equals("GEOADD") ? "1 1 " : "") + i + "m".repeat(1000));
    }
    return to;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SORT source ALPHA LIMIT 6000 1",
        "SORT_RO source ALPHA",
        "SUNIONCARD 2 source source",
        "ZUNION 1 source"
      })
  void aReadEvictsNothing(String command) {
    addMembers("SADD", 0, 7000);
    fill("");
    assertRefusedWithoutEviction(command);
  }

  @Test
  void nothingIsEvictedForDataWhoseWorkingMemoryCannotFit() {
    given("SETRANGE source 5700000 x");
    fill("");
    assertRefusedWithoutEviction("BITOP ONE result source source");
  }

  static Stream<String> largeArgumentsThatNeedMore() {
    String large = "v".repeat(1_500_000);
    return Stream.of(
        "SETRANGE new 100000000 " + large,
        "APPEND source " + large,
        "Q.MPUT q HEADER h " + "h".repeat(2000) + " VALUES 15000" + " job".repeat(15_000));
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource
  void largeArgumentsThatNeedMore(String command) {
    given("SETRANGE source 7500000 x");
    fill("");
    assertRefusedWithoutEviction(command);
  }

  @ParameterizedTest
  @ValueSource(strings = {"SETRANGE new 1", "APPEND new", "APPEND filler:0", "Q.MPUT q VALUES 1"})
  void largeArgumentsEvictIfAllFits(String command) {
    fill("");
    given(command + " " + "v".repeat(1_500_000));
    assertThat(local.engine.memory().stored()).isLessThan(local.engine.memory().heapLimit());
  }

  @Test
  void largeArgumentsOfAWrongCommandEvictNothing() {
    fill("");
    String keys = client.send("DBSIZE");
    assertThat(client.send("RESTORE new 0 " + "v".repeat(1_500_000))).startsWith("-ERR DUMP");
    assertThat(client.send("DBSIZE")).isEqualTo(keys);
  }

  @Test
  void theKeysThatSortReadsThroughPatternsStay() {
    usePolicy(MaxmemoryPolicy.ALLKEYS_RANDOM);
    int size = 150;
    for (int i = 0; i < size; i++) {
      given(
          "RPUSH ids " + i + "; SET weight:" + i + " " + -i + "; SET text:" + i + " " + i + VALUE);
    }
    fill("");

    assertThat(client.send("SORT ids BY weight:* GET text:* STORE result")).isEqualTo(":" + size);
    for (int i = 0; i < size; i++) {
      assertThat(client.send("LINDEX result " + i)).isEqualTo((size - 1 - i) + VALUE);
    }
  }
}
