package io.miniredis.server.engine.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.spec.CommandGroup;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.Sample;
import io.miniredis.testkit.TestClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A server of 32 MiB: 24 for data, 26 for any growth, and elements of up to 9.6. */
@Tag("slow")
class HardLimitTest {
  private static final int MB = 1 << 20;
  private static final String LARGE = "0123456789abcdef".repeat(9 * MB / 16);
  private static final String SMALL = "s".repeat(10_000);

  @RegisterExtension
  final TestServer server = new TestServer("enable-debug-command yes").heapLimit(32 * MB);

  private TestClient client;
  private MemoryBudget memory;

  @BeforeEach
  void connect() {
    client = server.client();
    memory = server.engine().memory();
  }

  @AfterEach
  void allWorkingMemoryComesBack() {
    TestLogs.takeWarnings();
    client.send("PING");
    Await.until(
        "the working memory is released",
        () -> memory.hardLimit() - memory.room(MemoryPurpose.WORKING) - memory.used() < MB / 2);
  }

  /** Sends a command in which LARGE and SMALL stand for values, and {@code 9*x} for nine words. */
  private static String send(TestClient sender, String command) {
    return sender.send(words(command));
  }

  private static String[] words(String command) {
    List<String> words = new ArrayList<>();
    for (String word : command.split(" ")) {
      String[] repeated = word.split("(?<=^\\d{1,6})\\*", 2);
      String text = repeated[repeated.length - 1].replace('_', ' ');
      int times = repeated.length == 2 ? Integer.parseInt(repeated[0]) : 1;
      IntStream.range(0, times)
          .forEach(i -> words.add(withValues(text.replace("#", Integer.toString(i)))));
    }
    return words.toArray(String[]::new);
  }

  private static String withValues(String word) {
    return word.replace("SMALL", SMALL).replace("LARGE", LARGE);
  }

  private void given(String commands) {
    for (String command : commands.split("; ")) {
      assertThat(send(client, command)).as(command).doesNotStartWith("-");
    }
  }

  /** Repeats a command until it is refused; returns how often it ran. */
  private int fill(IntFunction<String> command) {
    for (int i = 0; ; i++) {
      String reply = send(client, command.apply(i));
      if (reply.startsWith("-")) {
        assertRefused(reply);
        return i;
      }
      assertThat(memory.room(MemoryPurpose.WORKING)).isPositive();
    }
  }

  private void fill() {
    fill(i -> "SET filler:" + i + " SMALL");
  }

  private void assertRefused(String reply) {
    assertThat(reply)
        .startsWith("-OOM ")
        .contains("jvm_heap_limit", Long.toString(24 * MB), "heapLimit");
  }

  private static void assertHasLarge(String reply) {
    assertThat(reply.contains(LARGE)).as("%.200s", reply).isTrue();
  }

  static Stream<String[]> readsOfLargeElements() {
    return Sample.rows(
        """
        SET k LARGE | GET k
        SET k LARGE | GETRANGE k 0 -1
        SET k LARGE | GETDEL k
        SET k LARGE | GETEX k EX 100
        APPEND k LARGE | MGET k
        HSET k f LARGE | HGET k f
        HSET k LARGE v | HKEYS k
        HSET k f LARGE | HGETDEL k FIELDS 1 f
        RPUSH k LARGE | LINDEX k 0
        RPUSH k LARGE | LPOP k
        RPUSH k LARGE | BLMPOP 0 1 k LEFT
        SADD k LARGE | SMEMBERS k
        SADD k LARGE | SPOP k
        ZADD k 1 LARGE | ZRANGE k 0 0
        ZADD k 1 LARGE | ZPOPMIN k
        XADD k * f LARGE | XRANGE k - +
        XADD k * f LARGE; XGROUP CREATE k g 0 | XREADGROUP GROUP g c STREAMS k >
        ARSET k 0 LARGE | ARGET k 0
        Q.PUT k LARGE | Q.GET k NOWAIT
        Q.PUT k LARGE | Q.PEEK k
        """);
  }

