package io.miniredis.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.local.LocalNetwork;
import io.miniredis.server.cluster.spi.ClusterProvider;
import io.miniredis.server.cluster.spi.GroupLog;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterLayout;
import io.miniredis.server.config.Config;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.testing.TestCertificates;
import io.miniredis.server.testing.TestCertificates.Issued;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a leader whose log commits only when the test says so. If the leader sent a reply before
 * its commit, a client would read that reply where a test expects {@code closed}.
 */
class GroupMemberTest {
  @TempDir private static Path directory;
  private static TestCertificates authority;
  private static Issued certificate;

  @RegisterExtension
  final TestServer server =
      new TestServer(
          "tls-port free",
          "tls-cert-file " + certificate.cert(),
          "tls-key-file " + certificate.key(),
          "tls-auth-clients no");

  private final ManualLog log = new ManualLog();
  private ClusterNode node;
  private GroupMember member;
  private long term;

  @BeforeAll
  static void issueCertificate() {
    authority = new TestCertificates(directory);
    certificate = authority.issue("server");
  }

  @BeforeEach
  void lead() throws IOException {
    NodeAddress self = new NodeAddress("127.0.0.1", server.port(), 0);
    ClusterProvider provider =
        (config, address, members, tasks) ->
            new ClusterProvider.Services(
                log, new LocalNetwork().open(config, address, members, tasks).bus());
    node =
        MemberMode.join(
            server.parts(),
            ClusterLayout.amongShards(self, List.of(List.of(self)), null),
            provider);
    member = node.member;
    elect();
    assertThat(committed("SET", "k", "old")).isEqualTo("+OK");
  }

  @Test
  void aDeposedLeaderDiscardsAnUncommittedWriteAndDisconnectsItsWriterAndReaders() {
    TestClient writer = begin("SET", "k", "new");
    log.nextProposal();
    TestClient reader = begin("GET", "k");
    log.nextQuestion().accept(true);
    // The confirmed leadership check may have been the writer's, if a timer ended its round.
    TestClient observer = server.client();
    Await.until(
        "the key is read", () -> observer.send("INFO", "stats").contains("keyspace_hits:1"));
    assertThat(observer.send("PING")).isEqualTo("+PONG");

    elect();

    assertThat(List.of(writer.read(), reader.read())).containsOnly("closed");
    assertThat(committed("GET", "k")).isEqualTo("old");
  }

  @Test
  void overTlsNeitherFurtherInputNorTheCloseSendsAnUncommittedReply() {
    TestClient writer = server.client(authority.clientContext());
    writer.write("SET", "k", "new");
    log.nextProposal();
    long received = server.engine().stats().inputBytes.sum();
    writer.write("PING");
    Await.until("it is read", () -> server.engine().stats().inputBytes.sum() > received);
    elect();
    assertThat(writer.read()).isEqualTo("closed");
  }

  @Test
  void aTlsClientThatHasEndedItsOutputGetsItsReplyAfterTheCommit() {
    TestClient writer = server.client(authority.clientContext());
    writer.write("SET", "k", "new");
    writer.endOutput();
    log.commit(member, log.nextProposal());
    // If the timer has proposed the write before the reply waited, the reply needs a confirmation.
    CompletableFuture<String> output = CompletableFuture.supplyAsync(writer::readToEnd);
    log.runUntil(member, output::isDone);
    assertThat(output.join()).isEqualTo("+OK\r\n");
  }

  @Test
  void aWriteThatIsCommittedAfterLeadershipIsLostIsAppliedOnce() {
    begin("APPEND", "k", "er");
    byte[] entry = log.nextProposal();
    member.leaderLost();
    log.commit(member, entry);
    elect();
    assertThat(committed("GET", "k")).isEqualTo("older");
  }

  @Test
  void entriesAfterAGapAreSkipped() {
    begin("APPEND", "k", "1");
    log.nextProposal();
    TestClient second = begin("APPEND", "k", "2".repeat(GroupLog.MAX_ENTRY_BYTES)); // not delayed
    log.commit(member, log.nextProposal());
    assertThat(second.read()).isEqualTo("closed");
    log.runUntil(member, () -> member.serving() != null);
    assertThat(committed("GET", "k")).isEqualTo("old");
  }

  @Test
  void aLargeWriteHasNoEffectIfOnlyItsFirstEntryIsCommitted() {
    begin("SET", "k", "x".repeat(GroupLog.MAX_ENTRY_BYTES));
    log.commit(member, log.nextProposal());
    log.nextProposal();
    elect();
    assertThat(committed("GET", "k")).isEqualTo("old");
  }

