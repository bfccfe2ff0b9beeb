package io.miniredis.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.cluster.health.ProgressWatchdog;
import io.miniredis.server.cluster.local.LocalNetwork;
import io.miniredis.server.cluster.spi.ClusterProvider;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterLayout;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.spec.FeatureVersion;
import io.miniredis.server.persistence.InitialData;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A new group begins with the data of its members. Member 0 always wins the first election. */
@Tag("slow")
class GroupBootstrapTest {
  private static final List<NodeAddress> MEMBERS =
      IntStream.range(0, 3).mapToObj(i -> new NodeAddress("node" + i, 7000)).toList();

  @TempDir Path directory;
  private final LocalNetwork network = new LocalNetwork();
  private final List<TestServer> servers = new ArrayList<>();
  private final List<ClusterNode> nodes = new ArrayList<>();

  @AfterEach
  void close() {
    servers.forEach(GroupBootstrapTest::stop);
    network.deleteLogs();
  }

  @ParameterizedTest(name = "appendonly {0}, on the members {1}")
  @CsvSource({"no, 0", "no, 2", "no, 1 2", "no, 0 1 2", "yes, 0", "yes, 1"})
  void theDataOfAnyMemberIsImported(String appends, String holders) throws IOException {
    int first = holders.charAt(0) - '0';
    try (MiniRedis single = single(first).config("appendonly", appends).start()) {
      single.execute(3, "SET", "k", "v");
      single.execute("SETRANGE", "large", "600000", "x");
      single.execute("Q.CREATE", "jobs", "GROUPSIZE", "5"); // of a later feature version
      single.execute("Q.PUT", "jobs", "work");
      single.execute(
          "FUNCTION", "LOAD", "#!lua name=l\nredis.register_function('f', function() end)");
    }
    for (String holder : holders.split(" ")) {
      copySnapshot(first, Integer.parseInt(holder));
    }
    if (appends.equals("yes")) {
      Files.delete(files(first).resolve("dump.rdb"));
    }

    startAll();

    for (int i = 0; i < MEMBERS.size(); i++) {
      TestClient client = awaitCurrent(i);
      assertThat(client.pipeline("STRLEN large", "EXISTS jobs", "SELECT 3", "GET k"))
          .containsExactly(":600001", ":1", "+OK", "v");
      assertThat(client.send("FUNCTION", "LIST")).contains("library_name");
    }
  }

  @Test
  void aNewGroupHasTheNewestFeaturesFromItsFirstCommand() throws IOException {
    startAll();

    Await.until("a member leads", () -> nodes.stream().anyMatch(ClusterNode::leads));
    ClusterNode leader = nodes.stream().filter(ClusterNode::leads).findFirst().orElseThrow();
    assertThat(leader.featureVersion()).isEqualTo(FeatureVersion.newest());
  }

  @Test
  void aLeaderThatIsDeposedWhileItLoadsDoesNotLoadAgain() throws IOException {
    save(0, "k", "v");
    TestServer server = new TestServer().start();
    ManualLog log = new ManualLog();
    List<NodeAddress> members = MEMBERS.subList(0, 2);
    TestServer other = new TestServer().start();
    join(
        other,
        ClusterLayout.withoutSlots(MEMBERS.get(1), members, data(other, 1)),
        new ManualLog());
    ClusterNode leader =
        join(server, ClusterLayout.withoutSlots(MEMBERS.get(0), members, data(server, 0)), log);
    leader.member.leads(1);
    log.commit(leader.member, log.nextProposal());
    log.nextProposal(); // it has loaded the file; this entry is never committed

    leader.member.follows(MEMBERS.get(1), 2);
    Files.delete(files(0).resolve("dump.rdb"));
    leader.member.leads(3);

    log.runUntil(leader.member, leader::leads);
    assertThat(server.engine().keyCounts()).hasSize(1);
    leader.member.leaderLost(); // a shutdown would wait for the log to hand over
  }

