package io.miniredis.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class JournalTest {
  private static final String CANARY = "canary-4711";

  private final List<AutoCloseable> opened = new ArrayList<>();
  private MiniRedis server = start(MiniRedis.builder().journal());
  private TestClient shop = client(server, "shop");

  private MiniRedis start(MiniRedis.Builder builder) {
    MiniRedis started = builder.config("io-threads", "2").start();
    opened.add(started);
    return started;
  }

  private void restartWith(MiniRedis.Builder builder) {
    server = start(builder);
    shop = client(server, "shop");
  }

  private TestClient client(MiniRedis node, String name) {
    TestClient client = new TestClient(node.host(), node.port());
    opened.add(0, client);
    client.send("CLIENT", "SETNAME", name);
    node.journal().clear();
    return client;
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  private List<String> lines() {
    return server.journal().entries().stream().map(JournalEntry::toString).toList();
  }

  @Test
  void hasClientArgumentsAndReply() {
    shop.pipeline("PING", "SELECT 2", "hset h f v", "config get maxmemory", "GET h", "HGET h none");
    shop.resp3().send("HGETALL", "h");
    shop.send("ECHO", "a \"b\"\n\u00ff\u00c3\u00a4");
    server.execute("PING");

    assertThat(lines())
        .hasSize(9)
        .containsSubsequence(
            "[shop] SELECT 2 -> OK",
            "[shop, db 2] hset h f v -> 1",
            "[shop, db 2] config get maxmemory -> [\"maxmemory\", \"0\"]",
            "[shop, db 2] HGET h none -> (nil)",
            "[shop, db 2] HGETALL h -> {\"f\": \"v\"}",
            "[shop, db 2] ECHO \"a \\\"b\\\"\\n\\xff\u00e4\" -> \"a \\\"b\\\"\\n\\xff\u00e4\"");
    JournalEntry config = server.journal().entries("CONFIG GET").get(0);
    assertThat(config.command()).isEqualTo("CONFIG GET");
    assertThat(config.arguments()).containsExactly("maxmemory");
    server.journal().where(JournalEntry::isError).assertCount(1, "*");
  }

  @Test
  void hasEachCommandOfATransactionOnceWithItsRealReply() {
    shop.pipeline("MULTI", "INCR a", "DISCARD", "MULTI", "INCR b", "INCR b", "EXEC");

    assertThat(lines())
        .containsExactly(
            "[shop] MULTI -> OK",
            "[shop, multi] INCR a -> QUEUED",
            "[shop] DISCARD -> OK",
            "[shop] MULTI -> OK",
            "[shop, multi] INCR b -> 1",
            "[shop, multi] INCR b -> 2",
            "[shop] EXEC -> [1, 2]");
  }

  @Test
  void hasTheCommandsOfAScriptAfterIt() {
    shop.send("EVAL", "redis.pcall('MULTI') return redis.call('INCR','n')", "0");

    assertThat(lines())
        .endsWith(
            "[shop, script] MULTI -> (error) ERR This Redis command is not allowed from script",
            "[shop, script] INCR n -> 1");
    server.journal().assertOrder("EVAL", "INCR n");
  }

  @Test
  void aBlockedCommandGetsItsReplyWhenItEnds() {
    server.clock().freeze();
    shop.write("BLPOP", "jobs", "0");
    Await.until("it blocks", () -> server.blockedClients() == 1);
    assertThat(lines()).containsExactly("[shop] BLPOP jobs 0 -> (no reply)");
    server.execute("RPUSH", "jobs", "a");
    shop.read();
    shop.write("BLPOP", "jobs", "5");
    Await.until("it blocks", () -> server.blockedClients() == 1);
    server.clock().advance(Duration.ofSeconds(6));
    shop.read();

    assertThat(lines())
        .containsExactly(
            "[shop] BLPOP jobs 0 -> [\"jobs\", \"a\"]", "[shop] BLPOP jobs 5 -> (nil)");
  }

  @Test
  void aCommandThatWasHeldBackCountsOnce() {
    server.execute("CLIENT", "PAUSE", "100000", "WRITE");
    shop.write("SET", "k", "v");
    Await.until("it arrives", () -> !lines().isEmpty());
    server.execute("CLIENT", "UNPAUSE");
    shop.read();

    assertThat(lines()).containsExactly("[shop] SET k v -> OK");
  }

  @Test
  void hasRefusedCommandsAndThoseThatMeetAFault() {
    server.faults().on("INCR").once().error("BUSY later");
    server.faults().on("DEL").cutBefore();
    for (String line : List.of("GET", "INCR n", "INCR n", "DEL n")) {
      shop.send(line.split(" "));
    }

    assertThat(lines())
        .containsExactly(
            "[shop] GET -> (error) ERR wrong number of arguments for 'get' command",
            "[shop] INCR n -> (error) BUSY later",
            "[shop] INCR n -> 1",
            "[shop] DEL n -> (no reply)");
  }

  @Test
  void masksPasswordsInArgumentsAndReplies() {
    List<String> commands =
        List.of(
            "AUTH default $",
            "AUHT $",
            "HELLO 2 AUTH default $",
            "HELLO 2 $",
            "CONFIG SET masterauth $",
            "CONFIG SETT masterauth $",
            "CONFIG GET masterauth",
            "CONFIG GET MASTERAUTH",
            "CONFIG GET master*",
            "ACL SETUSER u >$",
            "ACL SETUSER u $",
            "ACL GETUSER u",
            "ACL LIST",
            "ACL GENPASS",
            "ACL DRYRUN default AUTH $",
            "COMMAND GETKEYS MIGRATE h 1 k 0 1 AUTH $",
            "MIGRATE h nan k 0 1 AUTH2 u $",
            "EVAL return(redis.pcall('AUTH','canary'..'-4711')) 0");
    for (String version : List.of("", "5.0")) {
      restartWith(MiniRedis.builder().journal().version(version));
      for (String command : commands) {
        String line = command.replace("$", CANARY);
        shop.pipeline(line, "MULTI", line, "EXEC");
      }

      assertThat(server.journal().entries())
          .hasSizeGreaterThan(4 * commands.size())
          .map(entry -> entry.arguments() + " " + entry.reply())
          .noneMatch(text -> text.contains(CANARY) || text.matches(".*[0-9a-f]{64}.*"));
    }
  }

  @Test
  void isBoundedInCommandsAndRefusesToCountThen() {
    restartWith(MiniRedis.builder().journal(2));
    shop.pipeline("KEYS *", "GET a", "GET b");

    assertThat(lines()).containsExactly("[shop] GET a -> (nil)", "[shop] GET b -> (nil)");
    assertThatThrownBy(() -> server.journal().assertNever("KEYS"))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("has dropped its oldest 1 commands");
    server.journal().assertOrder("GET a", "GET b");
  }

  @Test
  @Tag("slow")
  void isBoundedInBytesAndShortensLargeCommands() {
    restartWith(MiniRedis.builder().journal().config("journal-max-bytes", "100kb"));
    shop.send("SET", "k", "v".repeat(200_000));
    assertThat(server.journal().entries().get(0).arguments().get(1))
        .endsWith("v... (195904 more bytes)");
    shop.send(("DEL" + " x".repeat(5000)).split(" "));
    assertThat(server.journal().entries("DEL").get(0).arguments())
        .last()
        .asString()
        .endsWith("more arguments)");
    for (int i = 0; i < 50; i++) {
      shop.send("MGET", "none", "k");
    }

    assertThat(server.journal().entries())
        .hasSizeBetween(5, 25)
        .allMatch(entry ->
            String.valueOf(entry.reply()).matches("\\[\\(nil\\), \"v{4000,4096}\\.\\.\\."));
  }

  @Test
  void assertionsFailWithTheCommandsThatMatter() {
    TestClient other = client(server, "other");
    shop.pipeline("get price:1", "set k v nx", "GET price:2");
    other.send("KEYS", "*");
    Journal journal = server.journal();

    journal.assertCount(2, "GET price:*");
    journal.assertCount(1, "SET k * NX");
    journal.client("sh*").assertNever("KEYS");
    assertThatThrownBy(() -> journal.assertNever("KEYS"))
        .hasMessage("Expected 'KEYS' never, but found it once:\n  [other] KEYS * -> [\"k\"]");
    assertThatThrownBy(() -> journal.client("shop").assertCount(1, "SET other"))
        .hasMessage(
            """
            Expected 'SET other' from client shop once, but did not find it. Commands of that name:
              [shop] set k v nx -> OK\
            """);
    assertThatThrownBy(() -> journal.assertOrder("KEYS", "SET"))
        .hasMessage(
            """
            Expected the order 'KEYS', 'SET', but found no 'SET' after 'KEYS'. Commands of these names:
              [shop] set k v nx -> OK
              [other] KEYS * -> ["k"]\
            """);
  }

  @Test
  void aPatternThatCouldNeverMatchIsRefused() {
    shop.pipeline("SET session:a 1", "AUTH anna secret");
    Journal journal = server.journal();

    for (String pattern :
        List.of(
            "KEYZ",
            "CONFIG SETT",
            "",
            "session:*",
            "CONFIG x*",
            "GET a b",
            "GE? a b",
            "AUTH anna secret")) {
      assertThatIllegalArgumentException()
          .as(pattern)
          .isThrownBy(() -> journal.assertNever(pattern));
    }
    for (String pattern :
        List.of("* other:*", "h*", "CONFIG S*", "CONF* SET x", "Q.*", "GET a?b")) {
      journal.assertNever(pattern);
    }
    journal.assertCount(1, "AUTH * *");
  }

  @Test
  void eachLineOfTheReportIsAPatternForItsCommand() {
    for (String value :
        List.of(
            "Anna Smith",
            "O'Brien",
            "{\"a\": [1,2]}",
            "[1]",
            "a\\b\n\u00ff",
            "",
            "->",
            "a -> b",
            "x".repeat(300),
            "x y".repeat(2000))) {
      server.journal().clear();
      shop.send("SET", "user:1", value);
      shop.send("SET", "user:1", "other");
      String line = lines().get(0);
      server.journal().assertCount(1, line);
      server.journal().assertCount(1, line.substring("[shop] ".length(), line.lastIndexOf(" -> ")));
    }
    assertThatIllegalArgumentException()
        .isThrownBy(() -> server.journal().assertNever("SET k {\"a\":1}"))
        .withMessageContaining("unbalanced quotes");
  }

  @Test
  void whatWasCutDecidesNothing() {
    String value = "{" + "v".repeat(5000) + "password}";
    shop.send("SET", "k", value);
    shop.send(("DEL" + " x".repeat(2000) + " session:1").split(" "));
    Journal journal = server.journal();

    for (String pattern :
        List.of(
            "SET * *password*",
            "* k *}",
            "SET k " + value,
            "SET k *bytes*",
            "DEL" + " x".repeat(1999))) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> journal.assertNever(pattern))
          .withMessageContaining("has cut");
    }
    assertThatIllegalArgumentException()
        .isThrownBy(() -> journal.key("session:*").assertNever("*"))
        .withMessageContaining("has cut");
    List.of("SET k *", "SET k {v*", "SET k *vv*", "DEL x x")
        .forEach(pattern -> journal.assertCount(1, pattern));
    List.of("SET other *password*", "SET k {v", "SET k x*", "SET k *password* NX")
        .forEach(journal::assertNever);
  }

  @Test
  void aViewOfAKeyFindsItInAnyPosition() {
    shop.pipeline(
        "DEL a session:1",
        "MSET b session:2 session:3 c",
        "EVAL return(redis.call('GET','session:4')) 0",
        "GET");
    Journal sessions = server.journal().key("session:*");

    assertThat(sessions.entries()).map(JournalEntry::command).containsExactly("DEL", "MSET", "GET");
    server.journal().key("session:2").assertNever("*");
    assertThatThrownBy(() -> sessions.assertNever("DEL"))
        .hasMessageStartingWith("Expected 'DEL' on key session:* never, but found it once");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> sessions.client("shop").assertNever("FLUSHALL"))
        .withMessageContaining("no command with keys");
  }

  @Test
  void aViewOfAClientThatHasNotConnectedYetIsEmpty() {
    server.reset();
    assertThat(server.journal().client("lazy").entries()).isEmpty();
    server.journal().client("lazy").assertNever("KEYS");
    assertThatThrownBy(() -> server.journal().client("shpo").assertCount(1, "GET"))
        .hasMessageEndingWith("The client names so far (CLIENT SETNAME): [shop]");
  }

  @Test
  void aNegativeAssertionWarnsOfANameThatNoClientHasHad() {
    server.reset();
    TestLogs.takeWarnings();
    server.journal().client("sh*").assertNever("KEYS");
    server.journal().client("shpo").assertNever("KEYS");
    assertThat(TestLogs.takeWarnings()).singleElement().asString().contains("'shpo'", "[shop]");
  }

  @Test
  void aHandshakeIsVisibleOnlyByName() {
    shop.pipeline(
        "HELLO 2",
        "SELECT 2",
        "CLIENT SETINFO LIB-NAME x",
        "CLIENT MAINT_NOTIFICATIONS ON",
        "GET k",
        "SELECT 0");

    assertThat(lines())
        .containsExactly("[shop, db 2] GET k -> (nil)", "[shop, db 2] SELECT 0 -> OK");
    assertThat(server.report()).doesNotContain("HELLO", "CLIENT");
    server.journal().assertCount(2, "*");
    server.journal().assertOrder("HELLO", "SELECT 2", "CLIENT SETINFO", "GET");
  }

  @Test
  void aHandshakeThatFailsIsAnOrdinaryEntry() {
    server.faults().on("CLIENT SETINFO").error("ERR injected");
    server.faults().on("SELECT").cutBefore();
    for (String line :
        List.of("AUTH anna wrong", "HELLO 4", "CLIENT SETINFO LIB-NAME x", "SELECT 1")) {
      shop.send(line.split(" "));
    }

    assertThat(server.journal().entries())
        .map(JournalEntry::command)
        .containsExactly("AUTH", "HELLO", "CLIENT SETINFO", "SELECT");
  }

  @Test
  void theViewOfANodeOutlivesItsOutage() {
    EmbeddedReplicationGroup group = MiniRedis.replicationGroup(3).journal().start();
    opened.add(group);
    MiniRedis node = group.leader();
    Journal journal = node.journal();
    node.takeDown();
    node.bringUp();
    client(node, "late").send("PING");

    journal.assertCount(1, "PING");
  }

  @Test
  void aResetClearsIt() {
    shop.send("PING");
    server.reset();
    shop.send("DBSIZE");
    assertThat(lines()).containsExactly("[shop] DBSIZE -> 0");

    server.restore(server.snapshot());
    assertThat(lines()).isEmpty();
  }

  @Test
  void isOffByDefaultSoThatCommandsTakeTheFastPath() {
    MiniRedis plain = start(MiniRedis.builder());

    assertThat(EngineAccess.of(plain).conditions().has(ServerConditions.HOLDING)).isFalse();
    assertThatIllegalStateException().isThrownBy(plain::journal).withMessageContaining("is off");
  }

  @Test
  void aClusterHasOneJournalWithoutItsReplication() {
    EmbeddedCluster cluster = MiniRedis.cluster(2).replicas(1).journal().start();
    opened.add(cluster);
    TestClient ofA = client(cluster.masterOf("a"), "one");
    TestClient ofB = client(cluster.masterOf("b"), "two");
    ofA.send("SET", "a", "1");
    ofB.send("SET", "b", "2");
    ofA.send("GET", "a");

    cluster.journal().assertOrder("SET a", "SET b", "GET a");
    cluster.journal().assertCount(2, "SET");
    cluster.masterOf("b").journal().assertCount(1, "*");
    assertThat(cluster.report()).contains("  a (string)", "  b (string)", "[one] GET a -> \"1\"");
    cluster.reset();
    assertThat(cluster.journal().entries()).isEmpty();
  }

  @Test
  void theReportHasKeysAndLastCommands() {
    server.clock().freeze();
    server.execute(3, "SETEX", "a b", "5", "x");
    shop.send("RPUSH", "jobs", "a");

    assertThat(server.report())
        .isEqualTo(
            """
            Keys of database 0:
              jobs (list)
            Keys of database 3:
              "a b" (string, expires in 5000 ms)
            Last commands:
              [shop] RPUSH jobs a -> 1\
            """);
    server.close();
    assertThat(server.report()).startsWith("The keys cannot be read").contains("RPUSH");
  }
}