  @Test
  @Tag("slow")
  void aWriteIsRefusedIfTheHeapHasNoRoomForItsEntries() {
    MemoryBudget memory = server.engine().memory();
    int size = 4 << 20;
    memory.open(MemoryPurpose.WORKING).grow(memory.room(MemoryPurpose.WORKING) - 7 * size / 2);
    assertThat(committed("SET", "k", "x".repeat(size))).startsWith("-OOM");
  }

  @Test
  void aTransactionIsRefusedAsAWholeIfMemoryRunsOutBeforeExec() {
    TestClient client = server.client();
    client.pipeline("MULTI", "INCR {k}debit");
    for (int i = 0; i < 100; i++) {
      client.send("SET", "k", "x".repeat(10_000));
    }
    MemoryBudget memory = server.engine().memory();
    memory.open(MemoryPurpose.WORKING).grow(memory.room(MemoryPurpose.WORKING) - (1 << 20));
    client.write("EXEC");
    log.runUntil(member, client::hasInput);
    assertThat(client.read()).startsWith("-EXECABORT").contains("OOM");
    assertThat(committed("MGET", "{k}debit", "k")).isEqualTo("[nil old]");
  }

  @Test
  void aScriptFinishesOrIsUndoneWhenMemoryIsShort() {
    String script =
        "redis.call('incr','{k}debit') for i=1,ARGV[1] do redis.call('set','k',string.rep('x',10000)) end return redis.call('incr','{k}credit')";
    MemoryBudget memory = server.engine().memory();
    memory.open(MemoryPurpose.WORKING).grow(memory.room(MemoryPurpose.WORKING) - (8 << 20));
    assertThat(committed("EVAL", script, "0", "250")).isEqualTo(":1");

    assertThat(begin("EVAL", script, "0", "2000").read()).isEqualTo("closed");
    log.runUntil(member, () -> member.reloads() == 1 && member.serving() != null);
    assertThat(committed("MGET", "{k}debit", "{k}credit")).isEqualTo("[1 1]");
    assertThat(TestLogs.takeWarnings().toString()).contains("its writes are undone");
  }

