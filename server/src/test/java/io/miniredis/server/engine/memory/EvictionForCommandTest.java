package io.miniredis.server.engine.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.config.type.MaxmemoryPolicy;
import io.miniredis.server.engine.LocalEngine;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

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
}
