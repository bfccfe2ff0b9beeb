package io.miniredis.server.queue.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.memory.MemoryPurpose;
import java.util.Locale;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The idempotency tokens of all queues take at most a quarter of the memory limit. */
class TokenBudgetTest extends QueueTestBase {
  private static final long QUARTER = 1 << 20;
  private static final int BEYOND_THE_QUARTER = 15_000;

  private static final String PUT_AND_FINISH =
      """
      for i = tonumber(ARGV[1]), tonumber(ARGV[2]) do
        redis.call('Q.PUT', KEYS[1], 'p', 'TOKEN', string.format('%032d', i))
        redis.call('Q.GET', KEYS[1])
      end\
      """;

  @BeforeEach
  void limitMemory() {
    send("CONFIG SET maxmemory " + 4 * QUARTER);
  }

  /** Leaves only tokens behind. Each has the number that its job had as its ID. */
  private void put(String queue, int first, int last) {
    server.engine().memory().backlog().moveEverything(false); // 50 caches would not fit
    send("Q.CREATE " + queue + " RESULTS 0 LEASE 0");
    assertThat(client.send("EVAL", PUT_AND_FINISH, "1", queue, "" + first, "" + last))
        .doesNotStartWith("-");
  }

  private boolean remembers(String queue, int token) {
    return send(String.format(Locale.ROOT, "Q.PUT %s p TOKEN %032d", queue, token))
        .equals("" + token);
  }

  private long tokenBytes() {
    return QUARTER - server.engine().memory().room(MemoryPurpose.TOKENS);
  }

  private void runMemoryChecks() {
    pass(1000);
    for (int step = 0; step < 20; step++) {
      pass(1);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 50})
  void importsStayWithinTheQuarter(int queues) {

    int perQueue = BEYOND_THE_QUARTER / queues;
    for (int done = 0; done < perQueue; done += 50) {
      for (int queue = 0; queue < queues; queue++) {
        put("q" + queue, done + 1, done + 50);
        assertThat(tokenBytes()).isLessThanOrEqualTo(QUARTER);
      }
    }

    assertThat(tokenBytes()).isGreaterThan(QUARTER * 2 / 3);
    assertThat(remembers("q0", perQueue)).isTrue();
    assertThat(remembers("q0", 1)).isFalse();
  }

  @Test
  void aQuietQueueKeepsItsTokensDuringAnImport() {
    put("quiet", 1, 500);
    put("import", 1, BEYOND_THE_QUARTER);
    runMemoryChecks();

    assertThat(remembers("quiet", 1)).isTrue();
  }

  @Test
  void anIdleQueueYieldsToABusyOne() {
    put("idle", 1, 8000);
    for (int done = 0; done < 8000; done += 1000) {
      put("busy", done + 1, done + 1000);
      runMemoryChecks();
    }

    assertThat(remembers("busy", 5000)).isTrue();
    assertThat(remembers("idle", 5000)).isTrue();
    assertThat(remembers("idle", 3000)).isFalse();
  }

  @Test
  void aLowerLimitEvictsAllButTheNewestTokens() {
    put("q", 1, 2000);
    send("CONFIG SET maxmemory 1");
    runMemoryChecks();
    send("CONFIG SET maxmemory 0");

    assertThat(remembers("q", 1971)).isTrue();
    assertThat(remembers("q", 1970)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"RENAME q other", "MOVE q 1", "SWAPDB 0 1", "Q.ALTER q ORDER LIFO"})
  void tokensCountOnceWhereverTheirQueueGoes(String command) {
    put("q", 1, 100);
    long before = tokenBytes();

    assertThat(send(command)).doesNotStartWith("-");

    assertThat(tokenBytes()).isPositive().isEqualTo(before);
  }

  @Test
  void loadedTokensCountUntilTheyExpire() {
    put("q", 1, 100);
    long before = tokenBytes();
    reload();
    assertThat(tokenBytes()).isEqualTo(before);

    pass(122_000);
    runMemoryChecks();
    assertThat(tokenBytes()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"DEL q", "FLUSHALL"})
  void aDeletedQueueReturnsItsShare(String command) {
    put("q", 1, 100);
    send(command);

    assertThat(tokenBytes()).isZero();
  }
}