  @Test
  void preparingTheImportDoesNotCountAsAStall() throws IOException {
    save(0, "k", "v");
    TestServer server = new TestServer().start();
    InitialData files = data(server, 0);
    ClusterNode leader =
        join(server, ClusterLayout.withoutSlots(MEMBERS.get(0), MEMBERS, files), new ManualLog());
    ProgressWatchdog watchdog = watchdogInFastMotion(server, leader);
    Runnable secondsPass = () -> IntStream.range(0, 6).forEach(i -> watchdog.tick());
    leader.member.leads(3);

    leader.member.prepareImport(files, secondsPass);
    assertThat(watchdog.whyNotReady()).isNull();

    secondsPass.run();
    assertThat(watchdog.whyNotReady()).isNotNull();
    leader.member.leaderLost();
  }

  private static ProgressWatchdog watchdogInFastMotion(TestServer server, ClusterNode node) {
    ManualLog log = new ManualLog();
    log.leadsOnDisk = true;
    AtomicLong nanos = new AtomicLong();
    return new ProgressWatchdog(
        node.member,
        log,
        node.heartbeats(),
        node.parts.group.readIndex,
        node.parts.group.groupClock,
        server.engine().busy(),
        server.engine().changeLog(),
        server.engine().config(),
        () -> nanos.addAndGet(500_000_000));
  }

  @Test
  void differentDataStopsAllMembers() throws IOException {
    save(1, "k", "one");
    save(2, "k", "two");

    startAll();

    assertThat(awaitErrors(3))
        .allSatisfy(line ->
            assertThat(line)
                .contains(
                    "the first members have different data",
                    files(1).resolve("dump.rdb") + " on node1:7000",
                    files(2).resolve("dump.rdb") + " on node2:7000"));
  }

  @Test
  void anEmptyRdbFileDoesNotConflictWithAnotherMembersData() throws IOException {
    single(0).start().close();
    save(1, "k", "v");

    startAll();

    assertThat(files(0).resolve("dump.rdb")).exists();
    assertThat(awaitCurrent(0).send("GET", "k")).isEqualTo("v");
  }

  @Test
  void theUsersOfTheMemberWithTheDataAreImportedToo() throws IOException {
    save(1, "k", "v");

    start(0);
    start(1, "user default off", "user app on >secret ~* +@all");
    start(2);

    for (int i = 0; i < MEMBERS.size(); i++) {
      TestClient client = awaitCurrent(i);
      assertThat(client.send("GET", "k")).startsWith("-NOAUTH");
      assertThat(client.pipeline("AUTH app secret", "GET k")).containsExactly("+OK", "v");
    }
  }

  @Test
  void differentRulesForAUserStopAllMembers() throws IOException {
    save(0, "k", "v");

    start(0, "user app on >one");
    start(1, "user app on >two");
    start(2);

    assertThat(awaitErrors(3))
        .allMatch(line -> line.contains("different rules for the user 'app'"));
  }

  @Test
  void aMemberRestartsIfItsRdbFileIsTheImportedOneOrItsOwnSave() throws IOException {
    save(2, "k", "v");
    startAll();
    awaitCurrent(2);

    restart(2);
    assertThat(awaitCurrent(2).pipeline("GET k", "SAVE")).containsExactly("v", "+OK");
    restart(2);

    assertThat(awaitCurrent(2).send("GET", "k")).isEqualTo("v");
  }

  @Test
  void aMemberOfABootstrappedGroupExitsIfItFindsAForeignRdbFile() throws IOException {
    startAll();
    awaitCurrent(2);
    save(9, "k", "v");
    copySnapshot(9, 2);

    restart(2);

    assertThat(awaitErrors(1).get(0))
        .contains(files(2).resolve("dump.rdb") + " has other data than the Raft log");
  }

  @Test
  void anImportIsRefusedIfItWouldLoseKeysOfAnotherShard() throws IOException {
    save(0, "a", "in the slots of the second shard");

    startShard(0);
    startShard(1);

    assertThat(awaitErrors(1).get(0))
        .contains("dump.rdb cannot be imported", "the key 'a' belongs to another shard");
  }

  @Test
  void eachShardImportsItsOwnKeysIfAllHaveTheSameRdbFile() throws IOException {
    save(0, "a", "v");
    copySnapshot(0, 1);

    startShard(0);
    startShard(1);

    TestClient client = servers.get(1).client();
    Await.until("the second shard serves the key", () -> client.send("GET", "a").equals("v"));
    Await.until("the first shard is bootstrapped too", nodes.get(0)::leads);
  }

  @Test
  void aShardWithoutSlotsRefusesData() throws IOException {
    save(0, "k", "v");

    assertThatThrownBy(single(0).config("cluster-enabled", "yes")::start)
        .hasMessageContaining("dump.rdb: a shard that starts without slots cannot load this data");
  }

