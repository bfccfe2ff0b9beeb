package io.miniredis.server.engine.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** maxmemory without eviction: permitted commands, and the counted memory. */
class MemoryLimitTest {
  private static final String OOM = "-OOM command not allowed when used memory > 'maxmemory'.";

  private static final int LARGE =
      16 << 20; // more than the system buffers for a peer that does not read

  private static final HeapLimits SMALL_HEAP = HeapLimits.ofEmbedded(16 << 20);

  private static final String LARGE_SET = "SET k " + "x".repeat(8 << 20);

  @RegisterExtension final TestServer server = new TestServer();

  private void limit(TestClient client, long bytes) {
    assertThat(client.send("CONFIG", "SET", "maxmemory", Long.toString(bytes))).isEqualTo("+OK");
  }

  private long used(TestClient client) {
    return info(client, "memory", "used_memory");
  }

  private static long info(TestClient client, String section, String field) {
    return Arrays.stream(client.send("INFO", section).split("\r\n"))
        .filter(line -> line.startsWith(field + ":"))
        .mapToLong(line -> Long.parseLong(line.substring(field.length() + 1)))
        .findFirst()
        .orElseThrow();
  }

  /** The command with enough arguments to pass the check of their number. */
  private static String[] anyCallOf(CommandSpec spec) {
    List<String> words = new ArrayList<>(List.of(spec.name().split(" ")));
    while (words.size() < Math.abs(spec.arity())) {
      words.add("1");
    }
    return words.toArray(String[]::new);
  }

  @Test
  void everyCommandThatMayNeedMemoryIsRefusedAndNoOtherIs() {
    TestClient client = server.client();
    limit(client, 1);
    int refused = 0;
    for (CommandTable.Row row : server.engine().commands().allRows()) {
      CommandSpec spec = row.spec();
      if (spec.is(CommandFlag.DENYOOM)) {
        assertThat(client.send(anyCallOf(spec))).as(spec.name()).isEqualTo(OOM);
        refused++;
      }
    }
    assertThat(refused).isGreaterThan(50);
    for (String command : List.of("GET k", "DEL k", "LPOP k", "EXPIRE k 1", "FLUSHALL", "PING")) {
      assertThat(client.send(command.split(" "))).as(command).doesNotStartWith("-");
    }
    assertThat(info(client, "stats", "evicted_keys")).isZero();
    assertThat(client.send("INFO", "errorstats")).contains("errorstat_OOM:count=" + refused);
    assertThat(client.send("INFO", "commandstats"))
        .contains("cmdstat_set:calls=0,usec=0,usec_per_call=0.00,rejected_calls=1,failed_calls=0");
  }

  @Test
  @Tag("slow")
  void withOneEventLoopTheCommandThatPassesTheLimitIsTheLast() {
    TestClient client = server.client();
    limit(client, used(client) + 100_000);
    int stored = 0;
    while (!client.send("SET", "key:" + stored, "v".repeat(stored % 100)).equals(OOM)) {
      assertThat(used(client)).isLessThan(limit() + 10_000);
      stored++;
    }
    assertThat(stored).isGreaterThan(500);
    assertThat(used(client)).isGreaterThan(limit());
    while (used(client) > limit()) {
      stored--;
      assertThat(client.send("DEL", "key:" + stored)).isEqualTo(":1");
    }
    assertThat(client.send("SET", "key:" + stored, "")).isEqualTo("+OK");
  }

  private long limit() {
    return server.engine().memory().maxmemory();
  }

  @Test
  void aHigherLimitOrNoneHoldsFromTheNextCommandOn() {
    TestClient client = server.client();
    limit(client, 1000);
    assertThat(client.send("SET", "k", "v")).isEqualTo(OOM);
    limit(client, used(client) + 100_000);
    assertThat(client.send("SET", "k", "v")).isEqualTo("+OK");
    limit(client, 1000);
    assertThat(client.send("SET", "k", "v")).isEqualTo(OOM);
    limit(client, 0);
    assertThat(client.send("SET", "k", "v")).isEqualTo("+OK");
  }

