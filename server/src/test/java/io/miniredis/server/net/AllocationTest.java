package io.miniredis.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.TestClient;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The allocations of the event loop for a command over a socket.
 *
 * <p>Each read costs Netty a few objects, regardless of its size. So the test compares pipelines of
 * {@value #FEW} and of twice as many commands, both short enough for one read: the difference is
 * the cost of the commands. The tests run without the optimizing compiler: no object is optimized
 * away.
 */
@Tag("slow")
class AllocationTest {
  private static final double JOB = 64 + 40; // the object, and a record of id, time and payload
  private static final int FEW = 16;
  private static final int ROUNDS = 100;

  /**
   * The tolerance for a stray read or timer, in bytes for each command; an object would be larger.
   */
  private static final double STRAY = 0.5;

  // The cron allocates. At its usual rate, a slow machine has no measurement without it.
  @RegisterExtension final TestServer server = new TestServer("hz 1");
  private AllocationMeter loop;

  @BeforeEach
  void store() {
    TestClient client = server.client();
    client.pipeline(
        "SET string 0123456789",
        "SET other abc",
        "SET expiring abc EX 1000",
        "SET number 1000000",
        "HSET hash field value other 123",
        "RPUSH list a b c",
        "ZADD zset 1 a 2.5 b 3 c",
        "SADD ints 1 2 3",
        "SADD words one two three");
    StringBuilder large = new StringBuilder();
    for (int i = 0; i < 1000; i++) {
      large.append(TestClient.encode("HSET", "largehash", "field" + i, "value" + i));
      large.append(TestClient.encode("ZADD", "largezset", Integer.toString(i), "member" + i));
      large.append(TestClient.encode("SADD", "largeset", "member" + i));
      large.append(TestClient.encode("RPUSH", "largelist", "element" + i));
    }
    client.writeRaw(large.toString());
    client.readMany(4000);
    loop = new AllocationMeter(server);
  }

  @Test
  void commandsAllocateNothing() {
    Map<String, Double> costs = new LinkedHashMap<>();
    for (String command :
        List.of(
            "PING",
            "ECHO hello",
            "GET string",
            "GET missing",
            "GETRANGE string 1 3",
            "STRLEN string",
            "SET string abcdefghij",
            "SET expiring def EX 2000",
            "SETRANGE string 2 xyz",
            "INCR number",
            "MGET string other missing",
            "MSET string 0123456789 other xyz",
            "EXISTS string missing other",
            "TYPE string",
            "TTL expiring",
            "EXPIRE expiring 3000",
            "DEL missing",
            "HGET hash field",
            "HGET hash missing",
            "HSET hash field VALUE",
            "HMGET hash field other",
            "HGET largehash field7",
            "HSET largehash field7 VALUE7",
            "LINDEX list 1",
            "LLEN list",
            "LSET list 0 x",
            "LINDEX largelist 500",
            "ZSCORE zset b",
            "ZADD zset 2.5 b",
            "ZRANK zset b",
            "ZSCORE largezset member500",
            "ZADD largezset 500 member500",
            "ZRANK largezset member500",
            "SISMEMBER ints 2",
            "SISMEMBER words two",
            "SISMEMBER largeset member5",
            "SADD words two",
            "SADD largeset member5",
            "SCARD words",
            "GET list",
            "PUBLISH nobodys hello",
            "SPUBLISH nobodys hello",
            "SELECT 0")) {
      costs.put(command, loop.bytesFor(ROUNDS, FEW, command.split(" ")));
    }
    assertThat(costs).allSatisfy((command, bytes) -> assertThat(bytes).isLessThan(STRAY));
  }

  @Test
  void goingToAndFroCostsNothing() {
    Map<String, Double> costs = new LinkedHashMap<>();
    for (String commands :
        List.of(
            "LPUSH list x, LPOP list",
            "RPUSH list x, LPOP list",
            "LPUSH largelist x, LPOP largelist",
            "RPUSH largelist x, RPOP largelist",
            "RPUSH largelist x, LPOP largelist",
            "SADD words four, SREM words four",
            "ZADD zset 7 four, ZREM zset four",
            "HSET hash new x, HDEL hash new",
            "APPEND growing xyz, SETRANGE growing 0 abc")) {
      costs.put(commands, loop.bytesForAll(ROUNDS, FEW, commands.split(", ")));
    }
    assertThat(costs).allSatisfy((commands, bytes) -> assertThat(bytes).isLessThan(STRAY));
  }

  @Test
  void queuesAllocateOnlyTheirJobs() {
    server.client().send("Q.CREATE", "q", "RESULTS", "0");
    assertEachJobCosts(JOB);
  }

  @Test
  void theHistoryOfAQueueCostsItsRecords() {
    server.client().send("Q.CREATE", "q", "HISTORYBYTES", "10000");
    assertEachJobCosts(
        JOB + 32 + 96
            + 2 * 56); // the entry, its record, and two buffers unless the JIT removes them
  }

  private void assertEachJobCosts(double bytes) {
    double once = loop.bytesForAll(ROUNDS, FEW, "Q.PUT q payload", "Q.GET q LEASE 0 NOWAIT");
    assertThat(2 * once).isLessThan(bytes + STRAY);
    double all =
        loop.bytesForAll(
            ROUNDS, FEW, "Q.PUT q payload ID a NOWAIT", "Q.GET p q COUNT 2", "Q.DONE q a");
    assertThat(3 * all).isLessThan(bytes + STRAY);
  }

  @Test
  void anExpiredKeyCausesNoAllocation() {
    TestClient client = server.client();
    for (int i = 0; i < 50_000; i++) {
      client.write("SET", "session:" + i, "value", "PX", "1");
    }
    client.readMany(50_000);
    server.engine().serverCron().activeExpiry().enable(false);
    server.clock().advance(Duration.ofSeconds(1));
    int[] next = {0};

    double bytes = loop.bytesFor(40, FEW, () -> TestClient.encode("GET", "session:" + next[0]++));

    assertThat(server.engine().stats().expiredKeys.sum()).isEqualTo(next[0]);
    assertThat(bytes).as("a copy of its name would be 24 bytes").isLessThan(8);
  }

  @Test
  void publishingToNobodyCostsNothingThoughOthersAreListenedTo() {
    server.client().send("SUBSCRIBE", "channel");
    server.client().send("SSUBSCRIBE", "channel");
    double bytes = loop.bytesForAll(ROUNDS, FEW, "PUBLISH other hello", "SPUBLISH other hello");
    assertThat(bytes).isLessThan(STRAY);
  }

  /**
   * A cached script costs only the values that it sees: a table of its keys, a string for each, a
   * number. The lookup, the call and its commands cost nothing.
   */
  @Test
  void aKnownScriptCostsItsValues() {
    assertThat(loop.bytesFor(ROUNDS, FEW, "EVAL", "return 1", "0")).isLessThan(STRAY);
    double keys = loop.bytesFor(ROUNDS, FEW, "EVAL", "return 1", "1", "number");
    assertThat(keys).as("a table and a string").isLessThan(48 + 24 + 24 + 24 + STRAY);
    String script = "return redis.call('incr', KEYS[1])";
    double incr = loop.bytesFor(ROUNDS, FEW, "EVAL", script, "1", "number");
    assertThat(incr).as("and a number").isLessThan(keys + 24 + STRAY);
  }

  /** An iterator over a list is one object, however long the list. */
  @Test
  void walkingAListCostsOneObject() {
    for (String command : List.of("LRANGE list 0 -1", "LRANGE largelist 0 99")) {
      assertThat(loop.bytesFor(ROUNDS / 2, FEW, command.split(" "))).as(command).isLessThan(25);
    }
  }

  /** Reads that end in the middle of a command, as most do, cost no more than others. */
  @Test
  void longPipelinesAllocateNothing() {
    double bytes = loop.bytesFor(5, 10_000, "GET", "string");
    assertThat(bytes).as("bytes a command, with those of reading and writing").isLessThan(1);
  }

  @Test
  void storesAKeyInOneRecord() {
    fill(server.client(), 100_000); // and the tables have room for some thousand more
    assertCostsOneRecord();
  }

  @ParameterizedTest
  @ValueSource(strings = {"allkeys-lru", "allkeys-lfu", "volatile-ttl", "allkeys-random"})
  void makesRoomForAKeyAtNoCost(String policy) {
    TestClient client = server.client();
    client.send("CONFIG", "SET", "maxmemory-policy", policy);
    fill(client, 70_000); // so that no table is resized meanwhile
    for (int i = 0; i < 50_000; i++) {
      client.write("EXPIRE", "key:" + (1_000_000 + i), Integer.toString(10_000 + i));
    }
    client.readMany(50_000);
    server.engine().memory().recount();
    long used = server.engine().memory().used();
    client.send("CONFIG", "SET", "maxmemory", Long.toString(used - 1));
    assertCostsOneRecord();
    assertThat(server.engine().stats().evictedKeys.sum()).isGreaterThan(1000);
  }

  private static void fill(TestClient client, int keys) {
    StringBuilder all = new StringBuilder();
    for (int i = 0; i < keys; i++) {
      all.append(TestClient.encode("SET", "key:" + (1_000_000 + i), "value"));
    }
    client.writeRaw(all.toString());
    client.readMany(keys);
  }

  /** The shards open their next chunks at about the same time, which can spoil one measurement. */
  private void assertCostsOneRecord() {
    int[] next = {2_000_000};
    double bytes = Double.MAX_VALUE;
    for (int attempt = 0; attempt < 3 && bytes >= 2 * 40; attempt++) {
      bytes =
          loop.bytesFor(
              40, FEW, () -> TestClient.encode("SET", "key:" + next[0]++, "a value of 20 bytes."));
    }
    assertThat(bytes).as("a record of 40 bytes, and the rest of its chunk").isLessThan(2 * 40);
  }
}