  @ParameterizedTest
  @MethodSource("readsOfLargeElements")
  void aFullServerReturnsAnElementOfWhichNoCopyFits(String write, String read) {
    given(write);
    fill();
    assertHasLarge(send(client, read));
  }

  @ParameterizedTest
  @CsvSource({
    "SET k LARGE, GET k, SETRANGE k 5000000 changed",
    "SET k LARGE, GET k, DEL k",
    "SET k LARGE, GET k, SET k SMALLSMALLSMALLSMALLSMALLSMALLSMALL",
    "HSET k f LARGE, HGET k f, HSET k f changed",
    "RPUSH k LARGE, LINDEX k 0, FLUSHALL"
  })
  void aSlowReaderGetsTheValueAsItWasAndStopsNobody(String write, String read, String change) {
    given(write);
    fill(i -> memory.stored() < 20 * MB ? "SET filler:" + i + " SMALL" : "SETRANGE no 99999999 x");
    TestClient slow = server.clientWithSmallBuffer();
    slow.write(words(read));
    Await.until("the reply is under way", slow::hasInput);
    long room = memory.room(MemoryPurpose.WORKING);
    assertThat(room).as("the reply is no copy").isGreaterThan(9L * MB);
    given("SET other SMALL; " + change);
    assertHasLarge(slow.read());
  }

  @Test
  void aBorrowedValueCountsWhenItsKeyHasDroppedIt() {
    given("SET k LARGE");
    fill();
    TestClient slow = server.clientWithSmallBuffer();
    slow.write("GET", "k");
    Await.until("the reply is under way", slow::hasInput);
    long room = memory.room(MemoryPurpose.WORKING);
    given("DEL k");
    server.tick();
    assertThat(memory.room(MemoryPurpose.WORKING)).isLessThan(room + MB);
    slow.reset();
  }

  @Test
  void blockedClientsShareOneLargeEntry() {
    List<TestClient> readers = Stream.generate(server::client).limit(8).toList();
    readers.forEach(reader -> reader.write(words("XREAD BLOCK 0 STREAMS k $")));
    Await.until("all wait", () -> server.engine().blockedClients().waiting() == 8);
    given("XADD k * f LARGE");
    assertThat(memory.room(MemoryPurpose.WORKING)).isPositive();
    readers.forEach(reader -> assertHasLarge(reader.read()));
  }

  static Stream<String[]> commandsThatDoNotFit() {
    return Sample.rows(
        """
        RPUSH k 700*SMALL; RPUSH k 700*SMALL; RPUSH k 700*SMALL | LPOP k 1000000
        RPUSH k 700*SMALL; RPUSH k 700*SMALL; RPUSH k 700*SMALL | LMPOP 1 k LEFT COUNT 1000000
        RPUSH k 700*SMALL; RPUSH k 700*SMALL; RPUSH k 700*SMALL | LMOVEM k to LEFT LEFT COUNT 1000000 BULK
        ZADD k 1 SMALL; EVAL for_i=1,2000_do_redis.call('zadd','k',i,ARGV[1]..i)end 0 SMALL | ZPOPMAX k 1000000
        ZADD k 1 SMALL; EVAL for_i=1,2000_do_redis.call('zadd','k',i,ARGV[1]..i)end 0 SMALL | ZMOVE k to MIN COUNT 1000000
        HSET k f SMALL | HGETEX k EX 100 FIELDS 5000 5000*f
        HSET k f SMALL | HMGET k 5000*f
        SET w1 SMALL; RPUSH k 5000*1 | SORT k GET w*
        SET w1 SMALL; RPUSH k 5000*1 | SORT k GET w* STORE to
        RPUSH k 150000*1; RPUSH k 150000*1; RPUSH k 150000*1; RPUSH k 150000*1 | SORT k STORE to
        SET k v | EVAL local_t={}for_i=1,5000_do_t[i]=ARGV[1]end_return_redis.call('rpush','to',unpack(t)) 0 SMALL
        SET k v | ZADD to 400000*#
        SET k v | HSET to f LARGELARGE
        SET k v | HSET to LARGE LARGE
        SET k v | SET to LARGELARGELARGELARGE
        SETRANGE a 11000 x; SETRANGE b 11000 x; SETRANGE k 20000000 x | LCS a b
        SETRANGE k 12000000 x | BITOP ONE to k k
        SET k v | WATCH 150000*key:#
        SET k v | SUBSCRIBE 150000*channel:#
        """);
  }