  /** Q.MPUT reserves the log's memory in its body, after its arguments were admitted. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow")
  void ordinaryWritesAreUndoneHoweverLateTheirMemoryIsRefused(boolean isScript) {
    String put = "Q.MPUT {k}jobs VALUES 2000" + " twenty-bytes-of-text".repeat(2000);
    TestClient client = server.client();
    client.pipeline("MULTI", "SET {k}order paid");
    for (int i = 0; i < 50; i++) {
      client.pipeline(isScript ? "EVAL return(redis.call(unpack(ARGV))) 0 " + put : put);
    }
    MemoryBudget memory = server.engine().memory();
    memory.open(MemoryPurpose.WORKING).grow(memory.room(MemoryPurpose.WORKING) - (14 << 20));

    assertThat(client.send("EXEC")).isEqualTo("closed");
    log.runUntil(member, () -> member.reloads() == 1 && member.serving() != null);
    assertThat(committed("EXISTS", "{k}order", "{k}jobs")).isEqualTo(":0");
    assertThat(TestLogs.takeWarnings().toString()).contains("its writes are undone");
  }

  @Test
  void noWriteOfATransactionFollowsAFirstOneThatLackedMemory() {
    TestClient client = server.client();
    client.pipeline("MULTI", "SETRANGE {k}text 1100000 " + "x".repeat(100_000), "DEL k", "GET k");
    MemoryBudget memory = server.engine().memory();
    memory.open(MemoryPurpose.WORKING).grow(memory.room(MemoryPurpose.WORKING) - (1 << 20));
    client.write("EXEC");
    log.runUntil(member, client::hasInput);

    assertThat(client.read()).matches("\\[-OOM .* -OOM .* old]");
    assertThat(member.reloads()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"SUNIONSTORE {k}to {k}set", "ZUNIONSTORE {k}to 1 {k}set"})
  void aLargeResultFailsAloneThoughItsFirstStepIsRefused(String command) {
    for (int i = 0; i < 30; i++) {
      committed("SADD", "{k}set", i + "x".repeat(100_000));
    }
    MemoryBudget memory = server.engine().memory();
    memory.open(MemoryPurpose.WORKING).grow(memory.room(MemoryPurpose.WORKING) - (1 << 19));
    TestClient client = server.client();
    client.pipeline("MULTI", "SET k new", command);
    client.write("EXEC");
    log.runUntil(member, client::hasInput);

    assertThat(client.read()).startsWith("[+OK -OOM");
    assertThat(member.reloads()).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {200_000, 3_000_000})
  void smallRequestsWithLargeEffectsFailAloneAndCauseNoReload(int offset) {
    MemoryBudget memory = server.engine().memory();
    memory.open(MemoryPurpose.WORKING).grow(memory.room(MemoryPurpose.WORKING) - (8 << 20));
    TestClient client = server.client();
    client.send("MULTI");
    for (int i = 0; i < 60; i++) {
      client.send("SETRANGE", "{k}" + i, "" + offset, "x");
    }
    client.write("EXEC");
    log.runUntil(member, client::hasInput);
    assertThat(client.read()).startsWith("[:" + (offset + 1)).contains("-OOM");

    assertThat(committed("FLUSHALL")).isEqualTo("+OK");
    String script = "for i = 1, 60 do redis.call('setrange', '{k}' .. i, ARGV[1], 'x') end";
    assertThat(committed("EVAL", script, "0", "" + offset)).startsWith("-OOM");
    assertThat(member.reloads()).isZero();
  }

  @Test
  void aReadWhoseLeadershipCheckFailsIsAnsweredOnlyIfTheNextEntryCommits() {
    TestClient lucky = begin("GET", "k");
    log.nextQuestion().accept(false);
    log.commit(member, log.nextProposal());
    assertThat(lucky.read()).isEqualTo("old");

    TestClient stale = begin("GET", "k");
    log.nextQuestion().accept(false);
    member.leaderLost();
    assertThat(stale.read()).isEqualTo("closed");
  }

  @Test
  void aBlockedClientGetsNoElementThatIsNotCommitted() {
    TestClient consumer = begin("BLPOP", "list", "0");
    Await.until("it blocks", () -> server.engine().blockedClients().waiting() == 1);
    begin("RPUSH", "list", "x");
    log.nextProposal();
    member.leaderLost();
    assertThat(consumer.read()).isEqualTo("closed");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "MULTI;SET k new;PUBLISH ch lost;EXEC",
        "MULTI;PUBLISH ch lost;SET k new;EXEC",
        "MULTI;SET {ch}k new;SPUBLISH ch lost;EXEC",
        "SET k new;PUBLISH ch lost",
        "EVAL \"redis.call('publish','ch','lost') redis.call('set','k','new')\" 0",
        "DEL k"
      })
  void subscribersHearOnlyOfCommittedWrites(String commands) {
    server
        .engine()
        .config()
        .set(List.of(new Config.Pair("notify-keyspace-events", "Eg")), true, false);
    TestClient subscriber = server.client();
    subscriber.pipeline("PSUBSCRIBE *", "SSUBSCRIBE ch");
    TestClient writer = server.client();
    writer.writeRaw(TestClient.utf8(commands.replace(";", "\r\n") + "\r\n"));
    log.nextProposal();
    CompletableFuture<Void> ran =
        new CompletableFuture<>(); // after the last command of the pipeline
    server.engine().sessionRegistry().all().stream()
        .max(Comparator.comparingLong(Session::id))
        .orElseThrow()
        .clientConnection()
        .execute(() -> ran.complete(null));
    ran.join();
    elect();

    committed("EVAL", "redis.call('publish','ch','kept') redis.call('set','k','new')", "0");
    log.runUntil(member, subscriber::hasInput);
    assertThat(subscriber.read()).contains("kept");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ACL SETUSER bob on nopass",
        "ACL DELUSER bob",
        "CONFIG SET requirepass secret",
        "CONFIG SET notify-keyspace-events KEA"
      })
  void aChangeOfUsersOrSettingsIsAnsweredAfterItsCommit(String line) {
    TestClient admin = begin(line.split(" "));
    byte[] entry = log.nextProposal();
    assertThat(admin.hasInput()).isFalse();
    log.commit(member, entry);
    log.runUntil(member, admin::hasInput);
    assertThat(admin.read()).isIn("+OK", ":0");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "FUNCTION LIST",
        "FUNCTION DUMP",
        "CLUSTER GETKEYSINSLOT 7629 1",
        "CLUSTER COUNTKEYSINSLOT 7629"
      })
  void commandsThatShowDataWithoutKeysWaitLikeReads(String line) {
    TestClient reader = begin(line.split(" "));
    log.nextQuestion();
    member.leaderLost();
    assertThat(reader.read()).isEqualTo("closed");
  }

  @Test
  void commandsFailWhenAnElectionTakesTooLong() {
    member.leaderLost();
    assertThat(server.client().pipeline("CONFIG SET cluster-node-timeout 1", "GET k"))
        .endsWith("-CLUSTERDOWN The cluster is down");
  }

  @Test
  void aSnapshotThatIsNotCommittedDoesNotDelayTheShutdown() {
    TestClient client = server.client();
    client.send("CONFIG", "SET", "cluster-snapshot-log-size", "1");
    log.nextProposal();
    assertThat(client.send("INFO", "persistence")).contains("aof_rewrite_in_progress:1");
    member.close();
    assertThat(client.send("INFO", "persistence")).contains("aof_rewrite_in_progress:0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"PUBLISH c m", "EVAL return(redis.call('PUBLISH','c','m')) 0"})
  void aSubscriberThatPublishHasCountedGetsTheMessageBeforeItsNextReply(String command) {
    TestClient subscriber = server.client();
    subscriber.send("SUBSCRIBE", "c");
    begin("SET", "k", "new");
    byte[] write = log.nextProposal();

    TestClient publisher = begin(command.split(" "));
    awaitCalls("publish", 1);
    assertThat(publisher.hasInput()).isFalse();
    log.commit(member, write);
    log.runUntil(member, publisher::hasInput);

    assertThat(publisher.read()).isEqualTo(":1");
    assertThat(subscriber.send("UNSUBSCRIBE")).isEqualTo("[message c m]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"RESET", "UNSUBSCRIBE", "QUIT"})
  void theNotificationOfAnAnsweredWritePrecedesTheSubscribersNextReply(String command) {
    server
        .engine()
        .config()
        .set(List.of(new Config.Pair("notify-keyspace-events", "K$")), true, false);
    TestClient subscriber = server.client();
    subscriber.send("SUBSCRIBE", "__keyspace@0__:k");
    CompletableFuture<Void> isStalled = new CompletableFuture<>();
    CompletableFuture<Void> resume = new CompletableFuture<>();
    TestClient writer;
    try {
      Runnable stall =
          () -> {
            isStalled.complete(null);
            resume.join();
          };
      node.parts.group.messages.pass(stall, 1);
      log.runUntil(member, isStalled::isDone);

      writer = begin("SET", "k", "new");
      log.commit(member, log.nextProposal());
      assertThat(committed("SET", "unheard", "v")).isEqualTo("+OK");
      assertThat(writer.hasInput()).isFalse();
    } finally {
      resume.complete(null);
    }
    log.runUntil(member, writer::hasInput);

    assertThat(writer.read()).isEqualTo("+OK");
    assertThat(subscriber.send(command)).isEqualTo("[message '__keyspace@0__:k' set]");
  }

  @Test
  void aMessageNeedsNoRoundTripIfAllWritesAreCommitted() {
    TestClient subscriber = server.client();
    subscriber.send("SUBSCRIBE", "c");

    begin("EVAL", "return redis.call('PUBLISH', 'c', 'm')", "0"); // always passes the gate

    assertThat(subscriber.read()).isEqualTo("[message c m]");
  }

  @Test
  void pipelinedMessagesWaitTogetherAndAreNotCountedIfTheirCommitFails() {
    server.client().send("SUBSCRIBE", "c");
    begin("SET", "k", "new");
    log.nextProposal();
    assertThat(server.client().send("PUBLISH", "unheard", "m")).isEqualTo(":0");

    TestClient publisher = server.client();
    publisher.writeRaw(TestClient.encode("PUBLISH", "c", "m").repeat(100));
    awaitCalls("publish", 101);
    elect();

    assertThat(publisher.read()).isEqualTo("closed");
  }

  @Test
  void duringAHandoverAMessageOvertakesNeitherAWriteNorAnotherMessage() {
    TestClient subscriber = server.client();
    subscriber.send("SUBSCRIBE", "c");
    TestClient publisher = begin("SET", "k", "new");
    byte[] write = log.nextProposal();
    publisher.write("PUBLISH", "c", "first");
    awaitCalls("publish", 1);
    var unused = node.parts.loop.submit(() -> member.handOver(new NodeAddress("127.0.0.1", 1, 0)));
    Await.until("the handover has begun", () -> member.serving() == null);

    publisher.write("PUBLISH", "c", "second");
    awaitCalls("publish", 2);

    assertThat(subscriber.send("PING", "x")).isEqualTo("[pong x]");
    log.commit(member, write);
    for (String reply : List.of("+OK", ":1", ":1")) {
      log.runUntil(member, publisher::hasInput);
      assertThat(publisher.read()).isEqualTo(reply);
    }
    assertThat(subscriber.readMany(2)).containsExactly("[message c first]", "[message c second]");
  }

  private void awaitCalls(String command, int count) {
    TestClient observer = server.client();
    String calls = "cmdstat_" + command + ":calls=" + count + ",";
    Await.until(calls, () -> observer.send("INFO", "commandstats").contains(calls));
  }

  private void elect() {
    member.leads(++term);
    log.runUntil(member, () -> member.serving() != null);
  }

  private TestClient begin(String... words) {
    TestClient client = server.client();
    client.write(words);
    return client;
  }

  private String committed(String... words) {
    TestClient client = begin(words);
    log.runUntil(member, client::hasInput);
    return client.read();
  }
}