  @Test
  @Tag("slow")
  void inputAndRepliesThatWaitCount() {
    TestClient client = server.client();
    client.send("SET", "large", "v".repeat(LARGE));
    long before = used(client);

    TestClient slow = server.client();
    slow.writeRaw("*2\r\n$4\r\nECHO\r\n$900000\r\n" + "e".repeat(500_000));
    Await.until("the input is counted", () -> used(client) > before + 500_000);
    slow.writeRaw("e".repeat(400_000) + "\r\n");
    assertThat(slow.read()).hasSize(900_000);
    Await.until("the input is gone", () -> used(client) < before + 100_000);

    TestClient deaf = server.clientWithSmallBuffer();
    client.send("CONFIG", "SET", "maxmemory-clients", "1gb"); // replies are copies then
    deaf.write("GET", "large");
    Await.until("the reply is counted", () -> used(client) > before + 1_000_000);
    assertThat(deaf.read()).hasSize(LARGE);
    Await.until("the reply is gone", () -> used(client) < before + 100_000);

    deaf.write("GET", "large");
    Await.until("the reply is counted", () -> used(client) > before + 1_000_000);
    deaf.reset();
    Await.until("it is gone with the client", () -> used(client) < before + 100_000);

    client.send("CONFIG", "SET", "maxmemory-clients", "0");
    TestClient borrower = server.clientWithSmallBuffer();
    borrower.write("GET", "large");
    Await.until("the reply has begun", borrower::hasInput);
    long room = server.engine().memory().room(MemoryPurpose.WORKING);
    client.send("DEL", "large");
    used(client);
    assertThat(server.engine().memory().room(MemoryPurpose.WORKING))
        .as("beside a deleted value that is being sent")
        .isLessThan(room + LARGE / 2);
  }

  @Test
  void aLimitThatWillDisappointIsWarnedOf() {
    TestClient client = server.client();
    client.send("SET", "k", "v".repeat(2_000_000));
    TestLogs.takeWarnings();
    long heap = server.engine().memory().heapLimit();
    limit(client, heap);
    assertThat(TestLogs.takeWarnings()).isEmpty();
    limit(client, heap + 1);
    assertThat(TestLogs.takeWarnings()).singleElement().asString().contains("heap", "heapLimit");
    limit(client, 1 << 20);
    assertThat(TestLogs.takeWarnings()).singleElement().asString().contains("in use");
    limit(client, 1000);
    assertThat(TestLogs.takeWarnings()).hasSize(2).first().asString().contains("1000 bytes");
  }

  private static LocalEngine engineWithRoomFor(long bytes) {
    LocalEngine local = new LocalEngine();
    MemoryBudget memory = local.engine.memory();
    memory.open(MemoryPurpose.WORKING).grow(memory.room(MemoryPurpose.WORKING) - bytes);
    return local;
  }

  @Test
  void withoutMaxmemoryCommandsAreRefusedAtAShareOfTheHeap() {
    TestClient client = server.client();
    MemoryBudget memory = server.engine().memory();
    client.send("SET", "k", "v");
    AtomicLong others = new AtomicLong(memory.heapLimit());
    memory.include(others::get);
    client.send("SET", "credit", "x".repeat(100_000)); // until the next check of the budget
    assertThat(client.send("SET", "k", "v"))
        .isEqualTo(
            "-OOM command not allowed when used memory > 'jvm_heap_limit' of %s bytes; raise MiniRedis.Builder.heapLimit",
            memory.heapLimit());
    assertThat(client.send("GET", "k")).isEqualTo("v");
    assertThat(info(client, "stats", "evicted_keys")).isZero();
    assertThat(TestLogs.takeWarnings())
        .singleElement()
        .asString()
        .contains("maxmemory", "heapLimit");
    others.set(0);
    assertThat(client.send("SET", "k", "v")).isEqualTo("+OK");
  }