  @ParameterizedTest
  @MethodSource("commandsThatDoNotFit")
  void aCommandThatDoesNotFitIsRefusedAndChangesNothing(String data, String command) {
    given(data);
    String digest = send(client, "DEBUG DIGEST");
    assertThat(send(client, command)).contains("OOM ", "heapLimit").startsWith("-");
    assertThat(send(client, "DEBUG DIGEST")).isEqualTo(digest);
  }

  @Test
  void aWaitForManyKeysIsRefusedIfItDoesNotFit() {
    given("SETRANGE large 20000000 x");
    fill(i -> "WATCH 1000*watched:" + i + ":#");
    for (String wait :
        List.of(
            "BLPOP 1100*k# 0",
            "BLMPOP 0 1100 1100*k# LEFT",
            "BZPOPMIN 1100*k# 0",
            "BZMPOP 0 1100 1100*k# MIN",
            "XREAD BLOCK 0 STREAMS 1100*k# 1100*$",
            "XREADGROUP GROUP g c BLOCK 0 STREAMS 1100*k# 1100*>",
            "Q.GET 1100*k#")) {
      assertThat(send(client, wait)).as(wait).startsWith("-OOM ");
    }
    server.client().write(words("BLPOP 16*k# 0"));
    Await.until(
        "a client waits for a few keys",
        () -> send(client, "INFO clients").contains("blocked_clients:1"));
    given("UNWATCH");
  }

  @Test
  void anOverdrawnHeapKeepsNoHalfOfASmallCommand() {
    String command = TestClient.encode("SET", "key", "v".repeat(40_000));
    TestClient slow = server.client();
    MemoryReservation others = memory.open(MemoryPurpose.WORKING);
    others.grow(memory.room(MemoryPurpose.WRITTEN_REPLY));
    slow.writeRaw(command.substring(0, 30_000));
    Await.until(
        "the input is dropped",
        () -> send(client, "CLIENT LIST").matches("(?s).* qbuf=0 [^\n]* tot-net-in=30000 .*"));
    others.close();

    slow.writeRaw(command.substring(30_000));
    assertRefused(slow.read());
    assertThat(slow.send(words("SET key SMALL"))).isEqualTo("+OK");
  }

  @Test
  void aScriptGetsNoMediumReplyBeyondTheHardLimit() {
    String script = "EVAL return_string.len(redis.call('GET','string')) 0";
    given("SETRANGE string 399999 x");
    MemoryReservation others = memory.open(MemoryPurpose.WORKING);
    others.grow(memory.room(MemoryPurpose.WORKING));
    assertThat(send(client, script)).contains("OOM");
    others.close();
    assertThat(send(client, script)).isEqualTo(":400000");
  }

  @Test
  void aListOfClientsIsRefusedIfItsTextDoesNotFit() {
    for (int i = 0; i < 12; i++) {
      assertThat(server.client().send("CLIENT", "SETNAME", "n".repeat(500_000))).isEqualTo("+OK");
    }
    fill();
    assertRefused(send(client, "CLIENT LIST"));
    assertThat(send(client, "CLIENT INFO")).contains("cmd=client|info");
  }

  @Test
  void aMessageIsReservedForEachPatternThatMatches() {
    TestClient subscriber = server.client();
    subscriber.write(words("PSUBSCRIBE 100*[#c]"));
    subscriber.readMany(100);
    assertRefused(client.send("PUBLISH", "c", SMALL.repeat(50)));
    assertThat(client.send("PUBLISH", "other", SMALL.repeat(50))).isEqualTo(":0");
  }

