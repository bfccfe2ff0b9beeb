package io.miniredis.server.engine.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.testing.TestLogs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The edges of the promise that {@code AllOrNothingTest} tests at random. */
class UnitMemoryTest {
  private static final String MOVE =
      "local e = redis.call('LPOP', 'from') redis.call('RPUSH', 'a', e) redis.call('RPUSH', 'b', e)";
  private static final String NOT_BEGUN = "so it has not written";

  private final LocalEngine local = new LocalEngine(HeapLimits.ofEmbedded(16 << 20));
  private final LocalEngine.Client client = local.client();
  private final MemoryBudget budget = local.engine.memory();

  @AfterEach
  void close() {
    local.close();
    TestLogs.takeWarnings();
  }

  private void fill() {
    for (int i = 0; i < 4000; i++) {
      client.sendWords("RPUSH", "from", "e".repeat(1000));
    }
    for (int i = 0; client.sendWords("SET", "k" + i, "v".repeat(10_000)).equals("+OK"); i++) {
      assertThat(i).isLessThan(2000);
    }
  }

  private String moveUntilRefused() {
    fill();
    String reply = "";
    for (int i = 0; i < 4000 && !reply.startsWith("-"); i++) {
      reply = client.sendWords("EVAL", MOVE, "0");
    }
    return reply;
  }

  private long length(String list) {
    return Long.parseLong(client.send("LLEN " + list).substring(1));
  }

  @Test
  void aScriptThatBeginsWithARemovalRunsUntilItsEndIsInDoubt() {
    assertThat(moveUntilRefused()).startsWith("-OOM").contains(NOT_BEGUN);

    assertThat(length("a")).isGreaterThan(900).isEqualTo(length("b"));
    assertThat(length("from") + length("a")).isEqualTo(4000);
  }

  @Test
  void soDoesOneThatBeginsWithAMove() {
    fill();
    String take = "redis.call('RPOPLPUSH', 'from', 'a') return redis.call('SET', 'lock', 1)";

    assertThat(client.sendWords("EVAL", take, "0")).isEqualTo("+OK");
    assertThat(client.sendWords("EVAL", "redis.call('LPUSH', 'a', 'x')", "0")).startsWith("-OOM");
  }

  @Test
  void workersDrainAServerThatScriptsHaveFilled() {
    client.send("Q.MPUT q VALUES 2 a b");
    moveUntilRefused();

    assertThat(client.send("Q.GET q COUNT 2 NOWAIT")).contains(" a ", " b ");
    assertThat(client.send("Q.FAIL q 1")).doesNotStartWith("-");
    assertThat(client.send("Q.DONE q 2")).isEqualTo(":1");
  }

  @Test
  void readsAndRemovalsAlwaysRun() {
    moveUntilRefused();

    assertThat(client.sendWords("EVAL", "return redis.call('EXISTS', 'k1')", "0")).isEqualTo(":1");
    assertThat(client.sendWords("EVAL", "return redis.call('DEL', 'k1')", "0")).contains(NOT_BEGUN);
    assertThat(
            client.sendWords(
                "EVAL", "#!lua flags=allow-oom\nreturn redis.call('HDEL', 'h', 'f')", "0"))
        .isEqualTo(":0");
    client.send("MULTI");
    client.send("DEL k1");
    client.send("EXISTS k1");
    assertThat(client.send("EXEC")).isEqualTo("[:1 :0]");
  }

  @Test
  void aTransactionWhoseFirstScriptIsRefusedWritesNothing() {
    fill();
    client.send("MULTI");
    client.sendWords("EVAL", "redis.call('SET', 'new', 1)", "0");
    client.sendWords("EVAL", "redis.call('DEL', 'k1')", "0");

    assertThat(client.send("EXEC")).matches("\\[-OOM.* -OOM.*");
    assertThat(client.send("EXISTS new k1")).isEqualTo(":1");
  }

  @Test
  void aLargerScriptGoesAsFarAsAReplicaAndSaysThatItsWritesStay() {
    fill();

    assertThat(client.sendWords("EVAL", "for i = 1, 4000 do " + MOVE + " end", "0"))
        .startsWith("-OOM")
        .contains("the earlier writes of its script or transaction stay");
    assertThat(budget.room(MemoryPurpose.UNIT)).isLessThan(64 << 10);
    assertThat(budget.room(MemoryPurpose.REPLICATED)).isPositive();
  }

  @Test
  void aCacheEvictsForALargeTransactionBeforeItBegins() {
    fill();
    client.send("CONFIG SET maxmemory-policy allkeys-lru");
    client.send("MULTI");
    for (int i = 0; i < 100; i++) {
      client.sendWords("SETRANGE", "new" + i, "9000", "v".repeat(9000));
    }

    assertThat(client.send("EXEC")).isEqualTo("[" + ":18000 ".repeat(99) + ":18000]");
  }

  @Test
  void whatOthersHoldRefusesAScriptBeforeItsFirstWrite() {
    client.send("RPUSH from e");
    try (MemoryReservation others = budget.open(MemoryPurpose.WORKING)) {
      others.grow(budget.room(MemoryPurpose.WORKING) - 1000);
      String grows = "redis.call('SETRANGE', 's', 99999, 'x') redis.call('GET', 's') ";

      assertThat(client.sendWords("EVAL", grows + MOVE + " return 1", "0")).isEqualTo(":1");
      assertThat(client.sendWords("EVAL", "redis.call('DEL', 'a')", "0")).contains(NOT_BEGUN);
    }
    assertThat(client.sendWords("EVAL", "return redis.call('DEL', 'a')", "0")).isEqualTo(":1");
  }
}