  @Test
  void withoutMaxmemoryACacheEvictsAtTheDataLimit() {
    LocalEngine local = new LocalEngine(SMALL_HEAP, "maxmemory-policy allkeys-lru");
    LocalEngine.Client client = local.client();
    for (int i = 0; i < 5000; i++) {
      assertThat(client.send("SET k" + i + " " + "x".repeat(5000))).isEqualTo("+OK");
    }
    assertThat(local.engine.memory().stored()).isCloseTo(SMALL_HEAP.data(), withinPercentage(5));
    assertThat(client.send("CONFIG GET maxmemory")).containsPattern("\\b0\\b");
    assertThat(client.send("INFO memory")).contains("maxmemory:0\r\n");
    local.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "SET k%s | 5000 | 98",
        "HSET k%s field | 600 | 100",
        "SET k%s | 30000 | 71",
        "RPUSH list %s | 600 | 71",
        "EVAL redis.call([[Q.PUT]],KEYS[1],ARGV[1],[[FOLLOWUP]]) 1 queue%.1s | 600 | 71"
      })
  void dataOutsideTheArenasLeavesRoomForItsGarbage(String write, int length, int percent) {
    LocalEngine local = new LocalEngine(SMALL_HEAP.weighingObjects());
    LocalEngine.Client client = local.client();
    String reply = "";
    for (int i = 0; i < 100_000 && !reply.startsWith("-"); i++) {
      reply = client.send(write.formatted(i) + " " + "x".repeat(length));
    }
    MemoryBudget memory = local.engine.memory();
    assertThat(reply).contains("-OOM", "'jvm_heap_limit' of " + memory.currentHeapLimit());
    assertThat(memory.stored())
        .isCloseTo(SMALL_HEAP.data() * percent / 100, withinPercentage(3))
        .isCloseTo(memory.currentHeapLimit(), withinPercentage(3));
    assertThat(TestLogs.takeWarnings()).anyMatch(line -> line.contains("are refused"));

    client.send("FLUSHALL");
    assertThat(memory.currentHeapLimit()).isEqualTo(SMALL_HEAP.data());
    local.close();
  }

  @Test
  void theLargestStringCountsOnlyItsBytes() {
    LocalEngine local =
        new LocalEngine(SMALL_HEAP.weighingObjects(), "maxmemory-policy allkeys-lru");
    LocalEngine.Client client = local.client();
    client.send("SETRANGE large 10000000 x");
    assertThat(client.send("STRLEN large")).isEqualTo(":10000001");
    local.close();
  }

  /** A postponed command reserves its memory again with each attempt. */
  @Test
  @Tag("slow")
  void aLargeCommandThatIsHeldBackTakesItsMemoryOnce() {
    LocalEngine local = engineWithRoomFor(32 << 20);
    LocalEngine.Client client = local.client();
    assertThat(local.client().send("CLIENT PAUSE 1000 WRITE")).isEqualTo("+OK");
    for (int i = 0; i < 10; i++) {
      assertThat(client.send(LARGE_SET)).isEqualTo(LocalEngine.Client.HELD);
    }
    assertThat(local.client().send("CLIENT UNPAUSE")).isEqualTo("+OK");
    assertThat(client.send(LARGE_SET)).isEqualTo("+OK");
    local.close();
  }

  @Test
  void aLargeCommandThatIsRefusedTakesNoMemory() {
    LocalEngine local = engineWithRoomFor(32 << 20);
    LocalEngine.Client client = local.client();
    local.engine.writeRefusal().diskFailure("MISCONF no disk");
    long before = local.engine.memory().room(MemoryPurpose.WORKING);
    assertThat(client.send(LARGE_SET)).isEqualTo("-MISCONF no disk");
    assertThat(local.engine.memory().room(MemoryPurpose.WORKING)).isEqualTo(before);
    local.close();
  }

  @Test
  void copiesThatCommandsOfATransactionOrAScriptMakeAreNotAddedUp() {
    LocalEngine local = engineWithRoomFor(15 << 20);
    LocalEngine.Client client = local.client();
    client.send("SET other " + "x".repeat(4_000_000));
    client.send("RPUSH big" + (" " + "x".repeat(99)).repeat(40_000));
    String sort = "SORT_RO big BY nosort LIMIT 0 0";
    client.send("MULTI");
    for (int i = 0; i < 10; i++) {
      client.send(sort);
    }
    assertThat(client.send("EXEC")).isEqualTo("[" + "[] ".repeat(9) + "[]]");
    String script = "for\ti=1,10\tdo\tredis.call('" + sort.replace(" ", "','") + "')end";
    assertThat(client.send("EVAL " + script + " 0")).isEqualTo("nil");
    local.close();
  }

  @Test
  void aReadEvictsAndItsReplyFollowsTheInvalidation() {
    TestClient client = server.client();
    client.send("CONFIG", "SET", "maxmemory-policy", "volatile-random");
    limit(client, used(client) + 2_000_000);
    server.tick(); // ends the eviction that a new limit schedules
    client.resp3().pipeline("CLIENT TRACKING ON", "SETEX cached 100 v", "GET cached");
    client.send("SETRANGE", "large", "3000000", "x");
    assertThat(client.send("EXISTS", "cached")).contains("invalidate", "cached");
    assertThat(client.read()).isEqualTo(":0");
  }
}