  @Test
  void aDeadJobStaysInItsQueueIfNoCopyFits() {
    given("Q.CREATE k DEADLETTER dead; Q.PUT k LARGE ID j; Q.GET k NOWAIT");
    fill();
    given("Q.FAIL k j DEAD");
    assertThat(send(client, "EXISTS dead")).isEqualTo(":0");
    assertHasLarge(send(client, "Q.JOB k j"));
  }

  @Test
  void aPayloadThatExpandsIsRefusedBeforeItIsDecoded() {
    given("SETRANGE k 9000000 x");
    String payload = client.send("DUMP", "k");
    assertThat(payload.length()).isLessThan(MB / 4);
    fill(i -> memory.stored() < 20 * MB ? "SET filler:" + i + " SMALL" : "SETRANGE no 99999999 x");
    assertRefused(client.send("RESTORE", "to", "0", payload));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "XGROUP CREATE k g 0 MKSTREAM | XADD k * f SMALL | XREADGROUP GROUP g c STREAMS k >",
        "PING | Q.PUT k SMALL FOLLOWUP | Q.GET k COUNT 10000 NOWAIT",
        "PING | SADD k SMALL% | SPOP k 2000"
      })
  void aConsumerGetsItsBacklogInParts(String begin, String put, String take) {
    given(begin);
    int stored = fill(i -> put.replace("%", Integer.toString(i)));
    List<Integer> parts = new ArrayList<>();
    for (int got = 0; got < stored; got += parts.getLast()) {
      parts.add(send(client, take).split(SMALL, -1).length - 1);
      assertThat(parts.getLast()).isPositive();
    }
    assertThat(parts).hasSizeGreaterThan(1);
    assertThat(parts.getFirst()).isBetween(100, 1000);
  }

  @Test
  void pendingEntriesEndAtTheLimitOfGrowth() {
    given("EVAL for_i=1,100000_do_redis.call('xadd','k','*','f','v')end 0");
    IntStream.range(0, 5).forEach(group -> given("XGROUP CREATE k " + group + " 0"));
    fill();
    fill(i -> "XREADGROUP GROUP " + i % 5 + " c COUNT 5000 STREAMS k >");
    assertThat(memory.stored()).isBetween(25L * MB, 27L * MB);
    given("GET filler:1; XGROUP DESTROY k 0; DEL k");
  }

  @Test
  void trackedKeysAreInvalidatedAtTheLimitOfGrowth() {
    fill();
    given("CLIENT TRACKING ON");
    for (int i = 0; i < 20; i++) {
      given("MGET 5000*a-name-that-is-not-there:" + i + ":#");
      assertThat(memory.stored()).isLessThan(27L * MB);
    }
  }

  @Test
  void beyondTheLimitOfGrowthOnlyWritesThatFreeRun() {
    AtomicLong others = new AtomicLong(27L * MB);
    memory.include(others::get);
    send(client, "SET credit LARGE"); // until the next check of the budget
    List<String> running = new ArrayList<>();
    for (CommandTable.Row row : server.engine().commands().allRows()) {
      CommandSpec spec = row.spec();
      int more = Math.abs(spec.arity()) - spec.name().split(" ").length;
      others.set((spec.group() == CommandGroup.QUEUE ? 28L : 27L) * MB); // workers get further
      if (spec.grows) {
        assertRefused(send(client, spec.name() + " 1".repeat(Math.max(0, more))));
      } else if (spec.writes) {
        running.add(spec.name());
      }
    }
    assertThat(running)
        .contains("DEL", "UNLINK", "FLUSHALL", "LPOP", "BLPOP", "XACK", "Q.DONE", "XTRIM");
    assertThat(client.pipeline("DEL k", "LPOP k", "FLUSHALL", "GET k"))
        .noneMatch(reply -> reply.startsWith("-"));
    assertThat(send(client, "EVAL return_redis.call('expire','k',1) 0")).startsWith("-OOM");
    assertThat(client.pipeline("MULTI", "EXPIRE k 1", "EXEC").getLast()).startsWith("-EXECABORT");
    others.set(0);
  }

  @Test
  void valuesThatAFunctionKeepsCountUntilItIsDeleted() {
    long before = memory.stored();
    client.send(
        "FUNCTION",
        "LOAD",
        "#!lua name=l\nlocal t={} redis.register_function('f',function() t[#t+1]=string.rep('x',200000)..#t end)");
    IntStream.range(0, 30).forEach(i -> given("FCALL f 0"));
    assertThat(memory.stored() - before).isGreaterThan(4L * MB);
    given("FUNCTION FLUSH");
    assertThat(memory.stored() - before).isLessThan(MB);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"CLIENT SETNAME %s", "CLIENT TRACKING ON BCAST PREFIX %s", "SUBSCRIBE %s"})
  void theStateOfClientsEndsBeforeTheHardLimit(String command) {
    String reply = "";
    for (int i = 0; i < 40 && !reply.startsWith("-"); i++) {
      TestClient other = server.client();
      reply = other.send(String.format(Locale.ROOT, command, SMALL.repeat(90) + i).split(" "));
      other.send("PING"); // its state is counted by now
    }
    assertRefused(reply);
    assertThat(memory.room(MemoryPurpose.WORKING)).isPositive();
  }

  @Test
  void usersEndBeforeTheHardLimitAndCanStillBeRevoked() {
    long before = memory.stored();
    int users = fill(i -> "ACL SETUSER u" + i + " on 20*~#SMALL");
    assertThat(memory.stored() - before).isGreaterThan(users * 200_000L);
    given("ACL SETUSER u0 off");
    IntStream.range(0, users).forEach(i -> given("ACL DELUSER u" + i));
    assertThat(memory.stored() - before).isLessThan(MB);
  }

  @Test
  void aFullServerTakesALongDel() {
    fill();
    assertThat(send(client, "DEL 100000*filler:#")).matches(":2\\d\\d\\d");
  }

  @Test
  void aCommandThatCannotBeReadGetsAnErrorInItsPlaceInThePipeline() {
    fill();
    client.writeRaw(
        TestClient.encode("MULTI")
            + TestClient.encode(words("MSET a LARGE b LARGE"))
            + TestClient.encode("EXEC")
            + TestClient.encode("STRLEN", "filler:1"));
    List<String> replies = client.readMany(4);
    assertRefused(replies.get(1));
    assertThat(replies.get(2)).startsWith("-EXECABORT");
    assertThat(replies.get(3)).isEqualTo(":10000");
  }

  @Test
  void clientsTakeTurnsWithTheirLargeInput() {
    String value = "v".repeat(2 * MB);
    List<CompletableFuture<String>> replies =
        Stream.generate(server::client)
            .limit(30)
            .map(each ->
                CompletableFuture.supplyAsync(
                    () -> each.send("SET", "k", value), task -> new Thread(task).start()))
            .toList();
    assertThat(replies).map(CompletableFuture::join).containsOnly("+OK");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SET k LARGE",
        "RPUSH k LARGE",
        "SETBIT k 100000000 1",
        "MULTI; SET k LARGE; EXEC",
        "EVAL redis.call('set','k',ARGV[1]) 0 300*SMALL"
      })
  void aCacheEvictsForALargeWrite(String write) {
    fill();
    given("CONFIG SET maxmemory 24mb maxmemory-policy allkeys-lru; " + write);
    assertThat(send(client, "EXISTS k")).isEqualTo(":1");
    assertThat(memory.stored()).as("no more is evicted than needed").isGreaterThan(10L * MB);
  }

  @Test
  void aCacheEvictsNothingForAWriteThatCannotFit() {
    int keys = fill(i -> i < 1000 ? "SET " + i + " SMALL" : "SETRANGE no 99999999 x");
    given("CONFIG SET maxmemory 24mb maxmemory-policy allkeys-lru");
    assertRefused(send(client, "SETBIT k 1000000000 1"));
    assertRefused(send(client, "SET k LARGELARGELARGELARGE"));
    assertThat(send(client, "DBSIZE")).isEqualTo(":" + keys);
  }

  @Test
  void aWriteWaitsForWorkingMemoryThatOthersHold() {
    LocalEngine local = LocalEngine.withManualTicker(HeapLimits.ofEmbedded(32 * MB));
    AtomicLong backlog = new AtomicLong(30L * MB);
    local.engine.memory().includeWorking(backlog::get);
    LocalEngine.Client writer = local.client();
    assertThat(writer.send("SETRANGE k 5000000 x")).isEqualTo(LocalEngine.Client.HELD);
    assertThat(local.client().send("SET small v")).isEqualTo("+OK");
    backlog.set(0);
    local.engine.serverCron().tick();
    assertThat(writer.send("SETRANGE k 5000000 x")).isEqualTo(":5000001");
    local.close();
  }

  @Test
  void eachWriteWaitsForThreeSecondsHoweverOftenItIsTried() {
    LocalEngine local = LocalEngine.withManualTicker(HeapLimits.ofEmbedded(32 * MB));
    local.engine.memory().includeWorking(() -> 30L * MB);
    LocalEngine.Client writer = local.client();
    for (int write = 0; write < 2; write++) {
      for (int i = 0; i < 100; i++) {
        assertThat(writer.send("SETRANGE k 5000000 x")).isEqualTo(LocalEngine.Client.HELD);
        local.advance(Duration.ofMillis(30));
        local.engine.serverCron().tick();
      }
      assertRefused(writer.send("SETRANGE k 5000000 x"));
    }
    local.close();
  }

  @Test
  void aWriteDoesNotInheritTheDeadlineOfOneThatWasRejected() {
    LocalEngine local = LocalEngine.withManualTicker(HeapLimits.ofEmbedded(32 * MB));
    local.engine.memory().includeWorking(() -> 30L * MB);
    LocalEngine.Client writer = local.client();
    assertThat(writer.send("SETRANGE k 5000000 x")).isEqualTo(LocalEngine.Client.HELD);
    local.client().send("CONFIG SET maxmemory 1");
    assertThat(writer.send("SETRANGE k 5000000 x")).startsWith("-OOM");
    local.client().send("CONFIG SET maxmemory 0");

    local.advance(Duration.ofMinutes(1));

    assertThat(writer.send("SETRANGE k 5000000 x")).isEqualTo(LocalEngine.Client.HELD);
    local.close();
  }

  @Test
  void aWriteThatHasWaitedStillEvicts() {
    LocalEngine local =
        LocalEngine.withManualTicker(
            HeapLimits.ofEmbedded(32 * MB), "maxmemory 24mb", "maxmemory-policy allkeys-lru");
    AtomicLong backlog = new AtomicLong(30L * MB);
    local.engine.memory().includeWorking(backlog::get);
    LocalEngine.Client writer = local.client();
    for (int i = 0; i < 10; i++) {
      assertThat(writer.send("SETRANGE k 9000000 x")).isEqualTo(LocalEngine.Client.HELD);
      local.engine.serverCron().tick();
    }
    backlog.set(0);
    assertThat(local.client().send("SETRANGE other 20000000 x")).isEqualTo(":20000001");
    assertThat(writer.send("SETRANGE k 9000000 x")).isEqualTo(":9000001");
    local.close();
  }

  @Test
  void theNodesOfATestClusterShareOneLimit() {
    try (EmbeddedCluster cluster = MiniRedis.cluster(2).replicas(1).heapLimit(64 * MB).start()) {
      assertThat(cluster.nodes())
          .allSatisfy(node ->
              assertThat(node.execute("INFO", "memory").toString())
                  .contains("jvm_heap_limit:" + 12 * MB));
    }
  }

  @Test
  void theLimitMustFitTheHeap() {
    assertThatThrownBy(() -> MiniRedis.builder().heapLimit(Runtime.getRuntime().maxMemory()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("-Xmx");
  }
}