  @Test
  void anEmbeddedReplicationGroupRefusesData() throws IOException {
    save(0, "k", "v");

    assertThatThrownBy(MiniRedis.replicationGroup(3).config("dir", files(0).toString())::start)
        .hasMessageContaining("dump.rdb: an embedded cluster or replication group loads no files");
  }

  @Test
  void aMemberSaysThatItWritesNeitherAppendOnlyFileNorSnapshots() throws IOException {
    save(0, "k", "v");
    TestLogs.takeWarnings();

    assertThatThrownBy(
            single(0)
                    .config("cluster-enabled", "yes")
                    .config("appendonly", "yes")
                    .config("save", "60 1")
                ::start)
        .hasMessageContaining("a shard that starts without slots cannot load this data");

    assertThat(TestLogs.takeWarnings())
        .anyMatch(line -> line.contains("appendonly yes writes no append-only file"))
        .anyMatch(line -> line.contains("save 60 1 writes no snapshots"));
  }

  /**
   * Closes a server, with retries: a worker of the node may hold the shard locks for a moment after
   * the node has stopped.
   */
  private static void stop(TestServer server) {
    Await.until(
        "the invariants of the closed server hold",
        () -> {
          try {
            server.close();
            return true;
          } catch (AssertionError e) {
            return false;
          }
        });
  }

  private Path files(int member) throws IOException {
    return Files.createDirectories(directory.resolve("node" + member));
  }

  private MiniRedis.Builder single(int member) throws IOException {
    return MiniRedis.builder().config("dir", files(member).toString()).config("io-threads", "1");
  }

  private void save(int member, String key, String value) throws IOException {
    try (MiniRedis single = single(member).start()) {
      single.execute("SET", key, value);
    }
  }

  private void copySnapshot(int from, int to) throws IOException {
    Files.copy(
        files(from).resolve("dump.rdb"),
        files(to).resolve("dump.rdb"),
        StandardCopyOption.REPLACE_EXISTING);
  }

  private void startAll() throws IOException {
    for (int i = 0; i < MEMBERS.size(); i++) {
      start(i);
    }
  }

  private void start(int member, String... settings) throws IOException {
    TestServer server = new TestServer(settings).start();
    join(server, ClusterLayout.withoutSlots(MEMBERS.get(member), MEMBERS, data(server, member)));
  }

  /** Starts one of two shards with one member each, as {@code cluster-nodes} does. */
  private void startShard(int member) throws IOException {
    TestServer server = new TestServer("databases 1").start();
    List<List<NodeAddress>> shards = List.of(MEMBERS.subList(0, 1), MEMBERS.subList(1, 2));
    ClusterLayout own = ClusterLayout.amongShards(MEMBERS.get(member), shards, null);
    join(
        server,
        new ClusterLayout(
            own.self(),
            own.members(),
            own.slots(),
            own.epoch(),
            own.seeds(),
            List.of(shards.get(1 - member)),
            data(server, member),
            true));
  }

  private InitialData data(TestServer server, int member) throws IOException {
    server.engine().config().put(Settings.DIR, files(member));
    return server.parts().persistence().initialData();
  }

  private void join(TestServer server, ClusterLayout layout) throws IOException {
    servers.add(server);
    nodes.add(MemberMode.join(server.parts(), layout, network));
  }

  private ClusterNode join(TestServer server, ClusterLayout layout, ManualLog log)
      throws IOException {
    servers.add(server);
    return MemberMode.join(
        server.parts(),
        layout,
        (config, self, all, tasks) ->
            new ClusterProvider.Services(log, network.open(config, self, all, tasks).bus()));
  }

  /** Restarts the last member. */
  private void restart(int member) throws IOException {
    nodes.remove(member);
    stop(servers.remove(member));
    start(member);
  }

  private TestClient awaitCurrent(int member) {
    Await.until("the member is current", nodes.get(member)::isCaughtUp);
    return servers.get(member).client();
  }

  private static List<String> awaitErrors(int count) {
    List<String> errors = new ArrayList<>();
    Await.until(
        count + " members have exited",
        () -> {
          errors.addAll(TestLogs.takeErrors());
          return errors.size() >= count;
        });
    return errors;
  }
}
